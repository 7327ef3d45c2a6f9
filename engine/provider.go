package engine

import (
	"fmt"
	"time"

	"mainstay/conf"
	"mainstay/group"
	"mainstay/member"
	"mainstay/protocol"
	"mainstay/ring"
)

// provider forms memberships and delivers messages in an agreed order: the built-in ring, or an
// installed Corosync. Both use the ring's inputs and effects. Only the ring has safe delivery and
// transitional memberships. The differences on which decisions depend are in protocol.Capabilities.
type provider interface {
	Step(now time.Duration, in ring.Input) []ring.Effect
	Wake() time.Duration
	// Operational reports whether there is a membership, and no new one is being formed.
	Operational() bool
}

// OnCorosync tells whether a configuration puts an installed Corosync in the ring's
// place. Packets, silences and the quorum decider play no part then: Group and
// Votes come instead, and a Send goes to the process group.
func OnCorosync(c *conf.Config) bool { return c.Engine == "corosync" }

// newProvider makes the provider that the configuration names.
func newProvider(cfg Config, emit func(Effect)) (provider, protocol.Provider, error) {
	if OnCorosync(cfg.Conf) {
		return &closedGroup{group.New(groupConfig(cfg)), emit}, protocol.Corosync, nil
	}
	r, err := ring.New(ringConfig(cfg))
	return builtInRing{r}, protocol.Ring, err
}

// builtInRing is the ring as a provider.
type builtInRing struct{ *ring.Machine }

// Operational implements provider.
func (r builtInRing) Operational() bool { return r.State() == ring.Operational }

// How long Corosync may be away, and a daemon keep others waiting, in tokens and at
// least.
const (
	awayTokens = 3
	leastAway  = 5 * time.Second
)

func groupConfig(cfg Config) group.Config {
	away := max(awayTokens*cfg.Conf.Totem.Token, leastAway)
	return group.Config{Self: cfg.Self, Seq: cfg.RingSeq, Patience: away, Stall: max(away, cfg.Conf.StallTolerance())}
}

// closedGroup is a process group of Corosync as a provider.
type closedGroup struct {
	*group.Machine
	emit func(Effect) // for the effect that the ring lacks
}

// Operational implements provider.
func (c *closedGroup) Operational() bool { return c.State() == group.Installed }

// Step implements provider.
func (c *closedGroup) Step(now time.Duration, in ring.Input) []ring.Effect {
	switch in := in.(type) {
	case ring.Tick:
		if w := c.Wake(); w != 0 && w <= now {
			return c.feed(now, group.Tick{})
		}
	case ring.Submit:
		return c.feed(now, group.Submit{Payload: in.Payload})
	case ring.Leave:
		return c.feed(now, group.Leave{})
	case ring.Configure, ring.Paused, ring.Isolated:
		// Corosync has its own configuration, and watches itself and its links.
	default:
		panic(fmt.Sprintf("engine: unexpected input %T for a process group", in))
	}
	return nil
}

// feed gives the machine an input; its effects in the ring's words.
func (c *closedGroup) feed(now time.Duration, in group.Input) []ring.Effect {
	var out []ring.Effect
	for _, x := range c.Machine.Step(now, in) {
		switch x := x.(type) {
		case group.Multicast:
			out = append(out, ring.Send{Data: x.Data})
		case group.Deliver:
			out = append(out, ring.Deliver{From: x.From, Payload: x.Payload})
		case group.Install:
			out = append(out, ring.Install{View: x.View, Left: x.Left, Joined: x.Joined, Transitional: x.Transitional})
		case group.KeepSeq:
			out = append(out, ring.KeepSeq(x))
		case group.Note:
			out = append(out, ring.Note{Level: ring.Level(x.Level), Text: x.Text, Attrs: x.Attrs})
		case group.PutOut:
			c.emit(KillCorosync{x.Node})
		case group.Gone:
			if x.Why != "" {
				out = append(out, ring.Note{Level: ring.Error, Text: x.Why})
			}
			out = append(out, ring.Gone{})
		default:
			panic(fmt.Sprintf("engine: unknown process group effect %T", x))
		}
	}
	return out
}

// groupIn takes what Corosync reports.
func (e *Engine) groupIn(in group.Input) {
	if r, ok := in.(group.Ring); ok {
		e.hear(r.Nodes)
		e.fencing.CorosyncChanged(e.facts(), r.Nodes)
	}
	e.ringOut = append(e.ringOut, e.ring.(*closedGroup).feed(e.now.Mono, in)...)
}

// hear notes which machines Corosync is in touch with.
func (e *Engine) hear(nodes []member.NodeID) {
	reached := map[member.NodeID]bool{}
	for _, n := range nodes {
		reached[n] = true
	}
	for _, n := range e.cfg.Conf.Nodes {
		switch {
		case n.ID == e.cfg.Self:
		case reached[n.ID]:
			e.peers.MarkReachable(n.ID)
		default:
			e.apply(e.peers.MarkUnreachable(e.facts(), n.ID))
		}
	}
}

// loneVotes is the verdict on a node without Corosync.
func (e *Engine) loneVotes() {
	if g, ok := e.ring.(*closedGroup); ok && g.State() == group.Alone {
		s := e.votes
		s.Quorate, s.Votes, s.WhyNot = false, 0, "Corosync is not running on this node; start it with: systemctl start corosync"
		e.voted(s)
	}
}
