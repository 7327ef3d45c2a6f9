package daemon

import (
	"context"
	"errors"
	"fmt"

	"mainstay/conf"
	"mainstay/internal/adapter/device"
	"mainstay/internal/node"
	"mainstay/ops"
	"mainstay/quorum"
)

// votes is what displays show of the count of votes.
func (c *Cluster) votes(s quorum.State) ops.Quorum {
	q := ops.Quorum{Quorate: s.Quorate, Votes: s.Votes, Expected: s.Expected, Needed: s.Quorum, WhyNot: s.WhyNot,
		Pending: s.Pending, Highest: s.Highest}
	for _, f := range []struct {
		on   bool
		name string
	}{{s.Flags.TwoNode, "2Node"}, {s.Quorate, "Quorate"}, {s.Flags.WaitForAll, "WaitForAll"}, {s.Flags.LastManStanding, "LastManStanding"},
		{s.Flags.AutoTieBreaker, "AutoTieBreaker"}, {s.Flags.AllowDownscale, "AllowDownscale"}, {s.Flags.Device, "Qdevice"}} {
		if f.on {
			q.Flags = append(q.Flags, f.name)
		}
	}
	for _, v := range s.Members {
		q.Voters = append(q.Voters, ops.Voter{Node: v.Node, Votes: v.Votes, DeviceAlive: v.DeviceUp, Cast: v.Cast})
	}
	if d := c.arbiter.status(); d != nil && s.Device.Configured {
		q.Device = &ops.Device{Votes: s.Device.Votes, Alive: s.Device.Alive, Cast: s.Device.Cast, Host: d.Host, State: d.State, Failure: d.Failure}
	}
	return q
}

// joinWitness makes a witness know this cluster, and names it in every member's
// configuration.
func (c *Cluster) joinWitness(ctx context.Context, r ops.JoinWitness) error {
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

func (c *Cluster) removeDevice(ctx context.Context) error {
	file := c.file.Load()
	if file.conf.Quorum.Device == nil {
		return ops.Problemf(ops.NotFound, "no quorum device is configured")
	}
	return c.spread(ctx, conf.RemoveDevice(file.text))
}

// kill ends the daemon of a member.
func (c *Cluster) kill(ctx context.Context, user string, r ops.Kill) error {
	_, err := c.ask(ctx, node.Call{User: user, Body: r})
	if errors.Is(err, context.DeadlineExceeded) && r.Node == c.static.self {
		return nil // it was itself
	}
	return err
}
