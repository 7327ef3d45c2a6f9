package graph

import "slices"

// Work lists the actions that somebody has to carry out. A graph of milestones alone
// leaves nothing to do, and so does what never begins, because it waits for itself or
// for something that cannot be.
func (g *Graph) Work() []*Action {
	w := g.waits()
	for _, a := range g.Never {
		w.fate[a.ID] = stuck
	}
	var out []*Action
	for _, a := range g.Actions {
		if a.Kind != Pseudo && w.begins(a.ID) {
			out = append(out, a)
		}
	}
	return out
}

// Loop lists the actions that wait for each other, and what lies on the way from one
// such loop to another.
func (g *Graph) Loop() []*Action {
	w := g.waits()
	caught := slices.DeleteFunc(w.waiting, func(a *Action) bool { return w.begins(a.ID) })
	if len(caught) == 0 {
		return nil
	}
	// An action that only hangs behind a loop would begin if the graph were walked backwards.
	back := waits{inputs: map[int][]int{}, fate: make([]fate, len(w.fate))}
	for _, a := range caught {
		back.fate[a.ID] = open
		for _, in := range a.Inputs {
			back.inputs[in] = append(back.inputs[in], a.ID)
		}
	}
	return slices.DeleteFunc(caught, func(a *Action) bool { return back.begins(a.ID) })
}

// waits is which actions wait for which, by id.
type waits struct {
	waiting []*Action // most actions of a large graph are probes, and wait for nothing
	inputs  map[int][]int
	fate    []fate
}

// fate is whether an action begins.
type fate uint8

const (
	free  fate = iota // it does
	open              // that depends on its inputs
	stuck             // it does not
)

func (g *Graph) waits() *waits {
	w, last := &waits{}, 0
	for _, a := range g.Never {
		last = max(last, a.ID)
	}
	for _, a := range g.Actions {
		if last = max(last, a.ID); len(a.Inputs) > 0 {
			w.waiting = append(w.waiting, a)
		}
	}
	w.inputs, w.fate = make(map[int][]int, len(w.waiting)), make([]fate, last+1)
	for _, a := range w.waiting {
		w.inputs[a.ID], w.fate[a.ID] = a.Inputs, open
	}
	return w
}

// begins tells whether an action ever begins.
func (w *waits) begins(id int) bool {
	if w.fate[id] == open {
		w.fate[id] = stuck // as it is, if the search comes back here
		if !slices.ContainsFunc(w.inputs[id], func(in int) bool { return !w.begins(in) }) {
			w.fate[id] = free
		}
	}
	return w.fate[id] == free
}
