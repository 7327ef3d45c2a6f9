package control

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/graph"
	"mainstay/status"
)

// peerStops decides which stops wait because another instance of their clone is starting. That one may be
// joining them, and would otherwise go on with older data. Pacemaker waits in every case; here a stop
// waits only if nothing urgent depends on it.
type peerStops struct {
	root    *cib.Elem
	now     time.Time
	cluster *status.Cluster
}

// findHeld returns the primitives whose instances must not stop yet.
func (p peerStops) findHeld(starts []*graph.Action, plan *graph.Graph) map[string]bool {
	held := map[string]bool{}
	if !p.cluster.Quorate { // another partition may be about to take the resources over
		return held
	}
	for _, start := range starts {
		id := primitiveID(start.Rsc.ID)
		stopsPeer := func(a *graph.Action) bool {
			return a.Task == "stop" && changesState(a) && a.Node != start.Node && primitiveID(a.Rsc.ID) == id &&
				!p.startedWhileLeaving(a)
		}
		if held[id] || !slices.ContainsFunc(plan.Actions, stopsPeer) {
			continue
		}
		delayed := deferral{stops: map[string]bool{id: true}}.findDelayed(plan)
		isUrgent := p.findUrgency()
		if !slices.ContainsFunc(plan.Actions, func(a *graph.Action) bool { return delayed[a.ID] && isUrgent(a) }) {
			held[id] = true
		}
	}
	return held
}

// startedWhileLeaving reports whether a stop concerns an instance that was still starting when its node was
// asked to shut down. It has not served, and members that wait for each other must be able to leave.
func (p peerStops) startedWhileLeaving(stop *graph.Action) bool {
	requested := atoi(transient(p.root, stop.Node, "shutdown"))
	last := lastOperation(p.root, operationOf(stop))
	return requested != 0 && last.Get("operation") == "start" &&
		(pending(last) || atoi(last.Get("last-rc-change")) >= requested)
}

// findUrgency returns a test for actions that bring a service back, recover from a failure, or give up
// what another site may take over.
func (p peerStops) findUrgency() func(*graph.Action) bool {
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
	lacksTicket := p.findLostTickets()
	return func(a *graph.Action) bool {
		switch {
		case a.Kind == graph.Pseudo || a.Task == "notify" || a.Task == "do_shutdown":
			return false
		case a.Kind == graph.Resource && a.Rsc != nil && a.Task == "stop":
			id := primitiveID(a.Rsc.ID)
			return evacuated[a.Node] || failed[instance{id, a.Node}] || lacksTicket(id)
		}
		return true
	}
}

// findLostTickets returns a test for primitives that need a ticket which this site does not hold.
func (p peerStops) findLostTickets() func(id string) bool {
	config, lacking := resolve.New(p.root, p.now), map[string]bool{}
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
