package control

import (
	"slices"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/graph"
	"mainstay/sched"
	"mainstay/status"
)

// listPrematureActivations returns the primitives that a plan would start or promote too early: they are
// ordered after a clone whose instance is still being started or promoted. The scheduler takes that
// operation as finished. An instance on another node does not matter while one of its peers serves.
func listPrematureActivations(root *cib.Elem, now Time, running []*graph.Action, plan *sched.Result) (ids []string) {
	var predecessors func(id string) []*resolve.Resource
	for _, a := range plan.Graph.Actions {
		if !activates(a) || !changesState(a) {
			continue
		}
		if predecessors == nil {
			predecessors = resolve.New(root, now.Wall).Predecessors()
		}
		id := primitiveID(a.Rsc.ID)
		first := predecessors(id)
		isNeeded := func(op *graph.Action) bool {
			clone := primitiveID(op.Rsc.ID)
			return slices.ContainsFunc(first, func(r *resolve.Resource) bool { return r.ID == clone }) &&
				(op.Task == "promote" || op.Node == a.Node || !keepsServing(root, clone, plan))
		}
		if slices.ContainsFunc(running, isNeeded) {
			ids = append(ids, id)
		}
	}
	return ids
}

// keepsServing reports whether a primitive has a healthy instance that a plan leaves running.
func keepsServing(root *cib.Elem, id string, plan *sched.Result) (found bool) {
	plan.Status.Each(func(r *status.Resource) {
		if primitiveID(r.ID) != id || r.Failed || r.Pending == "Starting" {
			return
		}
		for _, place := range r.Places {
			stopsIt := func(a *graph.Action) bool {
				return isStop(a) && a.Node == place.Node && primitiveID(a.Rsc.ID) == id
			}
			found = found || isMember(root, place.Node) && !slices.ContainsFunc(plan.Graph.Actions, stopsIt)
		}
	})
	return found
}
