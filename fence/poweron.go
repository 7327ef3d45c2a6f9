package fence

import (
	"cmp"
	"slices"
	"time"

	"mainstay/agent"
)

// The "on" that completes a reboot is not needed for safety, so its failure does not fail the
// request. It gets an entry of its own in the history.

// powerOnRetry is the pause before another attempt, for the device to close its last session.
const powerOnRetry = time.Second

// restoration is the state of a run that powers a node on after its request has ended.
type restoration struct {
	attempts int
	yielding bool // it was killed to free the device
}

// restorePower completes a reboot whose evidence level has succeeded. Nobody waits for the result.
func (m *Machine) restorePower(now time.Duration, r *request, wall int64) {
	for _, s := range r.plan[r.level] {
		leavesOff := cmp.Or(s.device.Param("pcmk_reboot_action"), s.device.Param("action")) == "off"
		if !s.reportedOff || r.Action != "reboot" || r.by != m.cfg.Self || leavesOff || !slices.Contains(s.run, m.cfg.Self) {
			continue
		}
		s.action = "on"
		x := m.newRun(r.Target, s, wall)
		x.request, x.restoration = r.Request, &restoration{}
		m.runs = append(m.runs, x)
		m.hold(now, x)
	}
}

// restores reports whether a run is a restoration that no request has taken over.
func (x *run) restores() bool { return x.restoration != nil && x.id == "" && x.stage != reported }

// mustYield reports whether a run is a restoration on a device that fencing or a power query
// needs. On a dead supply, the agent waits for the power until its timeout.
func (m *Machine) mustYield(x *run) bool {
	if !x.restores() {
		return false
	}
	uses := func(level []step) bool { return slices.Contains(deviceIDs(level), x.step.device.ID) }
	return slices.ContainsFunc(m.requests, func(r *request) bool { return cutsOff(r.Action) && uses(r.plan[r.level]) }) ||
		slices.ContainsFunc(m.power.checks, func(c *powerCheck) bool { return slices.ContainsFunc(c.levels, uses) })
}

// advanceRestorations follows every step.
func (m *Machine) advanceRestorations(now time.Duration, in Input) {
	for _, x := range m.runs {
		switch {
		case !x.restores():
		case m.endsRestoration(in, x.target):
			if _, back := in.(View); x.stage == acting && !back {
				m.emit(Kill{Tag: x.tag})
			}
			x.restoration = nil
			m.abandon(x)
		case x.stage == queued:
			m.pump(now, x.step.device.ID)
		case x.stage == acting && !x.restoration.yielding && m.mustYield(x):
			x.restoration.yielding = true
			m.emit(Kill{Tag: x.tag})
		}
	}
}

// endsRestoration reports whether a node is back, or is now meant to stay off.
func (m *Machine) endsRestoration(in Input, target string) bool {
	switch in := in.(type) {
	case Request:
		return in.Target == target && in.Action == "off"
	case Confirm:
		return in.Target == target
	case View:
		return slices.Contains(in.Joined, m.nodeID(target))
	}
	return false
}

// restorationDone takes the end of a restoration's agent.
func (m *Machine) restorationDone(now time.Duration, x *run, in Done) {
	state, res := x.restoration, in.Result
	switch {
	case succeeded(x.op, res):
		x.stage = reported
	case state.yielding:
		x.stage, state.yielding = queued, false
	case res.Status != agent.TimedOut && state.attempts+1 < x.step.device.retries("on", m.cfg.Retries):
		x.stage, x.due = delayed, now+powerOnRetry
		state.attempts++
	default:
		x.stage = reported
		failed := Attempted{Device: x.step.device.ID, By: m.cfg.Self, Output: explain(res), Wall: in.Wall}
		m.emit(Announce{Remember{Events: []Event{m.reportPowerOnFailure(x.request, failed)}}})
	}
}

// reportPowerOnFailure has a failed "on" logged, and returns its entry for the history.
func (m *Machine) reportPowerOnFailure(q Request, a Attempted) Event {
	e := Event{ID: q.ID + ".on." + a.Device, Target: q.Target, Action: "on", Origin: q.Origin, Client: q.Client, By: a.By, Device: a.Device,
		State: failure, Reason: blame(step{action: "on"}, a, m.nodeName(a.By)) + "; the node is fenced, but may stay powered off", Asked: a.Wall, Completed: a.Wall}
	m.emit(LateOutcome{ID: e.ID, Target: e.Target, Action: e.Action, Origin: e.Origin, Client: e.Client, By: e.By, Device: e.Device, Reason: e.Reason, Wall: a.Wall})
	return e
}
