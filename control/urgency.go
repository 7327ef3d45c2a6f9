package control

import (
	"maps"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/lrm"
	"mainstay/replica"
	"mainstay/sched"
	"mainstay/status"
)

// primitiveID is the configured ID of a primitive or of an instance of it.
func primitiveID(rsc string) string {
	id, _, _ := strings.Cut(rsc, ":")
	return id
}

// rankActions works out the urgency of a plan's actions, and which resources it recovers.
// Those are remembered: after the stop or the fencing, the next plan would see a first start.
func (c *Control) rankActions(res *sched.Result) {
	recovering, priority := onLostNodes(c.root), map[string]int{}
	maps.Copy(recovering, c.recovering)
	eachResource(res.Status.Resources, func(r *status.Resource) {
		if r.Priority != 0 {
			priority[r.BaseID] = r.Priority
		}
	})
	c.urgency = nil
	clear(c.recovering)
	if len(recovering)+len(priority) == 0 {
		return
	}
	own := func(a *graph.Action) lrm.Urgency {
		id := primitiveID(a.Rsc.ID)
		return lrm.Urgency{Recovery: recovering[id], Priority: priority[id]}
	}
	c.urgency = inheritUrgency(res.Graph, own)
	for _, a := range res.Graph.Actions {
		if a.Rsc == nil || a.Task == "monitor" {
			continue
		}
		// A dependent that is stopped for a recovery is part of it.
		if id := primitiveID(a.Rsc.ID); recovering[id] || a.Task == "stop" && c.urgency[a.ID].Recovery {
			recovering[id], c.recovering[id] = true, true
		}
	}
	c.urgency = inheritUrgency(res.Graph, own)
}

func eachResource(list []*status.Resource, do func(*status.Resource)) {
	for _, r := range list {
		do(r)
		eachResource(r.Children, do)
	}
}

// onLostNodes is the set of primitives that were active on nodes that are now lost.
func onLostNodes(root *cib.Elem) map[string]bool {
	set := map[string]bool{}
	for ns := range root.Child("status").Named("node_state") {
		if ns.Get("in_ccm") != "false" {
			continue
		}
		for _, history := range ns.Path("lrm", "lrm_resources").Kids() {
			if replica.Holds(history) {
				set[primitiveID(history.ID())] = true
			}
		}
	}
	return set
}

// inheritUrgency gives each action the highest urgency among itself and all that wait for it.
func inheritUrgency(g *graph.Graph, own func(*graph.Action) lrm.Urgency) map[int]lrm.Urgency {
	inputs, levels := map[int][]int{}, map[lrm.Urgency][]int{}
	for _, a := range g.Actions {
		inputs[a.ID] = a.Inputs
		if a.Rsc != nil {
			u := own(a)
			levels[u] = append(levels[u], a.ID)
		}
	}
	out := map[int]lrm.Urgency{}
	for _, u := range slices.Backward(slices.SortedFunc(maps.Keys(levels), lrm.Urgency.Compare)) {
		for open := levels[u]; len(open) > 0; open = open[1:] {
			if _, ranked := out[open[0]]; !ranked {
				out[open[0]] = u
				open = append(open, inputs[open[0]]...)
			}
		}
	}
	return out
}
