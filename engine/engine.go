// Package engine combines the state machines of one node into one.
//
// [Engine.Step] routes an input to the machine that owns it, routes the effects of that machine to the
// others, and returns those that the host must carry out. The engine has no clock, socket, file or
// random source.
//
// Decisions belong in the machines. Those that only the engine needs are in engine/internal: each is
// given a snapshot of the node's knowledge (cluster.Facts) and returns effects (effect.List), and none
// refers to the engine. A new concern gets such a package, one field here, and calls where its events
// arrive. Lint limits the size of [Engine].
package engine

import (
	"fmt"
	"slices"
	"time"

	"mainstay/attr"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/control"
	"mainstay/engine/internal/attributes"
	"mainstay/engine/internal/cleanup"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/fencing"
	"mainstay/engine/internal/loops"
	"mainstay/engine/internal/message"
	"mainstay/engine/internal/orders"
	"mainstay/engine/internal/peers"
	"mainstay/engine/internal/remotes"
	"mainstay/engine/internal/selffence"
	"mainstay/engine/internal/shutdown"
	"mainstay/fence"
	"mainstay/internal/pure/evidence"
	"mainstay/journal"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/quorum"
	"mainstay/replica"
	"mainstay/ring"
	"mainstay/takeover"
	"mainstay/ticket"
)

// Config is what a node knows when its daemon starts.
type Config struct {
	Self    member.NodeID
	Conf    *conf.Config
	Saved   *cib.Elem // the CIB found on disk
	RingSeq uint64    // the ring sequence found on disk
	Quorum  quorum.Saved
	MTU     int // largest packet that the links carry, 0: the ring's default
	// Incarnation tells this start of the daemon from all earlier ones; it grows.
	Incarnation uint64
	History     int    // number of the last transition found on disk
	UUID        string // of this run of the daemon
	Version     string // of the software
	Features    int    // message version to speak at most, 0: the newest (replica.Features)
	Boot        string // names this boot of the machine, "" if that is not known
	SameBoot    bool   // another daemon ran before in this boot of the machine
	Parallel    int    // operations at once on this node
	Watchdog    bool   // this machine has one
	// SBDTimeout is this node's SBD_WATCHDOG_TIMEOUT in whole seconds, 0 if it is not set.
	SBDTimeout time.Duration
	// DiskTime is how long it takes to fence a node by sbd's disks, 0 if this node watches
	// none.
	DiskTime time.Duration
	NoSBD    bool                    // no process watches this node's SBD slot; see SBDState
	Arming   map[string]ArmingRecord // found in ArmingFile
	// Abandoned says that an earlier daemon of this boot fed the watchdog while others
	// might have taken over what ran here, and ended; AbandonedSince when, at the latest.
	Abandoned      bool
	AbandonedSince time.Duration
	// WatchdogExpiry is the time until which that daemon had put off the reset; 0 if it is unknown.
	WatchdogExpiry time.Duration
	Base           *cib.Elem         // of the configuration, found in BaseFile; nil: none
	Lost           []ops.Lost        // found in LostIndex
	Fencing        fence.Remember    // found in FencingFile
	Guests         []Guest           // found in GuestFile
	Running        []Running         // noted by the daemon before
	Previous       journal.Previous  // with SameBoot: what that daemon left of its history
	Attributes     *SavedAttributes  // by the daemon before; nil: none
	Absences       evidence.Absences // saved by the daemon before
	Unstored       replica.Unstored  // as in replica.Config
	Forgetful      bool              // past transitions are not written to disk, and only the last few kept
	Shared         *Shared           // with other engines of this process, nil: nothing
	Rand           func() uint64
	// Elapsed measures how long planning takes; no decision depends on it.
	Elapsed func() time.Duration
	// LastHeard returns when the links last heard a node. It may be nil; no decision depends on it.
	LastHeard func(member.NodeID) (at time.Duration, known bool)
	// AsyncPlanning has the caller run the scheduler (see Compute), so that Step never does.
	AsyncPlanning bool
	// ReportMembers enables the effects Installed and Announced.
	ReportMembers bool
}

// Time is an instant on both clocks of the node.
type Time struct {
	Mono time.Duration
	Wall time.Time
}

