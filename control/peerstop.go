package control

import (
	"slices"

	"mainstay/graph"
	"mainstay/status"
)

// findHeldStops returns the primitives whose clone instances must not stop yet, because another instance
// is starting. That one may be joining them, and would otherwise go on with older data. Pacemaker waits
// in every case; here a stop waits only if nothing urgent depends on it.
func findHeldStops(starts []*graph.Action, plan *graph.Graph, cluster *status.Cluster) map[string]bool {
	held := map[string]bool{}
	if mayLackRightToRun(cluster) {
		return held
	}
	for _, start := range starts {
		id := primitiveID(start.Rsc.ID)
		stopsPeer := func(a *graph.Action) bool {
			return a.Task == "stop" && changesState(a) && a.Node != start.Node && primitiveID(a.Rsc.ID) == id
		}
		if held[id] || !slices.ContainsFunc(plan.Actions, stopsPeer) {
			continue
		}
		delayed := deferral{stops: map[string]bool{id: true}}.findDelayed(plan)
		isUrgent := findUrgency(cluster)
		if !slices.ContainsFunc(plan.Actions, func(a *graph.Action) bool { return delayed[a.ID] && isUrgent(a) }) {
			held[id] = true
		}
	}
	return held
}

// mayLackRightToRun reports whether another partition or site may be about to take resources over.
func mayLackRightToRun(cluster *status.Cluster) bool {
	isLost := func(t status.Ticket) bool { return !t.Granted || t.Standby }
	return !cluster.Quorate || slices.ContainsFunc(cluster.Tickets, isLost)
}

// findUrgency returns a test for actions that bring a service back, recover from a failure, or
// let a node leave.
func findUrgency(cluster *status.Cluster) func(*graph.Action) bool {
	type instance struct{ primitive, node string }
	failed, leaving := map[instance]bool{}, map[string]bool{}
	cluster.Each(func(r *status.Resource) {
		for _, p := range r.Places {
			if r.Failed {
				failed[instance{primitiveID(r.ID), p.Node}] = true
			}
		}
	})
	for _, n := range cluster.Nodes {
		leaving[n.Name] = n.Shutdown || n.StandbyOnFail
	}
	return func(a *graph.Action) bool {
		switch {
		case a.Kind == graph.Pseudo || a.Task == "notify":
			return false
		case a.Kind == graph.Resource && a.Rsc != nil && a.Task == "stop":
			return leaving[a.Node] || failed[instance{primitiveID(a.Rsc.ID), a.Node}]
		}
		return true
	}
}
