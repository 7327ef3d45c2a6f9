package state

import (
	"slices"

	"mainstay/agent"
	"mainstay/internal/pure/fenceloop"
	"mainstay/sched/model"
	"mainstay/sched/report"
)

// Watch is the monitor of a resource that is assumed to be stopped on a node.
type Watch struct {
	Resource *model.Resource
	Node     *model.Node
	Cancel   bool // otherwise it has to be started
}

func isAssumedStopped(r *model.Resource, n *model.Node) bool {
	return n.FenceLoopOf(r).State == fenceloop.Assumed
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
		if r.Kind == model.Primitive && n.FenceLoopOf(r).IsHeld() && r.AnonymousClone() != last {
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
// member is always rebooted, because nothing could run without it. The engine, which knows the votes,
// also reboots a node that quorum depends on. It judges one node at a time, so a plan leaves only one off.
func (p *Judge) condemnRepeatedly(n *model.Node, why report.Peril, record fenceloop.Record) {
	isOtherMember := func(o *model.Node) bool {
		state := p.Root.Child("status").ChildID("node_state", o.ID)
		return o != n && !o.IsRemote() && since(state.Get("in_ccm")) > 0
	}
	isOffMember := func(o *model.Node) bool { return o.StaysOff && !o.IsRemote() }
	if !n.Unclean && record.IsRebootFutile(p.Now) && slices.ContainsFunc(p.Nodes, isOtherMember) {
		n.StaysOff = n.IsRemote() || !slices.ContainsFunc(p.Nodes, isOffMember)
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

// assumeStopped keeps the state that fencing has established while a monitor repeats the known error.
// The usual reaction, a stop, has been tried and got the node fenced.
func (p *Judge) assumeStopped(h *History) bool {
	if !isAssumedStopped(h.r, h.n) || h.r.Role > model.RoleStopped || !h.isInconclusive() {
		return false
	}
	if !h.n.FenceLoopOf(h.r).Explains(agent.Status(h.Status), agent.Code(h.RC), h.Elem.Get("exit-reason")) {
		return false
	}
	h.r.Role = model.RoleStopped
	p.Failures = append(p.Failures, h.Elem)
	return true
}

// isHeld reports whether the operation ran on a node that its resource is kept off.
func (h *History) isHeld() bool { return h.n.FenceLoopOf(h.r).IsHeld() }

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