// Engine is the state of one node.
type Engine struct {
	cfg  Config
	name string

	// The facts that no machine owns.
	now   Time
	view  member.View
	votes quorum.State // counted by quorum, or by an installed Corosync

	// The machines of the top-level packages.
	ring      provider
	quorum    *quorum.Machine
	replica   *replica.Replica
	control   *control.Control
	lrm       *lrm.Machine
	journal   *journal.Journal
	fence     *fence.Machine
	takeovers takeovers
	errands   errands

	// The machines of engine/internal.
	peers      *peers.Tracker
	selfFence  *selffence.Machine
	fencing    *fencing.Machine
	loops      *loops.Machine
	shutdown   shutdown.Machine
	remotes    *remotes.Machine
	orders     orders.Dispatcher
	cleanups   cleanup.Machine
	attributes *attributes.Machine
	transport  message.Transport

	// Work in progress.
	out     []Effect                 // of this step; the memory is reused, as is that of ringOut
	ringOut []ring.Effect            // see ringIn
	batch   replica.Update           // status changes that wait for the end of the step
	clients map[uint64]waitingClient // by the number of their update
	disk    disk

	// State for displays.
	published  published
	alarms     alarms
	degraded   degradations
	superseded []ops.Lost
	links      links
	history    history
	measures   measures
}

// New makes a node that has not spoken to anybody yet.
func New(cfg Config, now Time) (*Engine, error) {
	self, ok := cfg.Conf.Node(cfg.Self)
	if !ok {
		return nil, fmt.Errorf("node %s is not in the nodelist", cfg.Self)
	}
	e := &Engine{cfg: cfg, name: self.Name, now: now,
		clients: map[uint64]waitingClient{}, remotes: remotes.New(), links: newLinks(cfg.Conf, cfg.Self)}
	e.peers = peers.New(cfg.Conf.StallTolerance(), cfg.LastHeard)
	e.history.number = cfg.History
	for _, l := range cfg.Lost {
		e.superseded = append(e.superseded, l)
		e.warnOfLost(l)
	}
	provider, kind, err := newProvider(cfg, e.emit)
	if err != nil {
		return nil, err
	}
	e.ring = provider
	e.quorum = quorum.New(quorumConfig(cfg))
	e.replica = replica.New(replica.Config{Self: cfg.Self, Name: self.Name, Names: names(cfg.Conf),
		ClusterName: cfg.Conf.Totem.ClusterName, Version: cfg.Version, SameBoot: cfg.SameBoot, Features: cfg.Features, Provider: kind, Shared: cfg.Shared.ofReplicas(), Base: cfg.Base,
		Attributes: cfg.Attributes.status(cfg.Self), MergeHistory: journal.Merge,
		Absences: cfg.Absences.Inherit(now.Mono, cfg.Quorum.SeenAll), Unstored: cfg.Unstored,
		Regain: func(tickets *cib.Elem, after time.Duration) *cib.Elem {
			return ticket.Regain(tickets, now.Wall.Add(after), cfg.SameBoot)
		}}, cfg.Saved, now.Mono)
	e.control = control.New(control.Config{Met: cfg.Shared.metGraph(), Self: cfg.Self, Name: self.Name, Nodes: len(cfg.Conf.Nodes), UUID: cfg.UUID,
		FirstNumber: cfg.History, Async: cfg.AsyncPlanning,
		UnfinishedFencings: cfg.Absences.UnfinishedFencings}, cfg.Elapsed)
	e.loops = loops.New(e.control, now.Mono, cfg.SameBoot)
	e.lrm = lrm.New(lrm.Config{NodeID: cfg.Self.String(), NodeName: self.Name, Parallel: cfg.Parallel})
	e.selfFence = newSelfFence(cfg, e.facts())
	e.inheritGuests()
	e.openJournal(e.resumeClaims(cfg.Running))
	e.startFencing()
	e.attributes = newAttributes(e.name, cfg.Attributes, e.replica)
	return e, nil
}

// Name is this node's name.
func (e *Engine) Name() string { return e.name }

// Quorum returns the count of votes in the latest membership.
func (e *Engine) Quorum() quorum.State { return e.votes }

// Wake is the earliest time at which a Tick is wanted, 0 if none.
func (e *Engine) Wake() time.Duration {
	var w time.Duration
	for _, t := range []time.Duration{e.ring.Wake(), e.quorum.Wake(), e.control.Wake(), e.lrm.Wake(), e.takeovers.machine.Wake(),
		e.loops.Wake(), e.replica.Wake(),
		e.fence.Wake(), e.attributes.Wake(), e.shutdown.Wake(), e.disk.retryAt, e.remotes.Wake(), e.cleanups.Wake(), e.orders.Wake(), e.errands.wake(e.now), e.alarms.wake()} {
		if t != 0 && (w == 0 || t < w) {
			w = t
		}
	}
	return w
}

