package graph

// Work lists the actions that somebody has to carry out. A graph of milestones alone
// leaves nothing to do, and so does what never begins, because it waits for itself or
// for something that cannot be.
func (g *Graph) Work() []*Action {
	w := g.waits()
	w.peel()
	var out []*Action
	for _, a := range g.Actions {
		if a.Kind != Pseudo && w.gone[a.ID] {
			out = append(out, a)
		}
	}
	return out
}

// Loop lists the actions that wait for each other, and what lies on the way from one
// such loop to another.
func (g *Graph) Loop() []*Action {
	w := g.waits()
	for _, a := range g.Never {
		w.gone[a.ID] = true
	}
	if w.peel() == 0 {
		return nil
	}
	w.before, w.behind = w.behind, w.before
	w.peel()
	var out []*Action
	for _, a := range g.Actions {
		if !w.gone[a.ID] {
			out = append(out, a)
		}
	}
	return out
}

// waits is which actions wait for which, by id, and which need not be looked at any more.
type waits struct {
	before, behind [][]int
	gone           []bool
}

// waits reads the actions of a graph. An action that can never be done waits for itself.
func (g *Graph) waits() *waits {
	last := 0
	for _, list := range [][]*Action{g.Actions, g.Never} {
		for _, a := range list {
			last = max(last, a.ID)
		}
	}
	w := &waits{make([][]int, last+1), make([][]int, last+1), make([]bool, last+1)}
	for _, a := range g.Actions {
		w.before[a.ID], w.gone[a.ID] = a.Inputs, len(a.Inputs) == 0
	}
	for id, inputs := range w.before {
		for _, in := range inputs {
			if !w.gone[in] {
				w.behind[in] = append(w.behind[in], id)
			}
		}
	}
	for _, a := range g.Never {
		w.before[a.ID] = []int{a.ID}
	}
	return w
}

// peel takes off what waits for nothing until all that is left waits, and counts that.
func (w *waits) peel() int {
	missing := make([]int, len(w.before))
	var ready []int
	left := 0
	for id := 1; id < len(w.before); id++ {
		if w.gone[id] {
			continue
		}
		left++
		for _, in := range w.before[id] {
			if !w.gone[in] {
				missing[id]++
			}
		}
		if missing[id] == 0 {
			ready = append(ready, id)
		}
	}
	for ; len(ready) > 0; left-- {
		id := ready[len(ready)-1]
		ready = ready[:len(ready)-1]
		w.gone[id] = true
		for _, n := range w.behind[id] {
			if missing[n]--; missing[n] == 0 && !w.gone[n] {
				ready = append(ready, n)
			}
		}
	}
	return left
}
