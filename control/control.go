// Package control is the coordinator's mind: it notices that the CIB changed,
// has the scheduler plan, has the transition carried out, and judges what comes
// back. Every node has one; it acts only while its node coordinates a synced
// view. It is a pure step machine.
package control

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/graph"
	"mainstay/internal/pure/switchover"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/replica"
	"mainstay/sched"
	"mainstay/transit"
)

// Config is what a control needs to know of its node.
type Config struct {
	Self  member.NodeID
	Name  string
	Nodes int    // configured members
	UUID  string // of this run of the daemon; stands in transition keys
	// NodeLimit is the number of operations that one node may run at a time; 0 sets no limit.
	NodeLimit int
	// FirstNumber is the number of the first transition.
	FirstNumber int
	// Met is told what comes to the graph that is being driven, and how it is with that;
	// nil: nobody wants to know.
	Met func(state string, event transit.Input)
	// Async has plans computed by the caller (see Compute) instead of within Step.
	Async bool
	// UnfinishedFencings is what the method of that name returned to the previous daemon.
	UnfinishedFencings int
}

// State is what a control is about.
type State string

// The states.
const (
	NotCoordinator State = "not coordinator"
	Settling       State = "settling"   // a new cluster waits for its nodes
	Idle           State = "idle"       // nothing to do
	Planning       State = "planning"   // a Compute is outstanding
	Transition     State = "transition" // a graph is being carried out
	Aborting       State = "aborting"   // a graph's last actions are waited for
	Holding        State = "holding"    // waits before it tries again what failed
)

// Time is an instant on both clocks.
type Time struct {
	Mono time.Duration
	Wall time.Time
}

// Input is what happens to a control.
type Input interface{ input() }

// The inputs.
type (
	// Unsynced says that a new view begins: what the coordinator ordered is void.
	Unsynced struct{}
	// Synced says that the view agreed, and whether this node coordinates it.
	Synced struct {
		View member.View
		Me   bool
		CIB  *cib.Elem
		// New is true if no member was part of a quorate view since it started: a
		// cluster that starts waits a little for its nodes before it fences the missing.
		New bool
		// Newcomers are the members that were part of no quorate view since they started.
		Newcomers []member.NodeID
		// Patience is how long to wait before anything is planned, because a node that
		// is not in the view may be back at once.
		Patience time.Duration
		// Overruled are the members that came with another CIB than the view has taken on.
		Overruled []string
	}
	// Durable says that every member has on disk what was changed so far.
	Durable struct{}
	// Deaf ends the patience: who is not in the view is not heard either.
	Deaf struct{}
	// Restarting prolongs it: the daemon of such a node may be back within this time.
	Restarting struct{ For time.Duration }
	// Excluded says whether the other nodes refuse this one because of another boot with its node ID.
	Excluded struct{ Is bool }
	// Changed is a change of the CIB in a synced view.
	Changed struct {
		CIB    *cib.Elem
		Config bool
		Update *replica.Update
	}
	// Fenced is the end of a fencing request.
	Fenced struct {
		Target string
		Action string
		OK     bool
		Reason string
	}
	// Jumped says that somebody set this node's wall clock: what is due at a time of
	// day may be due now.
	Jumped struct{}
	// Tick says that time has passed.
	Tick struct{}
)

func (Unsynced) input()   {}
func (Synced) input()     {}
func (Changed) input()    {}
func (Deaf) input()       {}
func (Excluded) input()   {}
func (Restarting) input() {}
func (Durable) input()    {}
func (Fenced) input()     {}
func (Jumped) input()     {}
func (Tick) input()       {}

// Effect is what a control wants done.
type Effect interface{ effect() }

