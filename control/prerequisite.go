package control

import (
	"slices"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/graph"
	"mainstay/sched"
	"mainstay/status"
)

// findPrematureActivations returns the starts, promotions and migrations that come too early: their resources
// are ordered after a clone whose instance is still being started or promoted. The scheduler takes that
// operation as finished. An instance on another node does not matter while one of its peers serves.
func findPrematureActivations(root *cib.Elem, now Time, running []*pendingInstance,
	plan *sched.Result) []*graph.Action {
	predecessors := resolve.New(root, now.Wall).Predecessors()
	hasPeer := make([]bool, len(running))
	for i, op := range running {
		hasPeer[i] = op.action.Task == "start" && keepsServing(root, primitiveID(op.action.Rsc.ID), plan)
	}
	var premature []*graph.Action
	for _, a := range plan.Graph.Actions {
		node := findDestination(root, a)
		if node == "" {
			continue
		}
		first := predecessors(primitiveID(a.Rsc.ID))
		for i, op := range running {
			isClone := func(r *resolve.Resource) bool { return r.ID == primitiveID(op.action.Rsc.ID) }
			if (op.action.Node == node || !hasPeer[i]) && slices.ContainsFunc(first, isClone) {
				premature = append(premature, a)
				break
			}
		}
	}
	return premature
}

// findDestination returns the node on which an action activates a resource, if any. A live migration
// that has begun is always completed.
func findDestination(root *cib.Elem, a *graph.Action) string {
	switch {
	case !changesState(a):
		return ""
	case activates(a):
		return a.Node
	case beginsMigration(root, a):
		return a.Attr("CRM_meta_migrate_target")
	}
	return ""
}

// beginsMigration reports whether an action is a migrate_to that is not already running.
func beginsMigration(root *cib.Elem, a *graph.Action) bool {
	return a.Task == "migrate_to" && changesState(a) && !pending(Migrating{Rsc: a.Rsc.ID, From: a.Node}.sent(root))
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
