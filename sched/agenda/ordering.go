package agenda

import "mainstay/sched/model"

// Order makes one action wait for another. If it does already in one of the
// ways asked for, nothing is added.
func (p *Agenda) Order(first, then *model.Action, kind model.OrderKind) bool {
	if first == nil || then == nil || first == then || kind == 0 {
		return false
	}
	if len(first.After) < len(then.Before) {
		for i := range first.After {
			if e := &first.After[i]; e.To == then && e.Was&kind != 0 {
				return false
			}
		}
	} else {
		for i := range then.Before {
			if e := &then.Before[i]; e.To == first && e.Was&kind != 0 {
				return false
			}
		}
	}
	then.Before = p.Scratch.Edges.Push(then.Before, model.Edge{To: first, Kind: kind, Was: kind})
	first.After = p.Scratch.Edges.Push(first.After, model.Edge{To: then, Kind: kind, Was: kind})
	return true
}

// OrderTasks orders a task of one resource before a task of another.
func (p *Agenda) OrderTasks(first *model.Resource, firstTask string, then *model.Resource, thenTask string, kind model.OrderKind) {
	p.Add(model.Ordering{FirstRsc: first, FirstTask: firstTask, ThenRsc: then, ThenTask: thenTask, Kind: kind})
}

// Add adds an ordering, with those that hold if its second resource migrates instead.
func (p *Agenda) Add(o model.Ordering) {
	last := len(p.Orders) - 1
	if last < 0 || len(p.Orders[last]) == cap(p.Orders[last]) {
		p.Orders = append(p.Orders, p.Scratch.Orderings.List(ordersAtOnce))
		last++
	}
	p.Orders[last] = append(p.Orders[last], o)
	p.migrationOrder(&o)
}

// EachOrdering visits the orderings, the oldest first.
func (p *Agenda) EachOrdering(visit func(*model.Ordering)) {
	for _, piece := range p.Orders {
		for i := range piece {
			visit(&piece[i])
		}
	}
}

// ordersAtOnce is how many orderings are made room for at once.
const ordersAtOnce = 256