// The effects.
type (
	// Order asks a node to carry out an action.
	Order struct {
		Node    string
		Key     Key
		Action  *graph.Action
		After   int64 // as lrm.Order.After
		Urgency lrm.Urgency
	}
	// Fence asks for a node to be fenced.
	Fence struct {
		Target, Action string
		Timeout, Delay time.Duration
		Reason         string
		Client         string // the program by which an operator asks, "" if none does
		Devices        string // see ops.Fence
		// EqualPriorities is as in graph.Action.
		EqualPriorities bool
		// Digests and Secure name the devices that an "on" is for, with the digests of
		// their parameters; see sched.
		Digests, Secure string
	}
	// Submit asks for an update of the CIB.
	Submit struct{ Update replica.Update }
	// Planned says that a transition was planned and begins.
	Planned struct {
		Number   int
		Input    *cib.Elem
		Result   *sched.Result
		Trigger  string // what made it necessary
		At       time.Time
		Took     time.Duration
		Foreseen bool // it is that of a Forecast
	}
	// Ended says how a transition ended.
	Ended struct {
		Number  int
		Outcome transit.Outcome
		Reason  string
		Failed  []string // keys of the actions that failed
		At      time.Time
	}
	// Became reports a change of state.
	Became struct{ From, To State }
	// Restless says that plans come up again and again, so that the control waits
	// until something changes; with an empty Plan, that this is over.
	Restless struct{ Plan string }
	// Note is for the log.
	Note struct{ Level, Text string }
)

func (Order) effect()    {}
func (Fence) effect()    {}
func (Submit) effect()   {}
func (Planned) effect()  {}
func (Ended) effect()    {}
func (Became) effect()   {}
func (Restless) effect() {}
func (Note) effect()     {}

// Control is the machine.
type Control struct {
	cfg        Config
	state      State
	view       member.View
	root       *cib.Elem
	basis      *cib.Elem     // root when the active graph was planned
	planner    sched.Planner // only jobs use it
	job        *job          // being computed; nil if none is
	restarts   int           // plans that changes have cost since one was up to date
	queued     []queuedOrder
	ledger     ledger
	awaited    []awaitedOperation
	verifying  verification
	switchover switchover.Guard
	recovering map[string]bool     // primitives that failed or lost their node, and do not run yet
	urgency    map[int]lrm.Urgency // of the active graph's actions
	forecast   Forecast
	departure  departure
	transit    *transit.Machine
	number     int
	trigger    string // why the next plan is due; "" if none is
	rounds     rounds
	settle     time.Duration   // until when a new cluster waits
	startup    time.Duration   // the same, but kept from one view to the next
	unproven   bool            // see sched.Input
	newcomers  []member.NodeID // that have not had quorum yet
	overruled  []overruledConnection
	excluded   bool          // see Excluded
	patient    bool          // settle is for a lost node that may be back at once
	hold       time.Duration // until when a failed fencing is not tried again
	holds      int
	retrying   map[string]bool // nodes whose last fencing failed
	unsafe     time.Duration   // until when a change of the configuration is let reach the disks; 0: none is on its way
	counted    time.Duration   // until when a failure's count is waited for; 0: none is under way
	late       time.Duration   // when an aborted transition has lasted for long; 0: there is none
	recheck    time.Duration
	failed     []string
	migrating  []Migrating // whose targets have not told how they ended
	early      []earlyProbe
	inherited  []Migrating // that another coordinator ordered, and that have left their source
	stale      []*cib.Elem // states that call remote nodes fenced which may have been connected since
	held       []string    // see Held
	avoided    []string    // held when the last plan was made
	now        Time
	out        []Effect
	clock      func() time.Duration
}

// New makes a control. clock measures how long planning takes; it decides nothing.
func New(cfg Config, clock func() time.Duration) *Control {
	return &Control{cfg: cfg, state: NotCoordinator, number: cfg.FirstNumber, clock: clock, transit: newTransit(cfg),
		retrying: map[string]bool{}, recovering: map[string]bool{}, verifying: verification{}}
}

