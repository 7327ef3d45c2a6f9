package state

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/value"
)

// A live migration is migrate_to at the source, migrate_from at the target, stop at the
// source. The one that is missing or failed tells where the resource is now, unless one of
// the nodes did something with it later.

// migrateToOK: the resource left its source; whether it arrived, the target's history says.
func (p *Judge) migrateToOK(h *History) {
	r := h.r
	src, dst := p.NodeByName(h.Elem.Get("migrate_source")), p.NodeByName(h.Elem.Get("migrate_target"))
	if src == nil || dst == nil {
		if r.Role < model.RoleStarted {
			setActive(r)
		}
		return
	}
	srcNewer := doneAfter(r, src, h.Elem, true)
	from := arrival(r, src, dst, h.Elem)
	if from != nil && srcNewer {
		return
	}
	dstNewer := newerState(r, dst, true, h.Elem, from)
	if srcNewer && dstNewer {
		return
	}
	fromStatus := execPending
	if from != nil {
		fromStatus = value.Int(from.Get("op-status"), execUnknown)
		if value.Int(from.Get("rc-code"), 193) == 0 && fromStatus == execDone {
			r.Role = model.RoleStopped
			r.Dangling = append(r.Dangling, h.n)
			return
		}
	}
	r.Role = model.RoleStarted
	judge := func() { p.underWay(r, src, dst, fromStatus, srcNewer, dstNewer) }
	if dst.IsRemote() && !dst.Unpacked { // whether it is up shows when all members' histories are read
		p.arrivals = append(p.arrivals, func() {
			if judge(); r.IsOn(dst) { // a stop at the source, which was read meanwhile, has not ended it there
				r.Role = max(r.Role, model.RoleStarted)
			}
		})
		return
	}
	judge()
}

// underWay judges a migration that did not end well, or not yet.
func (p *Judge) underWay(r *model.Resource, src, dst *model.Node, fromStatus int, srcNewer, dstNewer bool) {
	there := !dstNewer && dst.Online
	if !dstNewer {
		p.strand(r, dst)
	}
	switch {
	case fromStatus != execPending && there:
		p.addRunning(r, dst, true)
	case fromStatus != execPending:
		r.Failed, r.StopIfFailed, r.Migratable = true, true, false
	case dst.Online && unknownOn(r, dst):
		// Cleaned up there: a probe will tell.
	case there:
		p.addRunning(r, dst, false)
		if src.Online {
			r.PartialTo, r.PartialFrom = dst, src
		}
	case !srcNewer:
		r.Failed, r.StopIfFailed, r.Migratable = true, true, false
	}
}

// strand counts a resource as active at the target of its migration if no fencing stands between
// that and a start elsewhere. Nothing else would have a remote or guest node without a connection
// fenced, and a lost member cannot be while there is no quorum.
func (p *Judge) strand(r *model.Resource, dst *model.Node) {
	p.stranded = append(p.stranded, func() {
		unfenced := dst.IsRemote() || dst.Unclean && !p.agenda.CanFence(dst)
		if p.Options.Fencing && unfenced && !dst.Online && !dst.Maintenance && r.Managed && !unknownOn(r, dst) {
			p.activeOnLost(r, dst)
			p.addRunning(r, dst, true)
			r.Role = max(r.Role, model.RoleStarted)
		}
	})
}

// sending tells whether the source of a migration that is arriving says where the resource is. It
// does not if its history is gone, or if it has stopped the resource since.
func (p *Judge) sending(from *History) bool {
	src := p.NodeByName(from.Elem.Get("migrate_source"))
	if src == nil {
		return false
	}
	to := opIn(from.r, src, "migrate_to", "")
	return to != nil && !doneAfter(from.r, src, to, true)
}

// migrateToFailed: the resource is still at the source, and perhaps at the target too.
func (p *Judge) migrateToFailed(h *History) {
	r := h.r
	r.Role = model.RoleStarted
	dst, src := p.NodeByName(h.Elem.Get("migrate_target")), p.NodeByName(h.Elem.Get("migrate_source"))
	if dst == nil || src == nil {
		return
	}
	from := arrival(r, src, dst, h.Elem)
	switch {
	case !unknownOn(r, dst) && !newerState(r, dst, true, h.Elem, from):
		if dst.Online {
			p.addRunning(r, dst, false)
		}
		p.strand(r, dst)
	case !doneAfter(r, src, h.Elem, true):
		r.Dangling = append(r.Dangling, h.n)
	}
}

