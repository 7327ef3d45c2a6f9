package outages

import (
	"context"
	"slices"
	"time"

	"mainstay/availability"
	"mainstay/cib"
	"mainstay/sched"
	"mainstay/status"
)

// worker owns the recorder. Only its goroutine uses it.
type worker struct {
	*Service
	recorder *availability.Recorder
	store    store
	exchange exchange

	previous sample          // the last that was recorded
	status   *status.Cluster // of previous; dropped when idle
	observed availability.Observation
	stalled  time.Time
}

func newWorker(s *Service) *worker {
	w := &worker{Service: s, store: store{dir: s.cfg.Dir, log: s.cfg.Log, queue: s.cfg.Queue}}
	w.recorder = w.store.load()
	return w
}

func (w *worker) run(ctx context.Context) {
	defer close(w.stopped)
	tick := time.NewTicker(availability.SampleInterval)
	defer tick.Stop()
	var batch, save <-chan time.Time
	rest := minRest
	w.publishFailovers()
	for {
		select {
		case <-w.wake:
			if batch == nil {
				batch = time.After(rest)
			}
		case <-batch:
			began := time.Now()
			w.drain()
			batch, rest = nil, min(max(restFactor*time.Since(began), minRest), maxRest)
		case query := <-w.queries:
			w.drain()
			query()
		case <-tick.C:
			w.status = nil
			w.cfg.Poll(func() {})
			w.repeatExchange()
		case <-w.exchange.timeout:
			w.askNextMember()
		case <-save:
			save = nil
			w.drain()
			w.store.save(w.recorder)
		case <-ctx.Done():
			w.drain()
			w.store.save(w.recorder)
			return
		}
		if save == nil && w.store.isStale(w.recorder) {
			save = time.After(time.Second + time.Duration(w.recorder.Len())*time.Millisecond)
		}
	}
}

// drain processes what the event loop has queued.
func (w *worker) drain() {
	w.mu.Lock()
	samples, messages := w.samples, w.messages
	w.samples, w.messages = nil, nil
	w.mu.Unlock()
	record := func() {
		samples = w.fitBatch(samples)
		var planner sched.Planner
		for _, x := range samples {
			w.record(x, &planner)
		}
	}
	if slices.ContainsFunc(samples, w.needsUnpacking) {
		w.cfg.Background(record)
	} else {
		record()
	}
	for _, m := range messages {
		w.handle(m)
	}
	if w.exchange.timeout == nil {
		w.askNextMember()
	}
	w.publishFailovers()
}

// fitBatch thins samples to what the newest configuration allows, which may be much larger than
// the one for which they were queued. The newest sample stays.
func (w *worker) fitBatch(samples []sample) []sample {
	if len(samples) == 0 {
		return nil
	}
	last := len(samples) - 1
	earlier, newest := samples[:last], samples[last]
	limit := batchLimit(newest.root)
	w.mu.Lock()
	w.limit = limit
	w.mu.Unlock()
	for before := 0; len(earlier) > limit && len(earlier) != before; {
		before, earlier = len(earlier), thin(earlier)
	}
	return append(earlier, newest)
}

func batchLimit(root *cib.Elem) int {
	resources := 1
	for _, r := range root.Path("configuration", "resources").Kids() {
		members := 0
		for range r.Named("primitive") {
			members++
		}
		resources += max(members, 1)
	}
	return min(max(batchResources/resources, minBatch), maxBatch)
}

func (w *worker) needsUnpacking(x sample) bool {
	p := w.previous
	return x.standing == quorate && (x.root != p.root || !slices.Equal(x.claims, p.claims) || !slices.EqualFunc(x.absent, p.absent, isSameAbsence))
}

func (w *worker) record(x sample, planner *sched.Planner) {
	live := availability.Liveness{Silent: map[string]availability.Node{}, Claims: map[string]availability.Claim{}, LossTimeout: w.cfg.LossTimeout()}
	for _, a := range x.absent {
		live.Silent[a.Node] = availability.Node{Silent: a.Since, Lag: a.Lag, HostUp: a.HostUp}
	}
	for _, c := range x.claims {
		live.Claims[c.Resource] = availability.Claim{Node: c.Node, Since: c.Since}
	}
	if !x.stalled.Equal(w.stalled) {
		w.stalled = x.stalled
		w.recorder.Interrupt(x.stalled, nil)
	}
	if x.standing == inquorate {
		w.recorder.Interrupt(time.Time{}, live.Silent)
	}
	if x.standing == undecided {
		return
	}
	w.planExchange(x.members, x.standing == quorate && w.recorder.Last() == 0)
	if x.standing == inquorate {
		return
	}
	if w.needsUnpacking(x) {
		if w.status == nil || x.root != w.previous.root {
			w.status = planner.Unpack(sched.Input{CIB: x.root, Now: x.at})
		}
		w.observed = availability.Observe(x.at, x.root, w.status, live)
	}
	w.previous, w.observed.At = x, x.at
	w.recorder.Record(w.observed)
}

func (w *worker) publishFailovers() {
	list := w.recorder.Failovers()
	w.failovers.Store(&list)
}