// newTransit makes what drives the graphs of one view.
func newTransit(cfg Config) *transit.Machine {
	return transit.New(transit.Config{NodeLimit: cfg.NodeLimit, LeaveLast: true, LookFirst: true, HandOverLast: true})
}

// State tells what the control is about.
func (c *Control) State() State { return c.state }

// Expect changes the number of configured members.
func (c *Control) Expect(nodes int) { c.cfg.Nodes = nodes }

// Number is the number of the present or last transition.
func (c *Control) Number() int { return c.number }

// Step feeds one input.
func (c *Control) Step(now Time, in Input) []Effect {
	c.now, c.out = now, nil
	switch in := in.(type) {
	case Unsynced:
		c.leave()
	case Synced:
		c.synced(in)
	case Changed:
		before := c.root
		if c.root = in.CIB; in.Update != nil && len(in.Update.Edits) > 0 {
			c.rebooted(before)
		}
		if in.Update != nil {
			c.forecast = Forecast{} // it is for a version that will not come
		}
		c.arrived(in.Update)
		c.overtaken(in.Update)
		c.changed(in)
	case Forecast:
		c.forecast = in
	case Computed:
		c.computed(in)
	case Migrating:
		if !slices.Contains(c.migrating, in) {
			c.migrating = append(c.migrating, in)
		}
	case Fenced:
		c.fenced(in)
	case Held:
		c.setHeld(in.Nodes)
	case Durable:
		c.unsafe = 0
	case Deaf:
		if c.patient {
			c.patience()
		}
	case Restarting:
		if c.patient {
			c.settle = max(c.settle, c.now.Mono+in.For)
		}
	case Excluded:
		c.excluded = in.Is
		c.prolongStartup()
	case Jumped:
		if c.state != NotCoordinator && c.transit.Active() == nil { // its end is followed by a plan
			c.rounds.begin()
			c.cancelJob()
			c.want("the system clock changed")
		}
	case Tick:
		c.tick()
	default:
		panic(fmt.Sprintf("control: unknown input %T", in))
	}
	c.proceed()
	return c.out
}

// Wake is the earliest time at which a Tick is wanted, 0 if none.
func (c *Control) Wake() time.Duration {
	w := c.transit.Wake()
	for _, t := range []time.Duration{c.settle, c.hold, c.unsafe, c.counted, c.late, c.recheck, c.restartDue()} {
		if t != 0 && (w == 0 || t < w) {
			w = t
		}
	}
	return w
}

// MembershipChanged is the trigger of the first plan in a view.
const MembershipChanged = "the membership changed"

func (c *Control) become(s State) {
	if s != c.state {
		c.emit(Became{c.state, s})
		c.state = s
	}
}

func (c *Control) emit(e Effect) { c.out = append(c.out, e) }

// leave forgets the transition: its orders are void in the next view.
func (c *Control) leave() {
	c.cancelJob()
	c.queued, c.restarts = nil, 0
	if c.transit.Active() != nil {
		c.giveUp(MembershipChanged)
	}
	c.trigger, c.settle, c.hold, c.unsafe, c.counted, c.recheck, c.patient = "", 0, 0, 0, 0, 0, false
	c.rest()
	c.become(NotCoordinator)
}

// giveUp ends the transition whatever is under way.
func (c *Control) giveUp(why string) {
	c.emit(Ended{Number: c.number, Outcome: transit.Aborted, Reason: why, Failed: c.failed, At: c.now.Wall})
	c.rememberUnfinished()
	c.transit, c.late = newTransit(c.cfg), 0
}