// Step feeds one input and returns what must be done, in this order.
func (e *Engine) Step(now Time, in Input) []Effect {
	e.now = now // the first step also returns the effects of New
	unproven := len(e.replica.Unproven())
	e.routeInput(in)
	e.settle()
	if e.fence.AwaitsWatchdog() { // quorum or a remote node's connection may have changed
		e.fenceIn(fence.Tick{Wall: e.wall()})
		e.settle()
	}
	if len(e.replica.Unproven()) != unproven {
		e.published.outdated = true
	}
	if own, known := e.replica.OwnAttributes(); known {
		e.apply(e.attributes.Save(own))
	}
	e.reviewSelfFencing()
	if absences, changed := e.replica.TakeAbsences(now.Mono, e.control.UnfinishedFencings()); changed {
		e.out = slices.Insert(e.out, 0, Effect(SaveAbsences(absences)))
	}
	if unstored, changed := e.replica.TakeUnstored(); changed {
		e.out = slices.Insert(e.out, 0, Effect(SaveUnstored(unstored)))
	}
	out := slices.Clone(e.out)
	clear(e.out)
	e.out = e.out[:0]
	return out
}

func (e *Engine) routeInput(in Input) {
	switch in := in.(type) {
	case Tick:
		e.tick()
	case Packet:
		if !e.loops.IsExcluded(in.From) {
			e.packetIn(in)
		}
	case Overdue, Suspect, Cleared, Silence, Heard, Unreachable, ToleranceChanged, Excluded:
		e.livenessIn(in)
	case Forecast:
		e.controlIn(control.Forecast(in))
	case Computed:
		in.apply()
	case Paused:
		e.paused(in)
	case Done:
		e.done(in)
	case Written:
		e.written(in)
	case Request:
		e.request(in)
	case Shutdown:
		e.beginShutdown()
	case RaiseAlarm:
		e.alarms.raiseFor(in.Alarm, in.For, e.now)
		e.published.outdated = true
	case CheckResource:
		e.lrmIn(lrm.Check{Rsc: in.Rsc, Wall: e.wall()})
	case ClockSet:
		e.controlIn(control.Jumped{})
	case Multicast:
		e.ringIn(ring.Submit{Payload: append([]byte{message.External}, in.Payload...)})
	case Configure:
		e.configure(in.Conf)
	case DeviceVote:
		e.quorumIn(in.Device)
	case ClearAlarm:
		if in.Source != "" {
			e.alarms.end(in.Kind, in.Source)
		} else {
			e.alarms.clear(in.Kind)
		}
		e.published.outdated = true
	case Group:
		e.groupIn(in.In)
	case Votes:
		e.voted(in.State)
	case WatchdogArmed:
		e.apply(e.selfFence.SetArmed(e.facts(), selffence.Armed(in)))
	case SBDState:
		e.apply(e.selfFence.SetWatcher(e.facts(), in.Unwatched, in.LostDisks))
	case ReplicasChecked:
		e.errands.replicas = in.Check
	case SBDDisks:
		e.apply(e.selfFence.SetDisks(e.facts(), fence.DiskIDs(in)))
	case LinkState:
		e.linkState(in)
	case Carrier:
		e.peers.SetCarrier(in.Link, in.Down)
	case RemoteUp, RemoteNews, RemoteLeaves, RemoteOverdue, RemoteDown:
		e.remoteIn(in)
	default:
		panic(fmt.Sprintf("engine: unknown input %T", in))
	}
}

func (e *Engine) tick() {
	e.apply(e.remotes.ReconnectGuests())
	e.ringIn(ring.Tick{})
	if due := e.quorum.Wake(); due != 0 && due <= e.now.Mono { // it would count all votes again
		e.quorumIn(quorum.Tick{})
	}
	e.controlIn(control.Tick{})
	e.lrmIn(lrm.Tick{Wall: e.wall()})
	e.fenceIn(fence.Tick{Wall: e.wall()})
	e.attrIn(attr.Tick{})
	e.takeoverIn(takeover.Tick{})
	e.apply(e.shutdown.Tick(e.facts()))
	e.apply(e.remotes.Poll(e.facts()))
	e.apply(e.cleanups.Tick(e.facts()))
	e.apply(e.loops.Tick(e.facts()))
	e.apply(e.orders.Tick(e.now.Mono))
	e.published.outdated = e.alarms.expire(e.now.Mono) || e.published.outdated
	e.retryWrites()
	if e.selfFence.ResetsUnlessItWins(e.facts()) {
		e.replica.ProlongRace(e.now.Mono)
	}
	e.replicaOut(e.replica.Expire(e.now.Mono))
}

func (e *Engine) wall() int64 { return e.now.Wall.Unix() }

func (e *Engine) nameOf(id member.NodeID) string { return cluster.NameOf(e.cfg.Conf, id) }

func (e *Engine) emit(x Effect) { e.out = append(e.out, x) }

func (e *Engine) note(level Level, msg string, args ...any) {
	e.emit(Log{level, msg, args})
}
