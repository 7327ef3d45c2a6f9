package fence

import (
	"cmp"
	"slices"
	"time"
)

// Nothing reports that a watchdog has fired. A wait for one therefore counts only from the last
// moment at which its node could still feed it. All members follow that, because the origin has to
// extend its patience.

// Feeding is what this node knows about a node's watchdog. The zero value says that it is not fed.
type Feeding struct {
	// Reason, if not empty, says why the node may be feeding it.
	Reason string
	// Undecided says that this node's quorum is about to be decided. A wait then neither begins nor ends.
	Undecided bool
}

// Disconnect asks this node to drop its connection to a remote node, if it has one, so that the
// watchdog resets that node.
type Disconnect struct{ Node string }

func (Disconnect) effect() {}

// undecidedPause is by how much the end of a wait is put off at a time.
const undecidedPause = 100 * time.Millisecond

// AwaitsWatchdog reports whether a request is waiting for a watchdog. If so, the machine needs a Tick
// whenever the result of Config.Feeding may have changed.
func (m *Machine) AwaitsWatchdog() bool {
	return slices.ContainsFunc(m.requests, (*request).awaitsWatchdog)
}

func (r *request) awaitsWatchdog() bool {
	s := r.plan[r.level][r.step]
	return s.watchdog && cutsOff(s.action)
}

func (m *Machine) feeding(node string) Feeding {
	if m.cfg.Feeding == nil {
		return Feeding{}
	}
	return m.cfg.Feeding(node)
}

// beginWatchdogWait notes whether the wait counts from now on, and has a remote node disconnected.
func (m *Machine) beginWatchdogWait(r *request, s step) {
	r.fed = m.feeding(r.Target)
	if m.nodeID(r.Target) == 0 && m.unarmed(s, r.Target) == "" {
		m.emit(Disconnect{Node: r.Target})
	}
}

// resetTime is when the watchdog must have fired, if the wait counts from now on.
func (m *Machine) resetTime(now time.Duration, s step, target string) time.Duration {
	return now + s.limit + m.extension(s, target)
}

// reviewWatchdogWait restarts a wait when its target can no longer feed the watchdog.
func (m *Machine) reviewWatchdogWait(now time.Duration, r *request) {
	moveEnd := func(to time.Duration) {
		for _, x := range m.runs {
			if x.id == r.ID && x.stage == delayed {
				x.due = max(x.due, to)
			}
		}
	}
	switch f, s := m.feeding(r.Target), r.plan[r.level][r.step]; {
	case f.Reason != "":
		r.fed = f
	case f.Undecided:
		moveEnd(now + undecidedPause)
	case r.fed != Feeding{}:
		r.fed = f
		moveEnd(m.resetTime(now, s, r.Target))
		if r.patient > 0 {
			r.patient, r.expires = now+m.allowance(r, s), now+m.budget(r)
		}
	}
}

// endWatchdogWait reports whether the watchdog must have fired.
func (m *Machine) endWatchdogWait(x *run, wall int64) {
	a := Attempted{OK: true, Wall: wall}
	var fed string
	if r := m.find(x.id); r != nil {
		fed = r.fed.Reason
	}
	if m.present(x.target) {
		a.OK, a.Output = false, "the node is still a cluster member: its watchdog has not reset it"
	} else if why := cmp.Or(fed, m.unarmed(x.step, x.target)); why != "" {
		a.OK, a.Skip, a.Output = false, true, why
	}
	m.report(x, a)
}
