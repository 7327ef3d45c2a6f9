// Package emit writes what is left on the agenda down as a transition graph, each action
// with its attributes and its reason.
package emit

import (
	"slices"
	"strconv"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched/agenda"
	"mainstay/sched/model"
	"mainstay/sched/setting"
	"mainstay/sched/slab"
)

// Writer writes the plan down as a transition graph.
type Writer struct {
	*model.World
	settings *setting.Reader
	agenda   *agenda.Agenda
	memory   *Memory

	Partial bool            // the graph will be joined with actions of earlier ones
	Emitted []*model.Action // those in the graph

	common, metaNames map[string]string // memory of commonAttrs and metaName
	slabs             struct {
		attrs  slab.Slab[cib.Attr]
		inputs slab.Slab[int]
		graph  slab.Slab[graph.Action]
	}
}

// New writes what is on an agenda.
func New(w *model.World, settings *setting.Reader, a *agenda.Agenda, m *Memory) *Writer {
	return &Writer{World: w, settings: settings, agenda: a, memory: m, common: map[string]string{}, metaNames: map[string]string{}}
}

// Graph chooses the actions that belong to the transition and writes them down.
func (p *Writer) Graph() *graph.Graph {
	p.memory.begin(p.World, p.settings.Still(), p.Partial)
	defer p.memory.end()
	g := &graph.Graph{ID: max(1, p.Asked.TransitionID)}
	o := &p.Options
	start := "1"
	if o.StartFatal {
		start = "INFINITY"
	}
	g.Attrs = []cib.Attr{{Name: "cluster-delay", Value: o.ClusterDelay}, {Name: "fencing-timeout", Value: o.FencingTimeoutText},
		{Name: "failed-stop-offset", Value: "INFINITY"}, {Name: "failed-start-offset", Value: start}, {Name: "batch-limit", Value: o.BatchLimit}}
	if n, err := strconv.Atoi(o.MigrationLimit); err == nil && n > 0 {
		g.Attrs = append(g.Attrs, cib.Attr{Name: "migration-limit", Value: o.MigrationLimit})
	}
	if !p.Recheck.IsZero() {
		g.Attrs = append(g.Attrs, cib.Attr{Name: "recheck-by", Value: strconv.FormatInt(p.Recheck.Unix(), 10)})
	}
	emitted := make([]bool, p.agenda.LastID+1)
	n := p.countBelonging()
	g.Actions = make([]*graph.Action, 0, n)
	from := make([]*model.Action, 0, n)
	emit := func(a *model.Action) {
		if emitted[a.ID] || !p.belongs(a) {
			return
		}
		emitted[a.ID] = true
		from = append(from, a)
		g.Actions = append(g.Actions, p.graphAction(a))
	}
	for _, r := range p.Top {
		emitRsc(r, emit)
	}
	for i := len(p.agenda.Acts) - 1; i >= 0; i-- {
		emit(p.agenda.Acts[i])
	}
	p.linkInputs(g, from, emitted)
	g.Actions, p.Emitted = p.withCopies(g.Actions, from), from
	return g
}

// emitRsc emits a resource's actions: its own before those of its members; a
// clone's after those of its instances; a bundle's not at all, so that they
// come with the rest.
func emitRsc(r *model.Resource, emit func(*model.Action)) {
	if r.Kind == model.Bundle {
		if r.Bundle.Child != nil {
			emitRsc(r.Bundle.Child, emit)
		}
		for _, rep := range r.Bundle.Replicas {
			for _, x := range []*model.Resource{rep.IP, rep.Container, rep.Remote} {
				if x != nil {
					emitRsc(x, emit)
				}
			}
		}
		return
	}
	if r.Kind == model.Clone {
		for _, k := range r.Kids {
			emitRsc(k, emit)
		}
	}
	for i := len(r.Acts.All) - 1; i >= 0; i-- {
		emit(r.Acts.All[i])
	}
	if r.Kind == model.Group {
		for _, k := range r.Kids {
			emitRsc(k, emit)
		}
	}
}

// countBelonging is how many actions are part of the transition.
func (p *Writer) countBelonging() int {
	count := 0
	for _, a := range p.agenda.Acts {
		if p.belongs(a) {
			count++
		}
	}
	return count
}

// belongs tells whether an action is part of the transition.
func (p *Writer) belongs(a *model.Action) bool {
	if !a.Runnable || a.Optional && !a.PrintAlways {
		return false
	}
	if a.Rsc != nil && !a.Rsc.Managed && a.Task != "monitor" && a.Interval == 0 && a.Task != "clear_failcount" && a.Task != "delete" && !a.Pseudo {
		return false
	}
	if a.Rsc != nil && !a.Rsc.Managed && a.Interval == 0 && a.Task != "monitor" && a.Rsc.Kind == model.Primitive {
		return false
	}
	if a.Rsc != nil && a.Pseudo && !managesAny(a.Rsc) {
		return false // an unmanaged collection needs its milestones only for a managed member
	}
	if a.Pseudo || a.Task == "stonith" || a.Task == "do_shutdown" {
		return true
	}
	switch n := a.Node; {
	case n == nil:
		return false
	case a.OnDC:
		return a.Task != "clear_failcount" || !n.Unclean // fencing clears it
	case n.IsGuest() && !n.ResetNeeded:
		return true
	case !n.Online || n.Unclean:
		return false
	}
	return true
}

func managesAny(r *model.Resource) bool { return r.Managed || slices.ContainsFunc(r.Kids, managesAny) }
