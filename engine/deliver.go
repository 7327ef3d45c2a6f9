package engine

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/control"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/quorum"
	"mainstay/replica"
	"mainstay/takeover"
)

// deliver handles one agreed message; all members of the view do so in the same order.
func (e *Engine) deliver(from member.NodeID, payload []byte) {
	if len(payload) > 0 && payload[0] == message.External {
		e.emit(Message{from, payload[1:]})
		return
	}
	m, err := e.cfg.Shared.decode(payload)
	if err != nil {
		e.note(Error, "cannot decode a cluster message", "from", e.nameOf(from), "error", err)
		return
	}
	if from != e.cfg.Self {
		e.sender.Observe(e.now.Mono, &m)
	}
	e.selfFence.Receive(e.facts(), from, &m)
	e.dispatch(from, &m)
}

// dispatch passes a message to the state machine that handles its kind.
func (e *Engine) dispatch(from member.NodeID, m *message.Message) {
	switch {
	case m.Votes != nil:
		e.quorumIn(quorum.Heard{Peer: *m.Votes})
		e.dirty = true // its node list may be another
	case m.Head != nil:
		e.replicaIn(replica.HeadFrom{From: from, Head: *m.Head})
	case m.Part != nil:
		e.replicaIn(replica.PartFrom{From: from, Part: *m.Part})
	case m.Persisted != nil:
		e.replicaIn(replica.PersistedFrom{From: from, Persisted: *m.Persisted})
	case m.Update != nil:
		e.replicaIn(replica.UpdateFrom{From: from, Update: *m.Update})
	case m.Attrs != nil:
		e.attributesShared(*m.Attrs)
	case m.Order != nil:
		e.order(from, *m.Order)
	case m.Fence != nil:
		e.fenceAsked(*m.Fence)
	case m.Attempted != nil:
		e.fenceIn(*m.Attempted)
	case m.Expired != nil:
		e.fenceIn(*m.Expired)
	case m.Confirm != nil:
		e.confirmOff(*m.Confirm)
	case m.Withdraw != nil:
		e.fenceIn(*m.Withdraw)
		e.withdrawn(*m.Withdraw)
		e.measures.withdraw(e.fence.History())
	case m.Forget != nil:
		e.fenceIn(*m.Forget)
	case m.Holds != nil:
		e.fenceIn(*m.Holds)
	case m.Power != nil:
		e.fenceIn(*m.Power)
	case m.Remember != nil:
		e.fenceIn(*m.Remember)
	case m.Cleanup != nil:
		e.clean(from, *m.Cleanup)
	case m.Goodbye != nil:
		e.goodbye(from, *m.Goodbye)
	case m.Farewell != nil:
		e.farewell(from, *m.Farewell)
	case m.Config != nil:
		e.newConfig(from, *m.Config)
	case m.Key != nil:
		e.emit(NewKey{m.Key.Key})
		e.replyOwn(from, m.Key.Seq, nil)
	case m.Ballot != nil:
		e.ballot(*m.Ballot)
	case m.Loop != nil:
		e.restless(from, m.Loop.Plan)
	case m.Off != nil:
		e.apply(e.peers.ReportedOff(e.facts(), from, *m.Off))
	case m.Fragment != nil:
		e.receiveFragment(from, *m.Fragment)
	case m.Superseded != nil:
		e.lostNews(*m.Superseded)
	default:
		e.note(Warning, "ignoring a message of a type unknown to this version", "from", e.nameOf(from))
	}
}

// replyOwn answers the request that a message of this node was sent for.
func (e *Engine) replyOwn(from member.NodeID, request uint64, err error) {
	if from == e.cfg.Self && request != 0 {
		e.emit(Reply{ID: request, Err: err})
	}
}

// newConfig takes over a configuration file, unless a member was lost while it waited to be
// sent: the operator meant it for all, and the sender may be alone by now.
func (e *Engine) newConfig(from member.NodeID, c message.Config) {
	if lost := slices.DeleteFunc(slices.Clone(c.For), e.view.Has); len(lost) > 0 {
		e.replyOwn(from, c.Seq, &ops.Problem{Kind: ops.Unavailable, Msg: "the configuration file was not changed: the cluster lost contact with " + e.facts().Names(lost) + " during the update",
			Remedy: "check the cluster status and try again"})
		return
	}
	e.emit(NewConfig{c.Text})
	e.replyOwn(from, c.Seq, nil)
}

