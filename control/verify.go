package control

import (
	"maps"
	"slices"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/internal/pure/evidence"
	"mainstay/replica"
	"mainstay/sched"
)

// verification is the set of primitives that are being probed after a cleanup.
//
// The scheduler plans with their last known state, which is wrong if the operator has stopped or moved
// them by hand. The actions of all resources that are tied to them therefore wait for the probes, and
// a probe that contradicts the plan aborts it. A primitive stays in the set until every node has
// answered: in between, it may seem to run nowhere or twice.
type verification map[string]bool

func isProbe(a *graph.Action) bool { return a.Rsc != nil && a.Task == "monitor" && !recurs(a) }

// orderAfterProbes returns the plan for a CIB with that ordering added.
func (v verification) orderAfterProbes(root *cib.Elem, res *sched.Result) *sched.Result {
	if v.update(root, res.Graph); len(v) == 0 {
		return res
	}
	islands, lost := sched.Islands(root.Child("configuration")), onLostNodes(root)
	probes := map[int][]int{} // by island
	for _, a := range listImmediateProbes(res.Graph) {
		if id := primitiveID(a.Rsc.ID); v[id] {
			probes[islands[id]] = append(probes[islands[id]], a.ID)
		}
	}
	ordered, g, lastID := *res, *res.Graph, lastActionID(res.Graph)
	ordered.Graph, g.Actions = &g, slices.Clone(g.Actions)
	barriers := map[int]int{} // by island
	for i, a := range res.Graph.Actions {
		if a.Kind != graph.Resource || a.Rsc == nil || isProbe(a) {
			continue
		}
		id := primitiveID(a.Rsc.ID)
		island := islands[id]
		if len(probes[island]) == 0 || lost[id] && !v[id] { // a failover proceeds as it would without the cleanup
			continue
		}
		if barriers[island] == 0 {
			lastID++
			barriers[island] = lastID
			g.Actions = append(g.Actions, &graph.Action{ID: lastID, Kind: graph.Pseudo, Task: "verified",
				Key: id + "_verified_0", Inputs: probes[island], Reason: "operation history was cleaned up"})
		}
		waiting := *a
		waiting.Inputs = append(slices.Clip(a.Inputs), barriers[island])
		g.Actions[i] = &waiting
	}
	return &ordered
}

// update adds the primitives whose last known state a graph verifies, and removes those it does not probe.
func (v verification) update(root *cib.Elem, g *graph.Graph) {
	probed := map[string]bool{}
	for _, a := range g.Actions {
		if !isProbe(a) {
			continue
		}
		if id := primitiveID(a.Rsc.ID); v[id] || evidence.StateOf(historyOf(root, a.Node, a.Rsc.ID)) != evidence.Verified {
			probed[id] = true
		}
	}
	clear(v)
	maps.Copy(v, probed)
}

// covers reports whether an action is one of the probes.
func (v verification) covers(a *graph.Action) bool { return isProbe(a) && v[primitiveID(a.Rsc.ID)] }

// listImmediateProbes returns the probes that wait for nothing but other such probes. Waiting for
// one that needs fencing or a connection could take forever, or close a cycle.
func listImmediateProbes(g *graph.Graph) (probes []*graph.Action) {
	immediate := map[int]bool{}
	isBlocking := func(input int) bool { return !immediate[input] }
	for found := true; found; {
		found = false
		for _, a := range g.Actions {
			if isProbe(a) && !immediate[a.ID] && !slices.ContainsFunc(a.Inputs, isBlocking) {
				immediate[a.ID], probes, found = true, append(probes, a), true
			}
		}
	}
	return probes
}

func lastActionID(g *graph.Graph) (last int) {
	for _, a := range slices.Concat(g.Actions, g.Never) {
		last = max(last, a.ID)
	}
	return last
}

// reduceLeftBehind replaces the history of resources that a node left running with their last known
// state. The scheduler disregards a failure once it has expired, and would take the node for empty.
func reduceLeftBehind(root *cib.Elem) (erasures []replica.Erasure) {
	for state := range root.Child("status").Named("node_state") {
		if !evidence.HasDeparted(root, state) {
			continue
		}
		for _, id := range evidence.Active(state) {
			erasures = append(erasures,
				replica.Erasure{Node: state.Get("uname"), Rsc: id, FailuresOnly: true, KeepState: true})
		}
	}
	return erasures
}
