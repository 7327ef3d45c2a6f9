package notifier

import (
	"context"
	"sync/atomic"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/node/platform"
	"mainstay/internal/pure/incident"
	"mainstay/internal/text/redact"
	"mainstay/ops"
)

const (
	// Findings and alarms change without a change of the CIB.
	idleInterval = 20 * time.Second
	// After a survey the sender rests for restFactor times as long as it took, up to maxRest.
	restFactor = 9
	maxRest    = 10 * time.Second
)

// watcher paces the surveys. Service.mu guards the fields that are not atomic.
type watcher struct {
	running         bool
	surveyed        *cib.Elem
	changed         bool // since the tick before
	last, notBefore time.Time

	reading    atomic.Bool
	procedures atomic.Pointer[[]ops.Procedure]
}

// isObservable excludes a node that is joining, and one that is stopping and may see the others go first.
func isObservable(state *engine.State) bool {
	return state.Synced && state.CIB != nil && !state.Quorum.Pending && !(state.Leaving && !state.Quorum.Quorate)
}

// startSurvey starts a survey if one is due. The caller holds mu.
func (s *Service) startSurvey(ctx context.Context) {
	b, w := s.cfg.Bus, &s.watcher
	state, now := b.State(), b.Now()
	if w.running || now.Before(w.notBefore) || !isObservable(state) || !s.machine.IsSender(now) {
		return
	}
	due := s.machine.IsDue(now)
	if !due && !w.changed && now.Sub(w.last) < idleInterval {
		w.changed = state.CIB != w.surveyed // a recovery has the processors to itself for one tick
		return
	}
	w.running, w.changed, w.surveyed = true, false, state.CIB
	in := incident.Input{Now: now, Alarms: s.machine.ListAlarms(now), Explain: due}
	b.Go(func() {
		o, err := s.survey(ctx, in)
		s.mu.Lock()
		defer s.mu.Unlock()
		w.running, w.last = false, b.Now()
		w.notBefore = w.last.Add(min(restFactor*w.last.Sub(now), maxRest))
		if after := b.State(); err != nil || !isObservable(after) || after.View.Ring != state.View.Ring {
			w.changed = true
			return
		}
		s.machine.Observe(now, o)
		s.share()
	})
}

// survey fails only when the daemon is stopping.
func (s *Service) survey(ctx context.Context, in incident.Input) (o incident.Observation, err error) {
	in.Findings, in.Procedures = s.cfg.Findings(ctx), s.readProcedures(ctx)
	in.State, in.Absent = s.cfg.State(), s.cfg.Bus.State().Absent
	measured, err := s.cfg.Outages(ctx,
		ops.ReadAvailability{From: in.Now.Add(-incident.EventWindow).Format(time.RFC3339)})
	if err != nil {
		return o, err
	}
	s.cfg.Background(func() {
		var secrets redact.Redactor
		secrets.Learn(in.State.CIB)
		in.Outages, in.Redact = measured.Incidents, secrets.Text
		o = incident.Survey(in)
	})
	return o, nil
}

// readProcedures returns an earlier result if the disk fails or hangs, which must itself be reported.
func (s *Service) readProcedures(ctx context.Context) []ops.Procedure {
	w := &s.watcher
	if w.reading.CompareAndSwap(false, true) {
		done := platform.NewSignal()
		s.cfg.Bus.Go(func() {
			if list, err := s.cfg.Procedures(); err == nil {
				w.procedures.Store(&list)
			}
			w.reading.Store(false)
			done.Notify()
		})
		platform.Sleep(ctx, s.cfg.Bus, tick, done)
	}
	if list := w.procedures.Load(); list != nil {
		return *list
	}
	return nil
}
