// Package procedures runs drills and rolling maintenance beside the event loop, and answers requests
// about them. Package procedure makes the decisions. Only the DC acts; every member saves the reports.
package procedures

import (
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"time"

	"mainstay/cib"
	"mainstay/control"
	"mainstay/engine"
	"mainstay/internal/adapter/secret"
	"mainstay/internal/node/bus"
	"mainstay/internal/node/platform"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/procedure"
)

// Config is what a Service needs from the daemon.
type Config struct {
	Bus     *bus.Bus
	Dir     string // for the reports
	Log     *slog.Logger
	Secrets secret.Reader
	State   func() *ops.State
	// Do carries out an API request.
	Do func(ctx context.Context, user string, r ops.Request) (any, error)
	// Edit may change the records of procedures, unlike an API request.
	Edit func(ctx context.Context, user string, r ops.Edit) (ops.Edited, error)
	// Send has a cluster node or remote node perform a task, and returns the result as JSON.
	Send       func(context.Context, procedure.Task) ([]byte, error)
	Ports      func() map[string][]netip.AddrPort // see procedure.ProbeSources
	Preparer   procedure.Preparer
	Background func(work func()) // runs a computation at ordinary priority
}

const (
	// pollInterval is how often a running procedure is evaluated while the CIB does not change, and
	// minInterval how often at most.
	pollInterval = 500 * time.Millisecond
	minInterval  = 100 * time.Millisecond
	// endedInterval is how often an ended one is checked for its expiry.
	endedInterval = 10 * time.Second
	// taskTimeout limits the tasks of one node.
	taskTimeout = 30 * time.Second
	// cleanupInterval limits the attempts to reconnect to a remote node.
	cleanupInterval = 10 * time.Second
	// The commands are stored as this secret.
	secretResource, secretParameter = procedure.SecretResource, "commands"
)

// Service is one member's part in procedures.
type Service struct {
	cfg     Config
	wake    platform.Signal
	reports tracker

	// Owned by the goroutine of Run.
	leading   time.Time // zero unless this node is the DC
	cleanedUp time.Time

	mu        sync.Mutex
	interrupt context.CancelFunc // ends the current round
	ring      member.RingID
	seen      *cib.Elem // the CIB of the last wake-up
	activity  string
}

// New returns a Service that does nothing until Run is called.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg, wake: platform.NewSignal(), interrupt: func() {},
		reports: tracker{archive: archive{files: cfg.Bus, dir: cfg.Dir}}}
	cfg.Bus.Follow(s.follow)
	return s
}

// follow wakes the service while there is a procedure. It runs on the event loop.
func (s *Service) follow(now engine.State) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if now.View.Ring != s.ring { // a task may be waiting for a lost node, while bans have to be lifted
		s.ring = now.View.Ring
		s.interrupt()
	}
	unsaved := now.Synced && s.reports.observe(now.CIB, now.View.Ring)
	if now.CIB == s.seen && !unsaved {
		return
	}
	s.seen = now.CIB
	if unsaved || procedure.Exists(now.CIB) {
		s.wake.Notify()
	}
}

// Run returns when ctx ends.
func (s *Service) Run(ctx context.Context) {
	for b := s.cfg.Bus; ctx.Err() == nil; {
		began := b.Now()
		pause := s.round(ctx)
		rest := max(minInterval, min(b.Now().Sub(began), time.Second)) // leaves time to the scheduler
		platform.Sleep(ctx, b, rest, nil)
		if pause > 0 {
			platform.Sleep(ctx, b, pause-rest, s.wake)
		} else {
			b.Wait(ctx, s.wake)
		}
	}
}

// round makes one decision, and returns the time until the next, or 0 if there is no procedure.
func (s *Service) round(ctx context.Context) time.Duration {
	s.saveReports()
	now := s.cfg.Bus.State()
	if !procedure.Exists(now.CIB) {
		s.leading = time.Time{}
		return 0
	}
	pause := pollInterval
	r, _ := procedure.Read(now.CIB) // the DC removes a damaged one
	if r != nil && r.State != ops.ProgressRunning && !r.IsRestoring() {
		pause = endedInterval
	}
	if !s.leads(now) {
		s.leading = time.Time{}
		s.setActivity("")
		return pause
	}
	if s.leading.IsZero() {
		s.leading = s.cfg.Bus.Now()
	}
	round, interrupt := context.WithCancel(ctx)
	defer interrupt()
	s.mu.Lock()
	s.interrupt = interrupt
	s.mu.Unlock()
	if root, d, ok := s.decide(round, now.CIB.Child("configuration")); ok {
		s.apply(ctx, root, d)
	}
	if r != nil && r.State != ops.ProgressRunning {
		s.forgetCommands(ctx, r.ID)
	}
	return pause
}

func (s *Service) saveReports() {
	if err := s.reports.save(); err != nil {
		s.cfg.Log.Error("cannot save the report of a procedure", "error", err)
	}
}

func (s *Service) leads(now *engine.State) bool {
	return now.Synced && now.Coordinator == s.cfg.Bus.Self && now.Quorum.Quorate && !now.Quorum.Pending && now.Capabilities.Procedures
}

