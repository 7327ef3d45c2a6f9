package attr

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
)

// Machine holds attributes until the status has them. Make it with New.
type Machine struct {
	cfg        Config
	entries    []*entry // sorted by node, name, set
	table      Table
	clock      Stamp
	revision   uint64
	timers     []timer
	membership Joined
	released   []Record // in this step
	out        []Effect
}

// entry is one change on its way to the status.
type entry struct {
	node string
	Change
	queued     bool // to be written at the end of this step
	doubtful   bool // it may have been lost in a membership change, and is not repeated
	shared     bool // the table has it too, and the next writer repeats it
	writes     int  // in flight
	overlapped bool // several were in flight, so the status may match by coincidence
}

// New makes a Machine that holds cfg.Saved.
func New(cfg Config) *Machine {
	m := &Machine{cfg: cfg}
	m.merge(0, cfg.Saved)
	m.timers = nil // they start with the first membership
	return m
}

// Step takes an input at a monotonic time and returns what is to be done.
func (m *Machine) Step(now time.Duration, in Input) []Effect {
	m.out = nil
	m.settle()
	switch in := in.(type) {
	case Tick:
	case Set:
		m.set(now, in)
	case Flush:
		if m.membership.Replicate {
			m.out = append(m.out, Share{Flush: true})
		}
		m.expire(now, true)
	case Share:
		m.merge(now, in.Rows)
		m.expire(now, in.Flush)
	case Forget:
		m.forget(now, in)
	case Reached:
		m.reached(in.Node, in.Change)
	case Joined:
		m.join(now, in)
	}
	m.expire(now, false)
	m.write()
	m.commit(now)
	return m.out
}

// Wake is when the next Tick is wanted; 0: never.
func (m *Machine) Wake() time.Duration {
	var at time.Duration
	for _, t := range m.timers {
		if at == 0 || t.due < at {
			at = t.due
		}
	}
	return at
}

// settle drops what has reached the status.
func (m *Machine) settle() {
	m.entries = slices.DeleteFunc(m.entries, func(e *entry) bool { return !e.overlapped && m.arrived(e.node, e.Change) })
}

func (m *Machine) arrived(node string, c Change) bool {
	if m.cfg.Present == nil {
		return false
	}
	v, ok := m.cfg.Present(node, c.SetID, c.Name)
	return ok == !c.Delete && (c.Delete || v == c.Value)
}

// redundant reports whether the status has a change already, and no other is in flight.
func (m *Machine) redundant(node string, c Change) bool {
	_, inFlight := m.find(node, c.Name, c.SetID)
	return !inFlight && m.arrived(node, c)
}

// reached drops what was written and is made, unless it was changed since.
func (m *Machine) reached(node string, c Change) {
	i, found := m.find(node, c.Name, c.SetID)
	if !found {
		return
	}
	e := m.entries[i]
	if e.writes--; e.writes <= 0 && e.Value == c.Value && e.Delete == c.Delete {
		m.entries = slices.Delete(m.entries, i, i+1)
	}
}

// repeat says again what was written but is not in the status. Only what is
// about this node: of another one somebody else may know better by now.
func (m *Machine) repeat() {
	if m.cfg.Present == nil {
		return
	}
	for _, e := range m.entries {
		e.queued = e.node == m.cfg.Self && !e.shared
		e.doubtful, e.writes = !e.queued, 0
	}
}

func (m *Machine) find(node, name, set string) (int, bool) {
	return slices.BinarySearchFunc(m.entries, node, func(e *entry, node string) int {
		return cmp.Or(strings.Compare(e.node, node), strings.Compare(e.Name, name), strings.Compare(e.SetID, set))
	})
}

// Definition returns the properties of an attribute that was made private or given a dampening.
func (m *Machine) Definition(name string) (Definition, bool) { return m.table.definition(name) }

// define applies the properties that a request gives to its attribute.
func (m *Machine) define(now time.Duration, in Set) Definition {
	old, known := m.table.definition(in.Name)
	d := old
	if !known {
		d.Private = in.Private
	}
	if in.Delay >= 0 && (in.Only != Value || !known) {
		d.Delay = in.Delay
	}
	if d != old {
		d.Stamp = m.stamp()
		m.publish(now, Table{Definitions: []Definition{d}})
	}
	return d
}

