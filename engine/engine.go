// Package engine is one whole node as one step machine: it feeds the deciders
// (ring, quorum, replica, control, lrm, fence, attr), carries what they say to
// each other, and hands what must touch the machine to the loop that drives it.
// It has no clock, socket, file or random source of its own.
package engine

import (
	"fmt"
	"slices"
	"time"

	"mainstay/agent"
	"mainstay/attr"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/control"
	"mainstay/engine/internal/attributes"
	"mainstay/engine/internal/cleanup"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/fencing"
	"mainstay/engine/internal/message"
	"mainstay/engine/internal/orders"
	"mainstay/engine/internal/peers"
	"mainstay/engine/internal/remotes"
	"mainstay/engine/internal/selffence"
	"mainstay/engine/internal/shutdown"
	"mainstay/errand"
	"mainstay/fence"
	"mainstay/group"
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
	Base           *cib.Elem        // of the configuration, found in BaseFile; nil: none
	Lost           []ops.Lost       // found in LostIndex
	Fencing        fence.Remember   // found in FencingFile
	Guests         []Guest          // found in GuestFile
	Running        []Running        // noted by the daemon before
	Previous       journal.Previous // with SameBoot: what that daemon left of its history
	Attributes     *SavedAttributes // by the daemon before; nil: none
	Forgetful      bool             // past transitions are not written to disk, and only the last few kept
	Shared         *Shared          // with other engines of this process, nil: nothing
	Rand           func() uint64
	// Elapsed measures how long planning takes; no decision depends on it.
	Elapsed func() time.Duration
	// LastHeard returns when the links last heard a node. It may be nil; no decision depends on it.
	LastHeard func(member.NodeID) (at time.Duration, known bool)
	// AsyncPlanning has the caller run the scheduler (see Compute), so that Step never does.
	AsyncPlanning bool
}

// Time is an instant on both clocks of the node.
type Time struct {
	Mono time.Duration
	Wall time.Time
}

// Input is what happens to a node.
type Input interface{ input() }

// The inputs.
type (
	// Tick says that the time of Wake has come.
	Tick struct{}
	// Packet is an authenticated packet from a peer.
	Packet struct {
		From member.NodeID
		Data []byte
	}
	// Overdue says that a node has been silent for half the time that it may.
	Overdue struct{ Node member.NodeID }
	// Forecast is the outcome of a Foresee.
	Forecast control.Forecast
	// Silence says that every link to a node was silent For too long. Heard: it is this
	// node that is not heard there.
	Silence struct {
		Node  member.NodeID
		Heard bool
		For   time.Duration
	}
	// Heard ends a silence.
	Heard struct{ Node member.NodeID }
	// Unreachable says that a node's host answers that nobody listens there.
	Unreachable struct{ Node member.NodeID }
	// Paused says that this process did not run for a while; see ring.Paused.
	Paused struct {
		For    time.Duration
		Missed bool
	}
	// Done ends a Run.
	Done struct {
		Tag    uint64
		Result agent.Result
	}
	// Written ends a Write.
	Written struct {
		Tag uint64
		Err error
	}
	// Request is a client's wish; Reply{ID} answers it.
	Request struct {
		ID   uint64
		User string // whose wish it is
		Body any    // one of package ops, or Reconfigure or Rekey
		// Tried is an ops.Edit that was tried already, so that it need not be again.
		Tried Tried
	}
	// Shutdown asks the node to stop what it runs and to leave.
	Shutdown struct{}
	// Trouble reports something that operators should see in the status.
	Trouble struct {
		ops.Alarm
		For time.Duration // after which the alarm ends by itself; 0: Calm ends it
	}
	// Jumped says that somebody set the wall clock.
	Jumped struct{}
	// DeviceVote is what the quorum device says to this node.
	DeviceVote struct{ Device quorum.Device }
	// Multicast asks for a program's message to be delivered to all members in the
	// agreed order. Payload is kept until it is sent.
	Multicast struct{ Payload []byte }
	// Configure replaces the configuration at run time.
	Configure struct{ Conf *conf.Config }
	// Group is what an installed Corosync reports of the process group.
	Group struct{ In group.Input }
	// Votes is a count of the votes by an installed Corosync.
	Votes struct{ State quorum.State }
	// Stirred says that something happened to a resource that runs here: its monitors
	// look at once.
	Stirred struct{ Rsc string }
	// Calm ends the Troubles of this kind, all or those from one source.
	Calm struct{ Kind, Source string }
	// LinkState is the state of a link to a peer, for status displays.
	LinkState struct{ member.Link }
)

