package fence

import (
	"slices"
	"time"

	"mainstay/member"
)

// memberAgain is why the DC's request against a node that has rejoined is given up.
const memberAgain = "the node has rejoined the cluster"

// rejoin handles the return of a request's target, and reports whether the request goes on. An
// operator's does. The DC no longer needs its own, since the node reports what it runs; but only
// the executor knows whether the device has the command already.
func (m *Machine) rejoin(now time.Duration, r *request, wall int64) bool {
	byDC := func(q Request) bool { return !q.Ring.IsZero() }
	byOperator := !byDC(r.Request) || slices.ContainsFunc(r.merged, func(q Request) bool { return !byDC(q) })
	if !r.AwaitDevice || byOperator || !r.plan[r.level][r.step].disrupts() && !r.midLevel() {
		return m.relieve(now, r, byDC, memberAgain, wall)
	}
	r.rejoined = true
	for _, x := range m.runs {
		if x.id == r.ID && x.stage != acting && x.stage != reported && !r.midLevel() {
			m.report(x, Attempted{Skip: true, Output: memberAgain, Wall: wall})
			m.abandon(x)
		}
	}
	return true
}

// passToExecutor keeps the request of a node that asked for its own fencing and has left, most
// likely because the device has acted. The next DC's request then merges with this one instead of
// fencing the node again. The executor becomes the origin, and so withdraws it if quorum is lost.
func (m *Machine) passToExecutor(now time.Duration, r *request, left func(member.NodeID) bool) {
	s := r.plan[r.level][r.step]
	if !r.OutlivesOrigin || r.Origin != m.nodeID(r.Target) || !left(r.Origin) || !s.disrupts() || left(s.run[r.turn]) {
		return
	}
	if r.Origin = s.run[r.turn]; r.Origin == m.cfg.Self {
		r.expires, r.patient = now+m.budget(r), now+m.allowance(r, s)
	}
}

// midLevel reports whether a device of the current level has acted. Giving up then would leave
// one of two power supplies off.
func (r *request) midLevel() bool {
	return r.level < len(r.plan) && slices.ContainsFunc(r.plan[r.level][:r.step], step.disrupts)
}

// obsolete reports whether a request may send no further command.
func (r *request) obsolete() bool { return r.rejoined && !r.midLevel() }

// Rejoined reports whether a request goes on only because a device had its command when the
// target rejoined.
func (m *Machine) Rejoined(id string) bool {
	r := m.find(id)
	return r != nil && r.rejoined
}

// wanted reports whether a run that failed may try again.
func (m *Machine) wanted(x *run) bool {
	r := m.find(x.id)
	return r != nil && !r.obsolete()
}

// restartedSince reports whether a node is a member whose daemon started after a given time.
func (m *Machine) restartedSince(name string, t time.Duration) bool {
	started, ok := m.started[m.nodeID(name)]
	return ok && started > t
}

// reportLate records that a device fenced a node after the request was given up.
func (m *Machine) reportLate(x *run, wall int64) {
	q := x.request
	if !x.completes || slices.ContainsFunc(m.history, func(e Event) bool { return e.ID == q.ID && e.State == success }) {
		return
	}
	e := Event{ID: q.ID + ".late", Target: x.target, Action: x.step.action, Origin: q.Origin, Client: q.Client, By: m.cfg.Self,
		Device: x.step.device.ID, State: success, Reason: "the fence device completed the action after the request was cancelled", Asked: q.Wall, Completed: wall}
	m.emit(Announce{Remember{Events: []Event{e}}})
	m.emit(LateOutcome{ID: e.ID, Target: e.Target, Action: e.Action, Origin: e.Origin, Client: e.Client, By: e.By, Device: e.Device,
		OK: true, Reason: e.Reason, Wall: wall, Restarted: m.restartedSince(x.target, x.began)})
}
