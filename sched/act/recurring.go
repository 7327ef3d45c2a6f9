package act

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/value"
)

// recurring makes the recurring operations of a primitive: those of its next
// role where it will be active, those for the stopped role where it will not.
func (p *Maker) recurring(r *model.Resource) {
	if r.Block || r.Maintenance { // nothing is monitored anew while in maintenance
		return
	}
	n := r.AssignedTo
	var start *model.Action
	if r.NextRole > model.RoleStopped && n != nil && !n.Maintenance {
		start = p.agenda.Start(r, n, true)
	}
	for _, op := range p.recurringOps(r) {
		iv := value.Millis(op.Get("interval"))
		rl := model.ParseRole(op.Get("role"))
		if rl == model.RoleStopped {
			p.recurringStopped(r, op, iv, n)
			continue
		}
		if start != nil {
			p.recurringActive(r, op, iv, rl, n, start)
		}
	}
}

// recurringOps lists the operations with an interval; of two with the same
// name and interval, none.
func (p *Maker) recurringOps(r *model.Resource) []*cib.Elem {
	var out []*cib.Elem
	for op := range r.Ops.Named("op") {
		if op = p.settings.Deref(op); op == nil {
			continue
		}
		every, err := cib.ParseDuration(op.Get("interval"))
		iv, name := every.Milliseconds(), op.Get("name")
		if err != nil && op.Get("interval") != "" {
			p.Warn(op.ID(), "interval "+err.Error()+"; the operation will not recur", "correct the interval")
		}
		if iv <= 0 {
			continue
		}
		if name == "start" || name == "stop" || name == "promote" || name == "demote" {
			p.Reject(op.ID(), name+" cannot be a recurring operation; the operation and its settings are ignored", "set its interval to 0")
			continue
		}
		if p.opsNamed(r, name, iv) > 1 {
			p.Warn(op.ID(), "another operation has the same name and interval; both are ignored", "remove it or change its interval")
			continue
		}
		out = append(out, op)
	}
	return out
}

// opsNamed counts the operations with a name and an interval.
func (p *Maker) opsNamed(r *model.Resource, name string, interval int64) int {
	count := 0
	for op := range r.Ops.Named("op") {
		if op = p.settings.Deref(op); op != nil && op.Get("name") == name && value.Millis(op.Get("interval")) == interval {
			count++
		}
	}
	return count
}

// recurringActive makes or cancels one recurring operation of an active role.
func (p *Maker) recurringActive(r *model.Resource, op *cib.Elem, iv int64, rl model.Role, n *model.Node, start *model.Action) {
	name := op.Get("name")
	if !value.Flag(op.Get("enabled"), true) {
		// Disabled: what is still running is cancelled.
		if old := onRecord(r, name, iv, n); old != nil {
			p.agenda.Cancel(r, n, name, iv, false)
			dropAct(old)
		}
		return
	}
	existing := onRecord(r, name, iv, n)
	wanted := rl == r.NextRole // "Started" is not "Unpromoted"
	if rl == model.RoleUnknown {
		wanted = r.NextRole == model.RoleStarted || r.NextRole == model.RoleUnpromoted
	}
	if !wanted {
		if existing != nil && start.Optional && (!existing.Reschedule || r.Role != r.NextRole) {
			c := p.agenda.Cancel(r, n, name, iv, true)
			c.Optional = false
			dropAct(existing)
			p.afterCancel(r, c, rl)
		}
		return
	}
	a := p.agenda.Act(r, name, iv, n, existing != nil)
	a.Optional = existing != nil && start.Optional && !a.Reschedule
	if !start.Runnable || !n.Online {
		a.Runnable = false
	}
	if r.NextRole == model.RolePromoted {
		a.WantRC = model.RCPromoted
	}
	if !r.Managed {
		a.Optional = existing != nil && !a.Reschedule
		return
	}
	p.agenda.Order(start, a, model.OrdImpliesThen|model.OrdUnrunnable)
	if re := r.ActOn("reload-agent", n); re != nil {
		p.agenda.Order(re, a, model.OrdOptional) // it looks at what the agent has taken over by then
	}
	switch {
	case r.NextRole == model.RolePromoted:
		// Also if it is promoted now: an order may yet have it restart.
		p.agenda.Order(r.Find(model.OpName{Task: "promote"}, n), a, model.OrdOptional|model.OrdUnrunnable)
	case r.Role == model.RolePromoted:
		p.agenda.Add(model.Ordering{FirstRsc: r, FirstTask: "demote", ThenRsc: r, Then: a, Kind: model.OrdOptional | model.OrdUnrunnable})
	}
}

