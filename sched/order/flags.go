package order

import "mainstay/sched/model"

// actFlags are an action's flags as an ordering sees them.
type actFlags struct{ optional, runnable, pseudo, migratable bool }

func flagsOf(a *model.Action) actFlags {
	return actFlags{a.Optional, a.Runnable, a.Pseudo, a.MigrateRunnable}
}

// flagsFor are an action's flags, seen from a node if it is a clone's.
func (p *Solver) flagsFor(a *model.Action, n *model.Node) actFlags {
	if a.Rsc == nil || a.Rsc.Kind == model.Primitive {
		return flagsOf(a)
	}
	f := p.flagsOn(a, nil)
	if n == nil || a.Rsc.Kind != model.Clone {
		return f
	}
	runnable := f.runnable
	f = p.flagsOn(a, n)
	f.runnable = f.runnable || runnable
	return f
}

// SumUp sums up what a clone's own actions are from those of its instances.
func (p *Solver) SumUp(r *model.Resource) {
	for i := len(r.Acts.All) - 1; i >= 0; i-- {
		p.flagsOn(r.Acts.All[i], nil)
	}
}

// flagsOn sums the flags of a collection's action up from its members.
func (p *Solver) flagsOn(a *model.Action, n *model.Node) actFlags {
	switch {
	case a.Rsc == nil || a.Rsc.Kind == model.Primitive:
		return flagsOf(a)
	case a.Rsc.Kind == model.Group:
		return p.groupFlags(a, n)
	}
	return p.collectiveFlags(a, n)
}

// baseTask is the task whose end a milestone marks.
func baseTask(t string) string {
	switch t {
	case "running":
		return "start"
	case "stopped":
		return "stop"
	case "promoted":
		return "promote"
	case "demoted":
		return "demote"
	}
	return t
}

// taskIn is the task of a member that counts for a collection's: of a
// primitive the one whose end is meant, of a group the same milestone.
func taskIn(m *model.Resource, task string) string {
	if m.Kind == model.Primitive {
		return baseTask(task)
	}
	return task
}

// groupFlags: a group's action is required if a member's is; its milestone is
// reached only if all members can do their part.
func (p *Solver) groupFlags(a *model.Action, n *model.Node) actFlags {
	f := actFlags{optional: true, runnable: true, pseudo: true}
	for _, m := range a.Rsc.Kids {
		task := taskIn(m, a.Task)
		ma := m.Newest(task, n)
		if ma == nil {
			if task != "stop" && task != "demote" {
				f.runnable = false
			}
			continue
		}
		mf := p.flagsOn(ma, n)
		if f.optional && !mf.optional {
			f.optional, a.Optional = false, false
		}
		if task != a.Task && f.runnable && !mf.runnable {
			f.runnable, a.Runnable = false, false
		}
	}
	return f
}

// collectiveFlags: a clone's action is required if an instance's is, and
// runnable if one instance's is.
func (p *Solver) collectiveFlags(a *model.Action, n *model.Node) actFlags {
	f := actFlags{optional: true, runnable: true, pseudo: true}
	any := false
	for _, x := range p.partsOf(a) {
		ia := x.newest
		if x.primitive && n != nil && ia.Node != n {
			if x.only {
				continue
			}
			if ia = ia.Rsc.Newest(ia.Task, n); ia == nil {
				continue
			}
		}
		inf := flagsOf(ia)
		if !x.primitive {
			inf = p.flagsOn(ia, n)
		}
		if f.optional && !inf.optional {
			f.optional, a.Optional = false, false
		}
		any = any || inf.runnable
	}
	if !any {
		f.runnable = false
		if n == nil {
			a.Runnable = false
		}
	}
	return f
}

// part is what an instance does for an action of its collection.
type part struct {
	newest    *model.Action
	primitive bool // the instance is one
	only      bool // it has no other action with that task
}

// partsOf lists the parts of a collection's action. Each of its orderings asks for them, and it
// has one for each instance, so they are kept until another action is made.
func (p *Solver) partsOf(a *model.Action) []part {
	if p.partsAt != p.agenda.LastID {
		p.parts, p.partsAt = map[*model.Action][]part{}, p.agenda.LastID
	}
	list, known := p.parts[a]
	if known {
		return list
	}
	name := a.Task
	if model.IsNotify(a.Task) {
		name = model.NotifyTask(a)
	}
	for _, k := range flagInstances(a.Rsc, a.Task) {
		if ia := k.Newest(taskIn(k, name), nil); ia != nil {
			list = append(list, part{ia, k.Kind == model.Primitive, ia == k.FindTask(ia.Task)})
		}
	}
	p.parts[a] = list
	return list
}

// instancesOf lists the instances of a clone, or the containers of a bundle.
func instancesOf(r *model.Resource) []*model.Resource {
	if r.Kind == model.Bundle {
		return r.Bundle.Containers()
	}
	return r.Kids
}

// flagInstances are the instances whose actions make up a collection's: roles
// are a matter of what runs inside of a bundle, the rest of its containers.
func flagInstances(r *model.Resource, task string) []*model.Resource {
	if r.Kind == model.Bundle && r.Bundle.Child != nil {
		switch task {
		case "promote", "promoted", "demote", "demoted", "notify", "notified":
			return r.Bundle.Child.Kids
		}
	}
	return instancesOf(r)
}
