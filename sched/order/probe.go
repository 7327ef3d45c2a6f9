package order

import (
	"mainstay/cib/option"
	"mainstay/sched/model"
)

// orderProbes makes a resource's probes come before whatever its start could
// bring about: the restart of what follows it, and what follows its stop.
func (p *Solver) orderProbes() {
	for _, top := range p.Top {
		top.Each(func(r *model.Resource) {
			if r.Kind != model.Primitive {
				return
			}
			for _, a := range r.Named("monitor", 0).Listed() {
				for i := len(a.After) - 1; i >= 0; i-- {
					p.probeBeforeRestarts(a, a.After[i].To, p.walk())
				}
			}
		})
	}
	for _, piece := range p.agenda.Orders {
		for i := range piece {
			p.probeBeforeStops(&piece[i])
		}
	}
}

// probeBeforeStops: of "stop A, then X", the probes of A come before X too.
func (p *Solver) probeBeforeStops(o *model.Ordering) {
	if o.Kind == 0 || o.FirstRsc == nil || o.FirstRsc == o.ThenRsc {
		return
	}
	task, thenTask := o.FirstTask, o.ThenTask
	if o.First != nil {
		task = o.First.Task
	}
	if o.Then != nil {
		thenTask = o.Then.Task
	}
	if task != "stop" || o.ThenRsc == nil && thenTask != "load_stopped" || o.ThenRsc != nil && o.FirstRsc.Container == o.ThenRsc && thenTask == "stop" {
		return // inside of a container that stops, it would be probed only once it is up again
	}
	kind := model.OrdOptional | o.Kind&(model.OrdIfMigrating|model.OrdSameNode)
	if o.Kind == model.OrdIfRequiredSameNode || o.Kind == model.OrdLoad {
		kind = o.Kind
	}
	var thens []*model.Action
	for _, a := range o.FirstRsc.Named("monitor", 0).Listed() {
		if thens == nil {
			if thens = []*model.Action{o.Then}; o.Then == nil {
				thens = o.ThenRsc.Named(o.ThenTask, 0).Listed()
			}
		}
		for _, t := range thens {
			p.agenda.Order(a, t, kind)
		}
	}
}

// probeBeforeRestarts puts a probe before the stops (or demotions) of what the
// start (or promotion) that follows it may require to restart, and so on along
// the chain of what requires what.
func (p *Solver) probeBeforeRestarts(probe, after *model.Action, walk int32) {
	if after.Walk == walk {
		return
	}
	after.Walk = walk
	r := after.Rsc
	if r != nil && r.Kind == model.Primitive && r != probe.Rsc {
		p.beforeDown(probe, after)
	}
	interleave := r != nil && r.Kind > model.Group && option.Interleave.Get(r.Meta)
	var pair *model.Resource
	if interleave {
		pair = p.placer.Compatible(probe.Rsc, r, model.RoleUnknown, false)
	}
	for i := len(after.After) - 1; i >= 0; i-- {
		e := after.After[i]
		if e.Was&model.OrdImpliesThen == 0 {
			// Else only from a collection to what is inside of it.
			k := e.To.Rsc
			if r == nil || r.Kind < model.Group || probe.Rsc.Parent == r || k == nil || k.Kind > model.Group || k.Parent != r {
				continue
			}
			if interleave && k != pair {
				continue
			}
		}
		p.probeBeforeRestarts(probe, e.To, walk)
	}
}

// beforeDown orders a probe before the stop or demotion of what a start or promotion may restart.
func (p *Solver) beforeDown(probe, up *model.Action) {
	var down string
	switch up.Task {
	case "start", "promote":
		down = model.InvertTask(up.Task)
	default:
		return
	}
	for _, a := range up.Rsc.Named(down, 0).Listed() {
		if !a.Pseudo {
			p.agenda.Order(probe, a, model.OrdOptional)
		}
	}
}

// walk begins a walk along the orderings, on which no action is passed twice.
func (p *Solver) walk() int32 {
	p.walks++
	return p.walks
}
