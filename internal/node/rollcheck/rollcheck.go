// Package rollcheck queries the replicas for the DC before each node of a rolling restart. Package
// errand says what to ask, and decides what follows.
package rollcheck

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/control"
	"mainstay/engine"
	"mainstay/errand"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/platform"
	"mainstay/ops"
	"mainstay/procedure"
	"mainstay/replicacheck"
)

const (
	pollInterval = time.Second
	checkTimeout = 30 * time.Second
)

// Config is what a Service needs from the daemon.
type Config struct {
	Bus *bus.Bus
	// Send has a cluster node or remote node perform a task, and returns the result as JSON.
	Send       func(context.Context, procedure.Task) ([]byte, error)
	Report     func(engine.ReplicasChecked)
	Background func(work func()) // runs a computation at ordinary priority
}

// Service sleeps while there is no rolling restart.
type Service struct {
	cfg  Config
	wake platform.Signal
	seen *cib.Elem // the resources section; owned by the event loop
}

// New returns a Service that does nothing until Run is called.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg, wake: platform.NewSignal()}
	cfg.Bus.Follow(s.follow)
	return s
}

// follow wakes the DC's service when the resources change. It runs on the event loop.
func (s *Service) follow(now engine.State) {
	before := s.seen
	s.seen = nil
	if now.Coordinator == s.cfg.Bus.Self {
		s.seen = now.CIB.Path("configuration", "resources")
	}
	if s.seen != before {
		s.wake.Notify()
	}
}

// Run returns when ctx ends.
func (s *Service) Run(ctx context.Context) {
	b := s.cfg.Bus
	for b.Wait(ctx, s.wake) {
		for began := b.Now(); s.checkDue(ctx); began = b.Now() {
			if !platform.Sleep(ctx, b, max(pollInterval, b.Now().Sub(began)), s.wake) { // some clients are expensive
				return
			}
		}
	}
}

// checkDue reports whether this node leads a rolling restart.
func (s *Service) checkDue(ctx context.Context) (leads bool) {
	now := s.cfg.Bus.State()
	if now.Coordinator != s.cfg.Bus.Self {
		return false
	}
	var check *errand.ReplicaCheck
	s.cfg.Background(func() {
		e, found := errand.FindRoll(now.CIB)
		leads = found && !e.Rolling.Ended()
		if leads && (now.Control == control.Idle || now.Control == control.Holding) {
			check = errand.PlanReplicaCheck(now.CIB, s.cfg.Bus.Now())
		}
	})
	if check == nil {
		return leads
	}
	ctx, cancel := s.cfg.Bus.WithTimeout(ctx, checkTimeout)
	defer cancel()
	check.Results = make([]ops.Replica, len(check.Probes))
	byNode := map[string][]int{}
	for i, p := range check.Probes {
		byNode[p.Node] = append(byNode[p.Node], i)
	}
	platform.ForEach(s.cfg.Bus, slices.Sorted(maps.Keys(byNode)), func(node string) {
		for _, i := range byNode[node] {
			check.Results[i] = s.query(ctx, check.Probes[i], now.Capabilities.Procedures)
		}
	})
	check.At = s.cfg.Bus.Now()
	s.cfg.Report(engine.ReplicasChecked{Check: check})
	return true
}

// query returns what the CIB shows if there is no server to ask, or a member is too old for tasks.
func (s *Service) query(ctx context.Context, p replicacheck.Probe, hasTasks bool) ops.Replica {
	if p.Kind == "" || !hasTasks {
		return p.Result(p.State, p.Detail)
	}
	var r procedure.Result
	text, err := s.cfg.Send(ctx, procedure.Task{Kind: procedure.Inspect, Node: p.Node, Replicas: []replicacheck.Probe{p}})
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	switch {
	case err != nil:
		return p.Failed(err)
	case r.Error != "":
		return p.Failed(errors.New(r.Error))
	case len(r.Replicas) != 1:
		return p.Failed(errors.New(p.Node + " returned no result"))
	}
	return r.Replicas[0]
}
