package insight

import (
	"fmt"
	"slices"
	"strconv"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/graph"
	"mainstay/status"
)

// leastSlots is the default number of concurrent operations on a node with one processor.
const leastSlots = 2

// queues names the node queues in which a resource's next actions wait. The CIB records an
// operation only when it begins, so this is inferred: the action depends on nothing, has not
// begun, and its node is busy.
func (x *explainer) queues(r *status.Resource) (waits []string) {
	slots, limit := leastSlots, "two per CPU, unless node-action-limit is set"
	if n := option.NodeActionLimit.Get(cib.Options(x.in.CIB, x.in.Now)); n > 0 {
		slots, limit = n, fmt.Sprintf("node-action-limit=%d", n)
	}
	for _, a := range readyActions(x.r.Graph) {
		if a.Rsc == nil || a.Attr("CRM_meta_interval") != "" || plainID(a.Rsc.ID) != r.BaseID && !within(r, a.Rsc.ID) {
			continue
		}
		if busy := busyResources(x.in.CIB, a.Node); len(busy) >= slots && !slices.Contains(busy, a.Rsc.ID) {
			waits = append(waits, fmt.Sprintf("the %s of %s is queued on %s, which is busy with %s (limit on concurrent operations: %s)",
				a.Task, a.Rsc.ID, a.Node, few(busy), limit))
		}
	}
	return waits
}

// readyActions lists the resource actions that wait for no other real action.
func readyActions(g *graph.Graph) []*graph.Action {
	passed := map[int]bool{}
	waits := func(a *graph.Action) bool {
		return slices.ContainsFunc(a.Inputs, func(id int) bool { return !passed[id] })
	}
	for before := -1; before != len(passed); {
		before = len(passed)
		for _, a := range g.Actions {
			if a.Kind == graph.Pseudo && !waits(a) {
				passed[a.ID] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(g.Actions), func(a *graph.Action) bool { return a.Kind != graph.Resource || waits(a) })
}

// busyResources lists the resources for which a node is running a non-recurring operation.
func busyResources(root *cib.Elem, node string) (ids []string) {
	running := func(op *cib.Elem) bool {
		return op.Get("op-status") == strconv.Itoa(int(agent.Pending)) && op.Get("interval") == "0"
	}
	for _, history := range cib.NodeState(root, node).Path("lrm", "lrm_resources").Kids() {
		if slices.ContainsFunc(history.Kids(), running) {
			ids = append(ids, history.ID())
		}
	}
	return ids
}
