package act

import (
	"maps"
	"slices"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/status"
)

// ProbeAll looks for every resource on every node of which nothing is known.
func (p *Maker) ProbeAll() {
	anywhere, only := p.probePlaces()
	for _, n := range p.Nodes {
		if !n.Online && n.Kind == status.Remote && n.RemoteRsc != nil && connectionOf(n) == broken {
			p.agenda.Condemn(n, report.Peril{Kind: report.DangerHopeless}, false)
		}
		p.probeUnverified(n)
		if !n.Online || n.Unclean || n.NoProbes && !n.HistoryLost && !unreported(n) {
			continue
		}
		here := anywhere
		if len(only[n]) > 0 {
			here = slices.Concat(anywhere, only[n])
			slices.Sort(here)
		}
		for _, i := range here {
			p.probe(p.Top[i], n)
		}
	}
}

// probeUnverified probes for the resources of which a cleanup has left only the last known state.
// Settings that turn probes off do not apply, because these resources have run on the node.
func (p *Maker) probeUnverified(n *model.Node) {
	if len(n.Unverified) == 0 || !n.Online || n.Unclean {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(n.Unverified)) {
		last := n.Unverified[name]
		if n.IsGuest() && p.guestSettles(last.Resource, n) {
			continue
		}
		if a := p.addProbe(last.Resource, n); a.WantRC == model.RCPromoted && !last.Promoted {
			a.WantRC = model.RCActive // it is promoted on another node
		}
	}
}

// probePlaces sorts the resources, by their places in Top, into those that may be looked for
// anywhere and those for some nodes only: a cloud has thousands of these, and of nodes.
func (p *Maker) probePlaces() (anywhere []int, only map[*model.Node][]int) {
	only = map[*model.Node][]int{}
	members := slices.DeleteFunc(slices.Clone(p.Nodes), (*model.Node).IsRemote)
	for i, r := range p.Top {
		nodes := p.Nodes
		switch {
		case r.Kind != model.Primitive:
		case r.FenceDevice || r.RemoteNode != nil:
			nodes = members
		case r.Exclusive:
			nodes = r.Allowed.Named(p.Nodes)
		}
		if len(nodes) == len(p.Nodes) {
			anywhere = append(anywhere, i)
			continue
		}
		for _, n := range nodes {
			only[n] = append(only[n], i)
		}
	}
	return anywhere, only
}

// probe makes the probe of a resource on a node if one is needed.
func (p *Maker) probe(r *model.Resource, n *model.Node) bool {
	switch r.Kind {
	case model.Group:
		any := false
		for _, m := range r.Kids {
			any = p.probe(m, n) || any
		}
		return any
	case model.Clone:
		return p.probeClone(r, n)
	case model.Bundle:
		return p.probeBundle(r, n)
	}
	if _, probed := n.Unverified[r.Name]; probed || r.Removed || r.IsKnownOn(n) {
		return false
	}
	if siblingKnown(r, n) {
		return false
	}
	if n.IsRemote() && (r.FenceDevice || r.RemoteNode != nil || len(r.Fillers) > 0 && n.IsGuest() && !mayHide(n, r)) {
		return false
	}
	if r.Container != nil && r.RemoteNode == nil && !r.Bundled() {
		return false
	}
	c := r.Allowed.At(n.Idx)
	if r.Exclusive || r.Uber(false).Exclusive {
		if !c.OK || c.Discover != model.DiscoverExclusive {
			return false
		}
	}
	if p.skipsProbe(r, n, c) || !c.OK && n.Bundled {
		return false // nothing but its own runs inside of a bundle's container
	}
	forbidden := n.Bundled && c.Score < 0 && c.Discover != model.DiscoverExclusive // also where a rule made the node known to the resource
	if forbidden && !r.Bundled() {
		return false // and it does not wait for the container
	}
	if n.IsGuest() && p.guestSettles(r, n) || forbidden {
		return false
	}
	usual := !n.IsRemote() && !n.Pending && !r.IsOn(n)
	if usual && r.Copied != nil {
		p.agenda.Copy(r.Copied, n)
		return true
	}
	r.Copied = p.addProbe(r, n)
	if !usual || !p.probedAlike(r) {
		r.Copied = nil
	}
	return true
}

// skipsProbe reports whether a setting turns a probe off. Such settings rely on the node's history.
// A node that has lost it is probed after all, and one that has yet to report it is waited for.
func (p *Maker) skipsProbe(r *model.Resource, n *model.Node, c model.Candidate) bool {
	if p.Options.StartupProbes && !n.NoProbes && c.Discover != model.DiscoverNever {
		return false
	}
	if unreported(n) && c.OK && c.Score >= 0 && !r.Bundled() {
		p.agenda.OrderTasks(n.RemoteRsc, "start", r.Uber(false), "start", model.OrdOptional)
	}
	return !n.HistoryLost || n.Bundled || r.Bundled()
}

// unreported reports whether a remote node has not been connected since the cluster lost its status.
// It keeps its resources while all cluster nodes are down.
func unreported(n *model.Node) bool {
	return n.Kind == status.Remote && n.RemoteRsc != nil && n.State == nil
}

