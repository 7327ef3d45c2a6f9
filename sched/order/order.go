// Package order turns the orderings of tasks into orderings of actions, and works out what
// they make required or impossible.
package order

import (
	"mainstay/sched/agenda"
	"mainstay/sched/model"
	"mainstay/sched/place"
	"mainstay/sched/preference"
)

// Solver works out what the orderings mean for the actions: what becomes required,
// and what impossible.
type Solver struct {
	*model.World
	agenda *agenda.Agenda
	prefs  *preference.Preferences
	placer *place.Placer

	depth int
	walks int32 // along the orderings, so far

	parts   map[*model.Action][]part
	partsAt int // the last action there was when they were listed
}

// New solves the orderings on an agenda.
func New(w *model.World, a *agenda.Agenda, prefs *preference.Preferences, pl *place.Placer) *Solver {
	return &Solver{World: w, agenda: a, prefs: prefs, placer: pl}
}

// Settle works out what the orderings of actions imply, until nothing
// changes. The newest action counts first.
func (p *Solver) Settle() {
	for i := len(p.agenda.Acts) - 1; i >= 0; i-- {
		p.blockDependents(p.agenda.Acts[i])
	}
	p.orderProbes()
	p.updateAll()
	p.blockRestartsBeforeFencing()
	p.disableInvalid()
}

func (p *Solver) updateAll() {
	for i := len(p.agenda.Acts) - 1; i >= 0; i-- {
		p.update(p.agenda.Acts[i])
	}
	p.spreadBlocked()
}

// spreadBlocked looks again at what waits for a start or a promotion that cannot be: it
// may have been looked at before that was known. It would be done now, undone by the
// next plan, and so on for ever.
func (p *Solver) spreadBlocked() {
	for i := len(p.agenda.Acts) - 1; i >= 0; i-- {
		if a := p.agenda.Acts[i]; !a.Runnable && !a.Optional && a.Rsc != nil && (a.Task == "start" || a.Task == "promote") {
			p.changed(a)
		}
	}
}

// Apply turns an ordering of tasks into orderings of actions.
func (p *Solver) Apply(o *model.Ordering) {
	if o.FirstRsc == nil {
		if o.ThenRsc == nil {
			p.agenda.Order(o.First, o.Then, o.Kind)
			return
		}
		p.applyThen(o, o.First)
		return
	}
	var firsts []*model.Action
	if o.First != nil {
		firsts = []*model.Action{o.First}
	} else {
		firsts = o.FirstRsc.Named(o.FirstTask, 0).Listed()
	}
	if len(firsts) == 0 {
		if o.FirstRsc == o.ThenRsc || !canHappen(o.FirstRsc, o.FirstTask) {
			return
		}
		firsts = []*model.Action{p.agenda.Act(o.FirstRsc, o.FirstTask, 0, nil, true)}
		if o.FirstRsc.IsCollection() {
			firsts[0].Pseudo = true
		}
	}
	for _, f := range firsts {
		if o.ThenRsc == nil {
			p.agenda.Order(f, o.Then, o.Kind)
		} else {
			p.applyThen(o, f)
		}
	}
}

// canHappen tells whether a task that nobody asked for makes sense at all.
func canHappen(r *model.Resource, task string) bool {
	switch rl := r.HighestRole(true); task {
	case "stop":
		return rl > model.RoleStopped
	case "demote":
		return rl != model.RoleUnpromoted
	}
	return true
}

func (p *Solver) applyThen(o *model.Ordering, first *model.Action) {
	kind := o.Kind
	thens := []*model.Action{o.Then}
	if o.Then == nil {
		thens = o.ThenRsc.Named(o.ThenTask, 0).Listed()
	}
	if first != nil && first.Rsc == o.ThenRsc && first.LeftOver {
		kind &^= model.OrdImpliesThen
	}
	if first == nil && kind&model.OrdImpliesThen == 0 {
		return
	}
	for _, t := range thens {
		if first != nil {
			p.agenda.Order(first, t, kind)
		} else {
			t.Runnable = false
		}
	}
}
