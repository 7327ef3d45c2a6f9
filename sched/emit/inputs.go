package emit

import (
	"slices"

	"mainstay/graph"
	"mainstay/sched/model"
)

// linkInputs fills in what each action of the graph waits for.
func (p *Writer) linkInputs(g *graph.Graph, from []*model.Action, emitted []bool) {
	for _, a := range p.agenda.Acts {
		a.Before = mergeEdges(a.Before)
	}
	p.breakLoadLoops(emitted)
	var ids []int
	for k, ga := range g.Actions {
		a := from[k]
		ids = ids[:0]
		for i := range a.Before {
			e := &a.Before[i]
			if e.Kind != 0 && emitted[e.To.ID] {
				ids = appendCopiedInputs(ids, a, e)
			}
			if !p.inputCounts(a, e, emitted) {
				continue
			}
			e.Was |= model.MarkInGraph
			ids = append(ids, e.To.ID)
			if !emitted[e.To.ID] {
				emitted[e.To.ID] = true
				g.Never = append(g.Never, p.graphAction(e.To))
			}
		}
		if len(ids) > 0 {
			slices.Sort(ids)
			ga.Inputs = append(p.slabs.inputs.List(len(ids)), ids...)
		}
	}
}

// mergeEdges sorts orderings by action and makes one of those by the same action.
func mergeEdges(l []model.Edge) []model.Edge {
	slices.SortStableFunc(l, func(a, b model.Edge) int { return a.To.ID - b.To.ID })
	out := l[:0]
	for _, e := range l {
		if n := len(out); n > 0 && out[n-1].To == e.To {
			out[n-1].Kind |= e.Kind
		} else {
			out = append(out, e)
		}
	}
	return out
}

// inputCounts tells whether an ordering is part of the graph.
func (p *Writer) inputCounts(a *model.Action, e *model.Edge, emitted []bool) bool {
	f := e.To
	switch {
	case e.Kind == 0:
		return false
	case !f.Runnable && (e.Kind&^(model.OrdShowFirst|model.OrdShowThen|model.OrdOptional) == 0 || e.Kind&(model.OrdMinRunnable|model.OrdUnmigratableBlocks) != 0):
		return false
	case e.Kind&model.OrdIfMigrating != 0 && f.MigrateRunnable:
		return false
	case e.Kind == model.OrdOptional && f.MigrateRunnable && f.KeyEnds("stop"):
		return false
	case e.Kind == model.OrdLoad:
		if !loadMatters(a, f) {
			e.Kind = 0
			return false
		}
	case e.Kind == model.OrdIfRequiredSameNode:
		if f.Node != nil && a.Node != nil && f.Node != a.Node || f.Optional {
			e.Kind = 0
			return false
		}
	case f.Rsc != nil && f.Rsc != a.Rsc && f.Rsc.Failed && !f.Rsc.Managed && f.KeyEnds("stop") && a.Rsc != nil && a.Rsc.Kind == model.Clone:
		return false // what failed and is unmanaged cannot hold up a clone
	case f.Optional && !f.PrintAlways && !emitted[f.ID]:
		return false
	}
	if f.Task == "migrate_to" || f.Task == "migrate_from" || f.Rsc != nil && !f.Rsc.Managed {
		return p.belongs(f) // a stop and a start take its place, or nobody will do it
	}
	return p.belongs(f) || !f.Optional && (p.Quorate || !beyond(f, map[*model.Action]bool{})) // what waits for something impossible never begins
}

// beyond tells whether something is impossible only because it is for nodes that a
// partition without quorum has lost. That holds up nobody: this side has to stop what it
// runs, for the other one may have gone on. (Pacemaker makes a graph that gets stuck.)
func beyond(f *model.Action, seen map[*model.Action]bool) bool {
	if f.Node != nil {
		return lost(f.Node)
	}
	if seen[f] {
		return true
	}
	seen[f] = true
	impossible := 0
	for i := range f.Before {
		if to := f.Before[i].To; !to.Optional && !to.Runnable {
			if impossible++; !beyond(to, seen) {
				return false
			}
		}
	}
	// The milestone that begins a clone's stop waits for nothing, and is impossible with the instances' stops.
	return impossible > 0 || f.Rsc != nil && slices.ContainsFunc(f.Rsc.Prims(nil), func(r *model.Resource) bool { return slices.ContainsFunc(r.RunningOn, lost) })
}

// lost tells whether a node is offline, or connected to a member that is.
func lost(n *model.Node) bool {
	return !n.Online || n.RemoteRsc != nil && slices.ContainsFunc(n.RemoteRsc.RunningOn, func(m *model.Node) bool { return !m.Online })
}

// loadMatters tells whether freed capacity is of use to an action.
func loadMatters(a, f *model.Action) bool {
	if a.Rsc != nil && a.Task == "migrate_to" {
		return f.Node == a.Rsc.AssignedTo
	}
	return f.Node == a.Node && !f.Optional
}
