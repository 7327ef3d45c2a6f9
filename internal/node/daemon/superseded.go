package daemon

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/node"
	"mainstay/ops"
	"mainstay/replica"
)

// refusal tells askers what they can do about a change that the members refused.
func refusal(err error) error {
	var old *replica.StaleError
	if errors.As(err, &old) {
		return ops.StaleProblem(old.Base, old.Have)
	}
	var quorum *replica.NoQuorumError
	if errors.As(err, &quorum) {
		return &ops.Problem{Kind: ops.NoQuorum, Msg: err.Error(),
			Remedy: "make the change on a node that has quorum; if this is the only surviving partition, repeat the command with --force"}
	}
	return err
}

func (c *Cluster) lost() []ops.Lost {
	return append([]ops.Lost{}, c.state.Load().Lost...) // an empty list is none in JSON, not null
}

// lostNamed finds a configuration that gave way.
func (c *Cluster) lostNamed(name string) (ops.Lost, error) {
	for _, l := range c.state.Load().Lost {
		if l.Name == name {
			return l, nil
		}
	}
	return ops.Lost{}, &ops.Problem{Kind: ops.NotFound, Msg: "superseded configuration " + name + " not found", Remedy: "list superseded configurations with \"mainstay configure lost\""}
}

// readLost reads a configuration that gave way from this node's disk.
func (c *Cluster) readLost(name string) (any, error) {
	l, err := c.lostNamed(name)
	if err != nil {
		return nil, err
	}
	out := ops.LostCIB{Lost: l}
	if out.Config, err = c.document(engine.LostFile(name)); err == nil && l.Based {
		out.Base, err = c.document(engine.LostBase(name))
	}
	return out, err
}

// document reads a CIB from the state directory.
func (c *Cluster) document(name string) (*cib.Elem, error) {
	text, err := os.ReadFile(filepath.Join(c.config.StateDir, name))
	if err != nil {
		return nil, fmt.Errorf("cannot read the superseded configuration: %w", err)
	}
	root, err := replica.DecodeFile(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return root, nil
}

func (c *Cluster) dropLost(ctx context.Context, user string, r ops.DropLost) error {
	if _, err := c.lostNamed(r.Name); err != nil {
		return err
	}
	_, err := c.ask(ctx, node.Call{User: user, Body: r})
	return err
}
