// Package fencing follows each fencing request from its origin to its record in the CIB.
//
// Package fence chooses devices and runs them. This package connects it to the DC, to clients and to
// the membership, with one record per request:
//
//	sent ──► delivered ──► (deferred until synced) ──► with the fencer ──► outcome ──► recorded
//	             └──► ignored, if it is stale               └──► withdrawn
//
// All members see the delivery and the outcome at the same position of the agreed order. One of them
// then records a success in the CIB, and only that record lets the scheduler recover resources.
//
// Invariants:
//
//   - A node is recorded as off only after a successful outcome or an operator's confirmation. The
//     record names the membership of the request, so it does not apply to a node that has rejoined since.
//   - A request of the DC is accepted only in the membership in which it was sent, unless its target
//     is in a crash loop.
//   - The DC does not fence a node again while the record of a success is on its way, or while a
//     request from an earlier membership is still under way.
//   - The fencer sees a request only after the members have agreed on the CIB.
//   - A daemon that sees a request against its own node succeed does not go on as a member.
package fencing

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/internal/pure/fenceloop"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replica"
	"mainstay/ring"
)

// Fencer is what the machine reads from the fencer; see fence.Machine.
type Fencer interface {
	History() []fence.Event
	Cleared() []fence.Forget
	Held() []string
	HasDelays() bool
	Rejoined(id string) bool
	WouldRepeat(target, action string) bool
	Unconfirmed(target string) (since int64, why string)
}

// Config is what a Machine knows from the start.
type Config struct {
	Fencer   Fencer
	UUID     string    // of this run of the daemon
	Started  time.Time // of this run
	Volatile bool      // the history is not written to disk
}

// Machine tracks the requests that this node has sent or seen.
type Machine struct {
	cfg      Config
	requests map[string]request
	sent     uint64          // number of this node's requests
	deferred []fence.Request // delivered before the membership was synced
	// sentWithoutQuorum says that the DC's last request was made by a partition without quorum.
	sentWithoutQuorum bool
	// awaited are the DC's requests that were not sent, because an earlier one does the same.
	awaited []control.Fence

	unrecorded []success
	fencedIn   map[string]uint64 // by node: the ring of the request of its last successful fencing

	observed map[member.NodeID]*observed
	syncedAt time.Duration

	registrations *cib.Elem // devices registered outside the configuration
	holds         holds
	history       history
}

// request is the record of one request. The zero value means that nothing is known of it.
type request struct {
	client    uint64         // the request of a client of this node, which waits for the outcome
	unfencing *control.Fence // of this node as the DC
	ring      uint64         // in which it was delivered; 0 before that, and for unfencing
}

// New returns a Machine for a fencer that has restored its history.
func New(cfg Config) *Machine {
	return &Machine{cfg: cfg, requests: map[string]request{}, fencedIn: map[string]uint64{}, observed: map[member.NodeID]*observed{},
		history: history{stored: fence.Remember{Events: cfg.Fencer.History(), Cleared: cfg.Fencer.Cleared()}}}
}

func (m *Machine) update(id string, change func(*request)) {
	r := m.requests[id]
	if change(&r); r == (request{}) {
		delete(m.requests, id)
		return
	}
	m.requests[id] = r
}

// Race is what decides the delay of the DC's request, besides the scheduler.
type Race struct {
	ReportedOff []string      // the devices that have just reported the target as off
	PairDelay   time.Duration // the configured delay for two nodes, as far as the watchdog allows it
	Unplugged   bool          // none of this node's links has a carrier
}

// dcClient is the client that the DC's requests name.
const dcClient = "coordinator"

// RequestForDC sends a request of the scheduler.
func (m *Machine) RequestForDC(f cluster.Facts, x control.Fence, race Race) effect.List {
	// The node was just fenced, and the record of that will end the DC's wait.
	if x.Action != "on" && slices.ContainsFunc(m.unrecorded, func(s success) bool { return s.node == x.Target && !s.isOverdue(f) }) {
		return nil
	}
	givenUp := x.Action != "on" && fenceloop.IsGivenUp(f.CIB, x.Target)
	if givenUp && m.anyPending(func(e fence.Event) bool { return e.Target == x.Target && e.Action != "on" }) {
		return nil
	}
	m.stopAwaiting(x.Target)
	if m.isUnderWay(f, x) { // its outcome ends the DC's wait
		m.awaited = append(m.awaited, x)
		return nil
	}
	r := m.newRequest(f, x, dcClient)
	if x.Action == "on" {
		m.requests[r.ID] = request{unfencing: &x}
	}
	r.Ring, r.Delay, r.ReportedOff = f.View.Ring, m.delay(f, x, race), race.ReportedOff
	if givenUp { // like an operator's request, it must outlast the next restart of the daemon
		r.Ring = member.RingID{}
	}
	m.sentWithoutQuorum = !f.CIBHasQuorum()
	return effect.List{multicastRequest(r)}
}

