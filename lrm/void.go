package lrm

import (
	"slices"
	"strconv"
	"time"
)

// void drops what was ordered and has not begun. An operation under way goes on, and the
// history tells of it.
func (m *Machine) void(now time.Duration, in Void) {
	for _, j := range slices.Clone(m.timers.All()) {
		if j.once() {
			m.timers.Remove(j.place)
			m.unwatched(j.rsc)
		}
	}
	for _, id := range m.ids() {
		r := m.rscs[id]
		if r.coming != "" {
			m.changed[id] = true
		}
		r.astray = r.astray || r.coming != "" && (in.Any || slices.Contains(in.Lost, r.coming))
		if r.busy != nil {
			r.busy.stale = changesState(r.busy.Op)
		}
		if len(m.unqueue(r)) > 0 {
			m.unwatched(r)
		}
		if r.busy == nil { // monitors that waited for what was dropped
			for _, j := range r.queue {
				j.state, j.due = waiting, now
				m.timers.Push(j)
			}
			r.queue = nil
		}
		m.tidy(r)
	}
}

// forestall drops what was ordered while an operation was under way that whoever
// ordered did not know of: where a resource was just sent away to one node, it cannot
// be sent to another. How that operation ended makes for a new plan.
func (m *Machine) forestall(r *resource) {
	for _, j := range m.unqueue(r) {
		m.overtaken(j)
	}
	m.endRecurring(r, func(j *job) bool { return j.owed && !j.seen })
}

// once tells whether the job is not a recurring one.
func (j *job) once() bool { return j.Interval == 0 }

// unqueue takes the jobs that do not recur out of a resource's queue.
func (m *Machine) unqueue(r *resource) []*job {
	var out []*job
	r.queue = slices.DeleteFunc(r.queue, func(j *job) bool {
		if j.once() {
			j.state = over
			out = append(out, j)
		}
		return j.once()
	})
	m.backlg = slices.DeleteFunc(m.backlg, func(j *job) bool { return slices.Contains(out, j) })
	return out
}

// unwatched has the history forget the monitors that ended when a change of the
// resource was ordered that does not come now: who reads of a monitor that found all
// well takes it to go on, and would not order it again. Nobody is told by an Erase,
// since the whole history goes to the new view. If another change is under way, its
// end makes for a new plan.
func (m *Machine) unwatched(r *resource) {
	if r.busy != nil && changesState(r.busy.Op) {
		return
	}
	r.history = slices.DeleteFunc(r.history, func(h record) bool { return r.ended(h) && h.asWanted() })
}

// ended tells whether a record is of a recurring operation that does not recur any more.
func (r *resource) ended(h record) bool {
	goes := slices.ContainsFunc(r.recurring, func(j *job) bool { return j.Op == h.op && j.Interval == h.interval })
	return h.interval > 0 && h.id == opKey(r.id, h.op, h.interval) && !goes
}

// asWanted tells whether the record is of an operation that ended as it was hoped to.
func (h record) asWanted() bool {
	return h.elem.Get("op-status") == "0" && h.elem.Get("rc-code") == strconv.Itoa(int(targetRC(h.elem.Get("transition-key"))))
}
