package order

import (
	"mainstay/cib/option"
	"mainstay/sched/model"
)

// interleavedActs tells whether two clones' actions wait instance by instance.
func interleavedActs(first, then *model.Action) bool {
	if first.Rsc == nil || then.Rsc == nil || first.Rsc == then.Rsc || first.Rsc.Kind < model.Clone || then.Rsc.Kind < model.Clone {
		return false
	}
	r := then.Rsc
	if then.KeyEnds("stop") || then.KeyEnds("demote") {
		r = first.Rsc
	}
	return option.Interleave.Get(r.Meta)
}

func (p *Solver) orderedPairs(first, then *model.Action, n *model.Node, kind model.OrderKind) (fc, tc bool) {
	current := first.KeyEnds("stopped") || first.KeyEnds("demoted")
	task := first.Task
	if model.IsNotify(task) {
		task = model.NotifyTask(first)
	}
	if len(first.Rsc.Kids) > 0 {
		task = taskIn(first.Rsc.Kids[0], task)
	}
	for _, tk := range instancesOf(then.Rsc) {
		fk := p.placer.Compatible(tk, first.Rsc, model.RoleUnknown, current)
		if fk == nil {
			if !current && kind&(model.OrdUnrunnable|model.OrdImpliesThen) != 0 && p.takeOff(tk) {
				tc = true
			}
			continue
		}
		fa := pairAct(first, fk, task, n, true)
		ta := pairAct(then, tk, then.Task, n, false)
		if fa == nil || ta == nil {
			continue
		}
		if p.agenda.Order(fa, ta, kind) {
			fc, tc = true, true
		}
		c1, c2 := p.ordered(tk, fa, ta, n, p.flagsOn(fa, n), kind)
		fc, tc = fc || c1, tc || c2
	}
	return fc, tc
}

// takeOff leaves an instance without a node, and tells whether it had one.
func (p *Solver) takeOff(k *model.Resource) bool {
	had := k.PlacedOn() != nil
	p.placer.Assign(k, nil, true, true)
	return had
}

// pairAct finds the action of an instance that stands for its collection's. Of
// a bundle's replica, what is inside of the container counts, except where
// starting or stopping the container itself is meant.
func pairAct(of *model.Action, k *model.Resource, task string, n *model.Node, asFirst bool) *model.Action {
	inside := asFirst && of.Task != "stop" && of.Task != "stopped"
	switch of.Task {
	case "promote", "promoted", "demote", "demoted":
		inside = true
	}
	if c := k.Inner(); inside && c != k {
		return c.Newest(task, nil)
	}
	return k.Newest(task, n)
}