// requestFence asks all members to fence a node; reply is the client's request, 0 for none.
// The coordinator does not have a switch pressed again that was pressed just now: that it
// was is on its way, and ends the wait for it.
func (e *Engine) requestFence(x control.Fence, reply uint64) {
	if reply == 0 && x.Action != "on" && slices.ContainsFunc(e.cutOff, func(c cutOff) bool { return c.node == x.Target && !c.old(e.now) }) {
		return
	}
	e.nextID++
	id := fmt.Sprintf("%s.%s.%d", e.cfg.Self, e.cfg.UUID, e.nextID)
	client := "coordinator"
	if reply != 0 {
		e.fencing[id] = reply
		client = cmp.Or(x.Client, "operator")
	}
	if x.Action == "on" && reply == 0 {
		e.unfencing[id] = x
	}
	r := fence.Ask(fence.Request{ID: id, Target: x.Target, Action: x.Action, Origin: e.cfg.Self,
		Client: client, Timeout: x.Timeout, Delay: x.Delay, Wall: e.wall(), AwaitDevice: e.replica.Synced() && e.replica.Capabilities().AwaitDevice}, e.replica.Root(), e.view.Members)
	r.OutlivesOrigin = x.Target == e.name && e.replica.Synced() && e.replica.Capabilities().OwnFencing
	if reply == 0 {
		r.Ring, e.askedBare = e.view.Ring, !e.facts().CIBHasQuorum()
		r.Delay, r.ReportedOff = e.fencingDelay(x.Target, x.Delay), e.peers.DevicesReportingOff(e.facts(), x.Target)
	}
	e.multicast(message.Message{Fence: &r})
}

// fenceAsked takes a request to fence, on all members at the same place of the
// order. Members may decide on it only with the same configuration: before the
// view is synced it waits.
func (e *Engine) fenceAsked(r fence.Request) {
	if !r.Ring.IsZero() && r.Ring != e.view.Ring {
		e.note(Info, "ignoring a fencing request from an earlier membership", "from", e.nameOf(r.Origin), "target", r.Target)
		return
	}
	if !r.Ring.IsZero() && r.Action != "on" && slices.ContainsFunc(e.cutOff, func(c cutOff) bool { return c.node == r.Target && c.ring == e.view.Ring }) {
		return // it crossed the news that this is done
	}
	e.event("fence", fmt.Sprintf("fencing (%s) of %s requested by %s", r.Action, r.Target, e.nameOf(r.Origin)),
		"target", r.Target, "action", r.Action, "origin", e.nameOf(r.Origin))
	if r.Action != "on" {
		e.asked[r.ID] = e.view.Ring.Seq
		e.measures.ask(e.now, r.Target)
	}
	if !e.replica.Synced() {
		e.held = append(e.held, r)
		return
	}
	e.fenceIn(r)
}

// heldFencing ends what waited in the view before: who asked asks again.
func (e *Engine) heldFencing() {
	past := e.fence.History()
	maps.DeleteFunc(e.asked, func(id string, _ uint64) bool { // some end without an outcome
		return !slices.ContainsFunc(past, func(x fence.Event) bool { return x.ID == id && x.State == "pending" })
	})
	held := e.held
	e.held = nil
	for _, r := range held {
		if r.Origin == e.cfg.Self {
			r.Members, r.AwaitDevice, r.OutlivesOrigin = e.view.Members, false, false // their versions are not known yet
			e.multicast(message.Message{Fence: &r})
		}
	}
}

// fenced handles the end of a fencing, which all members learn at the same place of the order.
func (e *Engine) fenced(x fence.Outcome) {
	e.dirty = true
	e.measures.fenced(e.now, x)
	e.fencingOver(x)
	if u, ok := e.unfencing[x.ID]; ok {
		delete(e.unfencing, x.ID)
		if x.OK {
			e.unfenced(u)
		}
	}
	switch {
	case x.OK && x.Restarted:
		e.off(x.Target, x.Origin, beforeAnyRing)
	case x.OK && x.Action != "on":
		e.off(x.Target, x.Origin, cmp.Or(e.asked[x.ID], e.view.Ring.Seq))
	case !x.Rejoined: // otherwise no transition waits for it
		e.controlIn(control.Fenced{Target: x.Target, Action: x.Action, OK: x.OK, Reason: x.Reason})
	}
	// A daemon that has not seen the request may have started after the fencing.
	if _, seen := e.asked[x.ID]; seen && x.OK && x.Target == e.name && !x.Restarted {
		defer e.reactToFencing()
	}
	delete(e.asked, x.ID)
	if id, ok := e.fencing[x.ID]; ok {
		delete(e.fencing, x.ID)
		var err error
		if !x.OK {
			err = fmt.Errorf("fencing of %s failed: %s", x.Target, x.Reason)
		}
		e.emit(Reply{ID: id, Err: err, Body: e.shownFencing(x.ID)})
	}
}

