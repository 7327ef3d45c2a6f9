package fence

import (
	"cmp"
	"slices"

	"mainstay/member"
)

// The states of an Event.
const (
	pending = "pending"
	success = "success"
	failure = "failed"
)

// maxHistory bounds the history, in events that have ended.
const maxHistory = 500

// History lists the requests, the oldest first. The caller must not change it.
func (m *Machine) History() []Event { return m.history }

func (m *Machine) record(e Event) {
	m.history = append(slices.Clip(m.history), e)
	if len(m.history) > maxHistory {
		i := slices.IndexFunc(m.history, func(e Event) bool { return e.State != pending })
		if i >= 0 {
			m.history = slices.Delete(slices.Clone(m.history), i, i+1)
		}
	}
}

// note changes an entry; the old list stays as it is for whoever holds it.
func (m *Machine) note(id string, change func(*Event)) {
	for i := len(m.history) - 1; i >= 0; i-- {
		if m.history[i].ID == id {
			m.history = slices.Clone(m.history)
			change(&m.history[i])
			return
		}
	}
}

// forget drops what has ended, of one target or, for "", of all.
func (m *Machine) forget(target string) {
	m.history = slices.DeleteFunc(slices.Clone(m.history), func(e Event) bool {
		return e.State != pending && (target == "" || e.Target == target)
	})
}

// remember merges the history of others: what is unknown here is added, in the
// order of asking, and what is known from others only ends as they say.
func (m *Machine) remember(in Remember) {
	m.history = slices.Clone(m.history)
	for _, f := range in.Cleared {
		if m.noteCleared(f) {
			m.history = slices.DeleteFunc(m.history, f.covers)
		}
	}
	for _, e := range in.Events {
		known := slices.IndexFunc(m.history, func(h Event) bool { return h.ID == e.ID })
		switch {
		case known >= 0 && e.State != pending && m.foreign(m.history[known]):
			m.history[known] = e
		case known < 0 && !slices.ContainsFunc(m.cleared, func(f Forget) bool { return f.covers(e) }):
			m.history = append(m.history, e)
		}
	}
	slices.SortStableFunc(m.history, func(a, b Event) int {
		return cmp.Or(cmp.Compare(a.Asked, b.Asked), cmp.Compare(a.ID, b.ID))
	})
	excess := len(m.history) - maxHistory
	m.history = slices.DeleteFunc(m.history, func(e Event) bool {
		if e.State == pending || excess <= 0 {
			return false
		}
		excess--
		return true
	})
}

// Cleared lists when the history was last cleared, for each target. The caller must not change it.
func (m *Machine) Cleared() []Forget { return m.cleared }

// noteCleared remembers a Forget, and reports whether it is later than those known.
func (m *Machine) noteCleared(f Forget) bool {
	includes := func(a, b Forget) bool { return (a.Target == "" || a.Target == b.Target) && a.Wall >= b.Wall }
	if f.Wall == 0 || slices.ContainsFunc(m.cleared, func(old Forget) bool { return includes(old, f) }) {
		return false
	}
	m.cleared = append(slices.DeleteFunc(slices.Clone(m.cleared), func(old Forget) bool { return includes(f, old) }), f)
	m.cleared = m.cleared[max(0, len(m.cleared)-maxHistory):]
	return true
}

// covers reports whether an event had ended before the history was cleared.
func (f Forget) covers(e Event) bool {
	return e.State != pending && e.Completed < f.Wall && (f.Target == "" || e.Target == f.Target)
}

// foreign tells whether an entry is of a request that is under way and not known
// here: it was asked for before this member came.
func (m *Machine) foreign(e Event) bool {
	return e.State == pending && !slices.ContainsFunc(m.requests, func(r *request) bool {
		return r.ID == e.ID || slices.ContainsFunc(r.merged, func(q Request) bool { return q.ID == e.ID })
	})
}

// bereave ends what is foreign here and was asked for by somebody who is gone, as
// those who know it do.
func (m *Machine) bereave(gone func(member.NodeID) bool, reason string, wall int64) {
	for _, e := range m.history {
		if m.foreign(e) && gone(e.Origin) {
			m.note(e.ID, func(h *Event) { h.State, h.Reason, h.Completed = failure, reason, wall })
		}
	}
}

// tell has the members that know a request tell the others, if there are any, how entries
// of it ended. All do so: one that was chosen might be the node that has just been fenced.
func (m *Machine) tell(r *request, ids ...string) {
	stranger := slices.ContainsFunc(m.members, func(n member.NodeID) bool { return !slices.Contains(r.knowers, n) })
	if !stranger || !slices.Contains(r.knowers, m.cfg.Self) {
		return
	}
	var ended []Event
	for _, e := range m.history {
		if slices.Contains(ids, e.ID) && !slices.Contains(r.told, e.ID) {
			ended = append(ended, e)
		}
	}
	if r.told = append(r.told, ids...); len(ended) > 0 {
		m.emit(Announce{Remember{Events: ended}})
	}
}
