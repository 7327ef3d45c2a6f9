// Package checkup runs a member's readiness checks beside the event loop, exchanges the results
// with the other members, and answers requests for findings. Package doctor interprets them.
//
// Results travel in ordered multicast messages, which members of older releases ignore.
package checkup

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/doctor"
	"mainstay/doctor/inspection"
	"mainstay/engine"
	"mainstay/fence"
	"mainstay/internal/node/bus"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replicacheck"
)

// Config is what a Service needs from the daemon.
type Config struct {
	Self  fence.Node // ID and name
	Log   *slog.Logger
	Bus   *bus.Bus
	State func() *ops.State
	Host  func() doctor.Host // returns one for a single round, which may cache
	// Describe adds what only the daemon knows about its files, keys and certificates.
	Describe func(*ops.NodeFacts)
	// SecretVersion changes whenever a secret does.
	SecretVersion func(resource, parameter string) time.Time
	// RunAgent runs a fence agent, or reports the call as cancelled.
	RunAgent   func(context.Context, agent.Call) agent.Result
	Background func(work func()) // runs a computation at ordinary priority
	// Inspect examines what resources need in order to start, and also returns the CPU time that it took.
	Inspect func(context.Context, inspection.Request) (inspection.Response, time.Duration, error)
	// InspectRemote sends a request to the remote node that it names.
	InspectRemote func(context.Context, doctor.RemoteRequest) (doctor.RemoteResponse, error)
	// FingerprintKey returns a secret of this node that outlives the daemon.
	FingerprintKey func() []byte
	// Served returns the successful client probes of procedures. It may be nil.
	Served func() []ops.Served
	// A proof ends when Boot or one of the PackageFiles changes. BaselineFile need not survive a reboot.
	Boot, BaselineFile string
	PackageFiles       []string
	// FailedDrills returns the steps of drills that have not passed since they failed. It may be nil.
	FailedDrills func() []ops.ProcedureStep
	// Raise reports a change of an alarm to the event loop.
	Raise func(engine.Input)
	// CheckReplica queries a local server.
	CheckReplica func(context.Context, replicacheck.Probe) ops.Replica
	// ProofFile stores which resources have run on this node. If it is empty, they are forgotten at a restart.
	ProofFile string
}

const (
	// roundInterval is how often the local facts are gathered, unless something changes earlier.
	roundInterval = time.Minute
	// An unchanged report is repeated after repeatInterval, and expires after reportLifetime.
	repeatInterval = 5 * time.Minute
	reportLifetime = 12 * time.Minute
	// rejoinGrace is how long a report outlives its membership: its daemon may have been replaced.
	rejoinGrace = 30 * time.Second
	stallWindow = 24 * time.Hour
)

// Service is one member's checks.
type Service struct {
	cfg                                   Config
	topic                                 *bus.Topic[message]
	wakeFacts, wakeDevice, wakeInspection chan struct{}
	evaluation                            evaluation

	mu         sync.Mutex
	state      engine.State // as last published by the loop
	stalls     stalls
	reports    map[member.NodeID]received
	claims     map[string]claim // by device
	claimsSeen int              // of this node
	refresh    string           // ID of the latest request to repeat all checks
	gathered   string           // the latest for which the local facts were gathered
	changed    chan struct{}    // closed and replaced when a message arrives
	required   *doctor.Requirements
	own        message // the next report
	sent       []byte
	sentAt     time.Time

	wakeReplicas      chan struct{}
	replicasRefreshed string      // the latest request for which the replicas have a verdict
	unobserved        []*cib.Elem // see noteHistory

	requiredBy         *cib.Elem // the configuration from which required was read
	checked, inspected string    // the latest refresh for which the devices, and the resources, were examined
	operations         int
	cancelInspection   context.CancelFunc
	inspectedRemotes   []string
}

// message is a multicast message. Exactly one of Report, Claim, Release and Refresh is set.
type message struct {
	Report *doctor.Report `json:",omitempty"`
	// Refreshed, with Report, is the latest Refresh for which all checks have been repeated.
	Refreshed string `json:",omitempty"`
	Claim     string `json:",omitempty"` // device
	Release   string `json:",omitempty"`
	Refresh   string `json:",omitempty"`
	// Settling, with Refreshed, says that the checks of the replicas have no verdict yet.
	Settling bool `json:",omitempty"`
}

type received struct {
	doctor.Report
	refreshed string
	expires   time.Time
}

const topicName = "doctor"

// New returns a Service that checks nothing until Run is called.
func New(cfg Config) *Service {
	s := &Service{cfg: cfg, wakeFacts: make(chan struct{}, 1), wakeDevice: make(chan struct{}, 1), changed: make(chan struct{}),
		reports: map[member.NodeID]received{}, claims: map[string]claim{}, own: message{Report: &doctor.Report{ChecksReplicas: true}},
		wakeReplicas: make(chan struct{}, 1), wakeInspection: make(chan struct{}, 1)}
	s.topic = bus.Open(cfg.Bus, topicName, s.handle)
	cfg.Bus.Follow(s.Follow)
	return s
}

// Run runs the checks until ctx ends.
func (s *Service) Run(ctx context.Context) {
	s.cfg.Bus.Go(func() { s.checkDevices(ctx) })
	s.cfg.Bus.Go(func() { s.checkReplicas(ctx) })
	s.cfg.Bus.Go(func() { s.inspectResources(ctx) })
	s.gatherFacts(ctx)
}

func wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (s *Service) handle(from member.NodeID, m message) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.now()
	switch {
	case m.Report != nil:
		if m.Settling {
			m.Refreshed = ""
		}
		s.noteIndirectTraits(from, *m.Report)
		s.reports[from] = received{*m.Report, m.Refreshed, now.Add(reportLifetime)}
		wake(s.wakeDevice) // a failure there may call for a check here
	case m.Claim != "":
		if !s.claims[m.Claim].until.After(now) {
			s.claims[m.Claim] = claim{from, now.Add(claimLifetime)}
		}
		if from == s.cfg.Self.ID {
			s.claimsSeen++
		}
	case m.Release != "" && s.claims[m.Release].node == from:
		delete(s.claims, m.Release)
	case m.Refresh != "":
		s.refresh = m.Refresh
		wake(s.wakeReplicas)
		wake(s.wakeFacts)
	}
	close(s.changed)
	s.changed = make(chan struct{})
}

// Follow notices what calls for a new round. It runs on the event loop after most steps.
func (s *Service) Follow(now engine.State) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before := s.state
	s.state = now
	s.stalls.follow(before, now, s.now())
	if now.View.Ring != before.View.Ring {
		s.startMembership(now.View)
	}
	if now.CIB != before.CIB || now.Synced != before.Synced {
		s.noteHistory(before.CIB, now.CIB)
		wake(s.wakeReplicas)
		if s.hasRemoteChanged(before.CIB, now.CIB) {
			s.interruptInspection()
		}
	}
	sameState := func(a, b engine.Link) bool { return a.Up == b.Up }
	if now.View.Ring != before.View.Ring || now.Synced != before.Synced || now.Reserved != before.Reserved || now.Quorum.Device != before.Quorum.Device ||
		now.CIB.Child("configuration") != before.CIB.Child("configuration") || cib.Registered(now.CIB) != cib.Registered(before.CIB) ||
		!slices.EqualFunc(now.Links, before.Links, sameState) || len(now.Alarms) != len(before.Alarms) {
		wake(s.wakeFacts)
	}
}

// Recheck starts a round soon. It does not block.
func (s *Service) Recheck() { wake(s.wakeFacts) }

func (s *Service) startMembership(v member.View) {
	limit := s.now().Add(rejoinGrace)
	for id, r := range s.reports {
		if !v.Has(id) {
			delete(s.reports, id)
		} else if r.expires.After(limit) {
			r.expires = limit
			s.reports[id] = r
		}
	}
	clear(s.claims)
	s.sent = nil
}

// publish multicasts this node's report if it is new or due. The caller holds the lock.
func (s *Service) publish() {
	if s.checked == s.inspected {
		s.own.Refreshed = s.checked
	}
	s.own.Settling = s.own.Refreshed != s.replicasRefreshed
	payload := bus.Encode(s.own)
	if s.own.Report.Facts.Node == "" || bytes.Equal(payload, s.sent) && s.now().Sub(s.sentAt) < repeatInterval {
		return
	}
	s.sent, s.sentAt = payload, s.now()
	s.topic.Send(s.own)
}

// ReportedDLM returns what a member has last reported about DLM, or nil.
func (s *Service) ReportedDLM(id member.NodeID) *ops.DLMFacts {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.currentReports()[id].Facts.DLM
}

// currentReports omits those that have expired. The caller holds the lock.
func (s *Service) currentReports() doctor.Reports {
	out := doctor.Reports{}
	for id, r := range s.reports {
		if s.now().Before(r.expires) {
			out[id] = r.Report
		}
	}
	return out
}

// await returns when done, which is called with the lock held, reports true or ctx ends.
func (s *Service) await(ctx context.Context, done func() bool) bool {
	for {
		s.mu.Lock()
		ok, changed := done(), s.changed
		s.mu.Unlock()
		if ok {
			return true
		}
		if !s.cfg.Bus.Wait(ctx, changed) {
			return false
		}
	}
}

// refreshTimeout ends before the API gives up on a request.
const refreshTimeout = 50 * time.Second

// RepeatChecks has all members repeat their checks, and waits for this node and all others that
// report at all.
func (s *Service) RepeatChecks(ctx context.Context) error {
	ctx, cancel := s.cfg.Bus.WithTimeout(ctx, refreshTimeout)
	defer cancel()
	id := fmt.Sprintf("%s.%d", s.cfg.Self.ID, s.now().UnixNano())
	s.topic.Send(message{Refresh: id})
	delivered, late := false, []string{s.cfg.Self.Name}
	if s.await(ctx, func() bool {
		// A later request supersedes this one, and serves as well.
		if delivered = delivered || s.refresh == id; !delivered {
			return false
		}
		late = nil
		if _, reported := s.reports[s.cfg.Self.ID]; !reported {
			late = []string{s.cfg.Self.Name}
		}
		for _, node := range slices.Sorted(maps.Keys(s.reports)) {
			if r := s.reports[node]; r.refreshed != s.refresh {
				late = append(late, r.Facts.Node)
			}
		}
		return len(late) == 0
	}) {
		return nil
	}
	return &ops.Problem{Kind: ops.TimedOut, Msg: "the checks are still running on " + strings.Join(late, ", "), Remedy: `run "mainstay doctor" again later`}
}
