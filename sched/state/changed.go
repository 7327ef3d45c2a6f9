package state

import (
	"strings"

	"mainstay/sched/model"
	"mainstay/sched/report"
)

// CheckChanged compares what runs with what is configured now: recurring
// operations that no longer exist are cancelled, changed parameters restart.
// On a node in maintenance, recurring operations end.
func (p *Judge) CheckChanged() {
	byName := p.historyOwners()
	for _, n := range p.Nodes {
		if !n.Maintenance && !n.Available() {
			continue
		}
		for _, rec := range p.Records.Of(n.State) {
			if rec.empty {
				continue
			}
			m := p.meaningOf(rec.Name)
			if m.owners == nil {
				m.owners = newOwners(byName[rec.ID], rec)
			}
			if !m.owners.outdated && !m.owners.active.Has(n) { // as on most nodes
				continue
			}
			for _, r := range m.owners.list {
				if m.owners.outdated || r.IsOn(n) {
					p.checkHistory(r, n, rec)
				}
			}
		}
	}
}

// owners are the primitives that the records of one name may be about.
type owners struct {
	list     []*model.Resource
	active   model.NodeSet
	outdated bool // one of them was removed, or has another agent now
}

func newOwners(list []*model.Resource, rec *Record) *owners {
	o := &owners{list: list}
	for _, r := range list {
		o.outdated = o.outdated || r.Removed && !r.Anonymous() || agentChanged(r, rec)
		for _, n := range r.RunningOn {
			o.active.Add(n)
		}
	}
	return o
}

// historyOwners lists the primitives by the names that records may have for
// them, the newest first.
func (p *Judge) historyOwners() map[string][]*model.Resource {
	out := make(map[string][]*model.Resource, len(p.All))
	add := func(name string, r *model.Resource) { out[name] = append(out[name], r) }
	for i := len(p.Top) - 1; i >= 0; i-- {
		l := p.Top[i].Prims(nil)
		for j := len(l) - 1; j >= 0; j-- {
			add(l[j].ID, l[j])
			if l[j].SeenAs != "" && l[j].SeenAs != l[j].ID {
				add(l[j].SeenAs, l[j])
			}
		}
	}
	return out
}

// CheckPlaced makes the comparisons that had to wait until it was known where
// things will be.
func (p *Judge) CheckPlaced() {
	for _, check := range p.CheckLater {
		check()
	}
}

func (p *Judge) checkHistory(r *model.Resource, n *model.Node, rec *Record) {
	switch {
	case r.Removed && r.Anonymous():
		return
	case r.Removed:
		p.scheduleCleanup(r, n, false)
		return
	case !r.IsOn(n):
		if agentChanged(r, rec) {
			p.agenda.UnfenceChanged(r, n, "Device definition changed")
			p.scheduleCleanup(r, n, false)
		}
		return
	}
	if agentChanged(r, rec) {
		p.agenda.UnfenceChanged(r, n, "Device definition changed")
		p.agenda.Stop(r, n, false)
		r.StartPending = true
		p.scheduleCleanup(r, n, false)
	}
	if rec.start < rec.stop || p.agrees(rec, r, n) {
		return
	}
	same := r.Plain && !r.BundleAddr && !p.Asked.Sanitized
	for i, h := range p.judged(rec, r, n) {
		if i >= rec.start {
			same = p.checkOp(h) && same
		}
	}
	if same {
		rec.agreesWith, rec.agreesIn = r.Elem, p.settings.OpDefaults()
	}
}

// agrees tells whether it is known already that what runs is what is configured.
func (p *Judge) agrees(rec *Record, r *model.Resource, n *model.Node) bool {
	return rec.agreesWith == r.Elem && rec.agreesIn == p.settings.OpDefaults() && r.Plain && !r.BundleAddr &&
		!r.Maintenance && !n.Maintenance && len(r.Restart) == 0
}

// agentChanged tells whether a record is of another agent than configured.
func agentChanged(r *model.Resource, rec *Record) bool {
	return rec.Class != r.Class || rec.Provider != r.Provider || rec.Agent != r.Agent
}

// scheduleCleanup has a node forget a resource, between its stop and its start.
func (p *Judge) scheduleCleanup(r *model.Resource, n *model.Node, optional bool) {
	if r.Failed || n.Unclean || !n.Online {
		return
	}
	kind := model.OrdOptional
	if optional {
		kind = model.OrdImpliesThen
	}
	p.agenda.Act(r, "delete", 0, n, optional)
	p.agenda.OrderTasks(r, "stop", r, "delete", kind)
	p.agenda.OrderTasks(r, "delete", r, "start", kind)
}

