package engine

import (
	"fmt"
	"slices"
	"time"

	"mainstay/attr"
	"mainstay/cib"
	"mainstay/conf"
	"mainstay/control"
	"mainstay/fence"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/protocol"
	"mainstay/quorum"
	"mainstay/replica"
	"mainstay/ring"
)

// alarm is one that stands.
type alarm struct {
	ops.Alarm
	until time.Duration // by the monotonic clock, when it ends by itself; 0: it stands until its cause is said to be over
}

// alarms are kept by kind and source, in the order in which they first came.
type alarms struct {
	list []alarm
	news []Event // what came and went since watchers were told last
}

// maxAlarms bounds what a hostile network can make a node remember.
const maxAlarms = 100

// raise has an alarm stand until its cause is said to be over.
func (a *alarms) raise(x ops.Alarm, now Time) { a.raiseFor(x, 0, now) }

// raiseFor has an alarm about something that happens end by itself, so long after it was
// last raised; 0: it does not.
func (a *alarms) raiseFor(x ops.Alarm, last time.Duration, now Time) {
	x.Count = max(x.Count, 1)
	until := time.Duration(0)
	if last > 0 {
		until = now.Mono + last
	}
	for i := range a.list {
		if have := &a.list[i]; have.Kind == x.Kind && have.Source == x.Source {
			have.Text, have.Remedy, have.Last, have.until = x.Text, x.Remedy, now.Wall, until
			have.Count += x.Count
			return
		}
	}
	x.Since, x.Last = now.Wall, now.Wall
	if len(a.list) < maxAlarms {
		a.list = append(a.list, alarm{x, until})
		a.tell(Warning, x, x.Text)
	}
}

// standing lists them for displays.
func (a *alarms) standing() []ops.Alarm {
	out := make([]ops.Alarm, 0, len(a.list))
	for _, x := range a.list {
		out = append(out, x.Alarm)
	}
	return out
}

// end clears the alarm of one source.
func (a *alarms) end(kind, source string) {
	a.over(func(x alarm) bool { return x.Kind == kind && x.Source == source })
}

// clear clears all alarms of a kind.
func (a *alarms) clear(kind string) {
	a.over(func(x alarm) bool { return x.Kind == kind })
}

// expire clears those that end by themselves, and tells whether there were any.
func (a *alarms) expire(now time.Duration) bool {
	return a.over(func(x alarm) bool { return x.until != 0 && now >= x.until })
}

// fade has an alarm that stands end by itself at a time.
func (a *alarms) fade(kind string, at time.Duration) {
	for i := range a.list {
		if x := &a.list[i]; x.Kind == kind && x.until == 0 {
			x.until = at
		}
	}
}

// wake is when the next alarm ends by itself, 0 if none does.
func (a *alarms) wake() time.Duration {
	var w time.Duration
	for _, x := range a.list {
		if x.until != 0 && (w == 0 || x.until < w) {
			w = x.until
		}
	}
	return w
}

// over clears some alarms, and tells whether there were any.
func (a *alarms) over(which func(alarm) bool) bool {
	n := len(a.list)
	a.list = slices.DeleteFunc(a.list, func(x alarm) bool {
		gone := which(x)
		if gone {
			a.tell(Info, x.Alarm, "alarm cleared")
		}
		return gone
	})
	return len(a.list) < n
}

// tell keeps news for watchers, if somebody takes them from time to time.
func (a *alarms) tell(level Level, x ops.Alarm, text string) {
	name := x.Kind
	if x.Source != "" {
		name += " (" + x.Source + ")"
	}
	if len(a.news) < maxAlarms {
		a.news = append(a.news, Event{Kind: "alarm", Level: level, Text: name + ": " + text})
	}
}

// Link is a configured link to one peer, and its state.
type Link struct {
	member.Link
	Addr string
}

// links are shared with published states, so their list is replaced and not changed.
type links struct{ list []Link }

func newLinks(c *conf.Config, self member.NodeID) links {
	var l links
	for _, n := range c.Nodes {
		if n.ID == self {
			continue
		}
		for i, addr := range n.Addrs {
			if addr != "" {
				l.list = append(l.list, Link{member.Link{Node: n.ID, Number: i}, addr})
			}
		}
	}
	return l
}

// keep takes over a new set of links; what is known of those that stay is kept.
func (l *links) keep(next links) {
	for i := range next.list {
		n := &next.list[i]
		for _, have := range l.list {
			if have.Node == n.Node && have.Number == n.Number && have.Addr == n.Addr {
				*n = have
			}
		}
	}
	l.list = next.list
}

// set takes over what is known of a link, and tells whether it came up or went down.
func (l *links) set(in member.Link) bool {
	l.list = slices.Clone(l.list)
	for i := range l.list {
		if x := &l.list[i]; x.Node == in.Node && x.Number == in.Number {
			was := x.Up
			x.Link = in
			return x.Up != was
		}
	}
	return false
}

