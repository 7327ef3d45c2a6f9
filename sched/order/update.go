package order

import "mainstay/sched/model"

// update works out what the orderings before an action imply for it, and what
// it implies for those after it. Orderings that come up meanwhile have their
// turn when it is looked at again.
func (p *Solver) update(then *model.Action) {
	p.depth++
	defer func() { p.depth-- }()
	if p.depth > 10000 {
		return
	}
	last := flagsOf(then)
	if then.NeedAny {
		then.RunnableBefore = 0
		then.MinBefore = max(1, then.MinBefore)
		then.Runnable = false
	}
	thenChanged := false
	for i := len(then.Before) - 1; i >= 0; i-- {
		first, fc, tc := p.updateEdge(then, i)
		thenChanged = thenChanged || tc
		if fc {
			p.changed(first)
			p.update(first)
		}
	}
	if then.NeedAny {
		thenChanged = last != flagsOf(then)
	}
	if !thenChanged {
		return
	}
	if last.runnable && !then.Runnable {
		p.blockDependents(then)
	}
	p.update(then)
	p.changed(then)
}

// changed passes a change of an action on to what waits for it.
func (p *Solver) changed(a *model.Action) {
	for i := len(a.After) - 1; i >= 0; i-- {
		p.update(a.After[i].To)
	}
}

// updateEdge looks at one ordering before an action: at its first action, which
// of the two changed.
func (p *Solver) updateEdge(then *model.Action, i int) (first *model.Action, fc, tc bool) {
	e := then.Before[i]
	first = e.To
	fn, tn := nodeOf(first), nodeOf(then)
	if e.Kind&model.OrdSameNode != 0 && fn != nil && tn != nil && fn != tn {
		then.Before[i].Kind = 0
		return first, false, false
	}
	if first.Rsc != nil && e.Kind&model.OrdThenCancels != 0 && !then.Optional {
		first.Optional = true
		if first.Task == "reload-agent" {
			first.Rsc.Reload = false
		}
	}
	if first.Rsc != nil && then.Rsc != nil && first.Rsc != then.Rsc && !then.Rsc.IsWithin(first.Rsc) {
		first = expand(first)
	}
	if first != e.To {
		if p.agenda.Order(first, then, e.Kind) {
			tc = true
			then.Before[i].Kind = 0
		}
		return first, false, tc
	}
	ff, tf := p.flagsFor(first, tn), p.flagsFor(then, fn)
	fc, tc = p.implyBoth(first, then, ff, tf, i)
	return first, fc, tc
}

// nodeOf is where an action is carried out; for the start of a group, where the group will be.
func nodeOf(a *model.Action) *model.Node {
	if a.Rsc != nil && a.Rsc.Kind == model.Group && a.Task == "start" {
		return a.Rsc.PlacedOn()
	}
	return a.Node
}

// expand maps an action of a collection to the milestone that others wait for:
// the end of what it begins.
func expand(a *model.Action) *model.Action {
	r := a.Rsc
	if r == nil || r.Kind == model.Primitive || model.IsNotify(a.Task) || a.Interval > 0 {
		return a
	}
	task := milestone(a.Task)
	if task == "" {
		return a
	}
	if r.Notify && (r.Kind >= model.Clone || r.Bundled()) {
		task = model.NotifyName("confirmed-post", task).Task
	}
	if l := r.Named(task, 0).Listed(); len(l) > 0 {
		return l[len(l)-1]
	}
	return a
}

// milestone is the end of what a task begins, "" if it has none.
func milestone(task string) string {
	switch task {
	case "start", "running":
		return "running"
	case "stop", "stopped":
		return "stopped"
	case "promote", "promoted":
		return "promoted"
	case "demote", "demoted":
		return "demoted"
	}
	return ""
}