// isUnderWay reports whether a request of the DC would only repeat a fencing: at the device, or, if
// the DC has made the same request in this membership, in the history.
func (m *Machine) isUnderWay(f cluster.Facts, x control.Fence) bool {
	return m.cfg.Fencer.WouldRepeat(x.Target, x.Action) || m.anyPending(func(e fence.Event) bool {
		return e.Target == x.Target && e.Action == x.Action && e.Origin == f.Self && e.Client == dcClient &&
			m.requests[e.ID].ring == f.View.Ring.Seq
	})
}

func (m *Machine) stopAwaiting(target string) {
	m.awaited = slices.DeleteFunc(m.awaited, func(x control.Fence) bool { return x.Target == target })
}

// RequestForClient sends a client's request, which is answered when the fencing has ended.
func (m *Machine) RequestForClient(f cluster.Facts, x control.Fence, client uint64) effect.List {
	r := m.newRequest(f, x, cmp.Or(x.Client, "operator"))
	r.Foreign, r.Only = f.CheckNode(x.Target) != nil, x.Devices
	m.update(r.ID, func(record *request) { record.client = client })
	return effect.List{multicastRequest(r)}
}

// CheckHost accepts a node of the cluster, or a host that cannot be taken for one. Devices ignore the
// case of names, so another spelling would switch a node off without the cluster knowing which.
func CheckHost(f cluster.Facts, name string) error {
	if f.CheckNode(name) == nil {
		return nil
	}
	if !agent.IsPlainWord(name) {
		return ops.Problemf(ops.Invalid, "invalid host name %q", name)
	}
	for _, n := range slices.Concat(f.CIB.Path("configuration", "nodes").Kids(), f.CIB.Child("status").Kids()) {
		if strings.EqualFold(n.Get("uname"), name) {
			return ops.Problemf(ops.Invalid, "%s differs from the node %s only in case; use the node's name", name, n.Get("uname"))
		}
	}
	return nil
}

func (m *Machine) newRequest(f cluster.Facts, x control.Fence, client string) fence.Request {
	m.sent++
	r := fence.Ask(fence.Request{ID: fmt.Sprintf("%s.%s.%d", f.Self, m.cfg.UUID, m.sent), Target: x.Target, Action: x.Action, Origin: f.Self,
		Client: client, Timeout: x.Timeout, Delay: x.Delay, Wall: f.Unix(), AwaitDevice: f.Synced && f.Caps.AwaitDevice}, f.CIB, f.View.Members)
	r.OutlivesOrigin = x.Target == f.Name && f.Synced && f.Caps.OwnFencing
	// With resources left running, the SBD watcher runs on, and Disarmed covers the watchdog.
	if n, ok := f.Conf.ByName(x.Target); ok && !f.Caps.OwnQuorum && !r.Disarmed {
		r.Unguarded = f.IsDown(n.ID) && !f.View.Has(n.ID)
	}
	return r
}

func multicastRequest(r fence.Request) effect.Effect {
	return effect.Multicast{Message: message.Message{Fence: &r}}
}

// delay decides fencing races between partitions. A node that is off does not race. Of two nodes, the
// one with the lower ID wins, unless it is being drained or unplugged, or the operator's delays decide.
func (m *Machine) delay(f cluster.Facts, x control.Fence, race Race) time.Duration {
	target, isClusterNode := f.Conf.ByName(x.Target)
	q := &f.Conf.Quorum
	switch {
	case !isClusterNode || f.View.Has(target.ID):
	case race.ReportedOff != nil:
		return -1
	case fenceloop.IsGivenUp(f.CIB, x.Target): // it must lose
		return 0
	case !q.TwoNode || q.PairFenceDelay <= 0 || x.Delay != 0:
	case option.PriorityFencingDelay.Get(cib.Options(f.CIB, f.Wall)) > 0 && !x.EqualPriorities:
	case m.cfg.Fencer.HasDelays():
	case target.ID < f.Self:
		return race.PairDelay
	case (race.Unplugged || isDraining(f, f.Self)) && !isDraining(f, target.ID):
		// The peer keeps its delay, so the two never fire together, even if both have lost their
		// carrier or they disagree about the standby.
		return 2 * race.PairDelay
	}
	return x.Delay
}

