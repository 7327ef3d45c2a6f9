package attr

import (
	"slices"
	"time"
)

// stamp returns a timestamp later than all that this member has seen.
func (m *Machine) stamp() Stamp {
	m.clock.Count++
	m.clock.Origin = m.cfg.Self
	return m.clock
}

func (m *Machine) observe(s Stamp) {
	if s.compare(m.clock) > 0 {
		m.clock = s
	}
}

// publish applies rows locally and sends them to the other members.
func (m *Machine) publish(now time.Duration, rows Table) {
	m.merge(now, rows)
	if m.membership.Replicate {
		m.out = append(m.out, Share{Rows: rows})
	}
}

func (m *Machine) merge(now time.Duration, rows Table) {
	m.revision++
	for _, r := range rows.Resets {
		m.observe(r.Stamp)
		m.table.mergeReset(r)
	}
	for _, d := range rows.Definitions {
		m.observe(d.Stamp)
		if m.table.mergeDefinition(d) { // as in Pacemaker, changing the dampening ends the current delay
			m.release(d.Name)
		}
	}
	for _, r := range rows.Records {
		m.observe(r.Stamp)
		if m.table.mergeRecord(r) && r.pending() {
			m.startTimer(now, r.Change.Name)
		}
	}
	m.stopIdleTimers()
}

// forget discards the values of a node that was fenced, shut down or rebooted.
func (m *Machine) forget(now time.Duration, in Forget) {
	before := Stamp{Ring: in.BeforeRing}
	if in.BeforeRing == 0 {
		before = Stamp{Ring: m.clock.Ring, Count: m.clock.Count + 1}
		m.entries = slices.DeleteFunc(m.entries, func(e *entry) bool { return e.node == in.Node })
	}
	m.merge(now, Table{Resets: []Reset{{Node: in.Node, KeepPrivate: in.KeepPrivate, Stamp: before}}})
}

// join starts work in a new membership.
func (m *Machine) join(now time.Duration, in Joined) {
	share := in.Replicate && (in.Merged || !m.membership.Replicate)
	m.membership = in
	m.observe(Stamp{Ring: in.Ring})
	for i, r := range m.table.Records {
		if r.Stamp.Ring == 0 { // set before the first membership; it would look older than the boot
			m.table.Records[i].Stamp = m.stamp()
			m.revision++
		}
		if r.pending() { // the previous writer may have failed
			m.startTimer(now, r.Change.Name)
		}
	}
	if share && len(m.table.Definitions)+len(m.table.Records) > 0 {
		m.out = append(m.out, Share{Rows: m.table.clone()})
	}
	m.repeat()
}

// Revision changes whenever the result of Snapshot or Attributes may have changed for a
// private, dampened or deleted value.
func (m *Machine) Revision() uint64 { return m.revision }

// Snapshot returns what this node's next daemon needs in Config.Saved.
func (m *Machine) Snapshot() Table {
	t := Table{Definitions: slices.Clone(m.table.Definitions)}
	for _, r := range m.table.Records {
		if r.Private || r.pending() && r.Node == m.cfg.Self {
			t.Records = append(t.Records, r)
		}
	}
	return t
}
