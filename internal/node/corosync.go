package node

import (
	"slices"
	"time"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/adapter/wire"
	"mainstay/member"
)

// Group is an installed Corosync as the loop sees it: views and agreed messages
// come in as injected engine.Group and engine.Votes, this is the way out. Nothing
// blocks.
type Group interface {
	// Multicast sends a message to all daemons, this one included.
	Multicast(data []byte)
	// PutOut has Corosync end on a node.
	PutOut(node member.NodeID, why string)
}

// send hands the engine's packet to the links, or its message to the group.
func (l *Loop) send(x engine.Send) {
	if l.group != nil {
		l.group.Multicast(x.Data)
		return
	}
	l.wireIn(wire.Outgoing{To: x.To, Data: x.Data})
}

// links is what is known of the links; nothing more than was published if they are
// Corosync's.
func (l *Loop) links() Links {
	if l.wire == nil {
		return Links{}
	}
	return Links{States: l.wire.Links(), Lag: l.wire.KeyLag(), Silence: l.wire.Limit(), Why: l.wire.LimitReason(), SurvivedStall: l.wire.SurvivedStall(),
		Tolerance: l.wire.Tolerance(), Watchdog: l.guard.timeout, QuorumInDoubt: l.engine.QuorumInDoubt(l.host.Now())}
}

// CorosyncSettings are the settings in force in an installed Corosync. They are injected into the loop.
type CorosyncSettings struct {
	Nodes []conf.Node
	Token time.Duration
}

// adopt takes over Corosync's node list and token.
func (l *Loop) adopt(s CorosyncSettings) {
	s.Nodes = WithNames(&conf.Config{Nodes: s.Nodes}, 0, NamesFromConfig(l.setup.Conf)).Nodes
	same := slices.EqualFunc(s.Nodes, l.setup.Conf.Nodes, func(a, b conf.Node) bool {
		return a.ID == b.ID && a.Name == b.Name && a.Votes == b.Votes && slices.Equal(a.Addrs, b.Addrs)
	})
	if same && s.Token == l.setup.Conf.Totem.Token {
		return
	}
	next := *l.setup.Conf
	next.Nodes, next.Totem.Token = s.Nodes, s.Token
	next.Totem.TokenSet, next.Totem.CoefficientSet, next.Totem.TokenCoefficient = true, true, 0 // Corosync has added it
	if _, listed := next.Node(l.setup.Self); !listed {
		l.log.Error("this node was removed from Corosync's nodelist; keeping the previous nodelist", "event", "corosync")
		return
	}
	l.log.Info("using Corosync's nodelist and token timeout", "event", "corosync", "nodes", len(s.Nodes), "token_ms", s.Token/time.Millisecond)
	l.Configure(&next)
	if l.Adopted != nil {
		l.Adopted(&next)
	}
}