// isDraining reports whether a node is in standby, or is shutting down.
func isDraining(f cluster.Facts, id member.NodeID) bool {
	if since, _ := f.Attribute(f.NameOf(id), "shutdown"); since != "" && since != "0" {
		return true
	}
	node := f.CIB.Path("configuration", "nodes").ChildID("node", id.String())
	return node != nil && agent.IsTrue(resolve.New(f.CIB, f.Wall).NodeAttributes(node)["standby"])
}

// Delivered handles the request of any member.
func (m *Machine) Delivered(f cluster.Facts, r fence.Request) (out effect.List) {
	origin := f.NameOf(r.Origin)
	switch ofDC := !r.Ring.IsZero(); {
	case ofDC && r.Ring != f.View.Ring:
		return effect.List{effect.NewLog(effect.Info, "ignoring a fencing request from an earlier membership", "from", origin, "target", r.Target)}
	case ofDC && r.Action != "on" && slices.ContainsFunc(m.unrecorded, func(s success) bool { return s.node == r.Target && s.ring == f.View.Ring }):
		return nil // it was sent before the DC knew of that success
	}
	out.Add(effect.NewEvent(effect.Info, "fence", fmt.Sprintf("fencing (%s) of %s requested by %s", r.Action, r.Target, origin),
		"target", r.Target, "action", r.Action, "origin", origin))
	if r.Action != "on" {
		m.update(r.ID, func(record *request) { record.ring = f.View.Ring.Seq })
		out.Add(effect.FencingBegan{Target: r.Target})
	}
	if !f.Synced {
		m.deferred = append(m.deferred, r)
		return out
	}
	return append(out, effect.Fence{In: r})
}

// Install begins a membership. This node's requests that were deferred in the last one are sent again.
func (m *Machine) Install(f cluster.Facts, x ring.Install) (out effect.List) {
	m.history.joined = m.history.joined || len(x.Joined) > 0
	m.noteJoins(f, x)
	m.awaited = nil // the DC plans again
	m.unrecorded = slices.DeleteFunc(m.unrecorded, func(s success) bool {
		return s.isOverdue(f) || !x.View.Has(s.recorder) || slices.Contains(x.Left, s.recorder)
	})
	for id := range m.requests { //order: each record by itself
		if !m.anyPending(func(e fence.Event) bool { return e.ID == id }) { // some end without an outcome
			m.update(id, func(r *request) { r.ring = 0 })
		}
	}
	for _, r := range m.deferred {
		if r.Origin == f.Self {
			r.Members, r.AwaitDevice, r.OutlivesOrigin = f.View.Members, false, false // the members' versions are not known yet
			out.Add(multicastRequest(r))
		}
	}
	m.deferred = nil
	return out
}

// Synced passes the members' uptimes and the deferred requests to the fencer.
func (m *Machine) Synced(f cluster.Facts, x replica.InSync) (out effect.List) {
	m.noteSynced(f, x)
	var synced fence.Synced
	for _, id := range x.View.Members {
		synced.Peers = append(synced.Peers, fence.Peer{ID: id, Uptime: time.Duration(x.Heads[id].Uptime) * time.Millisecond})
	}
	out.Add(effect.Fence{In: synced})
	out.Add(VerifyPower(f)...)
	for _, r := range m.deferred {
		out.Add(effect.Fence{In: r})
	}
	m.deferred = nil
	return out
}

// UpdateRegistrations reports whether a change of the CIB has changed the devices that were registered
// with stonith_admin.
func (m *Machine) UpdateRegistrations(x replica.Changed) bool {
	if x.Update != nil && len(x.Update.Edits) == 0 { // the search would visit the state of every node
		return false
	}
	old := m.registrations
	m.registrations = cib.Registered(x.New)
	return m.registrations != old
}

// VerifyPower has the devices asked about the running nodes, if their evidence could save time.
func VerifyPower(f cluster.Facts) effect.List {
	if !f.Synced {
		return nil
	}
	return effect.List{effect.Fence{In: fence.VerifyPower{Ring: f.View.Ring, Enabled: f.Tolerance > 0}}}
}

// IsBeingFenced reports whether the members have agreed to fence a node, or have fenced one that is still a
// member. If it had left before, what answers now has booted since, and deserves the stall tolerance.
func (m *Machine) IsBeingFenced(f cluster.Facts, node string) bool {
	n, _ := f.Conf.ByName(node)
	in, fenced := m.fencedIn[node]
	return fenced && in == f.View.Ring.Seq && f.View.Has(n.ID) ||
		m.anyPending(func(e fence.Event) bool { return e.Target == node && e.Action != "on" })
}

func (m *Machine) anyPending(match func(fence.Event) bool) bool {
	return slices.ContainsFunc(m.cfg.Fencer.History(), func(e fence.Event) bool { return e.State == "pending" && match(e) })
}
