package daemon

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/node"
	"mainstay/ops"
	"mainstay/replica"
)

func (c *Cluster) lost() []ops.Lost {
	return append([]ops.Lost{}, c.bus.State().Lost...) // an empty list is none in JSON, not null
}

// lostNamed finds a configuration that gave way.
func (c *Cluster) lostNamed(name string) (ops.Lost, error) {
	for _, l := range c.bus.State().Lost {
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
	_, err := ask(ctx, c.host, node.Call{User: user, Body: r})
	return err
}