func (l *links) anyUp() bool { return slices.ContainsFunc(l.list, func(x Link) bool { return x.Up }) }

// linkState takes over the state of a link. That it came up or went down is an
// event; measurements are not.
func (e *Engine) linkState(in LinkState) {
	e.published.outdated = true
	if !e.links.set(in.Link) {
		return
	}
	e.apply(e.remotes.LinkChanged(e.facts(), in.Number, slices.ContainsFunc(e.links.list, func(l Link) bool { return l.Number == in.Number && l.Up })))
	state := "down"
	if in.Up {
		state = "up"
	}
	name := e.nameOf(in.Node)
	e.event("link", fmt.Sprintf("link %d to %s is %s", in.Number, name, state), "node", name, "link", in.Number, "up", in.Up)
	e.ringIn(ring.Isolated{Is: !e.links.anyUp()})
}

// published is what only the node's status and its watchers need.
type published struct {
	outdated bool    // State has changed since Changed was last called
	events   []Event // since then
	viewAt   time.Time
	reports  map[string]ArmingRecord // shared with earlier States, so it is replaced and not changed
}

// State is what displays show of a node; neither its slices nor what they point to
// may be changed: later states share them.
type State struct {
	CIB          *cib.Elem
	View         member.View
	Synced       bool
	Quorum       quorum.State
	Coordinator  member.NodeID
	Control      control.State
	Number       int
	Links        []Link
	Alarms       []ops.Alarm
	Fencing      []fence.Event
	Power        []fence.PowerState
	Tolerance    time.Duration // for stalls
	Reserved     bool          // another partition may need the fence devices
	Transitions  []*Transition
	Activity     []lrm.Activity  // nil in a Snapshot
	Suspects     []member.NodeID // members that do not respond
	Absent       []Absence       // those, and the nodes that were lost
	Claims       []Claim
	Stalled      time.Time // start of the last stall that may have cost this node its membership
	Leaving      bool
	Arming       map[string]ArmingRecord // the last report of each node
	Lost         []ops.Lost
	Measured     ops.Measured
	LeftCleanly  bool                  // this node has stopped its resources and said goodbye
	Features     int                   // message version that the membership speaks
	Capabilities protocol.Capabilities // of that version
	Attributes   []attr.Attribute      // those that the CIB does not show
	Unconfirmed  []replica.Attribute   // agents' writes that have not reached all members
	Unproven     replica.Unproven      // hidden from agents
	Provenance   replica.Provenance    // of the configuration
	Rejoining    bool                  // the daemon was restarted, and has not learned the status yet
}

// State returns the present state.
func (e *Engine) State() State {
	s := e.Snapshot()
	s.Activity = e.Activities()
	return s
}

// Snapshot is State without Activity. The event loop publishes it after every result, and that
// list grows with the number of resources.
func (e *Engine) Snapshot() State {
	s := State{
		CIB: e.replica.Root(), View: e.view, Synced: e.replica.Synced(), Quorum: e.votes,
		Coordinator: e.replica.Coordinator(), Control: e.control.State(), Number: e.control.Number(),
		Suspects: e.peers.Suspects(e.view), Links: e.links.list, Alarms: slices.Concat(e.alarms.standing(), e.degraded.alarms.standing(), e.fencing.Alarms(e.facts(), e.peers.LostSince), e.selfFence.Alarms(), e.loops.Alarms(), e.unlike()),
		Fencing: e.fence.History(), Transitions: e.history.kept, Leaving: e.shutdown.Requested(), Lost: e.superseded, Measured: e.measured(),
		Features: e.replica.Features(), Capabilities: e.replica.Capabilities(), LeftCleanly: e.shutdown.Clean(),
		Arming: e.published.reports, Power: e.fence.PowerStates(), Reserved: devicesReserved(e.facts()), Tolerance: e.StallTolerance(),
		Attributes: e.attributes.Unwritten(), Unconfirmed: e.attributes.Unconfirmed(), Rejoining: e.replica.Rejoining(),
		Unproven: e.replica.Unproven(), Provenance: e.replica.Provenance(),
		Absent: absences(e.peers.Absences(e.facts())), Claims: e.takeovers.claims.list(e.now.Mono), Stalled: e.peers.LastStall(),
	}
	return s
}

// Activities lists the running, queued and recurring operations of this node.
func (e *Engine) Activities() []lrm.Activity { return e.lrm.Activities() }

// Changed tells whether State would differ from what it was when this was last
// asked, and returns what happened since.
func (e *Engine) Changed() (bool, []Event) {
	for _, x := range slices.Concat(e.alarms.news, e.degraded.alarms.news) {
		x.At = e.now
		e.remember(x)
	}
	e.alarms.news, e.degraded.alarms.news = nil, nil
	dirty, events := e.published.outdated, e.published.events
	e.published.outdated, e.published.events = false, nil
	return dirty, events
}
