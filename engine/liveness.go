package engine

import (
	"time"

	"mainstay/control"
	"mainstay/engine/internal/fencing"
	"mainstay/engine/internal/peers"
	"mainstay/fence"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/quorum"
	"mainstay/replica"
	"mainstay/ring"
	"mainstay/takeover"
)

// The inputs and effects of suspicion.
type (
	// Suspect says that a node has missed its heartbeats. Cleared, Silence or Unreachable follows.
	// It is repeated when HostUp changes.
	Suspect struct {
		Node   member.NodeID
		For    time.Duration // since it was heard last
		HostUp bool          // its host answers that the daemon is not running
	}
	// Cleared says that a suspect was heard again in time.
	Cleared struct{ Node member.NodeID }
	// ToleranceChanged sets the stall tolerance in force: the shortest that any peer has.
	ToleranceChanged struct{ Tolerance time.Duration }
	// Excluded says whether the peers refuse this node because of another boot with its node ID.
	Excluded struct{ Is bool }

	// Fenced tells the links that a node has been fenced.
	Fenced struct{ Node member.NodeID }
	// GiveUp asks the links to report Silence for a suspect at once.
	GiveUp struct{ Node member.NodeID }
	// Query is a Run of a fence agent that yields to other uses of the device; see fence.Query.
	Query Run
)

func (Suspect) input()          {}
func (Cleared) input()          {}
func (ToleranceChanged) input() {}
func (Query) effect()           {}
func (Excluded) input()         {}
func (Fenced) effect()          {}
func (GiveUp) effect()          {}

// Absence describes a member that does not respond, or a node that was lost.
type Absence struct {
	Node   string
	Since  time.Time     // the last contact
	Lag    time.Duration // if the last contact is not known: how much earlier than Since it may have been
	HostUp bool          // its host has answered that the daemon is not running
}

// StallTolerance is how long this node waits for a silent peer, beyond the ring's own timeouts.
// It is 0 where there is no suspicion phase: with the silence key, while a peer runs an older
// release, and on an installed Corosync, which does the waiting itself.
func (e *Engine) StallTolerance() time.Duration {
	if !e.replica.Capabilities().Suspicion {
		return 0
	}
	return e.peers.Tolerance()
}

// livenessIn routes what the links report about peers.
func (e *Engine) livenessIn(in Input) {
	e.excuseMonitors() // before the suspicion ends
	switch in := in.(type) {
	case Overdue:
		e.prepareForLoss(in.Node)
		e.takeoverIn(takeover.Overdue{Node: e.nameOf(in.Node), For: e.cfg.Conf.Totem.SuspicionMargin()})
	case Suspect:
		f := e.facts()
		e.apply(e.peers.MarkSuspect(f, in.Node, in.For, in.HostUp, e.fencing.IsBeingFenced(f, f.NameOf(in.Node))))
	case Cleared:
		e.apply(e.peers.ClearSuspicion(e.facts(), in.Node))
	case Silence:
		if !in.Heard { // otherwise this node may be the one that was gone
			e.apply(e.peers.MarkGivenUp(e.facts(), in.Node, in.For))
		}
		e.loops.NoteSilence(e.facts(), in.Node)
		e.ringIn(ring.Silence{Node: in.Node})
	case Heard:
		e.peers.MarkReachable(in.Node)
		e.apply(e.loops.NoteHeard(e.facts(), in.Node))
	case Unreachable:
		e.apply(e.peers.MarkDaemonDown(e.facts(), in.Node))
		e.ringIn(ring.Unreachable{Node: in.Node})
	case Excluded:
		e.controlIn(control.Excluded(in))
		e.quorumIn(quorum.Excluded(in))
		e.apply(e.shutdown.Resume(e.facts(), e.isAdmitted()))
	case ToleranceChanged:
		e.peers.SetTolerance(in.Tolerance)
		e.published.outdated = true
		e.configureRing()
		e.apply(e.selfFence.UpdateReport(e.facts()))
		e.apply(fencing.VerifyPower(e.facts()))
	}
}

// paused routes a stall of this process.
func (e *Engine) paused(in Paused) {
	e.note(Warning, "the daemon stalled", "paused_ms", in.For.Milliseconds())
	e.selfFence.Resumed(e.now.Mono)
	e.measures.Pauses.Add(in.For)
	e.published.outdated = true
	e.peers.Paused(e.facts(), in.For)
	e.ringIn(ring.Paused(in))
}

// prepareForLoss preloads the fence agent for a silent member and plans for its loss in advance.
func (e *Engine) prepareForLoss(id member.NodeID) {
	f := e.facts()
	if !f.View.Has(id) || !f.Synced || !f.CIBHasQuorum() {
		return
	}
	next := e.replica.Without(id)
	likely := fence.Ask(fence.Request{Target: f.NameOf(id), Wall: f.Unix()}, f.CIB, next.Members)
	e.fenceIn(fence.Prepare{Likely: likely, For: max(f.Conf.Totem.Token, f.Tolerance) + settledAfter})
	if next.Coordinator == f.Self {
		e.emit(Foresee{next, f.Wall})
	}
}

// Plan makes the forecast. Any goroutine may call it.
func (f Foresee) Plan() Forecast { return Forecast(control.Foresee(f.view.CIB(), f.now)) }

// configureRing gives the ring the present configuration and the tolerance in force.
func (e *Engine) configureRing() {
	c := ringConfig(e.cfg)
	c.Tolerance = e.StallTolerance()
	e.ringIn(ring.Configure{Config: c})
}

// planningDelay is how long the DC waits before it plans in a new membership.
func (e *Engine) planningDelay() time.Duration {
	f := e.facts()
	return max(e.peers.PlanningDelay(f), e.selfFence.PlanningDelay(f))
}

// reviewPlanningDelay lets the DC plan if there is nothing more to wait for.
func (e *Engine) reviewPlanningDelay() {
	if e.planningDelay() == 0 {
		e.controlIn(control.Deaf{})
	}
}

func absences(list []peers.Absence) (out []Absence) {
	for _, a := range list {
		out = append(out, Absence(a))
	}
	return out
}

// excuseMonitors tells the executor if an agent is waiting for a suspect member, or for a fencing race.
func (e *Engine) excuseMonitors() {
	agentWaits := anyClient(e.clients, func(c waitingClient) bool { return c.agentEdit })
	if !agentWaits || len(e.peers.Suspects(e.view)) == 0 && !e.replica.IsRacing() {
		return
	}
	limit := e.StallTolerance()
	if e.cfg.Conf.Quorum.TwoNode { // with a watchdog, the race lasts until the reset
		limit += max(replica.RaceLimit, e.selfFence.LongestRace())
	}
	e.lrmIn(lrm.Stalled{Tolerance: limit})
}
