package query

import (
	"slices"

	"mainstay/control"
	"mainstay/engine"
	"mainstay/ops"
)

// findActivations lists the resources that this node's executor, or the transition that it runs
// as the DC, may still start or promote. The transition covers remote nodes, and orders that are
// still on their way to a member.
func findActivations(state engine.State) ops.Activations {
	out := ops.Activations{Unsettled: !state.Synced || state.Control == control.Settling}
	add := func(resource, operation string) {
		switch operation {
		case "start", "migrate_to", "migrate_from":
			out.Starts = append(out.Starts, resource)
		case "promote":
			out.Promotes = append(out.Promotes, resource)
		}
	}
	for _, a := range state.Activity {
		add(a.Rsc, a.Op)
	}
	if n := len(state.Transitions); n > 0 && state.Transitions[n-1].Ended.IsZero() && state.Transitions[n-1].Graph != nil {
		for _, a := range state.Transitions[n-1].Graph.Actions {
			if a.Rsc != nil {
				add(a.Rsc.ID, a.Task)
			}
		}
	}
	slices.Sort(out.Starts)
	slices.Sort(out.Promotes)
	out.Starts, out.Promotes = slices.Compact(out.Starts), slices.Compact(out.Promotes)
	return out
}