func (c *Control) synced(in Synced) {
	c.noteStartup(in)
	c.root, c.view = in.CIB, in.View
	if !in.Me {
		c.ledger, c.awaited, c.switchover = ledger{}, nil, switchover.Guard{}
		clear(c.recovering)
		return
	}
	c.inheritActivations()
	c.overtakenUnseen()
	c.doubtRemotes(in.Overruled)
	c.noteOverruledConnections(in.Overruled)
	c.rounds.begin()
	c.unproven, c.newcomers = in.New, in.Newcomers
	c.noteQuorum(in.CIB)
	c.want(MembershipChanged)
	if c.startup != 0 {
		c.settle = c.startup
		c.become(Settling)
		c.emit(Note{"info", fmt.Sprintf("new cluster: waiting for %d of %d nodes to join", c.cfg.Nodes-len(in.View.Members), c.cfg.Nodes)})
		return
	}
	if in.Patience > 0 {
		c.settle, c.patient = c.now.Mono+in.Patience, true
		c.become(Settling)
		return
	}
	c.become(Idle)
}

// diskTime is how long a change of the configuration is let reach the disks of all
// members before it is planned with: who made it waits for that, not for the plan.
const diskTime = 50 * time.Millisecond

// reconfigured asks for a plan with another configuration.
func (c *Control) reconfigured(why string) {
	until := c.unsafe
	if c.trigger == "" && c.transit.Active() == nil {
		until = c.now.Mono + diskTime
	}
	c.want(why)
	c.unsafe = until
}

// want asks for a plan.
func (c *Control) want(why string) {
	c.unsafe = 0
	if c.trigger == "" {
		c.trigger = why
	}
	if c.transit.Active() != nil && !c.transit.Aborting() {
		c.run(transit.Abort{Reason: why})
	}
	c.linger()
}

func (c *Control) tick() {
	c.spareQueued()
	c.run(transit.Tick{})
	if c.excluded && c.now.Mono >= c.settle {
		c.prolongStartup()
	}
	if c.settle != 0 && c.now.Mono >= c.settle {
		c.patience()
	}
	if c.hold != 0 && c.now.Mono >= c.hold {
		c.hold = 0
	}
	if c.unsafe != 0 && c.now.Mono >= c.unsafe {
		c.unsafe = 0
	}
	if c.counted != 0 && c.now.Mono >= c.counted {
		c.counted = 0
	}
	if c.late != 0 && c.now.Mono >= c.late {
		c.late = 0
		c.overtake()
	}
	if c.recheck != 0 && c.now.Mono >= c.recheck {
		c.recheck = 0
		c.rounds.begin()
		c.want("the recheck timer expired")
	}
}

// proceed plans if a plan is due and nothing stands in its way.
func (c *Control) proceed() {
	if due := c.restartDue(); due != 0 && due <= c.now.Mono {
		c.restarts++
		c.cancelJob()
	}
	if c.state == NotCoordinator || c.job != nil || c.trigger == "" || c.settle != 0 || c.unsafe != 0 || c.transit.Active() != nil || c.counting() {
		return
	}
	if c.hold != 0 {
		c.become(Holding)
		return
	}
	c.plan()
}

func (c *Control) plan() {
	root := c.input()
	j := c.newJob(forTransition, root)
	j.trigger, c.trigger = c.trigger, ""
	c.avoided, c.recheck = c.held, 0
	if res := c.takeForecast(j); res != nil {
		j.foreseen = true
		c.adopt(j, res)
		return
	}
	c.submit(j)
}

// adopt decides what becomes of a finished plan.
func (c *Control) adopt(j *job, res *sched.Result) {
	restarts := c.restarts
	stale, usable := c.validate(j, res)
	if !usable {
		c.trigger = j.trigger
		return
	}
	if c.replanWithoutMigrations(*j, res, restarts) || c.replanSwitchover(*j, res, restarts) {
		return
	}
	c.recordMaintenance(res.Graph)
	if j.purpose == forStandstill {
		res, _ = c.deferDependents(res)
		c.adoptStandstill(j, res, stale)
		return
	}
	c.schedule(res)
	c.pruneNotifications()
	res, deferred := c.deferDependents(c.verifying.orderAfterProbes(j.root, res))
	doing := todo(res.Graph)
	if fullStopMustWait(j.root, res.Graph, deferred) {
		doing = nil
	}
	switch {
	case len(doing) == 0 && deferred && !c.notificationsDue():
		c.become(Aborting) // the abandoned transition's operations are still running
	case len(doing) == 0 && !c.notificationsDue(): // nothing, or milestones alone
		c.trigger = "" // whatever changed meanwhile has no impact
		clear(c.recovering)
		c.calm()
		c.become(Idle)
	case len(doing) > 0 && c.restless(doing):
		c.restarts = restarts // planning is not over yet
		c.planStandstill(*j)
	default:
		c.begin(j, res, stale)
	}
}

