package control

import (
	"slices"

	"mainstay/cib"
	"mainstay/fence"
	"mainstay/graph"
	"mainstay/sched"
)

// fenceHoldersFirst exempts some nodes from concurrent-fencing=false. The wait for a remote node's
// watchdog does not count until the lost member that was connected to it is fenced, so the fencing of
// that member must not be queued behind it.
func fenceHoldersFirst(root *cib.Elem, dc string, res *sched.Result) *sched.Result {
	fencings := map[int]string{}
	for _, a := range res.Graph.Actions {
		if a.Kind == graph.Cluster && a.Task == "stonith" {
			fencings[a.ID] = a.Node
		}
	}
	if len(fencings) < 2 {
		return res
	}
	setup := fence.FromCIB(root)
	feedsAnyTarget := func(member string) bool {
		for _, node := range fencings { //order: any match will do
			if isRemote(root, node) && reached(historyOf(root, member, node)) && setup.NeedsWatchdog(node) {
				return true
			}
		}
		return false
	}
	g, changed := *res.Graph, *res
	g.Actions, changed.Graph = slices.Clone(g.Actions), &g
	for i, a := range g.Actions {
		if setup.Watchdog != 0 && fencings[a.ID] != "" && a.Node != dc && feedsAnyTarget(a.Node) {
			first := *a
			first.Inputs = slices.DeleteFunc(slices.Clone(a.Inputs), func(id int) bool { return fencings[id] != "" })
			g.Actions[i] = &first
		}
	}
	return &changed
}
