package fence

import (
	"cmp"
	"slices"
	"time"
)

// Nothing reports that a watchdog has fired. A wait for one therefore counts only from the last
// moment at which its node could still feed it.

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

// AwaitsWatchdog reports whether this node is waiting for a watchdog. If so, the machine needs a Tick
// whenever the result of Config.Feeding may have changed.
func (m *Machine) AwaitsWatchdog() bool { return slices.ContainsFunc(m.runs, (*run).awaitsWatchdog) }

func (x *run) awaitsWatchdog() bool { return x.step.watchdog && x.stage == delayed }

func (m *Machine) feeding(x *run) Feeding {
	if m.cfg.Feeding == nil || !cutsOff(x.step.action) {
		return Feeding{}
	}
	return m.cfg.Feeding(x.target)
}

// beginWatchdogWait gives a run its whole wait, from now on.
func (m *Machine) beginWatchdogWait(now time.Duration, x *run) {
	x.stage, x.due, x.fed = delayed, now+x.step.limit+m.extension(x.step, x.target), m.feeding(x)
}

// reviewWatchdogWait restarts a wait when its target can no longer feed the watchdog.
func (m *Machine) reviewWatchdogWait(now time.Duration, x *run) {
	switch f := m.feeding(x); {
	case f.Reason != "":
		x.fed = f
	case f.Undecided:
		x.due = max(x.due, now+undecidedPause)
	case x.fed != Feeding{}:
		m.beginWatchdogWait(now, x)
	}
}

// endWatchdogWait reports whether the watchdog must have fired.
func (m *Machine) endWatchdogWait(x *run, wall int64) {
	a := Attempted{OK: true, Wall: wall}
	if m.present(x.target) {
		a.OK, a.Output = false, "the node is still a cluster member: its watchdog has not reset it"
	} else if why := cmp.Or(x.fed.Reason, m.unarmed(x.step, x.target)); why != "" {
		a.OK, a.Skip, a.Output = false, true, why
	}
	m.report(x, a)
}