// checkOp compares one operation's record with the configuration; false if they
// differ, or that shows only later.
func (p *Judge) checkOp(h *History) bool {
	r, n := h.r, h.n
	switch {
	case h.Interval > 0 && (r.Maintenance || n.Maintenance):
		p.cancelOrphan(h, "maintenance mode")
		return false
	case h.Interval > 0, h.Task == "monitor", h.Task == "start", h.Task == "promote", h.Task == "migrate_from":
		if r.BundleAddr {
			p.CheckLater = append(p.CheckLater, func() { p.checkConfig(h) })
			return false
		}
		return p.checkConfig(h)
	}
	return true
}

// checkConfig forgets the failures of an operation that is configured otherwise
// now; false if it is.
func (p *Judge) checkConfig(h *History) bool {
	if !p.configChanged(h) {
		return true
	}
	if c, _ := p.FailCount(h.r, h.n, true, false); c > 0 {
		p.agenda.ClearFailures(h.r, h.n, "action definition changed")
	}
	return false
}

// cancelOrphan ends a recurring operation. The record of its last failure outlives it
// and is none of one that goes on.
func (p *Judge) cancelOrphan(h *History, why string) {
	if strings.HasSuffix(h.id, "_last_failure_0") {
		return
	}
	c := p.agenda.Cancel(h.r, h.n, h.Task, h.Interval, false)
	c.Reason = why
	c.SetMeta("call_id", h.Elem.Get("call-id"))
	p.agenda.Add(model.Ordering{FirstRsc: h.r, FirstTask: "stop", ThenRsc: h.r, Then: c, Kind: model.OrdOptional})
}

// configChanged tells whether an operation runs with other settings than
// configured, and has it done again if so.
func (p *Judge) configChanged(h *History) bool {
	r, n := h.r, h.n
	if h.Interval > 0 && p.settings.FindOp(r, h.Task, h.Interval, false) == nil {
		if p.Options.StopRemovedOps {
			p.cancelOrphan(h, "orphan")
		}
		return true
	}
	for _, k := range r.Restart {
		if k.Node == n && k.ID == h.id && h.Interval > 0 {
			p.reschedule(h)
			return true
		}
	}
	d := p.compareParams(h)
	if d == sameParams || d == unknownChanges {
		return false
	}
	if secure := h.Elem.Get("op-secure-digest"); secure != "" && p.Asked.Sanitized && p.digest(h, "secure") == secure {
		return false
	}
	switch {
	case d == needsRestart:
		p.forceRestart(h)
	case h.Interval > 0:
		p.reschedule(h)
	case h.Elem.Get("op-restart-digest") != "":
		p.agenda.UnfenceChanged(r, n, "Device parameters changed (reload)")
		p.scheduleReload(r, n)
	default:
		p.forceRestart(h)
	}
	return true
}

// forceRestart has an operation done anew because its parameters changed; of
// what is done once, it is the start.
func (p *Judge) forceRestart(h *History) {
	r, task := h.r, digestTask(h)
	a := p.agenda.Act(r, task, h.Interval, nil, false)
	a.Reason, a.Why = "resource definition change", report.CauseChanged
	p.agenda.UnfenceChanged(r, h.n, "Device parameters changed")
}

// reschedule runs a recurring operation anew with its new settings.
func (p *Judge) reschedule(h *History) {
	r := h.r
	p.agenda.Act(r, h.Task, h.Interval, h.n, true).Reschedule = true
}

// scheduleReload has the agent take new parameters over while running.
func (p *Judge) scheduleReload(r *model.Resource, n *model.Node) {
	if !r.Managed || r.Failed {
		return
	}
	if r.StartPending { // it may not have them
		p.agenda.Stop(r, n, false)
		return
	}
	a := p.agenda.Act(r, "reload-agent", 0, n, false)
	a.SetReason("resource definition change")
	r.Reload = true
	for _, t := range []string{"stop", "demote"} {
		p.agenda.Add(model.Ordering{FirstRsc: r, First: a, ThenRsc: r, ThenTask: t, Kind: model.OrdOptional | model.OrdThenCancels})
	}
}
