package control

import (
	"maps"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/graph"
	"mainstay/status"
)

// maxShutdownDelay is how long a start may keep a node from leaving. That leaves most of the 20 minutes
// after which a draining node gives up and is fenced.
const maxShutdownDelay = 5 * time.Minute

// join is the start of a clone instance, which may need its running peers.
type join struct {
	start    *graph.Action
	yieldsAt time.Duration // when it no longer delays stops; 0 unless a node is leaving
}

// limitDelay starts or cancels the time for which the join may delay a shutdown.
func (j *join) limitDelay(cluster *status.Cluster, now time.Duration) {
	switch {
	case !slices.ContainsFunc(cluster.Nodes, func(n status.Node) bool { return n.Online && n.Shutdown }):
		j.yieldsAt = 0
	case j.yieldsAt == 0:
		j.yieldsAt = now + maxShutdownDelay
	}
}

// peerStops decides which stops wait because another instance of their clone is starting. That one may be
// joining them, and would otherwise go on with older data. Pacemaker waits in every case; here a stop
// waits only if nothing urgent depends on it.
type peerStops struct {
	root    *cib.Elem
	now     Time
	cluster *status.Cluster
}

// findHeld returns the primitives that must not stop yet: those of the joins, and the postponed ones, which
// would only be down for longer. The instances of a clone wait together, because notifications announce
// all their stops at once.
func (p peerStops) findHeld(joins []*join, postponed []string, plan *graph.Graph) map[string]bool {
	held := map[string]bool{}
	if !p.cluster.Quorate { // another partition may be about to take the resources over
		return held
	}
	isRecovery := p.findRecoveries()
	healthy := slices.DeleteFunc(slices.Clone(plan.Actions), func(a *graph.Action) bool {
		return !isStop(a) || isRecovery(a) || p.startedWhileLeaving(a)
	})
	if len(healthy) == 0 {
		return held
	}
	isUrgent := p.findUrgency(isRecovery)
	for _, j := range joins {
		if j.yieldsAt != 0 && p.now.Mono >= j.yieldsAt {
			continue
		}
		followsJoin := findFollowers(plan, func(a *graph.Action) bool {
			return changesState(a) && operationOf(a) == operationOf(j.start)
		})
		clone := primitiveID(j.start.Rsc.ID)
		for _, id := range append([]string{clone}, postponed...) {
			stopsIt := func(a *graph.Action) bool {
				return primitiveID(a.Rsc.ID) == id && (id != clone || a.Node != j.start.Node)
			}
			if held[id] || !slices.ContainsFunc(healthy, stopsIt) {
				continue
			}
			delayed := deferral{stops: map[string]bool{id: true}}.findDelayed(plan)
			delaysUrgent := func(a *graph.Action) bool { return delayed[a.ID] && !followsJoin[a.ID] && isUrgent(a, id) }
			if !slices.ContainsFunc(plan.Actions, delaysUrgent) {
				held[id] = true
			}
		}
	}
	return held
}

// findUrgency returns a test for the actions that must not wait for a held primitive: those of a failover,
// of another resource's recovery, and those that release what another site may take over.
func (p peerStops) findUrgency(isRecovery func(*graph.Action) bool) func(a *graph.Action, held string) bool {
	lacksTicket := p.findLostTickets()
	return func(a *graph.Action, held string) bool {
		switch {
		case a.Kind != graph.Resource || a.Rsc == nil:
			return a.Kind != graph.Pseudo && a.Task != "do_shutdown"
		case a.Task == "stop" || a.Task == "demote":
			id := primitiveID(a.Rsc.ID)
			return lacksTicket(id) || isRecovery(a) && id != held
		}
		// One more clone instance is not worth the last peer of those that start.
		return a.Task != "monitor" && a.Task != "notify" && !startsCloneInstance(a)
	}
}

func describeHeldStops(held map[string]bool, awaited []awaitedOperation) string {
	starts := map[string]bool{}
	for _, op := range awaited {
		if op.join != nil {
			starts[op.action.Rsc.ID+" on "+op.action.Node] = true
		}
	}
	list := func(set map[string]bool) string { return strings.Join(slices.Sorted(maps.Keys(set)), ", ") }
	return "stopping " + list(held) + " waits for the start of " + list(starts)
}

func isStop(a *graph.Action) bool {
	return a.Kind == graph.Resource && a.Rsc != nil && a.Task == "stop"
}

func startsCloneInstance(a *graph.Action) bool {
	return a.Task == "start" && a.Attr("CRM_meta_clone") != ""
}

// startedWhileLeaving reports whether a stop concerns an instance that was still starting when its node was
// asked to shut down. It has not served, and members that wait for each other must be able to leave.
func (p peerStops) startedWhileLeaving(stop *graph.Action) bool {
	requested := atoi(transient(p.root, stop.Node, "shutdown"))
	last := lastOperation(p.root, operationOf(stop))
	return requested != 0 && last.Get("operation") == "start" &&
		(pending(last) || atoi(last.Get("last-rc-change")) >= requested)
}

// findRecoveries returns a test for stops and demotions that a failure has caused.
func (p peerStops) findRecoveries() func(stop *graph.Action) bool {
	type instance struct{ primitive, node string }
	failed, evacuated := map[instance]bool{}, map[string]bool{}
	p.cluster.Each(func(r *status.Resource) {
		for _, place := range r.Places {
			if r.Failed {
				failed[instance{primitiveID(r.ID), place.Node}] = true
			}
		}
	})
	for _, n := range p.cluster.Nodes {
		evacuated[n.Name] = n.StandbyOnFail
	}
	return func(stop *graph.Action) bool {
		return evacuated[stop.Node] || failed[instance{primitiveID(stop.Rsc.ID), stop.Node}]
	}
}

// findLostTickets returns a test for primitives that need a ticket which this site does not hold.
func (p peerStops) findLostTickets() func(id string) bool {
	config, lacking := resolve.New(p.root, p.now.Wall), map[string]bool{}
	for _, d := range config.TicketDependencies() {
		isHeld := func(t status.Ticket) bool { return t.ID == d.Ticket && t.Granted && !t.Standby }
		if !slices.ContainsFunc(p.cluster.Tickets, isHeld) {
			lacking[d.Resource] = true
		}
	}
	return func(id string) bool {
		r := config.Resource(id)
		if r == nil { // deleted, or implied by a bundle
			return len(lacking) > 0
		}
		for r != nil && !lacking[r.ID] {
			r = r.Parent
		}
		return r != nil
	}
}
