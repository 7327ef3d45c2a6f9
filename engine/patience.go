package engine

import (
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/control"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/ring"
)

// restartTime is how long a daemon that has ended may take to be back, while its machine
// answers. Its services run on meanwhile, so the wait costs no outage, and fencing would.
const restartTime = 3 * time.Second

// patience is how long the coordinator of this view waits before it plans, because a member
// that was lost may be back at once: its daemon is started again, or it can still be heard.
// When views change in quick succession (a machine came back just when others gave it up),
// a node that is left out for a moment must not be fenced for it, nor fence itself for want
// of quorum.
func (e *Engine) patience() time.Duration {
	if d := e.undecided(); d != 0 || !e.votes.Quorate && !e.panics() {
		return max(d, e.extensionLeft())
	}
	wait := e.extensionLeft()
	for _, n := range e.cfg.Conf.Nodes {
		d := e.restarts[n.ID] - e.now.Mono
		if e.audible[n.ID] && !e.isSuspect(n.ID) {
			d = e.cfg.Conf.Totem.Token
		}
		if d > wait && (e.lost(n.ID) || !e.votes.Quorate && !e.view.Has(n.ID)) {
			wait = d
		}
	}
	return wait
}

// panics tells whether a partition that loses quorum is to fence its own nodes.
func (e *Engine) panics() bool {
	return option.NoQuorumPolicy.Get(cib.Options(e.replica.Root(), e.now.Wall)) == "fence"
}

// lost tells whether a node is missing from the view without having left in order.
func (e *Engine) lost(id member.NodeID) bool {
	return !e.view.Has(id) &&
		e.replica.Root().Child("status").ChildID("node_state", id.String()).Get("expected") == "member"
}

// paused notes that this process did not run for a while.
func (e *Engine) paused(in Paused) {
	e.note(Warning, "the daemon stalled", "paused_ms", in.For.Milliseconds())
	e.lease.resumed = e.now.Mono
	e.measures.Pauses.Add(in.For)
	e.dirty = true
	e.noteStall(in.For)
	e.ringIn(ring.Paused(in))
}

// overdue has the fencing of a silent member prepared and the plan for its loss made, so that
// little is left to do if it is lost.
func (e *Engine) overdue(id member.NodeID) {
	if !e.view.Has(id) || !e.replica.Synced() || !e.mayAct() {
		return
	}
	next := e.replica.Without(id)
	likely := fence.Ask(fence.Request{Target: e.nameOf(id), Wall: e.wall()}, e.replica.Root(), next.Members)
	e.fenceIn(fence.Prepare{Likely: likely, For: max(e.cfg.Conf.Totem.Token, e.StallTolerance()) + settledAfter, ReadMetadata: e.StallTolerance() > 0})
	if next.Coordinator == e.cfg.Self {
		e.emit(Foresee{next, e.now.Wall})
	}
}

// Plan makes the forecast. Any goroutine may call it.
func (f Foresee) Plan() Forecast { return Forecast(control.Foresee(f.view.CIB(), f.now)) }

// hears notes that a node is heard, for the first time or again.
func (e *Engine) hears(id member.NodeID) {
	e.audible[id] = true
	delete(e.restarts, id)
	delete(e.suspicion.off, id)
	delete(e.measures.silent, id)
}

// refused notes that a node's machine answers, and its daemon does not. Another member may
// have noticed first, so that the coordinator is waiting already.
func (e *Engine) refused(id member.NodeID) {
	left := restartTime
	if s, ok := e.suspicion.suspects[id]; ok { // it has had the stall tolerance already
		left = max(s.lastHeard+restartTime-e.now.Mono, 0)
	}
	e.restarts[id] = e.now.Mono + left
	if e.lost(id) {
		e.controlIn(control.Restarting{For: left})
	}
	e.deaf(id, e.now.Mono)
}

// deaf notes that a node is not heard any more, and when it was for the last time.
func (e *Engine) deaf(id member.NodeID, last time.Duration) {
	e.audible[id] = false
	e.endSuspicion(id, true)
	e.measures.silence(id, last)
	e.settled()
}