// confirmOff applies an operator's confirmation that a node is off.
func (e *Engine) confirmOff(c fence.Confirm) {
	e.fenceIn(c)
	if !e.facts().IsMember(c.Target) {
		e.off(c.Target, 0, e.view.Ring.Seq)
	}
}

// withdrawn answers the clients whose request ended without an outcome.
func (e *Engine) withdrawn(w fence.Withdraw) {
	for _, id := range slices.Sorted(maps.Keys(e.fencing)) {
		if id != w.ID && (w.ID != "" || w.Origin != e.cfg.Self) {
			continue
		}
		shown := e.shownFencing(id)
		shown.Done, shown.OK, shown.Output, shown.Ended = true, w.Met, w.Reason, time.Unix(w.Wall, 0)
		r := Reply{ID: e.fencing[id], Body: shown}
		if !w.Met {
			r.Err = fmt.Errorf("fencing was cancelled: %s", w.Reason)
		}
		delete(e.fencing, id)
		e.emit(r)
	}
}

// unfenced notes on a node that it was switched on, by which devices with which
// parameters: the scheduler asks for it again when those change.
func (e *Engine) unfenced(x control.Fence) {
	u := replica.Update{}
	for _, a := range [][2]string{{"#node-unfenced", strconv.FormatInt(e.wall(), 10)}, {"#digests-all", x.Digests}, {"#digests-secure", x.Secure}} {
		u.Attributes = append(u.Attributes, replica.Attribute{Node: x.Target, Name: a[0], Value: a[1]})
	}
	e.submit(u)
}

// cutOff is a node that is known to be off, and who is to say so in the CIB.
type cutOff struct {
	node string
	by   member.NodeID
	ring member.RingID // the view in which all members learned it
	at   time.Duration
}

// old tells that the word did not come: it may have been lost with a view. Then the node
// is fenced once more.
func (c cutOff) old(now Time) bool { return now.Mono-c.at > 5*time.Second }

// off says in the CIB that a node is known to run nothing. One member does so for
// all, since a member that joined meanwhile does not know of the request: who
// asked for it, or the coordinator. asked is the ring in which it was asked for.
func (e *Engine) off(node string, origin member.NodeID, asked uint64) {
	if origin == 0 {
		origin = e.replica.Coordinator()
	}
	if e.nameOf(origin) == node {
		// A node that requested its own fencing is dead by now, and the next DC would fence it
		// again. Every member records the result instead; a repeated record changes nothing.
		origin = e.cfg.Self
	}
	e.fencedIn[node] = asked
	if n, ok := e.cfg.Conf.ByName(node); ok && !e.view.Has(n.ID) {
		e.emit(Fenced{n.ID})
	}
	e.takeoverIn(takeover.Fenced{})
	e.cutOff = append(e.cutOff, cutOff{node, origin, e.view.Ring, e.now.Mono})
	if origin == e.cfg.Self {
		e.remoteOff(node)
		e.submit(replica.Update{Gone: []string{node}, Asked: asked})
	}
}

// isBeingFenced tells whether the members have agreed to fence one of them. Its silence is then
// expected, and the result of the fencing cannot be delivered until it is out of the membership.
func (e *Engine) isBeingFenced(name string) bool {
	in, fenced := e.fencedIn[name]
	return fenced && in == e.view.Ring.Seq || slices.ContainsFunc(e.fence.History(), func(x fence.Event) bool {
		return x.Target == name && x.Action != "on" && x.State == "pending"
	})
}

// fencingDelay is the delay of the DC's request to fence a node, given the scheduler's. Delays
// decide races between partitions, and a node that is off does not race.
func (e *Engine) fencingDelay(target string, planned time.Duration) time.Duration {
	n, ok := e.cfg.Conf.ByName(target)
	if !ok || e.view.Has(n.ID) {
		return planned
	}
	if e.peers.DevicesReportingOff(e.facts(), target) != nil {
		return -1
	}
	if q := e.cfg.Conf.Quorum; q.TwoNode && q.PairFenceDelay > 0 && n.ID < e.cfg.Self && planned == 0 && !e.delaysConfigured() {
		return e.selfFence.LimitRaceDelay(e.facts(), q.PairFenceDelay)
	}
	return planned
}

// delaysConfigured tells whether the operator has chosen how fencing races are decided.
func (e *Engine) delaysConfigured() bool {
	priority := option.PriorityFencingDelay.Get(cib.Options(e.replica.Root(), e.now.Wall))
	return priority > 0 || e.fence.HasDelays()
}