// begin starts a transition. If some actions are stale, it is aborted once the others have begun.
func (c *Control) begin(j *job, res *sched.Result, stale func(*graph.Action) bool) {
	change := cmp.Or(c.trigger, "the CIB changed while the scheduler was running")
	if stale == nil {
		res = c.addOwedNotifications(res)
	}
	res = c.fencePeersFirst(c.leaveAfterNotifications(res))
	c.number++
	c.failed, c.basis, c.trigger = nil, j.basis, ""
	res.Graph.ID = c.number
	c.rankActions(res)
	c.departure = planDeparture(j.root, res.Graph)
	c.emit(Planned{Number: c.number, Input: j.root, Result: res, Trigger: j.trigger, At: j.at, Took: c.clock() - j.began, Foreseen: j.foreseen})
	c.become(Transition)
	c.run(transit.Start{Graph: res.Graph, Omit: stale, Islands: func() map[string]int { return sched.Islands(j.root.Child("configuration")) }})
	if stale != nil {
		c.rounds.unfinished()
		c.want(change)
	}
}

// schedule sets the time of the next look at the CIB without a change.
func (c *Control) schedule(res *sched.Result) {
	c.recheck = 0
	every := c.duration(option.ClusterRecheckInterval)
	if every > 0 {
		c.recheck = c.now.Mono + every
	}
	if !res.RecheckAt.IsZero() {
		c.recheckIn(max(res.RecheckAt.Sub(c.now.Wall), time.Second))
	}
}

func (c *Control) duration(key option.Duration) time.Duration {
	return key.Get(cib.Options(c.root, c.now.Wall))
}

// run feeds the transition engine and carries on with what it wants.
func (c *Control) run(in transit.Input) {
	if c.cfg.Met != nil {
		c.cfg.Met(c.transit.Doing(), in)
	}
	for _, e := range c.transit.Step(c.now.Mono, in) {
		switch e := e.(type) {
		case transit.Dispatch:
			c.dispatch(e)
		case transit.Passed:
			c.passed(e.Action)
		case transit.Failed:
			if c.trigger = e.Describe(); !e.Discovered() {
				c.failed = append(c.failed, e.Action.Key+" on "+e.Action.Node)
			}
		case transit.Expired:
			c.expired(e)
		case transit.Refused:
			c.emit(Note{"error", "cannot run the transition: " + e.Reason})
			c.become(Idle)
		case transit.Finished:
			c.finished(e)
		}
	}
	if c.transit.Aborting() {
		c.become(Aborting)
		if _, tick := in.(transit.Tick); !tick {
			c.linger()
		}
	}
}

func (c *Control) finished(f transit.Finished) {
	c.cancelJob() // there is nothing left to overtake
	c.late = 0
	c.rounds.aborted(f.Reason)
	c.keepNotifications(f.Graph, false)
	c.emit(Ended{Number: c.number, Outcome: f.Outcome, Reason: f.Reason, Failed: c.failed, At: c.now.Wall})
	if c.trigger == "" {
		c.trigger = fmt.Sprintf("transition %d ended", c.number)
	}
	c.become(Idle)
}

func target(a *graph.Action) agent.Code { return agent.Code(a.TargetRC()) }
