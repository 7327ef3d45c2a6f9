package order

import (
	"testing"

	"mainstay/cib"
	"mainstay/sched/agenda"
	"mainstay/sched/model"
	"mainstay/sched/place"
	"mainstay/sched/preference"
	"mainstay/sched/setting"
)

// bench is a solver with two resources on one node, of which the second follows the first.
func bench(t *testing.T) (p *Solver, todo *agenda.Agenda, first, then *model.Resource, n *model.Node) {
	t.Helper()
	n = &model.Node{Name: "n"}
	n.Online = true
	w, m := &model.World{Scratch: new(model.Scratch), Conf: cib.New("configuration"), Quorate: true, Nodes: []*model.Node{n}}, &setting.Memory{}
	m.Begin(w.Conf)
	todo = agenda.New(w, setting.New(w, m))
	prefs := preference.New(w, todo)
	rsc := func(id string) *model.Resource {
		r := &model.Resource{ID: id}
		r.Elem, r.Managed, r.RunningOn, r.Role = cib.New("primitive"), true, []*model.Node{n}, model.RoleStarted
		return r
	}
	first, then = rsc("first"), rsc("then")
	todo.OrderTasks(first, "start", then, "start", model.OrdOptional|model.OrdImpliesThen|model.OrdUnrunnable)
	return New(w, todo, prefs, place.New(w, prefs, nil)), todo, first, then, n
}

// solve applies the orderings and settles what they mean.
func solve(p *Solver, todo *agenda.Agenda) {
	todo.EachOrdering(p.Apply)
	p.Settle()
}

func TestAStartThatCannotBeHoldsUpTheNext(t *testing.T) {
	p, todo, first, then, n := bench(t)
	todo.Start(first, n, false).Runnable = false
	next := todo.Start(then, n, false)
	solve(p, todo)
	if next.Runnable || next.Reason != "unrunnable first start" {
		t.Errorf("it may start: %v, %q", next.Runnable, next.Reason)
	}
}

func TestAStartRequiresTheNextAnew(t *testing.T) {
	p, todo, first, then, n := bench(t)
	again, next := todo.Start(first, n, false), todo.Start(then, n, true)
	solve(p, todo)
	if next.Optional || next.Reason != "required first start" {
		t.Errorf("it may go on: %v, %q", next.Optional, next.Reason)
	}
	if len(next.Before) != 1 || next.Before[0].To != again {
		t.Error("it does not wait for the first")
	}
}