func (Tick) input()        {}
func (Packet) input()      {}
func (Overdue) input()     {}
func (Forecast) input()    {}
func (Silence) input()     {}
func (Heard) input()       {}
func (Unreachable) input() {}
func (Paused) input()      {}
func (Done) input()        {}
func (Written) input()     {}
func (Request) input()     {}
func (Shutdown) input()    {}
func (Jumped) input()      {}
func (Trouble) input()     {}
func (LinkState) input()   {}
func (Multicast) input()   {}
func (Group) input()       {}
func (Votes) input()       {}
func (Stirred) input()     {}
func (Calm) input()        {}
func (Configure) input()   {}
func (DeviceVote) input()  {}

// Effect is what the node wants of its machine.
type Effect interface{ effect() }

// The effects.
type (
	// Send sends a packet to a peer, or to all (To 0).
	Send struct {
		To   member.NodeID
		Data []byte
	}
	// PutOut asks for Corosync to be ended on a node whose daemon is stuck.
	PutOut struct{ Node member.NodeID }
	// Run runs an agent.
	Run struct {
		Tag  uint64
		Call agent.Call
	}
	// Preload says that a Run of a fence agent is likely soon.
	Preload fence.Preload
	// Foresee asks for its Plan to be made beside the loop. The engine does not wait for it.
	Foresee struct {
		view replica.Next
		now  time.Time
	}
	// Kill ends a Run.
	Kill struct{ Tag uint64 }
	// Write replaces a file on stable storage; Written answers if Tag is not 0. One
	// that is Derived from others may get there later, and holds none of them up.
	Write struct {
		Tag     uint64
		Name    string
		Data    []byte
		Derived bool
	}
	// Reply answers a Request.
	Reply struct {
		ID   uint64
		Err  error
		Body any
	}
	// Log is a line for the log.
	Log struct {
		Level Level
		Msg   string
		Args  []any
	}
	// NewConfig says that the cluster agreed on another configuration file.
	NewConfig struct{ Text string }
	// NewKey gives the node a new cluster key beside the present one; if Key is
	// empty the one before the present is no longer good.
	NewKey struct{ Key []byte }
	// Standing tells the quorum device's client where the node stands.
	Standing struct {
		View  member.View
		Votes quorum.State
	}
	// Message is a program's message in the agreed order. Payload must not be
	// written to.
	Message struct {
		From    member.NodeID
		Payload []byte
	}
	// Panic asks for this machine to be stopped at once.
	Panic struct {
		Reason string
		Reboot bool
	}
	// Exit says that the node has left and the daemon should end; Clean, that it has stopped
	// what the cluster wanted it to, and Holds, that services run on (maintenance). With
	// Afresh the next daemon has to begin as after a boot.
	Exit struct {
		Reason string
		Clean  bool
		Holds  bool
		Afresh bool
	}
)

func (Send) effect()      {}
func (PutOut) effect()    {}
func (Run) effect()       {}
func (Foresee) effect()   {}
func (Preload) effect()   {}
func (Kill) effect()      {}
func (Write) effect()     {}
func (Reply) effect()     {}
func (Log) effect()       {}
func (NewConfig) effect() {}
func (NewKey) effect()    {}
func (Standing) effect()  {}
func (Message) effect()   {}
func (Panic) effect()     {}
func (Exit) effect()      {}

// Level is the weight of a Log; its values are those of log/slog.
type Level int

// The levels.
const (
	Debug   Level = -4
	Info    Level = 0
	Warning Level = 4
	Error   Level = 8
)

