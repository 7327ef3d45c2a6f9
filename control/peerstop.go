package control

import (
	"maps"
	"slices"
	"strings"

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
	now     Time
	cluster *status.Cluster
}

// findHeld returns the primitives that must not stop yet: those with a starting instance, and the postponed
// ones, which would only be down for longer. The instances of a clone wait together, because notifications
// announce all their stops at once.
func (p peerStops) findHeld(pending []*pendingInstance, postponed map[string]bool, plan *graph.Graph) map[string]bool {
	pending = slices.DeleteFunc(slices.Clone(pending), func(i *pendingInstance) bool { return i.hasYielded(p.now.Mono) })
	if len(pending) == 0 || !p.cluster.Quorate { // another partition may be about to take the resources over
		return nil
	}
	isRecovery := p.findRecoveries()
	clones, held, sources := map[string]bool{}, map[string]bool{}, map[string]bool{}
	for _, a := range plan.Actions {
		if !isStop(a) || isRecovery(a) || isInstance(a) && p.startedWhileLeaving(a) {
			continue
		}
		id := primitiveID(a.Rsc.ID)
		needsIt := func(i *pendingInstance) bool {
			return i.action.Task == "start" && primitiveID(i.action.Rsc.ID) == id && i.action.Node != a.Node
		}
		if slices.ContainsFunc(pending, needsIt) {
			clones[id] = true
		} else if postponed[id] {
			held[id], sources[a.Node] = true, true
		}
	}
	if len(clones)+len(held) == 0 {
		return nil
	}
	outweighsOutage := p.findUrgency(pending, plan, withoutDistantInstances(isRecovery, sources))
	needed := findNeededStops(plan, func(a *graph.Action) bool { return outweighsOutage(a, "") })
	maps.DeleteFunc(held, func(id string, _ bool) bool { return needed[id] })
	isUrgent := p.findUrgency(pending, plan, isRecovery)
	needed = findNeededStops(plan, func(a *graph.Action) bool { return isUrgent(a, "") })
	for id := range clones {
		if !needed[id] || !findNeededStops(plan, func(a *graph.Action) bool { return isUrgent(a, id) })[id] {
			held[id] = true
		}
	}
	return held
}

// withoutDistantInstances narrows a test for recoveries to those that justify the outage of a healthy resource
// on the given nodes. The restart of a clone instance on another node does not.
func withoutDistantInstances(isRecovery func(*graph.Action) bool, nodes map[string]bool) func(*graph.Action) bool {
	return func(a *graph.Action) bool { return isRecovery(a) && (nodes[a.Node] || !isInstance(a)) }
}

func isInstance(a *graph.Action) bool { return a.Attr("CRM_meta_clone") != "" }

// findUrgency returns a test for the actions of a failover or a recovery, and for those that release what
// another site may take over. The recovery of one clone can be left out, so that its healthy instances stay.
func (p peerStops) findUrgency(pending []*pendingInstance, plan *graph.Graph,
	isRecovery func(*graph.Action) bool) func(a *graph.Action, except string) bool {
	lacksTicket := p.findLostTickets()
	waitsAnyway := findFollowers(plan, func(a *graph.Action) bool {
		isRepeated := func(i *pendingInstance) bool { return operationOf(a) == operationOf(i.action) }
		return changesState(a) && slices.ContainsFunc(pending, isRepeated)
	})
	return func(a *graph.Action, except string) bool {
		if waitsAnyway[a.ID] {
			return false
		}
		if a.Kind != graph.Resource || a.Rsc == nil {
			return a.Kind != graph.Pseudo && a.Task != "do_shutdown"
		}
		switch id := primitiveID(a.Rsc.ID); a.Task {
		case "stop", "demote":
			return lacksTicket(id) || isRecovery(a) && id != except
		case "start": // one more clone instance is not worth the last peer of those that start
			return !isInstance(a)
		case "monitor", "notify", "migrate_to", "migrate_from":
			return false
		}
		return true
	}
}

// findNeededStops returns the primitives that have to vacate a node before an urgent action can complete.
func findNeededStops(plan *graph.Graph, isUrgent func(*graph.Action) bool) map[string]bool {
	unvisited := make(map[int]*graph.Action, len(plan.Actions))
	var queue []int
	for _, a := range plan.Actions {
		if unvisited[a.ID] = a; isUrgent(a) {
			queue = append(queue, a.ID)
		}
	}
	needed := map[string]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		if a := unvisited[queue[0]]; a != nil {
			delete(unvisited, a.ID)
			if queue = append(queue, a.Inputs...); vacates(a) {
				needed[primitiveID(a.Rsc.ID)] = true
			}
		}
	}
	return needed
}

// vacates reports whether an action takes a resource off its node, or announces that.
func vacates(a *graph.Action) bool { return performs(a, "stop") || performs(a, "migrate_to") }

func describeHeldStops(held map[string]bool, awaited []awaitedOperation) string {
	return "stopping " + strings.Join(slices.Sorted(maps.Keys(held)), ", ") + " waits for " + describeInstances(awaited)
}

func isStop(a *graph.Action) bool {
	return a.Kind == graph.Resource && a.Rsc != nil && a.Task == "stop"
}

// startedWhileLeaving reports whether a stop concerns an instance that was still starting when its node was
// asked to shut down. It has not served, and members that wait for each other must be able to leave.
func (p peerStops) startedWhileLeaving(stop *graph.Action) bool {
	requested := atoi(transient(p.root, stop.Node, "shutdown"))
	last := lastOperation(p.root, operationOf(stop))
	return requested != 0 && last.Get("operation") == "start" &&
		(pending(last) || atoi(last.Get("last-rc-change")) >= requested)
}

// findRecoveries returns a test for stops and demotions that follow a failure, or end multiple activity.
func (p peerStops) findRecoveries() func(stop *graph.Action) bool {
	type instance struct{ primitive, node string }
	failed, evacuated := map[instance]bool{}, map[string]bool{}
	p.cluster.Each(func(r *status.Resource) {
		for _, place := range r.Places {
			if r.Failed || len(r.Places) > 1 {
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
