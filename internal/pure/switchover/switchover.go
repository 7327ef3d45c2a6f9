// Package switchover keeps a database from having two primaries when its agent's demotion leaves the
// server writable.
//
// Mainstay's own commands stop the former primary unless its demotion is known to be real. Any other
// cause of a role change gets Pacemaker's actions, unless the demotion is known to have no effect.
package switchover

import (
	"fmt"
	"slices"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/graph"
	"mainstay/internal/pure/workload"
	"mainstay/status"
)

// DemotesForReal reports whether the demotion of a resource is known to end all its writes.
func DemotesForReal(r *status.Resource, config *resolve.Config) bool {
	if r.Kind != status.Primitive {
		return !slices.ContainsFunc(r.Children, func(k *status.Resource) bool { return !DemotesForReal(k, config) })
	}
	configured := config.Resource(r.BaseID)
	return configured == nil || workload.DemotesForReal(r.Agent, option.Notify.Get(configured.Meta()))
}

// Guard keeps a former primary stopped until its successor is promoted. It needs a memory because the
// scheduler starts instances before it promotes one, and only the reason for a stop tells a switchover
// from a recovery, in which the agent may want to restart its primary. The zero value is ready.
type Guard struct{ changes []roleChange }

type roleChange struct{ primitive, from, to string }

// Constrain takes a CIB and its plan. If the plan is unsafe, it returns the CIB to schedule instead.
func (g *Guard) Constrain(root *cib.Elem, plan *graph.Graph) (constrained *cib.Elem, unsafe bool) {
	var changes []roleChange
	for _, c := range g.changes {
		if op := lastOperation(root, c.to, c.primitive); op.Get("operation") == "promote" && isPending(op) {
			changes = append(changes, c)
		}
	}
	for _, a := range plan.Actions {
		if a.Task != "promote" || a.Kind != graph.Resource || !workload.StaysWritable(a.Rsc.Type) {
			continue
		}
		for state := range root.Child("status").Named("node_state") {
			c := roleChange{primitive: a.Rsc.ID, from: state.Get("uname"), to: a.Node}
			if g.remembers(c) || c.leavesRunning(root, plan) {
				changes = append(changes, c)
			}
		}
	}
	g.changes = nil
	for _, c := range changes {
		if !c.returns(plan) && !g.remembers(c) {
			g.changes, root = append(g.changes, c), c.ban(root)
		}
	}
	return root, len(g.changes) > 0
}

func (g *Guard) remembers(c roleChange) bool {
	return slices.ContainsFunc(g.changes, func(x roleChange) bool {
		return x.primitive == c.primitive && x.from == c.from
	})
}

// returns reports whether the former primary gets its role back.
func (c roleChange) returns(plan *graph.Graph) bool { return c.isPlanned(plan, "promote") }

// leavesRunning reports whether the former primary would be demoted, or has been, without a stop.
func (c roleChange) leavesRunning(root *cib.Elem, plan *graph.Graph) bool {
	isDemoted := c.isPlanned(plan, "demote") || lastOperation(root, c.from, c.primitive).Get("operation") == "demote"
	return isDemoted && !c.isPlanned(plan, "stop")
}

func (c roleChange) isPlanned(plan *graph.Graph, task string) bool {
	return slices.ContainsFunc(plan.Actions, func(a *graph.Action) bool {
		return a.Task == task && a.Node == c.from && a.Rsc != nil && a.Rsc.ID == c.primitive
	})
}

// ban puts the decision into the CIB, so that the saved input explains and reproduces the plan.
func (c roleChange) ban(root *cib.Elem) *cib.Elem {
	config := root.Child("configuration")
	for _, top := range config.Child("resources").Kids() {
		if contains(top, c.primitive) {
			id := fmt.Sprintf("stop-former-primary-%s-on-%s", c.primitive, c.from)
			ban := cib.New("rsc_location").With("id", id).With("rsc", top.ID()).With("node", c.from)
			constraints := cib.New("constraints").WithKids(config.Child("constraints").Kids())
			return root.Put(config.Put(constraints.Append(ban.With("score", "-INFINITY"))))
		}
	}
	return root
}

func contains(e *cib.Elem, primitive string) bool {
	return e.Name() == "primitive" && e.ID() == primitive ||
		slices.ContainsFunc(e.Kids(), func(k *cib.Elem) bool { return contains(k, primitive) })
}

func lastOperation(root *cib.Elem, node, primitive string) *cib.Elem {
	history := cib.NodeState(root, node).Path("lrm", "lrm_resources").ChildID("lrm_resource", primitive)
	return history.ChildID("lrm_rsc_op", primitive+"_last_0")
}

func isPending(op *cib.Elem) bool { return op.Get("op-status") == "-1" }
