package place

import (
	"mainstay/cib"
	"mainstay/sched/model"
)

// Assign puts a resource on a node, or on none. Unless force is set, a node
// that cannot run it counts as none.
func (p *Placer) Assign(r *model.Resource, n *model.Node, force, stopIfFail bool) {
	if r.IsCollection() {
		for _, k := range r.Kids {
			p.Assign(k, n, force, stopIfFail)
		}
		r.Unassigned = false
		return
	}
	if !force && n != nil {
		c := r.Allowed.At(n.Idx)
		if c.Score < 0 || !canRun(r, n, false, true) && !n.IsGuest() {
			n = nil
		}
	}
	if !r.Unassigned {
		p.unassign(r)
	}
	p.turn++
	r.Unassigned = false
	if n == nil {
		if !stopIfFail { // it was only a try
			return
		}
		r.NextRole = model.RoleStopped
		for _, a := range r.Acts.All {
			switch {
			case a.Task == "stop":
				a.Optional = false
			case a.Task == "start":
				a.Runnable = false
			case a.Interval > 0 && a.WantRC != model.RCStopped:
				a.Runnable = false
			}
		}
		return
	}
	r.AssignedTo, r.PlacedScore = n, r.Allowed.At(n.Idx).Score
	if force { // it is there, whatever its own scores say
		r.PlacedScore = ownScore(n)
	}
	n.Assigned = append(n.Assigned, r)
	n.Load++
	for k, v := range r.Util {
		if _, ok := n.Util[k]; ok {
			n.Util[k] -= v
		}
	}
	p.showUse(r, n)
}

// ownScore is what a node is worth to any resource, before constraints count.
func ownScore(n *model.Node) int {
	if !n.Online || n.Shutdown {
		return -cib.Infinity
	}
	return n.Base
}

// unassign takes a resource off the node that it was given.
func (p *Placer) unassign(r *model.Resource) {
	if r.IsCollection() {
		for _, k := range r.Kids {
			p.unassign(k)
		}
		r.Unassigned = true
		return
	}
	n := r.AssignedTo
	p.turn++
	r.AssignedTo, r.Unassigned = nil, true
	if n == nil {
		return
	}
	for i, x := range n.Assigned {
		if x == r {
			n.Assigned = append(n.Assigned[:i], n.Assigned[i+1:]...)
			break
		}
	}
	n.Load--
	for k, v := range r.Util {
		if _, ok := n.Util[k]; ok {
			n.Util[k] += v
		}
	}
}
