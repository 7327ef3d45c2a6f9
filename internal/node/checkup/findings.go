package checkup

import (
	"context"
	"sync"
	"time"

	"mainstay/doctor"
	"mainstay/fence"
	"mainstay/ops"
)

// Findings are computed on request, because they take a run of the scheduler for each member.
type evaluation struct {
	running sync.Mutex // held while findings are computed

	mu      sync.Mutex
	last    ops.Findings
	took    time.Duration
	pending chan struct{} // closed when the evaluation in the background ends; nil: there is none
}

const (
	// Findings that took longer than cheapEvaluation are reused by RecentFindings, for dutyCycle
	// times as long.
	cheapEvaluation = 250 * time.Millisecond
	recentWait      = 1500 * time.Millisecond
	recentAge       = 5 * time.Minute
)

// Facts returns the current facts for a state of this node that has a CIB.
func (s *Service) Facts(state *ops.State) (facts *ops.Facts) {
	s.mu.Lock()
	reports, arming, power, tolerance := s.currentReports(), s.state.Arming, s.state.Power, s.state.Tolerance
	takeover := s.state.Capabilities.Takeover
	s.mu.Unlock()
	s.cfg.Background(func() {
		facts = doctor.Combine(state, s.now(), reports, func(node string) fence.Arming { return arming[node].Arming })
		facts.MovesOnSuspicion = takeover
		facts.Detection = doctor.DescribeDetection(state, power, tolerance > 0)
	})
	if s.cfg.FailedDrills != nil {
		facts.FailedDrills = s.cfg.FailedDrills()
	}
	facts.Served = s.listServed()
	return facts
}

// Findings evaluates the current state.
func (s *Service) Findings() (out ops.Findings) {
	e := &s.evaluation
	e.running.Lock()
	defer e.running.Unlock()
	state, began := *s.cfg.State(), s.now()
	if state.CIB == nil {
		return doctor.Unavailable(began, "this node has no configuration yet", "Wait until it has joined the cluster.")
	}
	state.Facts = s.Facts(&state)
	s.cfg.Background(func() { out = doctor.Diagnose(&state, began) })
	e.mu.Lock()
	defer e.mu.Unlock()
	e.last, e.took = out, s.now().Sub(began)
	return out
}

// RecentFindings is Findings for callers that poll. It returns promptly, and limits the share of
// time that a large cluster spends on evaluations.
func (s *Service) RecentFindings(ctx context.Context) ops.Findings {
	e := &s.evaluation
	e.mu.Lock()
	if e.pending == nil && (e.took < cheapEvaluation || s.now().Sub(e.last.At) > min(dutyCycle*e.took, recentAge/2)) {
		done := make(chan struct{})
		e.pending = done
		s.cfg.Bus.Go(func() {
			defer close(done)
			s.Findings()
			e.mu.Lock()
			defer e.mu.Unlock()
			e.pending = nil
		})
	}
	pending := e.pending
	e.mu.Unlock()
	if pending != nil {
		s.sleep(ctx, recentWait, pending)
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	if s.now().Sub(e.last.At) > recentAge {
		return doctor.Unavailable(s.now(), "the evaluation is still running", `Run "mainstay doctor", which waits for it.`)
	}
	return e.last
}
