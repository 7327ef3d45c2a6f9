package state

import (
	"slices"

	"mainstay/internal/pure/fenceloop"
	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/sched/value"
)

// Watch is the monitor of a resource that is assumed to be stopped on a node.
type Watch struct {
	Resource *model.Resource
	Node     *model.Node
	Cancel   bool // otherwise it has to be started
}

// loopRecord returns what is recorded about the fencings that a primitive has caused on a node.
func loopRecord(r *model.Resource, n *model.Node) fenceloop.Record {
	if len(n.FenceLoops) == 0 {
		return fenceloop.Record{}
	}
	key := fenceloop.Key{Node: n.Name, Resource: r.ID}
	if r.Anonymous() {
		key.Resource = value.Base(r.ID)
	}
	return fenceloop.Find(n.FenceLoops, key)
}

func isAssumedStopped(r *model.Resource, n *model.Node) bool {
	return loopRecord(r, n).State == fenceloop.Assumed
}

// applyFenceLoops reads the records of repeated fencing, and keeps held resources off their nodes.
func (p *Judge) applyFenceLoops() {
	for _, n := range p.Nodes {
		if n.FenceLoops = fenceloop.ListOf(n.Elem); len(n.FenceLoops) > 0 {
			p.banHeld(n)
		}
	}
}

func (p *Judge) banHeld(n *model.Node) {
	var last *model.Resource
	for _, r := range p.All {
		if r.Kind == model.Primitive && loopRecord(r, n).IsHeld() && r.AnonymousClone() != last {
			last = r.AnonymousClone()
			p.prefs.BanHere(last, n, report.CauseFenceLoop, "")
		}
	}
}

// condemnIfCrashing treats a node as lost if the DC has given up on its daemon.
func (p *Judge) condemnIfCrashing(n *model.Node) {
	if fenceloop.CrashState(n.Attrs[fenceloop.CrashAttribute]) == fenceloop.CrashesAlone {
		record := fenceloop.Find(n.FenceLoops, fenceloop.Key{Node: n.Name})
		p.condemnRepeatedly(n, report.Peril{Kind: report.DangerCrashLoop}, record)
	}
}

// condemnRepeatedly condemns a node, and leaves it off if reboots have not removed the cause. The last
// member is always rebooted, because nothing could run without it.
func (p *Judge) condemnRepeatedly(n *model.Node, why report.Peril, record fenceloop.Record) {
	isOtherMember := func(o *model.Node) bool {
		state := p.Root.Child("status").ChildID("node_state", o.ID)
		return o != n && !o.IsRemote() && !o.StaysOff && since(state.Get("in_ccm")) > 0
	}
	if !n.Unclean && record.IsRebootFutile(p.Now) && slices.ContainsFunc(p.Nodes, isOtherMember) {
		n.StaysOff = true
	}
	p.agenda.Condemn(n, why, false)
}

// isInconclusive reports whether a probe or a watch has ended without finding the resource's state.
func (h *History) isInconclusive() bool {
	if h.Task != "monitor" || h.Interval != 0 && h.Interval != fenceloop.WatchInterval {
		return false
	}
	return h.Status != execPending && h.Status != execCancel && !h.telling()
}

// assumeStopped keeps the state that fencing has established if a monitor cannot tell a newer one.
// The usual reaction, a stop, has been tried and got the node fenced.
func (p *Judge) assumeStopped(h *History) bool {
	if !isAssumedStopped(h.r, h.n) || h.r.Role > model.RoleStopped || !h.isInconclusive() {
		return false
	}
	h.r.Role = model.RoleStopped
	p.Failures = append(p.Failures, h.Elem)
	return true
}

// reviewWatch has an inactive resource monitored for as long as its state is only assumed.
func (p *Judge) reviewWatch(r *model.Resource, n *model.Node, rec *Record) {
	if !rec.recurs && len(n.FenceLoops) == 0 || r.Role != model.RoleStopped || !n.Online {
		return
	}
	watched := slices.ContainsFunc(rec.Ops, func(h History) bool {
		return h.Task == "monitor" && h.Interval == fenceloop.WatchInterval && h.id == h.Key
	})
	needed := isAssumedStopped(r, n) && !rec.Calm.Is && !r.Uber(false).Removed
	if watched != needed && p.settings.FindOp(r, "monitor", fenceloop.WatchInterval, false) == nil {
		p.Watches = append(p.Watches, Watch{r, n, watched})
	}
}