func (m *Machine) set(now time.Duration, in Set) {
	in.Node = cmp.Or(in.Node, m.cfg.Self)
	d := m.define(now, in)
	if in.Only == Delay {
		return
	}
	last, recorded := m.table.record(in.Node, in.Name)
	held := recorded && !last.Written
	if held {
		in.SetID = cmp.Or(in.SetID, last.Change.SetID)
	}
	r := Record{Node: in.Node, Private: d.Private,
		Change: Change{Name: in.Name, Value: m.expand(in), Delete: in.Delete, SetID: in.SetID, SetType: in.SetType, User: in.User}}
	if held && !d.Private && last.Change == r.Change { // monitors repeat their value
		return
	}
	if !held && !d.Private && (d.Delay == 0 || m.redundant(r.Node, r.Change)) {
		m.enqueue(r.Node, r.Change, false)
		if !in.Delete || last.Change.Delete {
			return
		}
		r.Written = true // queries distinguish a deleted attribute from an unknown one
	}
	r.Stamp = m.stamp()
	m.publish(now, Table{Records: []Record{r}})
}

// enqueue has a change written at the end of this step.
func (m *Machine) enqueue(node string, c Change, shared bool) {
	e := &entry{node: node, Change: c, queued: true, shared: shared}
	if i, found := m.find(node, c.Name, c.SetID); found {
		e.writes, e.overlapped = m.entries[i].writes, true
		m.entries[i] = e
	} else if !m.arrived(node, c) {
		m.entries = slices.Insert(m.entries, i, e)
	}
}

// increment reads a value that counts: by how much.
func increment(name, value string) (int, bool) {
	for _, p := range []string{"value", name} {
		if rest, ok := strings.CutPrefix(value, p); ok && strings.HasPrefix(rest, "+") {
			value = rest
			break
		}
	}
	if value == "++" {
		return 1, true
	}
	if n, ok := strings.CutPrefix(value, "+="); ok {
		by, err := cib.ParseScore(n)
		return by, err == nil
	}
	return 0, false
}

// expand returns the value that a request sets. For an increment, what is not a number counts as 0.
func (m *Machine) expand(in Set) string {
	if in.Delete {
		return ""
	}
	by, ok := increment(in.Name, in.Value)
	if !ok {
		return in.Value
	}
	n, err := cib.ParseScore(m.current(in))
	if err != nil {
		n = 0
	}
	sum := cib.AddScores(n, by)
	if sum >= cib.Infinity || sum <= -cib.Infinity {
		return cib.FormatScore(sum)
	}
	return strconv.Itoa(sum)
}

// current returns the latest value of the attribute that a request names.
func (m *Machine) current(in Set) (value string) {
	if r, ok := m.table.record(in.Node, in.Name); ok && !r.Written {
		return r.Change.Value
	}
	if i, found := m.find(in.Node, in.Name, in.SetID); found {
		return m.entries[i].Value
	}
	if m.cfg.Present != nil {
		value, _ = m.cfg.Present(in.Node, in.SetID, in.Name)
	}
	return value
}

// write emits what is queued, one Write per node.
func (m *Machine) write() {
	var w *Write
	end := func() {
		if w != nil {
			m.out = append(m.out, *w)
			w = nil
		}
	}
	for _, e := range m.entries {
		if !e.queued {
			continue
		}
		if w != nil && w.Node != e.node {
			end()
		}
		if w == nil {
			w = &Write{Node: e.node}
		}
		e.queued, e.writes = false, e.writes+1
		w.Changes = append(w.Changes, e.Change)
	}
	end()
	if m.cfg.Present == nil {
		// nobody tells when a removal has arrived
		m.entries = slices.DeleteFunc(m.entries, func(e *entry) bool { return e.Delete })
	}
}

// Attributes lists what is held, sorted by node, name and set.
func (m *Machine) Attributes() []Attribute {
	var list []Attribute
	add := func(r Record, pending bool) {
		d, _ := m.table.definition(r.Change.Name)
		list = append(list, Attribute{Node: r.Node, Name: d.Name, Value: r.Change.Value, SetID: r.Change.SetID,
			Delay: d.Delay, Deleted: r.Change.Delete, Private: r.Private, Pending: pending, Written: r.Written})
	}
	for _, r := range m.table.Records {
		if !r.Written || r.Change.Delete {
			add(r, r.pending())
		}
	}
	for _, e := range m.entries {
		if r, ok := m.table.record(e.node, e.Name); !e.doubtful && (!ok || r.Written) {
			add(Record{Node: e.node, Change: e.Change}, false)
		}
	}
	slices.SortStableFunc(list, func(a, b Attribute) int {
		return cmp.Or(strings.Compare(a.Node, b.Node), strings.Compare(a.Name, b.Name), strings.Compare(a.SetID, b.SetID))
	})
	return list
}
