package lrm

import (
	"cmp"
	"slices"
)

// Urgency ranks the operations in a node's queue.
type Urgency struct {
	Recovery bool `json:",omitempty"` // it helps to recover a resource that failed or lost its node
	Priority int  `json:",omitempty"` // the resource's meta-attribute
}

// Compare is positive if u goes before other.
func (u Urgency) Compare(other Urgency) int {
	switch {
	case u.Recovery == other.Recovery:
		return cmp.Compare(u.Priority, other.Priority)
	case u.Recovery:
		return 1
	}
	return -1
}

// ActionLimit is an input: the cluster option node-action-limit. If positive, it replaces
// Config.Parallel and binds urgent operations too.
type ActionLimit struct {
	Limit int
	Wall  int64
}

func (ActionLimit) input() {}

// overcommit is the factor by which urgent operations may exceed Config.Parallel: enough for
// ordinary work, recovery, and recovery with a higher priority.
const overcommit = 3

// slots is how many operations of the same urgency may run at once.
func (m *Machine) slots() int {
	if m.actionLimit > 0 {
		return m.actionLimit
	}
	return m.cfg.Parallel
}

// hasSlot reports whether a limited job may begin. A running agent cannot be preempted and may
// take minutes, so less urgent jobs do not count against the default limit.
func (m *Machine) hasSlot(j *job) bool {
	if m.active < m.slots() {
		return true
	}
	if m.actionLimit > 0 || m.active >= overcommit*m.cfg.Parallel {
		return false
	}
	taken := 0
	for _, other := range m.jobs { //order: they are only counted
		if other.limited() && other.Urgency.Compare(j.Urgency) >= 0 {
			taken++
		}
	}
	return taken < m.cfg.Parallel
}

// addToBacklog inserts a job behind those that are at least as urgent.
func (m *Machine) addToBacklog(j *job) {
	i := len(m.backlg)
	for i > 0 && m.backlg[i-1].Urgency.Compare(j.Urgency) < 0 {
		i--
	}
	m.backlg = slices.Insert(m.backlg, i, j)
}

// raiseUrgency passes the urgency of a new order on to the resource's queued jobs, which precede it.
func (m *Machine) raiseUrgency(r *resource, u Urgency) {
	for _, j := range r.queue {
		if j.limited() && j.Urgency.Compare(u) < 0 {
			j.Urgency = u
			m.backlg = slices.DeleteFunc(m.backlg, func(q *job) bool { return q == j })
			m.addToBacklog(j)
		}
	}
}