// decide performs tasks until there is a decision without any. It gives up if the configuration changes.
func (s *Service) decide(ctx context.Context, configuration *cib.Elem) (*cib.Elem, procedure.Decision, bool) {
	in := procedure.Input{Leading: s.leading, Commands: s.readCommands(), Preparer: s.cfg.Preparer, Results: map[string]procedure.Result{}}
	in.Probes = s.readProbeSources()
	for {
		in.State = s.cfg.State()
		now := s.cfg.Bus.State()
		if ctx.Err() != nil || !s.leads(now) || now.CIB.Child("configuration") != configuration {
			return nil, procedure.Decision{}, false
		}
		in.State.CIB, in.Idle, in.Now = now.CIB, now.Control == control.Idle || now.Control == control.Holding, s.cfg.Bus.Now()
		var d procedure.Decision
		s.cfg.Background(func() { d = procedure.Next(in) })
		if len(d.Tasks) == 0 {
			return now.CIB, d, true
		}
		maps.Copy(in.Results, s.perform(ctx, d.Tasks))
	}
}

// perform returns the results of tasks by key. The tasks of one node run one after another.
func (s *Service) perform(ctx context.Context, tasks []procedure.Task) map[string]procedure.Result {
	byNode := map[string][]procedure.Task{}
	for _, t := range tasks {
		byNode[t.Node] = append(byNode[t.Node], t)
	}
	ctx, cancel := s.cfg.Bus.WithTimeout(ctx, taskTimeout)
	defer cancel()
	results := map[string]procedure.Result{}
	var mu sync.Mutex
	platform.ForEach(s.cfg.Bus, slices.Sorted(maps.Keys(byNode)), func(node string) {
		for _, t := range byNode[node] {
			r, err := s.performOne(ctx, t)
			if err != nil {
				r = procedure.Result{Error: err.Error()}
			}
			mu.Lock()
			results[t.Key()] = r
			mu.Unlock()
		}
	})
	return results
}

func (s *Service) performOne(ctx context.Context, t procedure.Task) (r procedure.Result, err error) {
	switch t.Kind {
	case procedure.Reprobe:
		_, err = s.cfg.Do(ctx, "root", ops.Refresh{Node: t.Node})
		return r, err
	case procedure.Diagnose:
		reply, err := s.cfg.Do(ctx, "root", ops.ReadFindings{})
		findings, _ := reply.(ops.Findings)
		return procedure.Result{Findings: findings.Open()}, err
	}
	text, err := s.cfg.Send(ctx, t)
	if err == nil {
		err = json.Unmarshal(text, &r)
	}
	return r, err
}

func (s *Service) readProbeSources() procedure.ProbeSources {
	sources := procedure.ProbeSources{Commands: map[string]string{}, Ports: s.cfg.Ports()}
	stored, err := s.cfg.Secrets.All()
	if err != nil {
		s.cfg.Log.Warn("cannot read the stored probe commands", "error", err)
	}
	for _, x := range stored {
		if x.Resource == procedure.ProbeResource {
			sources.Commands[x.Parameter] = string(x.Value)
		}
	}
	return sources
}

func (s *Service) apply(ctx context.Context, root *cib.Elem, d procedure.Decision) {
	if d.Cleanup != "" && s.cfg.Bus.Now().Sub(s.cleanedUp) > cleanupInterval {
		s.cleanedUp = s.cfg.Bus.Now()
		s.request(ctx, ops.Cleanup{Resource: d.Cleanup})
	}
	if len(d.Edits) == 0 {
		s.setActivity(d.Activity)
		return
	}
	s.setActivity("")
	if err := s.edit(ctx, "root", root, d.Edits); err != nil {
		if !ops.IsStale(err) {
			s.cfg.Log.Warn("cannot store the progress of a procedure", "error", err)
		}
		return
	}
	s.cfg.Log.Info(d.Activity, "event", "procedure")
	if d.Fence != nil {
		s.cfg.Bus.Go(func() { s.request(ctx, *d.Fence) }) // the result appears in the fencing history
	}
}

func (s *Service) request(ctx context.Context, r ops.Request) {
	if _, err := s.cfg.Do(ctx, "root", r); err != nil && ctx.Err() == nil {
		s.cfg.Log.Warn("a request of a procedure failed", "error", err)
	}
}

func (s *Service) edit(ctx context.Context, user string, root *cib.Elem, edits []cib.Edit) error {
	base := cib.VersionOf(root)
	_, err := s.cfg.Edit(ctx, user, ops.Edit{Edits: edits, Base: &base, Client: "procedure"})
	return err
}

func (s *Service) setActivity(text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.activity = text
}

// readCommands returns zero Commands, which match no procedure, if there are none.
func (s *Service) readCommands() procedure.Commands {
	var c procedure.Commands
	if stored, err := s.cfg.Secrets.Get(secretResource, secretParameter); err != nil || json.Unmarshal(stored.Value, &c) != nil {
		return procedure.Commands{}
	}
	return c
}

func (s *Service) forgetCommands(ctx context.Context, id string) {
	if s.readCommands().ID == id {
		s.request(ctx, ops.KeepSecrets{Secrets: []ops.Secret{{Resource: secretResource, Parameter: secretParameter, Gone: true}}})
	}
}
