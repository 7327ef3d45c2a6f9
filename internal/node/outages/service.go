// Package outages runs the availability recorder beside the event loop. It stores the recorder's
// log on disk, and fills the gaps in it from the other members.
package outages

import (
	"context"
	"encoding/json"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mainstay/availability"
	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/workqueue"
	"mainstay/member"
	"mainstay/ops"
)

// Config is what a Service needs from the daemon.
type Config struct {
	Dir         string // state directory
	Self        member.NodeID
	Log         *slog.Logger
	Now         func() time.Time
	LossTimeout func() time.Duration
	Bus         *bus.Bus
	// Poll has the event loop call Sample, and then done. It must not block. Because the answer comes
	// from the loop, a daemon whose loop hangs records no uptime.
	Poll       func(done func())
	Background func(work func()) // runs work at ordinary priority
	Queue      *workqueue.Queue  // for disk writes
}

// Service records the availability of resources. The event loop only queues timestamped states;
// unpacking them comes later and does not affect the measurement.
type Service struct {
	cfg       Config
	topic     *bus.Topic[json.RawMessage] // the worker decodes it
	worker    *worker
	wake      chan struct{}
	queries   chan func()
	stop      context.CancelFunc
	stopped   chan struct{}
	failovers atomic.Pointer[[]ops.Failover]

	latest sample // belongs to the event loop

	mu       sync.Mutex
	samples  []sample
	limit    int // of samples
	messages []message
}

// sample is a state of the engine at one time.
type sample struct {
	at       time.Time
	root     *cib.Elem
	standing standing
	members  []member.NodeID
	absent   []engine.Absence
	claims   []engine.Claim
	stalled  time.Time
}

// standing says whether a node's CIB describes the cluster.
type standing int

const (
	undecided standing = iota
	quorate
	inquorate
)

const (
	// A batch of samples unpacks at most batchResources resources, within the bounds on its length.
	batchResources     = 20000
	minBatch, maxBatch = 16, 1024
	// After a batch the worker rests for restFactor times as long as it took, within these bounds.
	restFactor       = 9
	minRest, maxRest = 250 * time.Millisecond, 5 * time.Second

	defaultPeriod = 30 * 24 * time.Hour
	pollTimeout   = 2 * time.Second
)

// Start reads the stored log and starts recording. Call Close to end it.
func Start(cfg Config) *Service {
	ctx, stop := context.WithCancel(context.Background())
	s := &Service{cfg: cfg, wake: make(chan struct{}, 1), queries: make(chan func()), stop: stop, stopped: make(chan struct{}), limit: maxBatch}
	s.topic = bus.OpenAddressed(cfg.Bus, topicName, s.queueMessage)
	cfg.Bus.Follow(s.Follow)
	s.worker = newWorker(s)
	go s.worker.run(ctx)
	return s
}

// Close processes what is queued, and queues the last write.
func (s *Service) Close() {
	s.stop()
	<-s.stopped
}

// Follow queues a state if it differs from the last one. It runs on the event loop.
func (s *Service) Follow(state engine.State) {
	x, old := newSample(state), s.latest
	if x.root != old.root || x.standing != old.standing || !x.stalled.Equal(old.stalled) ||
		!slices.EqualFunc(x.absent, old.absent, isSameAbsence) || !slices.Equal(x.claims, old.claims) {
		s.enqueue(x)
	}
}

// isSameAbsence allows for the jitter of a time that is converted from the monotonic clock.
func isSameAbsence(a, b engine.Absence) bool {
	return a.Node == b.Node && a.HostUp == b.HostUp && a.Since.Sub(b.Since).Abs() < 50*time.Millisecond
}

// Sample queues a state even if nothing has changed. It runs on the event loop.
func (s *Service) Sample(state engine.State) { s.enqueue(newSample(state)) }

func newSample(state engine.State) sample {
	x := sample{root: state.CIB, members: state.View.Members, absent: state.Absent, claims: state.Claims, stalled: state.Stalled}
	switch {
	case !state.Synced || state.Quorum.Pending:
	case state.Quorum.Quorate:
		x.standing = quorate
	default:
		x.standing = inquorate
	}
	return x
}

func (s *Service) enqueue(x sample) {
	x.at = s.cfg.Now()
	s.latest = x
	s.mu.Lock()
	if len(s.samples) >= s.limit {
		s.samples = thin(s.samples)
	}
	s.samples = append(s.samples, x)
	s.mu.Unlock()
	s.notify()
}

// thin drops every second sample, except those at which quorum changes.
func thin(list []sample) []sample {
	kept := make([]sample, 0, len(list))
	for i, x := range list {
		if i%2 == 0 || x.standing != list[i-1].standing {
			kept = append(kept, x)
		}
	}
	return kept
}

func (s *Service) notify() {
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// Failovers returns the measured outage of each node's last failure, merged with the DC's timings.
func (s *Service) Failovers(timed []ops.Failover) []ops.Failover {
	if recorded := s.failovers.Load(); recorded != nil {
		return availability.MergeFailovers(*recorded, timed)
	}
	return timed
}

// Read reports on a period.
func (s *Service) Read(ctx context.Context, q ops.ReadAvailability) (ops.Availability, error) {
	now := s.cfg.Now()
	from, to, err := parsePeriod(q, now)
	if err != nil {
		return ops.Availability{}, err
	}
	polled := make(chan struct{})
	s.cfg.Poll(func() { close(polled) })
	select {
	case <-polled:
	case <-time.After(pollTimeout): // the time since the last sample is reported as unobserved
	}
	answer := make(chan ops.Availability, 1)
	select {
	case s.queries <- func() { answer <- s.worker.recorder.Report(from, to, q.Resource) }:
		return <-answer, nil
	case <-s.stopped:
		return ops.Availability{}, ops.Problemf(ops.Unavailable, "the daemon is shutting down")
	case <-ctx.Done():
		return ops.Availability{}, ctx.Err()
	}
}

func parsePeriod(q ops.ReadAvailability, now time.Time) (from, to time.Time, err error) {
	parse := func(name, text string, otherwise time.Time) time.Time {
		t, parseErr := time.Parse(time.RFC3339, text)
		if text == "" {
			return otherwise
		} else if parseErr != nil {
			err = ops.Problemf(ops.Invalid, "invalid %s %q: expected a time such as 2026-12-01T00:00:00Z", name, text)
		}
		return t
	}
	if to = parse("to", q.To, now); to.After(now) {
		to = now
	}
	if from = parse("from", q.From, to.Add(-defaultPeriod)); err == nil && !from.Before(to) {
		err = ops.Problemf(ops.Invalid, "the start of the period must be in the past and earlier than its end")
	}
	return from, to, err
}
