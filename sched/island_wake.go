package sched

import (
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/sched/state"
	"mainstay/sched/value"
)

// follow plans what may have changed since the plan of a trace; no trace comes back if
// that is not enough.
func follow(p *planner, t *trace) (*Result, *trace) {
	i := &islands{p: p, t: t, partial: true}
	p.unpacker.ReadOptions()
	p.unpacker.ReadNodes()
	if !i.wake() || !i.numberOn() {
		return nil, nil
	}
	p.HaveFencing = t.haveFencing
	p.unpacker.ReadResources(t.isAwake)
	i.begin()
	p.unpackState()
	if i.afterStatus(); i.spoilt {
		return nil, nil
	}
	res := p.finish()
	if !p.suggest(res).isEmpty() { // trials compare whole plans
		return nil, nil
	}
	res.Graph.Actions = i.actions()
	return res, i.keep()
}

// wake finds out which islands must be looked at again; false if more changed
// than islands.
func (i *islands) wake() bool {
	p, t := i.p, i.t
	clear(t.awake)
	for j := range t.turns {
		if t.turns[j].stirred {
			t.awake[t.turns[j].island] = true
		}
	}
	at := 0
	for e := range p.Root.Child("status").Named("node_state") {
		if at >= len(t.states) || !i.wakeState(&t.states[at], e) {
			return false
		}
		at++
	}
	if at != len(t.states) {
		return false
	}
	i.waking = make(map[string][]*state.Record, len(t.states))
	asleep := make([]bool, len(t.turns))
	for j := range t.turns {
		asleep[j] = !t.awake[t.turns[j].island]
	}
	for j := range t.states {
		i.waking[t.states[j].elem.ID()] = t.awakeRecords(&t.states[j], asleep)
	}
	return true
}

// wakeState compares a node_state with the one before; false if that is not
// about islands.
func (i *islands) wakeState(s *stateTrace, e *cib.Elem) bool {
	old := s.elem
	if old == e {
		return true
	}
	if !sameAttrs(old, e) || !i.wakeByAttributes(old.Child("transient_attributes"), e.Child("transient_attributes")) {
		return false
	}
	now := i.p.judge.Records.Of(e)
	if !i.t.wakeRecords(s.records, now) {
		return false
	}
	s.elem, s.records = e, now
	return true
}

// sameAttrs compares what two node_states say themselves.
func sameAttrs(a, b *cib.Elem) bool {
	said := func(e *cib.Elem) []cib.Attr {
		return slices.DeleteFunc(slices.Clone(e.Attrs()), func(a cib.Attr) bool { return a.Name == "crm-debug-origin" })
	}
	return slices.Equal(a.Attrs(), b.Attrs()) || slices.Equal(said(a), said(b))
}

// wakeByAttributes wakes the islands that changed transient attributes are about:
// failures and promotion scores name their resource. Others are about the node.
func (i *islands) wakeByAttributes(old, now *cib.Elem) bool {
	if old == now {
		return true
	}
	if old.Child("utilization") != now.Child("utilization") {
		return false
	}
	f := &cib.Facts{Now: i.p.Now}
	was, is := i.p.settings.Values(old, "instance_attributes", f, ""), i.p.settings.Values(now, "instance_attributes", f, "")
	ok := true
	for name, v := range is { //order: each is looked at for itself
		if w, there := was[name]; !there || w != v {
			ok = i.t.wakeName(attributed(name)) && ok
		}
	}
	for name := range was { //order: each is looked at for itself
		if _, there := is[name]; !there {
			ok = i.t.wakeName(attributed(name)) && ok
		}
	}
	return ok
}

// attributed is the name of the resource that a node attribute is about, or "".
func attributed(attr string) string {
	for _, prefix := range []string{"fail-count-", "last-failure-"} {
		if rest, ok := strings.CutPrefix(attr, prefix); ok {
			id, _, _ := strings.Cut(rest, "#")
			return id
		}
	}
	rest, _ := strings.CutPrefix(attr, "master-")
	if rest == attr {
		return ""
	}
	return rest
}

// wakeName wakes the island of the resource to which records of a name belong;
// false if there is none.
func (t *trace) wakeName(name string) bool {
	i, ok := t.owner[name]
	if !ok {
		i, ok = t.owner[value.Base(name)]
	}
	if ok {
		t.awake[t.turns[i].island] = true
	}
	return ok
}

// wakeRecords compares the records of a node with those before and wakes the
// islands of those that differ; false if there is none for one of them.
func (t *trace) wakeRecords(old, now []*state.Record) bool {
	at := 0
	for _, rec := range now {
		if at < len(old) && old[at] == rec {
			at++
			continue
		}
		if at < len(old) && old[at].ID == rec.ID {
			if !t.says(rec, old[at]) && !t.wakeName(rec.ID) {
				return false
			}
			at++
			continue
		}
		if gone := slices.Index(old[at:min(at+4, len(old))], rec); gone >= 0 {
			for ; gone >= 0; gone-- {
				if old[at] != rec && !t.wakeName(old[at].ID) {
					return false
				}
				at++
			}
			continue
		}
		if !t.wakeName(rec.ID) {
			return false
		}
	}
	for _, rec := range old[at:] {
		if !t.wakeName(rec.ID) {
			return false
		}
	}
	return true
}

// says tells whether a record says what another said of a resource that may sleep,
// and lets it take its place if so: only when it was, and how long it took, differ.
func (t *trace) says(rec, old *state.Record) bool {
	if old.Noted.Plan != t || !rec.Calm.Is || rec.Calm != old.Calm || rec.Locked || rec.Unfit || agentsDiffer(rec, old) || len(rec.Ops) != len(old.Ops) {
		return false
	}
	if len(t.turns[old.Noted.Turn].actions) > 0 { // a cancellation names the call
		return false
	}
	for i := range rec.Ops {
		a, b := &rec.Ops[i], &old.Ops[i]
		if a.Task != b.Task || a.Interval != b.Interval || a.RC != b.RC || a.Want != b.Want {
			return false
		}
		for _, d := range []string{"op-digest", "op-restart-digest", "op-force-restart", "op-secure-digest", "op-secure-params", "op-status"} {
			v, ok := a.Elem.Lookup(d)
			if w, there := b.Elem.Lookup(d); v != w || ok != there {
				return false
			}
		}
	}
	rec.Noted = old.Noted
	return true
}

func agentsDiffer(a, b *state.Record) bool {
	return a.Class != b.Class || a.Provider != b.Provider || a.Agent != b.Agent
}

// awakeRecords lists those records that do not sleep; asleep goes by turn.
func (t *trace) awakeRecords(s *stateTrace, asleep []bool) []*state.Record {
	clear(s.waking)
	s.waking = s.waking[:0]
	for _, rec := range s.records {
		if rec.Noted.Plan != t || !asleep[rec.Noted.Turn] {
			s.waking = append(s.waking, rec)
		}
	}
	return s.waking
}
