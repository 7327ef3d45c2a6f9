package attr

import (
	"slices"
	"time"
)

// timer delays an attribute on all nodes together. When a gateway fails, the nodes notice at
// different times; separate writes would move resources to whichever notices last.
type timer struct {
	name string
	due  time.Duration
}

// startTimer leaves a running timer alone, so a value is written at most one delay late.
func (m *Machine) startTimer(now time.Duration, name string) {
	if !slices.ContainsFunc(m.timers, func(t timer) bool { return t.name == name }) {
		d, _ := m.table.definition(name)
		m.timers = append(m.timers, timer{name, now + d.Delay})
	}
}

// stopIdleTimers stops the timers that have nothing to write: the next change gets a full delay.
func (m *Machine) stopIdleTimers() {
	m.timers = slices.DeleteFunc(m.timers, func(t timer) bool {
		return !slices.ContainsFunc(m.table.Records, func(r Record) bool { return r.pending() && r.Change.Name == t.name })
	})
}

// expire releases the attributes whose delay has ended, or whose changes have all been reverted.
func (m *Machine) expire(now time.Duration, all bool) {
	for _, t := range slices.Clone(m.timers) {
		if all || t.due <= now || m.reverted(t.name) {
			m.release(t.name)
		}
	}
}

// reverted reports whether writing an attribute's pending values would change nothing.
func (m *Machine) reverted(name string) bool {
	return !slices.ContainsFunc(m.table.Records, func(r Record) bool {
		return r.pending() && r.Change.Name == name && !m.redundant(r.Node, r.Change)
	})
}

// release queues the pending values of an attribute that this member is responsible for.
func (m *Machine) release(name string) {
	m.timers = slices.DeleteFunc(m.timers, func(t timer) bool { return t.name == name })
	for _, r := range m.table.Records {
		if r.pending() && r.Change.Name == name && m.writes(r) {
			m.enqueue(r.Node, r.Change, m.membership.Replicate)
			r.Written = true
			m.released = append(m.released, r)
		}
	}
}

// writes reports whether this member writes a record. Without replication each member writes
// what it was asked to set.
func (m *Machine) writes(r Record) bool {
	if m.membership.Replicate {
		return m.membership.Writer
	}
	return r.Stamp.Origin == m.cfg.Self || r.Node == m.cfg.Self
}

// commit marks released records as written. With replication they stay pending until the mark is
// delivered behind the write, so the next writer repeats a write that was lost.
func (m *Machine) commit(now time.Duration) {
	rows := Table{Records: m.released}
	m.released = nil
	switch {
	case len(rows.Records) == 0:
	case m.membership.Replicate:
		m.out = append(m.out, Share{Rows: rows, CommitRing: m.membership.Ring})
	default:
		m.merge(now, rows)
	}
}
