package node

import (
	"slices"

	"mainstay/conf"
	"mainstay/engine"
	"mainstay/internal/adapter/wire"
)

// maxRemoved is how many removed nodes a member remembers.
const maxRemoved = 32

// Removals stores which nodes have left the nodelist. Its methods do not block.
type Removals interface {
	List() []wire.Peer
	Save([]wire.Peer)
	// Retire keeps this node's daemon from starting again with its present configuration.
	Retire()
}

// recordRemovals remembers the nodes that the next configuration lacks, until their addresses are listed again.
func (l *Loop) recordRemovals(next *conf.Config) {
	if l.setup.Removals == nil {
		return
	}
	list := slices.Clone(l.setup.Removals.List())
	for _, n := range l.setup.Conf.Nodes {
		if _, stays := next.Node(n.ID); !stays {
			list = append(list, wire.Peer{ID: n.ID, Addrs: LinkAddresses(l.setup.Conf, n)})
		}
	}
	if len(list) == 0 {
		return
	}
	for _, n := range next.Nodes {
		isListed := func(a string) bool { return a != "" && slices.Contains(LinkAddresses(next, n), a) }
		list = slices.DeleteFunc(list, func(p wire.Peer) bool { return slices.ContainsFunc(p.Addrs, isListed) })
	}
	l.setup.Removals.Save(list[max(0, len(list)-maxRemoved):])
}

// retire shuts a removed node down. It gives up quorum first, so that it starts nothing meanwhile.
func (l *Loop) retire() {
	l.log.Warn("the cluster has removed this node; shutting down", "event", "config")
	if l.setup.Removals != nil {
		l.setup.Removals.Retire()
	}
	l.engineIn(engine.Excluded{Is: true})
	l.engineIn(engine.Shutdown{})
}
