package act

import (
	"slices"

	"mainstay/sched/model"
	"mainstay/status"
)

// FenceAndShutDown makes the fencing of unclean nodes and the shutdown of those that ask for it.
func (p *Maker) FenceAndShutDown() {
	var dcDown *model.Action
	var fences, downs []*model.Action
	managed := p.manages()
	for _, n := range p.Nodes {
		if n.IsGuest() {
			if n.ResetNeeded && managed && p.agenda.CanFence(n) {
				p.fenceGuest(n)
			}
			continue
		}
		if n.Unclean && managed && p.agenda.CanFence(n) {
			f := p.agenda.Fence(n, "", true, "node is unclean", false)
			p.orderAround(f)
			if n == p.DC {
				dcDown = f
			} else {
				if len(fences) > 0 && !p.Options.ConcurrentFencing {
					p.agenda.Order(fences[len(fences)-1], f, model.OrdOptional) // one after the other
				}
				fences = append(fences, f)
			}
		} else if n.Unclean && n.Kind == status.Remote && p.Options.Fencing {
			p.blockStops(n)
		} else if n.Shutdown && n.Online && n.Kind == status.Member {
			d := p.shutdownAction(n)
			if n == p.DC {
				dcDown = d
			} else {
				downs = append(downs, d)
			}
		}
	}
	if dcDown == nil {
		return
	}
	if dcDown.Task == "do_shutdown" {
		for _, a := range downs {
			p.agenda.Order(a, dcDown, model.OrdOptional)
		}
	}
	if !p.Options.ConcurrentFencing && len(fences) > 0 {
		fences = fences[len(fences)-1:] // the end of the chain
	}
	for _, a := range fences {
		p.agenda.Order(a, dcDown, model.OrdOptional)
	}
}

// blockStops keeps the resources of an unclean remote node that cannot be fenced where they are.
// The node may still count as online, but no graph has its stops and demotions: if they stayed
// runnable, starts and promotions elsewhere would wait for nothing.
func (p *Maker) blockStops(n *model.Node) {
	for _, a := range p.agenda.Acts {
		if a.Node == n && !a.Pseudo && (a.Task == "stop" || a.Task == "demote") {
			a.Runnable = false
		}
	}
}

// manages tells whether the cluster is responsible for anything at all: with every
// resource in other hands (maintenance-mode, say) nobody is cut off for its sake.
func (p *Maker) manages() bool {
	return slices.ContainsFunc(p.Top, func(r *model.Resource) bool { return r.Managed && !r.Block })
}

// orderAround orders what concerns a fenced node with its fencing: starts of
// what was there wait for it, stops and demotes there are done by it.
func (p *Maker) orderAround(f *model.Action) {
	for _, top := range p.Top {
		top.Each(func(r *model.Resource) {
			if r.Kind != model.Primitive || !r.Managed {
				return
			}
			p.startsAfterFence(r, f)
			p.stopsByFence(r, f)
		})
	}
}

func (p *Maker) startsAfterFence(r *model.Resource, f *model.Action) {
	for _, a := range r.Acts.All {
		switch a.Needs {
		case model.NeedFencing:
			p.agenda.Order(f, a, model.OrdOptional)
		case model.NeedQuorum:
			if a.Task == "start" && r.Allowed.At(f.Node.Idx).OK && !settledOn(r, f.Node) {
				p.agenda.Order(f, a, model.OrdOptional|model.OrdUnrunnable)
			}
		}
	}
}

// settledOn tells whether it is known how a resource stands on a node. Of an anonymous
// clone of a primitive, what is known of any instance is known of all.
func settledOn(r *model.Resource, n *model.Node) bool {
	if r.Parent != nil && r.Parent.Kind == model.Clone && r.Anonymous() {
		return r.Parent.KnownAnywhere(n)
	}
	return r.IsKnownOn(n)
}

func (p *Maker) stopsByFence(r *model.Resource, f *model.Action) {
	n := f.Node
	guest := n.IsGuest()
	top := r.Uber(false)
	implied := r.NeedsFencing || guest
	for _, a := range r.Acts.All {
		switch {
		case a.Node != n:
		case a.Task == "stop":
			a.Pseudo, a.Runnable = true, true
			if implied && !r.InBundle() {
				p.agenda.Order(f, a, model.OrdGuest)
			}
			if implied {
				p.agenda.Order(f, top.Newest("stop", nil), model.OrdGuest)
			}
			if r.Notify {
				p.notifier.notifyAfterFence(a, r, f)
			}
		case a.Task == "demote":
			if !n.Online || n.Unclean || r.Failed {
				a.Pseudo, a.Runnable = true, true
				if implied && !r.InBundle() {
					p.agenda.Order(f, a, model.OrdGuest|model.OrdOptional)
				}
			}
		}
	}
}

// fenceGuest recovers a guest node: a milestone after its container's stop stands for the fencing.
func (p *Maker) fenceGuest(n *model.Node) {
	c := n.RemoteRsc.Container
	var stop *model.Action
	op := "off"
	if c != nil {
		stop = c.Newest("stop", nil)
		if c.FindTask("start") != nil {
			op = "reboot"
		}
	}
	f := p.agenda.Fence(n, op, true, "guest is unclean", false)
	f.Optional, f.Pseudo, f.Runnable = false, true, true
	f.SetReason("guest is unclean")
	switch {
	case stop != nil && stop.Pseudo: // its host's fencing stops it
		p.agenda.Order(p.agenda.Fence(stop.Node, "", false, "", false), f, model.OrdUnrunnable|model.OrdImpliesThen)
	case stop != nil:
		p.agenda.Order(stop, f, model.OrdUnrunnable|model.OrdImpliesThen)
	case c != nil:
		// The container's stop may have been lost with its host.
		if s := n.RemoteRsc.FindTask("stop"); s != nil {
			p.agenda.Order(s, f, model.OrdOptional)
		}
	}
	p.orderAround(f)
}
