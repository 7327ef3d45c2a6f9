package constraint

import "mainstay/sched/model"

// implyUnfencing orders a resource's stops before, and its starts after, the
// unfencing of their nodes.
func (p *Binder) implyUnfencing(r *model.Resource) {
	if r.FenceDevice || !p.HaveUnfencing || !r.NeedsUnfencing {
		return
	}
	for _, n := range p.Nodes {
		if !r.Allowed.At(n.Idx).OK {
			continue
		}
		u := p.agenda.Unfence(n)
		p.agenda.Add(model.Ordering{FirstRsc: r, FirstTask: "stop", Then: u, Kind: model.OrdOptional | model.OrdSameNode})
		p.agenda.Add(model.Ordering{First: u, ThenRsc: r, ThenTask: "start", Kind: model.OrdSameNodeImplies | model.OrdSameNode})
	}
}
