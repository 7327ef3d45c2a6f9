package daemon

import (
	"context"
	"errors"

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

// kill ends the daemon of a member.
func (c *Cluster) kill(ctx context.Context, user string, r ops.Kill) error {
	_, err := ask(ctx, c.host, node.Call{User: user, Body: r})
	if errors.Is(err, context.DeadlineExceeded) && r.Node == c.static.self {
		return nil // it was itself
	}
	return err
}