// probedAlike tells whether a resource's probes have the same attributes and orderings on all members.
func (p *Maker) probedAlike(r *model.Resource) bool {
	if p.Asked.Dot || p.HaveUnfencing || p.Options.Placement != "default" {
		return false
	}
	if !r.Plain || r.RemoteNode != nil || len(r.Fillers) > 0 || r.Named("delete", 0) != nil {
		return false
	}
	return !slices.ContainsFunc(r.Ops.Kids(), func(op *cib.Elem) bool { return model.ParseRole(op.Get("role")) == model.RoleStopped })
}

// addProbe makes a probe, which the resource's start waits for.
func (p *Maker) addProbe(r *model.Resource, n *model.Node) *model.Action {
	a := p.agenda.Act(r, "monitor", 0, n, false)
	a.Optional = false
	p.agenda.UnfenceBefore(r, n, a, model.OrdOptional)
	a.WantRC = model.RCStopped
	if r.IsOn(n) {
		a.WantRC = model.RCActive
		if r.Role == model.RolePromoted {
			a.WantRC = model.RCPromoted
		}
	}
	top := r
	if u := r.Uber(false); u.Kind == model.Clone {
		top = u // also that inside of a bundle
	}
	kind := model.OrdOptional
	if !a.Runnable && top.Idle() {
		kind |= model.OrdUnrunnable
	}
	p.agenda.Add(model.Ordering{First: a, FirstRsc: r, ThenRsc: top, ThenTask: "start", Kind: kind})
	if !a.Runnable && kind&model.OrdUnrunnable == 0 {
		p.holdInactive(top, r, a)
	}
	if top == r && r.Named("reload-agent", 0) != nil { // reloads are known by now
		p.agenda.Add(model.Ordering{First: a, FirstRsc: r, ThenRsc: r, ThenTask: "reload-agent", Kind: model.OrdOptional})
	}
	return a
}

// mayHide tells whether a bundle's container may run in a guest without the cluster's knowing:
// it can be placed there, and the guest has not told its history. Pacemaker does not look.
func mayHide(n *model.Node, container *model.Resource) bool {
	return container.Bundled() && !n.Bundled && n.State.Child("lrm") == nil
}

// holdInactive keeps the inactive instances of a clone that is active elsewhere
// from starting while one of its probes is impossible.
func (p *Maker) holdInactive(clo, r *model.Resource, probe *model.Action) {
	for _, k := range clo.Kids {
		if clo.Kind == model.Clone && k.Idle() {
			p.agenda.Add(model.Ordering{First: probe, FirstRsc: r, ThenRsc: k, ThenTask: "start", Kind: model.OrdOptional | model.OrdUnrunnable})
		}
	}
}

// guestSettles tells whether what happens to a guest node makes a probe there needless.
func (p *Maker) guestSettles(r *model.Resource, n *model.Node) bool {
	g := n.RemoteRsc.Container
	if g == nil {
		return false
	}
	top := r.Uber(false)
	if g.Role == model.RoleStopped {
		// A stopped guest has nothing active: its start (and its probes) come first.
		if a := g.AssignedTo; a != nil && !g.IsKnownOn(a) {
			p.agenda.Add(model.Ordering{FirstRsc: g, FirstTask: "monitor", ThenRsc: top, ThenTask: "start", Kind: model.OrdOptional})
		}
		return true
	}
	if !guestWillStop(n) {
		return false
	}
	p.agenda.OrderTasks(g, "stop", top, "start", model.OrdOptional)
	return true
}

// guestWillStop tells, before there are actions, whether a guest node's guest
// is about to stop, for good or not.
func guestWillStop(n *model.Node) bool {
	g := n.RemoteRsc.Container
	return n.ResetNeeded || n.Unclean || g.Failed || g.NextRole == model.RoleStopped ||
		g.Role > model.RoleStopped && g.AssignedTo != nil && !g.IsOn(g.AssignedTo)
}

// probeClone probes a unique clone instance by instance, an anonymous one by the
// instance that is known on the node or, if none is, will be there, or any.
func (p *Maker) probeClone(r *model.Resource, n *model.Node) bool {
	if r.Exclusive {
		if c := r.Allowed.At(n.Idx); !c.OK || c.Discover != model.DiscoverExclusive {
			r.Allowed.Row(n.Idx).OK = false
			return false
		}
	}
	if len(r.Kids) == 0 {
		return false
	}
	if r.Unique {
		any := false
		for _, k := range r.Kids {
			any = p.probe(k, n) || any
		}
		return any
	}
	at := func(k *model.Resource) bool { return k.PlacedOn() == n }
	if r.Kids[0].Kind == model.Group && r.KnownAnywhere(n) { // in part: the rest is looked for in the same instance
		at = func(k *model.Resource) bool { return k.KnownAnywhere(n) }
	}
	return p.probe(r.Kids[max(0, slices.IndexFunc(r.Kids, at))], n)
}

// siblingKnown tells whether another instance of an anonymous clone settles what a probe would ask.
func siblingKnown(r *model.Resource, n *model.Node) bool {
	if !r.Anonymous() {
		return false
	}
	for _, k := range r.Uber(false).Kids {
		if !k.KnownAnywhere(n) {
			continue
		}
		if m := k.Member(r.Elem.ID()); m != nil && m.IsKnownOn(n) {
			return true
		}
	}
	return false
}