// Engine is the machine.
type Engine struct {
	cfg     Config
	name    string
	ring    provider
	quorum  *quorum.Machine
	replica *replica.Replica
	control *control.Control
	lrm     *lrm.Machine
	fence   *fence.Machine
	// registered is what the present setup of fence knows of registrations by hand.
	registered *cib.Elem
	attributes *attributes.Machine
	errand     errand.Machine

	errandBusy bool // the next steps of errands are being computed

	now       Time
	out       []Effect // of this step; the memory is used again, as is that of ringOut
	ringOut   []ring.Effect
	view      member.View
	viewAt    time.Time
	votes     quorum.State
	batch     replica.Update           // status changes that wait for the end of the step
	clients   map[uint64]waitingClient // by the number of their update
	fencing   *fencing.Machine
	ringSeq   ringSeq
	rewrite   time.Duration // when to try a failed write again, 0: none failed
	peers     *peers.Tracker
	takeovers takeovers
	shutdown  shutdown.Machine
	selfFence *selffence.Machine
	reports   map[string]ArmingRecord
	alarms    alarms
	degraded  degradations
	journal   *journal.Journal
	remotes   *remotes.Machine
	gaveWay   []ops.Lost
	cleanups  cleanup.Machine
	sender    message.Sender
	receiver  message.Receiver
	orders    orders.Dispatcher
	links     links
	history   history
	measures  measures
	events    []Event
	dirty     bool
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
		e.gaveWay = append(e.gaveWay, l)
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
		Regain: func(tickets *cib.Elem, after time.Duration) *cib.Elem {
			return ticket.Regain(tickets, now.Wall.Add(after), cfg.SameBoot)
		}}, cfg.Saved, now.Mono)
	e.control = control.New(control.Config{Met: cfg.Shared.metGraph(), Self: cfg.Self, Name: self.Name, Nodes: len(cfg.Conf.Nodes), UUID: cfg.UUID,
		FirstNumber: cfg.History, Async: cfg.AsyncPlanning}, cfg.Elapsed)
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

// Wake is the earliest time at which a Tick is wanted, 0 if none.
func (e *Engine) Wake() time.Duration {
	var w time.Duration
	for _, t := range []time.Duration{e.ring.Wake(), e.quorum.Wake(), e.control.Wake(), e.lrm.Wake(), e.takeovers.machine.Wake(),
		e.fence.Wake(), e.attributes.Wake(), e.shutdown.Wake(), e.rewrite, e.remotes.Wake(), e.cleanups.Wake(), e.orders.Wake(), e.errandWake(), e.alarms.wake()} {
		if t != 0 && (w == 0 || t < w) {
			w = t
		}
	}
	return w
}

// Step feeds one input and returns what must be done, in this order.
func (e *Engine) Step(now Time, in Input) []Effect {
	e.now = now // the first step also returns the effects of New
	e.routeInput(in)
	e.settle()
	if own, known := e.replica.OwnAttributes(); known {
		e.apply(e.attributes.Save(own))
	}
	e.reviewSelfFencing()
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
		e.packetIn(in)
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
		e.apply(e.shutdown.Begin(e.facts(), e.isAdmitted()))
	case Trouble:
		e.alarms.raiseFor(in.Alarm, in.For, e.now)
		e.dirty = true
	case Stirred:
		e.lrmIn(lrm.Check{Rsc: in.Rsc, Wall: e.wall()})
	case Jumped:
		e.controlIn(control.Jumped{})
	case Multicast:
		e.ringIn(ring.Submit{Payload: append([]byte{message.External}, in.Payload...)})
	case Configure:
		e.configure(in.Conf)
	case DeviceVote:
		e.quorumIn(in.Device)
	case Calm:
		if in.Source != "" {
			e.alarms.end(in.Kind, in.Source)
		} else {
			e.alarms.clear(in.Kind)
		}
		e.dirty = true
	case Group:
		e.groupIn(in.In)
	case Votes:
		e.voted(in.State)
	case WatchdogArmed:
		e.apply(e.selfFence.SetArmed(e.facts(), selffence.Armed(in)))
	case SBDState:
		e.apply(e.selfFence.SetWatcher(e.facts(), in.Unwatched, in.LostDisks))
	case SBDDisks:
		e.apply(e.selfFence.SetDisks(e.facts(), fence.DiskIDs(in)))
	case LinkState:
		e.linkState(in)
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
	e.apply(e.remotes.Probe(e.facts()))
	e.apply(e.cleanups.Tick(e.facts()))
	e.apply(e.orders.Tick(e.now.Mono))
	e.dirty = e.alarms.expire(e.now.Mono) || e.dirty
	if e.rewrite != 0 && e.now.Mono >= e.rewrite {
		e.rewrite = 0
		e.replicaOut(e.replica.Retry())
		if e.ringSeq.unsaved {
			e.keepSeq()
		}
	}
}

func (e *Engine) wall() int64 { return e.now.Wall.Unix() }

func (e *Engine) nameOf(id member.NodeID) string { return cluster.NameOf(e.cfg.Conf, id) }

func (e *Engine) emit(x Effect) { e.out = append(e.out, x) }

func (e *Engine) note(level Level, msg string, args ...any) {
	e.emit(Log{level, msg, args})
}
