package constraint

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/report"
)

// AvoidPendingFencing keeps resources off nodes that a fence device may be about to take down.
// Active resources stay: the device may fail, and both nodes of a pair may be affected at once.
func (p *Binder) AvoidPendingFencing() {
	for _, n := range p.Nodes {
		if !n.FencingPending {
			continue
		}
		for _, r := range p.All {
			// A group's stopped member must not drive the running ones away; its start waits.
			if r.Kind == model.Primitive && r.IsOn(n) && r.Failed || !activeOn(placedWith(r), n) {
				p.prefs.ScoreNow(r, n, -cib.Infinity, report.CauseUnclean, "")
			}
		}
	}
}

// placedWith is the group of a resource, or else the resource itself.
func placedWith(r *model.Resource) *model.Resource {
	if r.Parent != nil && r.Parent.Kind == model.Group {
		return r.Parent
	}
	return r
}

// activeOn reports whether a resource or any part of it is active on a node.
func activeOn(r *model.Resource, n *model.Node) bool {
	active := false
	r.Each(func(x *model.Resource) { active = active || x.IsOn(n) })
	return active
}
