package constraint

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/value"
)

func (p *Binder) orderSets(e *cib.Elem, sets []*rscSet) {
	kind := p.orderKindOf(e)
	sym := symmetryOf(e, kind, symmetric)
	var last *rscSet
	for _, s := range sets {
		p.orderWithin(s, kind, sym)
		if last != nil {
			p.orderBetween(last, s, kind, sym)
			if sym == symmetric {
				p.orderBetween(s, last, kind, inverse)
			}
		}
		last = s
	}
}

// orderWithin orders the members of a set one after the other.
func (p *Binder) orderWithin(s *rscSet, kind string, parent symmetry) {
	if v, ok := s.elem.Lookup("kind"); ok && v != "" {
		kind = p.orderKindOf(s.elem)
	}
	sym := symmetryOf(s.elem, kind, parent)
	task := s.action
	if task == "" {
		task = "start"
	}
	flags := kindFlags(kind, task, sym)
	for i, r := range s.members {
		if kind == "Serialize" {
			for _, later := range s.members[i+1:] {
				p.agenda.OrderTasks(r, task, later, task, flags)
			}
		} else if s.sequential && i > 0 {
			p.agenda.OrderTasks(s.members[i-1], task, r, task, flags)
		}
	}
	if sym != symmetric || !s.sequential || kind == "Serialize" {
		return
	}
	inv := model.InvertTask(task)
	flags = kindFlags(kind, task, inverse)
	for i := 1; i < len(s.members); i++ {
		p.agenda.OrderTasks(s.members[i], inv, s.members[i-1], inv, flags)
	}
}

// orderBetween orders a set before the next (or, inverse, the undoing of the next before the undoing of it).
func (p *Binder) orderBetween(a, b *rscSet, kind string, sym symmetry) {
	ta, tb := a.action, b.action
	if ta == "" {
		ta = "start"
	}
	if tb == "" {
		tb = "start"
	}
	flags := kindFlags(kind, ta, sym)
	if sym == inverse {
		ta, tb = model.InvertTask(ta), model.InvertTask(tb)
	}
	if len(a.members) == 0 || len(b.members) == 0 {
		return
	}
	if !a.requireAll && sym != inverse {
		any := p.agenda.ClusterMilestone("one-or-more:" + a.id)
		any.NeedAny, any.MinBefore = true, 1
		for _, r := range a.members {
			p.agenda.Add(model.Ordering{FirstRsc: r, FirstTask: ta, Then: any, Kind: model.OrdMinRunnable | model.OrdShowThen})
		}
		for _, r := range b.members {
			p.agenda.Add(model.Ordering{First: any, ThenRsc: r, ThenTask: tb, Kind: flags | model.OrdUnrunnable})
		}
		return
	}
	firsts, thens := a.members, b.members
	// Only a set that says sequential=true is represented by its ends. Otherwise each member is ordered,
	// which matters for an optional order when an end has nothing to do.
	if value.True(a.elem.Get("sequential")) {
		if sym == inverse {
			firsts = firsts[:1]
		} else {
			firsts = firsts[len(firsts)-1:]
		}
	}
	if value.True(b.elem.Get("sequential")) {
		if sym == inverse {
			thens = thens[len(thens)-1:]
		} else {
			thens = thens[:1]
		}
	}
	for _, f := range firsts {
		for _, t := range thens {
			p.agenda.OrderTasks(f, ta, t, tb, flags)
		}
	}
}
