package sched

import (
	"slices"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/state"
)

// remember plans everything and notes what may sleep in the next plan; nil if nothing may.
func remember(p *planner) (*Result, *trace) {
	p.unpacker.ReadOptions()
	p.unpacker.ReadNodes()
	p.unpacker.FindFencing()
	p.unpacker.ReadResources(nil)
	if !p.traceable() {
		p.unpackState()
		res := p.finish()
		return p.revise(res, p.suggest(res)), nil
	}
	i := &islands{p: p, t: &trace{}}
	i.begin()
	p.unpackState()
	i.afterStatus()
	res := p.finish()
	if s := p.suggest(res); !s.isEmpty() {
		return p.revise(res, s), nil
	}
	return res, i.keep()
}

// traceable tells whether a world, of which the resources were read, is plain
// enough for its islands to be told apart.
func (p *planner) traceable() bool {
	if !plain(p.Asked) || !p.settings.Still() || p.HaveRemote || p.HaveUnfencing || p.Options.Placement != "default" || p.Options.ShutdownLock || len(p.Warnings) > 0 {
		return false
	}
	for _, r := range p.All {
		if r.Kind == model.Bundle || r.Container != nil || r.RemoteNode != nil || len(r.Fillers) > 0 {
			return false
		}
	}
	return p.Conf.Child("constraints").Walk(func(e *cib.Elem) bool { return e.Name() != "rule" })
}

// begin gives every top-level resource its turn, and leads the phases from here on.
func (i *islands) begin() {
	p, t := i.p, i.t
	if i.partial {
		for j := range t.turns {
			t.turns[j].r = nil
		}
		for _, r := range p.Top {
			j := t.at[r.Source]
			r.Turn = j + 1
			t.turns[j].r, t.turns[j].stirred = r, false
		}
	} else {
		root := p.Root
		*t = trace{conf: p.Conf, tickets: root.Path("status", "tickets"), quorum: root.Get("have-quorum"), panicked: root.Get("no-quorum-panic"),
			dc: root.Get("dc-uuid"), haveFencing: p.HaveFencing, at: map[*cib.Elem]int{}, owner: map[string]int{},
			turns: make([]turn, len(p.Top)), cons: make([]consTrace, len(p.Conf.Child("constraints").Kids()))}
		for j, r := range p.Top {
			r.Turn = j + 1
			t.turns[j].r = r
			t.at[r.Source] = j
		}
	}
	i.drift = make([]int, len(p.Nodes))
	p.tour, p.judge.Records = i, sleepers{i, p.judge.Records}
}

// afterStatus notes what the nodes are, or compares it with what they were. If
// histories brought up resources that nobody knew, everything is planned.
func (i *islands) afterStatus() {
	p, t := i.p, i.t
	facts := make([]nodeFacts, len(p.Nodes))
	for j, n := range p.Nodes {
		facts[j] = factsOf(n)
	}
	if !i.partial {
		t.facts = facts
	}
	unknown := slices.ContainsFunc(p.Top, func(r *model.Resource) bool { return r.Turn == 0 })
	if unknown || !slices.Equal(t.facts, facts) {
		i.spoilt = true
	}
	if i.spoilt && !i.partial {
		p.tour = whole{p}
	}
}

// keep decides, at the end of a plan, what may sleep in the next; nil if nothing.
func (i *islands) keep() *trace {
	p, t := i.p, i.t
	if i.spoilt || len(p.Warnings) > 0 || len(p.judge.CheckLater) > 0 {
		return nil
	}
	i.checkNodesAgain()
	for _, top := range p.Top {
		if i.spoilt {
			return nil
		}
		top.Each(func(r *model.Resource) {
			if r.Kind == model.Primitive && !p.steady(r) {
				i.stir(r)
			}
			for _, name := range []string{r.ID, r.Name, r.SeenAs, r.Elem.ID()} {
				if name != "" {
					if other, taken := t.owner[name]; taken && other != top.Turn-1 {
						i.spoilt = true // whose records they are cannot be told
					}
					t.owner[name] = top.Turn - 1
				}
			}
		})
	}
	switch {
	case i.spoilt:
	case i.partial:
		i.checkIslands()
	default:
		i.findIslands()
	}
	if i.spoilt {
		return nil
	}
	for j := range t.turns {
		t.turns[j].r = nil // the memory of this plan is not held on to
	}
	return t
}

// checkNodesAgain: nobody may have changed a node since its status was read, nor
// may there be records of a node that were not judged but count.
func (i *islands) checkNodesAgain() {
	p, t := i.p, i.t
	for j, n := range p.Nodes {
		if factsOf(n) != t.facts[j] {
			i.spoilt = true
			return
		}
		if !n.Unpacked && slices.ContainsFunc(p.judge.Records.Of(n.State), func(rec *state.Record) bool { return rec.Unfit }) {
			i.spoilt = true
			return
		}
	}
	if i.partial {
		return
	}
	ids := map[string]bool{}
	for e := range p.Root.Child("status").Named("node_state") {
		t.states = append(t.states, stateTrace{elem: e, records: p.judge.Records.Of(e)})
		ids[e.ID()] = true
	}
	if len(ids) < len(t.states) {
		i.spoilt = true // whose records they are cannot be told
	}
}

// steady tells whether a primitive may sleep: what it is does not depend on the time, and
// it runs on nodes that are up, or to be fenced in any case.
func (p *planner) steady(r *model.Resource) bool {
	if r.Failed || r.Block || r.FailureIgnored || r.StartPending || r.PendingTask != "" || len(r.Dangling) > 0 || r.LockNode != nil || len(r.Restart) > 0 {
		return false
	}
	for _, n := range r.RunningOn {
		if !n.Online && !n.Unclean || n.Pending || n.Shutdown {
			return false
		}
	}
	for _, n := range p.Nodes {
		if len(n.FailuresOf(r.Name)) > 0 {
			return false
		}
	}
	return true
}

// findIslands puts together what is tied by constraints or by orderings of actions.
func (i *islands) findIslands() {
	t := i.t
	tied := newTies(len(t.turns))
	for c := range t.cons {
		tied.join(t.cons[c].about...)
	}
	via := map[*model.Action]int{} // what a milestone of no resource ties together
	tie := func(a, b *model.Action) {
		switch {
		case a.Rsc != nil && b.Rsc != nil:
			tied.join(a.Rsc.Uber(true).Turn-1, b.Rsc.Uber(true).Turn-1)
		case a.Rsc != nil && !b.IsStonith:
			k := a.Rsc.Uber(true).Turn - 1
			if j, ok := via[b]; ok {
				tied.join(j, k)
			} else {
				via[b] = k
			}
		}
	}
	for _, a := range i.p.agenda.Acts {
		for j := range a.Before {
			tie(a, a.Before[j].To)
			tie(a.Before[j].To, a)
		}
	}
	for j := range t.turns {
		t.turns[j].island = tied.root(j)
	}
	t.awake = make([]bool, len(t.turns))
}

// checkIslands: orderings of actions still tie nothing together that was apart.
func (i *islands) checkIslands() {
	at := func(a *model.Action) int { return i.t.turns[a.Rsc.Uber(true).Turn-1].island }
	for _, a := range i.p.agenda.Acts {
		for j := range a.Before {
			if b := a.Before[j].To; a.Rsc != nil && b.Rsc != nil && at(a) != at(b) {
				i.spoilt = true
			}
		}
	}
}
