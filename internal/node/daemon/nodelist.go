package daemon

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mainstay/conf"
	"mainstay/intent"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/node"
	"mainstay/internal/pure/evidence"
	"mainstay/ops"
)

// peers are the configured nodes.
func (c *Cluster) peers() []ops.Node {
	var out []ops.Node
	for _, n := range c.file.Load().conf.Nodes {
		out = append(out, ops.Node{ID: n.ID, Name: n.Name, Addrs: n.Addrs, Votes: n.Votes})
	}
	return out
}

func (c *Cluster) addNode(ctx context.Context, n ops.Node) error {
	c.awaitMembers(ctx)
	have, err := c.nodeList()
	if err != nil {
		return err
	}
	text, err := conf.AddNode(have, conf.Node{ID: n.ID, Name: n.Name, Addrs: n.Addrs, Votes: max(n.Votes, 1)})
	if err != nil {
		return err
	}
	return c.spread(ctx, text)
}

// membersWithin is how long a change of the node list waits for nodes that were
// let in just before.
const membersWithin = 10 * time.Second

// awaitMembers waits until all configured nodes are members, so that none misses a
// change of the node list. Some may be off for good: then it is made without them.
func (c *Cluster) awaitMembers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, membersWithin)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		view, missing := c.state.Load().View, false
		for _, n := range c.file.Load().conf.Nodes {
			missing = missing || !view.Has(n.ID)
		}
		if !missing {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// nodeList is the configuration file to be changed: the one in force, on Corosync the
// one on the disk, which other programs change too.
func (c *Cluster) nodeList() ([]byte, error) {
	if c.outside == nil {
		return c.file.Load().text, nil
	}
	return setup.ReadConfig(c.config.configPath())
}

// removeNode takes a node out of the nodelist. The CIB forgets the node, too: one that nobody
// has seen since all daemons started would have to be fenced. One that is out of the
// node list already, by Corosync's own tools for instance, is only forgotten.
func (c *Cluster) removeNode(ctx context.Context, user string, r ops.RemoveNode) error {
	name := r.Node
	n, inForce := c.file.Load().conf.ByName(name)
	state := c.state.Load()
	if inForce && state.View.Has(n.ID) {
		return &ops.Problem{Kind: ops.Invalid, Msg: fmt.Sprintf("cannot remove node %s while it is online: stop its daemon first", name),
			Remedy: fmt.Sprintf("on %s, run \"systemctl disable --now mainstay\", which moves its resources to other nodes; then repeat this command", name)}
	}
	if evidence.IsInUse(state.CIB, name) {
		return refuseIfConfigured(state.CIB, name)
	}
	confirm := func() error {
		_, err := c.ask(ctx, node.Call{User: user, Body: ops.ConfirmOff{Node: name}})
		return err
	}
	if err := admitRemoval(ctx, r, c.state.Load, confirm); err != nil {
		return err
	}
	if inForce || !slices.Contains(intent.Nodes(state.CIB), name) {
		listed := name
		if n.Unnamed {
			listed = n.FirstAddr()
		}
		if err := c.unlist(ctx, listed, inForce, r.Force); err != nil {
			return err
		}
	}
	edit := ops.Edit{Edits: intent.WithoutNode(name), Client: "node remove", Force: r.Force}
	if _, err := c.ask(ctx, node.Call{Body: edit}); err != nil {
		return fmt.Errorf("node %s was removed from the nodelist but is still in the CIB; repeat the removal: %w", name, err)
	}
	return nil
}

// unlist takes a node out of the node list on all members. inForce tells whether it is
// in the list that is in force.
func (c *Cluster) unlist(ctx context.Context, name string, inForce, force bool) error {
	text, err := c.nodeList()
	if err != nil {
		return err
	}
	less, err := conf.RemoveNode(text, name)
	switch {
	case err == nil:
		text = less
	case c.outside == nil || !inForce:
		return err
	default: // somebody took it out of the file, and Corosync has yet to read that
	}
	err = c.spreadWith(ctx, text, ops.Reload{Force: force})
	var p *ops.Problem
	if errors.As(err, &p) && c.outside.ownFile() != nil {
		p.Remedy += "; then repeat this command to remove the node from the CIB"
	}
	return err
}
