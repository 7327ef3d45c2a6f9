package control

import (
	"slices"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/graph"
)

// inheritActivations awaits the starts and promotions of clone instances that an earlier DC has ordered.
func (c *Control) inheritActivations() {
	var config *resolve.Config
	for _, a := range listPendingActivations(c.root) {
		if slices.ContainsFunc(c.awaited, func(op awaitedOperation) bool { return op.concerns(a) }) {
			continue
		}
		if config == nil {
			config = resolve.New(c.root, c.now.Wall)
		}
		r := config.Resource(primitiveID(a.Rsc.ID))
		if !r.HasInstances() {
			continue
		}
		op := awaitedOperation{action: a, instance: &pendingInstance{action: a}}
		op.deadline = c.now.Mono + r.Operation(a.Task, 0).Timeout + c.duration(option.ClusterDelay)
		c.awaited = append(c.awaited, op)
	}
}

// listPendingActivations returns the starts and promotions that have begun according to the history.
func listPendingActivations(root *cib.Elem) (actions []*graph.Action) {
	for state := range root.Child("status").Named("node_state") {
		for history := range state.Path("lrm", "lrm_resources").Named("lrm_resource") {
			last := history.ChildID("lrm_rsc_op", history.ID()+"_last_0")
			if task := last.Get("operation"); (task == "start" || task == "promote") && pending(last) {
				actions = append(actions, &graph.Action{
					Kind: graph.Resource, Task: task, Node: state.Get("uname"), Rsc: &graph.Rsc{ID: history.ID()}})
			}
		}
	}
	return actions
}