// migrateFromFailed: the resource may still be active at the source.
func (p *Judge) migrateFromFailed(h *History) {
	r := h.r
	r.Role = model.RoleStarted
	src := p.NodeByName(h.Elem.Get("migrate_source"))
	if src == nil {
		return
	}
	to := opIn(r, src, "migrate_to", "")
	if !unknownOn(r, src) && !newerState(r, src, false, to, h.Elem) && src.Online {
		p.addRunning(r, src, true)
	}
}

// opRecords lists what a node keeps of a resource.
func opRecords(r *model.Resource, n *model.Node) []*cib.Elem {
	name := r.SeenAs
	if name == "" {
		name = r.ID
	}
	return n.State.Path("lrm", "lrm_resources").ChildID("lrm_resource", name).Kids()
}

// opIn returns the record of a task, from one source if that is given.
func opIn(r *model.Resource, n *model.Node, task, source string) *cib.Elem {
	var best *cib.Elem
	for _, op := range opRecords(r, n) {
		if op.Get("operation") != task || source != "" && op.Get("migrate_source") != source {
			continue
		}
		if best == nil || value.Int(op.Get("call-id"), 0) > value.Int(best.Get("call-id"), 0) {
			best = op
		}
	}
	return best
}

// arrival returns the target's record of a migration that left its source, nil if
// there is none. The target left since, if it is an earlier migration's: what was
// done there after that one says nothing of this one.
func arrival(r *model.Resource, src, dst *model.Node, to *cib.Elem) *cib.Elem {
	from := opIn(r, dst, "migrate_from", src.Name)
	if from != nil && doneAfter(r, dst, from, true) && !sameTransition(to, from) && newerOp(to, from, false) {
		return nil
	}
	return from
}

// sameTransition tells whether one transition asked for two operations.
func sameTransition(a, b *cib.Elem) bool {
	ta, okA := transitionOf(a)
	tb, okB := transitionOf(b)
	return okA && okB && ta == tb
}

// unknownOn tells whether a node knows nothing of a resource.
func unknownOn(r *model.Resource, n *model.Node) bool {
	for _, op := range opRecords(r, n) {
		if value.Int(op.Get("rc-code"), 193) != 193 {
			return false
		}
	}
	return true
}

// doneAfter tells whether a node did something with a resource after an operation.
func doneAfter(r *model.Resource, n *model.Node, than *cib.Elem, sameNode bool) bool {
	for _, op := range opRecords(r, n) {
		switch op.Get("operation") {
		case "start", "stop", "migrate_to", "migrate_from":
			if newerOp(op, than, sameNode) {
				return true
			}
		case "monitor": // a probe takes the place of the record of a start or stop
			if sameNode && op.Get("interval") == "0" && newerOp(op, than, true) {
				return true
			}
		}
	}
	return false
}

// newerState tells whether a node's later history makes a migration irrelevant there.
func newerState(r *model.Resource, n *model.Node, target bool, to, from *cib.Elem) bool {
	than, same := to, !target
	if target && from != nil {
		than, same = from, true
	}
	if !target && to == nil {
		than, same = from, false
	}
	if doneAfter(r, n, than, same) {
		return true
	}
	for _, op := range opRecords(r, n) {
		// In one transition the other node is probed before anything is sent there,
		// whatever the clocks of the two say.
		if op.Get("operation") == "monitor" && value.Int(op.Get("rc-code"), 193) == 7 && (same || !sameTransition(op, than)) && newerOp(op, than, same) {
			return true
		}
	}
	return false
}

// newerOp tells whether one record is later than another: by call if both are of
// one node, else by the transition that asked for them, if one daemon planned both
// (clocks of nodes differ, and tell seconds only), else by time.
func newerOp(a, b *cib.Elem, sameNode bool) bool {
	ha, hb := ReadHistory(nil, a), ReadHistory(nil, b)
	if sameNode && ha.Call != hb.Call || ha.Call < 0 || hb.Call < 0 {
		return cmpHistory(ha, hb) > 0
	}
	ta, okA := transitionOf(a)
	tb, okB := transitionOf(b)
	if okA && okB && ta.uuid == tb.uuid && tb.num >= 0 && ta.num != tb.num {
		return ta.num > tb.num
	}
	return hb.Changed > 0 && ha.Changed > hb.Changed
}
