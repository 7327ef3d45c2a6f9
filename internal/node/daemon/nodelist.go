package daemon

import (
	"context"
	"errors"
	"fmt"
	"time"

	"mainstay/conf"
	"mainstay/internal/adapter/device"
	"mainstay/internal/adapter/setup"
	"mainstay/internal/node"
	"mainstay/internal/node/admission"
	"mainstay/ops"
)

func (c *reloader) addNode(ctx context.Context, n ops.Node) error {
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
func (c *reloader) awaitMembers(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, membersWithin)
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		view, missing := c.bus.State().View, false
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
func (c *reloader) nodeList() ([]byte, error) {
	if c.outside == nil {
		return c.file.Load().text, nil
	}
	return setup.ReadConfig(c.config.configPath())
}

func (c *reloader) removeNode(ctx context.Context, user string, r ops.RemoveNode) error {
	return admission.Remover{Bus: c.bus, File: c.file.Load().conf, Unlist: c.unlist,
		Submit: func(ctx context.Context, user string, request ops.Request) error {
			_, err := ask(ctx, c.host, node.Call{User: user, Body: request})
			return err
		}}.Remove(ctx, user, r)
}

// unlist takes a node out of the node list on all members. inForce tells whether it is
// in the list that is in force.
func (c *reloader) unlist(ctx context.Context, name string, inForce, force bool) error {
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

// joinWitness makes a witness know this cluster, and names it in every member's
// configuration.
func (c *reloader) joinWitness(ctx context.Context, r ops.JoinWitness) error {
	token, err := device.ParseToken(r.Token)
	if err != nil {
		return &ops.Problem{Kind: ops.Invalid, Msg: err.Error(), Remedy: "get a token by running \"mainstay witness invite\" on the quorum device server"}
	}
	file := c.file.Load()
	if file.newest() == nil {
		return &ops.Problem{Kind: ops.Invalid, Msg: "the quorum device server requires an authentication key, but this cluster does not have one", Remedy: makeKey}
	}
	n := conf.Net{Host: token.Addrs[0], Port: token.Port, Algorithm: r.Algorithm, TieBreaker: r.TieBreaker, TLS: "required",
		Fingerprint: fmt.Sprintf("%x", token.Fingerprint)}
	if _, err := conf.SetDevice(file.text, n); err != nil { // before the token is spent
		return &ops.Problem{Kind: ops.Invalid, Msg: err.Error()}
	}
	host, print, err := device.Enrol(ctx, token, file.conf.Totem.ClusterName, file.newest())
	if err != nil {
		return &ops.Problem{Kind: ops.Failed, Msg: err.Error()}
	}
	n.Host, n.Fingerprint = host, print
	text, err := conf.SetDevice(c.file.Load().text, n)
	if err != nil {
		return &ops.Problem{Kind: ops.Invalid, Msg: err.Error()}
	}
	return c.spread(ctx, text)
}

func (c *reloader) removeDevice(ctx context.Context) error {
	file := c.file.Load()
	if file.conf.Quorum.Device == nil {
		return ops.Problemf(ops.NotFound, "no quorum device is configured")
	}
	return c.spread(ctx, conf.RemoveDevice(file.text))
}
