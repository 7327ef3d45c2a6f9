package ovndb

import (
	"cmp"
	"maps"
	"slices"
)

// maintain decides for a server that is part of a majority.
func (f Facts) maintain(self Report) Decision {
	if rival := f.findRival(self.Cluster); rival != "" {
		return f.refuseForeignData(rival)
	}
	var d Decision
	if f.Status.Phase == Leading {
		d = f.lead(self)
	}
	switch {
	case d.Action != Rest:
		return d
	case f.Schema == "":
		return waitf("the server does not respond at its client address; check that the node has this address, and that the port is free")
	case f.needsConversion(self):
		return Decision{Action: Convert}
	}
	return d
}

// currentView returns the leader's view. It keeps the published one while only the index has
// advanced, because each change of an attribute makes the cluster schedule.
func (f Facts) currentView() View {
	var published View
	if r := f.Reports[f.Node]; r.Cluster == f.Status.Cluster {
		published = r.View
	}
	if !f.Status.Settled || f.isCurrent(published) {
		return published
	}
	return View{f.Status.At, f.Schema, f.listServers()}
}

func (f Facts) isCurrent(v View) bool {
	return v.At.Term == f.Status.At.Term && v.Schema == f.Schema && slices.Equal(v.Servers, f.listServers())
}

func (f Facts) listServers() []Server {
	var servers []Server
	for _, p := range f.Status.Peers {
		servers = append(servers, p.Server)
	}
	return servers
}

// lead makes the Raft configuration follow the parameters, one change at a time.
func (f Facts) lead(self Report) Decision {
	d := f.removeObsolete()
	if have := f.Status.ElectionTimer; d.Action == Rest && have != f.ElectionTimer {
		d = Decision{Action: SetTimer, Timer: min(f.ElectionTimer, 2*have)} // the server refuses larger steps
	}
	if !f.Status.Settled && (d.Action != Rest || !f.isCurrent(self.View)) {
		return Decision{Action: Wait}
	}
	return d
}

// removeObsolete removes dead servers first, which never costs a vote, and the leader itself last.
func (f Facts) removeObsolete() Decision {
	obsolete := slices.DeleteFunc(slices.Clone(f.Status.Peers), func(p Peer) bool { return !f.isObsolete(p) })
	if len(obsolete) == 0 {
		return Decision{}
	}
	cost := func(p Peer) int {
		switch {
		case p.ID == f.Status.Self.ID:
			return 2
		case f.isAlive(p):
			return 1
		}
		return 0
	}
	next := slices.MinFunc(obsolete, func(a, b Peer) int { return cmp.Compare(cost(a), cost(b)) })
	if f.isAlive(next) && f.expectsNewcomer() {
		return Decision{}
	}
	var alive int
	for _, p := range f.Status.Peers {
		if p != next && f.isAlive(p) {
			alive++
		}
	}
	if alive <= (len(f.Status.Peers)-1)/2 {
		return waitf("the server at %s is not removed, because the others would have no majority; start the resource on all members, or correct members", next.Address)
	}
	return Decision{Action: Kick, Server: next.Server}
}

// isObsolete reports whether a server's address is no longer listed, or its node has given up its ID.
func (f Facts) isObsolete(p Peer) bool {
	node := f.Members.NodeAt(p.Address)
	r, reports := f.Reports[node]
	return node == "" || reports && r.State != Unknown && r.Server != p.ID && !p.Responsive
}

// isAlive also requires a report, because a stop withdraws that before the heartbeats are missed.
func (f Facts) isAlive(p Peer) bool {
	reported := slices.ContainsFunc(slices.Sorted(maps.Keys(f.Reports)), func(node string) bool { return f.Reports[node].Server == p.ID })
	return p.ID == f.Status.Self.ID || reported && p.Responsive
}

// expectsNewcomer reports whether a member is about to join, and should do so before another leaves.
func (f Facts) expectsNewcomer() bool {
	view := View{Servers: f.listServers()}
	return slices.ContainsFunc(f.Members, func(m Member) bool {
		state := f.Reports[m.Node].State
		return (state == Empty || state == Joining) && !view.hasAddress(m.Address)
	})
}

// needsConversion lets the node with the newest package convert. The leader's version counts too,
// because a follower that lags could otherwise undo a later conversion.
func (f Facts) needsConversion(self Report) bool {
	leader := self
	if f.Status.Phase != Leading {
		_, leader = f.findLeader(func(cluster string) bool { return cluster == self.Cluster })
	}
	newest := !slices.ContainsFunc(f.Members, func(m Member) bool { return isNewer(f.Reports[m.Node].Installed, f.Installed) })
	return newest && isNewer(f.Installed, f.Schema) && isNewer(f.Installed, leader.View.Schema)
}
