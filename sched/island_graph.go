package sched

import (
	"slices"

	"mainstay/graph"
	"mainstay/sched/model"
)

// The graph of a partial plan shares the actions of sleeping islands with the graph before. They
// keep their numbers, as do the fencings that they wait for; new actions get higher ones.

// maxNumber bounds the numbers of sleeping actions, which index tables. A whole plan starts at 1 again.
const maxNumber = 1 << 20

// numberOn has new actions numbered behind those that are kept; false if the numbers are used up.
func (i *islands) numberOn() bool {
	last := slices.Max(append([]int{0}, i.t.fencingIDs...))
	for j := range i.t.turns {
		if k := &i.t.turns[j]; !i.t.awake[k.island] {
			last = max(last, k.lastID)
		}
	}
	i.p.agenda.LastID = last
	return last < maxNumber
}

// graph implements tour. It has the actions of what is awake.
func (i *islands) graph() *graph.Graph {
	i.matchFencings()
	i.p.writer.Partial = slices.ContainsFunc(i.t.turns, func(k turn) bool { return k.r == nil && len(k.actions) > 0 })
	g := i.p.writer.Graph()
	i.fencings = i.deal(g)
	return g
}

// actions are those of all islands, in the order of a whole plan.
func (i *islands) actions() []*graph.Action {
	parts := make([][]*graph.Action, 0, len(i.t.turns)+1)
	for j := range i.t.turns {
		parts = append(parts, i.t.turns[j].actions)
	}
	return slices.Concat(append(parts, i.fencings)...)
}

// matchFencings notes the fencings of a whole plan. A partial one must come to the same.
func (i *islands) matchFencings() {
	var fencings []*model.Action
	for _, a := range i.p.agenda.Acts {
		if a.IsStonith {
			fencings = append(fencings, a)
		}
		if a.Task == "do_shutdown" || a.IsStonith && i.p.dependsOnResources(a) {
			i.spoilt = true
		}
	}
	t, lines := i.t, i.p.display.NodeLines()
	switch {
	case !i.partial:
		t.nodeLines = lines
		for _, a := range fencings {
			t.fencingIDs = append(t.fencingIDs, a.ID)
		}
	case len(fencings) != len(t.fencingIDs) || !slices.Equal(lines, t.nodeLines):
		i.spoilt = true
	default:
		for j, a := range fencings {
			a.ID = t.fencingIDs[j]
		}
	}
}

// dependsOnResources tells whether a resource has a say in whether or when a node is fenced.
func (p *planner) dependsOnResources(fencing *model.Action) bool {
	return fencing.Node.Peril.Resource != "" || p.Options.PriorityFencingDelay > 0 ||
		slices.ContainsFunc(fencing.Before, func(e model.Edge) bool { return !e.To.IsStonith })
}

// deal gives each turn that is awake its actions, and returns those of no resource, which come last.
func (i *islands) deal(g *graph.Graph) []*graph.Action {
	from, rest := i.p.writer.Emitted, g.Actions
	for _, top := range i.p.Top {
		k, n := &i.t.turns[top.Turn-1], 0
		for ; len(from) > 0 && from[0].Rsc != nil && from[0].Rsc.Uber(true) == top; from = from[1:] {
			n += 1 + len(from[0].Copies)
			// An input that never comes is in no turn, and the delay of a monitor may follow the clock.
			k.stirred = k.stirred || len(g.Never) > 0 || rest[n-1].Attr("CRM_meta_start_delay") != ""
		}
		k.actions, k.lastID = nil, 0
		if n > 0 {
			k.actions, k.lastID, rest = rest[:n], i.p.agenda.LastID, rest[n:]
		}
	}
	i.spoilt = i.spoilt || slices.ContainsFunc(from, func(a *model.Action) bool { return !a.IsStonith })
	return rest
}