// onRecord finds the action that stands for a recurring operation under way.
func onRecord(r *model.Resource, name string, iv int64, n *model.Node) *model.Action {
	for _, a := range r.Named(name, iv).Listed() {
		if a.Task == name && a.Node == n {
			return a
		}
	}
	return nil
}

// dropAct takes an action out of consideration.
func dropAct(a *model.Action) {
	if a.Task != "cancel" {
		a.Optional = true
	}
}

// afterCancel: an operation of another role is cancelled before the role changes.
func (p *Maker) afterCancel(r *model.Resource, c *model.Action, rl model.Role) {
	switch {
	case rl == model.RoleUnknown, rl == model.RoleStarted, rl == model.RoleUnpromoted:
		if r.NextRole == model.RolePromoted {
			p.agenda.Add(model.Ordering{First: c, FirstRsc: r, ThenRsc: r, ThenTask: "promote", Kind: model.OrdUnrunnable})
		}
	case rl == model.RolePromoted:
		p.agenda.Add(model.Ordering{First: c, FirstRsc: r, ThenRsc: r, ThenTask: "demote", Kind: model.OrdUnrunnable})
	}
}

// recurringStopped makes a monitor that checks that a resource is not active, on every
// node where it will not be.
func (p *Maker) recurringStopped(r *model.Resource, op *cib.Elem, iv int64, at *model.Node) {
	if r.Anonymous() {
		return
	}
	name := op.Get("name")
	if at != nil && r.NextRole > model.RoleStopped {
		if old := onRecord(r, name, iv, at); old != nil && old.ID > 0 {
			c := p.agenda.Cancel(r, at, name, iv, true)
			c.Optional = false
			dropAct(old)
			if r.NextRole == model.RoleStarted || r.NextRole == model.RoleUnpromoted || r.NextRole == model.RolePromoted {
				p.agenda.Add(model.Ordering{First: c, FirstRsc: r, ThenRsc: r, ThenTask: "start", Kind: model.OrdUnrunnable})
			}
		}
	}
	if !value.Flag(op.Get("enabled"), true) {
		return
	}
	nodes := append([]*model.Node(nil), p.Nodes...)
	for _, n := range nodes {
		if n == at && r.NextRole > model.RoleStopped {
			continue
		}
		p.monitorStopped(r, name, iv, n)
	}
}

func (p *Maker) monitorStopped(r *model.Resource, name string, iv int64, n *model.Node) {
	existing := onRecord(r, name, iv, n)
	optional := existing != nil
	var stops []*model.Action
	for _, a := range r.Named("stop", 0).Listed() {
		if a.Node == n {
			stops = append(stops, a)
			if !a.Optional {
				optional = false
			}
		}
	}
	runnable := true
	for _, a := range stops {
		if !a.Optional && !a.Runnable {
			runnable = false
		}
	}
	a := p.agenda.Act(r, name, iv, n, optional)
	a.Optional = optional
	a.WantRC = model.RCStopped
	if !n.Online || !runnable {
		a.Runnable = false
	}
	if !r.Managed {
		return
	}
	probe := r.Find(model.OpName{Task: "monitor", Interval: 0}, n)
	if probe != nil {
		p.agenda.Order(probe, a, model.OrdUnrunnable)
	}
	for _, s := range stops {
		p.agenda.Order(s, a, model.OrdUnrunnable|model.OrdOptional)
	}
}
