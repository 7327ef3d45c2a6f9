package replicacheck

import (
	"time"

	"mainstay/ops"
)

const (
	// switchoverGrace is how long replicas have to find their primary after a change of roles.
	switchoverGrace = 30 * time.Second
	// confirmation is how long a fault must last. PostgreSQL reconnects after 5 s.
	confirmation = 6 * time.Second
	// Pauses between checks.
	settlingPause, steadyPause = 2 * time.Second, time.Minute
	costlyFactor               = 10
)

// Tracker follows the results for one instance. The zero value has none.
type Tracker struct {
	probe       Probe
	layoutSince time.Time
	faultSince  time.Time // zero while the replica is current
	due         time.Time
	result      ops.Replica
}

// IsDue reports whether the instance has to be checked, because of the time or a change in the CIB.
func (t *Tracker) IsDue(p Probe, now time.Time) bool {
	return p.Layout != t.probe.Layout || p.State != t.probe.State || !now.Before(t.due)
}

// Due returns the time of the next check.
func (t *Tracker) Due() time.Time { return t.due }

// Result returns the last result, and the layout for which it holds.
func (t *Tracker) Result() (result ops.Replica, layout string) { return t.result, t.probe.Layout }

// Record takes the result of a check, and marks it as settling if it may be transient.
func (t *Tracker) Record(p Probe, r ops.Replica, now time.Time) {
	if p.Layout != t.probe.Layout {
		t.layoutSince, t.faultSince = now, time.Time{}
	}
	if r.State == ops.ReplicaCurrent && r.Blocked == "" || r.State == ops.ReplicaUnsupported || r.IsBehindOnPurpose() {
		t.faultSince = time.Time{}
	} else {
		if t.faultSince.IsZero() {
			t.faultSince = now
		}
		var delay time.Duration
		if r.Detail == p.Detail { // the verdict is the agent's
			delay = p.Delay
		}
		r.Settling = now.Sub(t.layoutSince) < switchoverGrace+delay || now.Sub(t.faultSince) < confirmation+delay
	}
	pause := steadyPause
	if r.Settling {
		pause = settlingPause
	}
	// The end of a shortage must be noticed soon, because it holds up maintenance.
	if p.findWorkload().Costly && (r.Settling || r.Blocked == "" && r.Indispensable == "") {
		pause *= costlyFactor
	}
	t.probe, t.result, t.due = p, r, now.Add(pause)
}
