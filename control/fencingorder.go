package control

import (
	"maps"
	"slices"

	"mainstay/fence"
	"mainstay/graph"
	"mainstay/sched"
)

// fencePeersFirst keeps concurrent-fencing=false from queuing a cluster node behind a remote node.
// The wait for a remote node's watchdog does not count until the lost cluster nodes are fenced.
func (c *Control) fencePeersFirst(res *sched.Result) *sched.Result {
	isFencing := func(a *graph.Action) bool { return a.Kind == graph.Cluster && a.Task == "stonith" }
	remotes := map[int]*graph.Action{}
	for _, a := range res.Graph.Actions {
		if isFencing(a) && a.Node != c.cfg.Name && !c.isPeer(a.Node) {
			remotes[a.ID] = a
		}
	}
	if len(remotes) == 0 {
		return res
	}
	setup := fence.FromCIB(c.root)
	needsWatchdog := func(a *graph.Action) bool { return setup.NeedsWatchdog(a.Node) }
	//order: any match will do
	if setup.Watchdog == 0 || !slices.ContainsFunc(slices.Collect(maps.Values(remotes)), needsWatchdog) {
		return res
	}
	g, changed := *res.Graph, *res
	g.Actions, changed.Graph = slices.Clone(g.Actions), &g
	for i, a := range g.Actions {
		if isFencing(a) && c.isPeer(a.Node) {
			first := *a
			first.Inputs, g.Actions[i] = bypass(a.Inputs, remotes), &first
		}
	}
	return &changed
}

// bypass replaces each input that is one of the given actions by that action's own inputs.
func bypass(inputs []int, actions map[int]*graph.Action) (out []int) {
	for _, id := range inputs {
		if a := actions[id]; a != nil {
			out = append(out, bypass(a.Inputs, actions)...)
		} else {
			out = append(out, id)
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}
