package lrm

import (
	"slices"
	"strconv"

	"mainstay/agent"
)

// Stopped reports whether a resource is known not to run here, and has no operation in progress.
func (m *Machine) Stopped(rsc string) bool {
	r := m.rscs[rsc]
	return r != nil && r.busy == nil && r.stopped()
}

// Idle reports whether no resource is known to run here, and no operation is in progress.
func (m *Machine) Idle() bool {
	for _, r := range m.rscs {
		if r.busy != nil || len(r.queue) > 0 || len(r.history) > 0 && !r.stopped() {
			return false
		}
	}
	return true
}

// stopped reports whether the last operation left the resource stopped, or found it so.
func (r *resource) stopped() bool {
	last := r.lastOperation()
	if slices.ContainsFunc(r.history, func(h record) bool { return r.foundActive(h) && callID(h.elem) > callID(last.elem) }) {
		return false
	}
	rc := last.code()
	if last.op == "monitor" && rc.Unfit() {
		return true
	}
	return last.elem.Get("op-status") == "0" && (last.op == "stop" && rc == agent.OK || last.op == "monitor" && rc == agent.NotRunning)
}

// lastOperation returns the record of the last probe or change of state, or the zero record. An
// arrival by migration has a record of its own, which leaves that of the last stop in place.
func (r *resource) lastOperation() (last record) {
	if i, found := r.find(recordID(r.id, "stop", 0)); found {
		last = r.history[i]
	}
	if i, found := r.find(recordID(r.id, "migrate_from", 0)); found && !last.underWay() {
		if arrival := r.history[i]; arrival.underWay() || callID(arrival.elem) > callID(last.elem) {
			return arrival
		}
	}
	return last
}

// foundActive reports whether h is the current result of a recurring monitor that found the
// resource running, as one for the role Stopped does after a manual start.
func (r *resource) foundActive(h record) bool {
	return h.interval > 0 && h.id == opKey(r.id, "monitor", h.interval) && h.elem.Get("op-status") == "0" &&
		slices.Contains([]agent.Code{agent.OK, agent.RunningPromoted, agent.Degraded, agent.DegradedPromoted}, h.code())
}

func (h record) code() agent.Code {
	n, _ := strconv.Atoi(h.elem.Get("rc-code")) // only the zero record has none
	return agent.Code(n)
}
