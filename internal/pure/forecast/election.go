package forecast

import (
	"slices"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/internal/pure/workload"
	"mainstay/replica"
	"mainstay/sched"
	"mainstay/status"
)

// election is a clone whose agent gives a replica a promotion score only once the primary is gone.
type election struct {
	primitive  string
	candidates []string
}

// FindElector returns the primitive of a clone whose agent holds such elections, or "".
func FindElector(clone *status.Resource) string {
	if !clone.Promotable || len(clone.Children) == 0 {
		return ""
	}
	instance := clone.Children[0]
	for _, r := range append([]*status.Resource{instance}, instance.Children...) {
		if _, a := workload.Find(r.Agent); a.Elects {
			return r.BaseID
		}
	}
	return ""
}

// ComparesReplicas reports whether such an election needs more than one replica, so that a single
// stale one cannot win it.
func ComparesReplicas(clone *status.Resource) bool { return FindElector(clone) != "" && clone.Max > 2 }

// elect returns the CIB after the elections that are due in an idle cluster. The agent disregards
// constraints, and its choice depends on the data, so an election counts only if every candidate
// would be promoted. Nothing is assumed for a clone that had no primary before.
func (f *Forecaster) elect(in sched.Input, before, now *status.Cluster) (root *cib.Elem, elected bool) {
	for _, clone := range now.Resources {
		e := election{primitive: FindElector(clone)}
		if e.primitive == "" || len(before.Active(clone.ID, status.Promoted)) == 0 {
			continue
		}
		primary, active := Locate(now, clone.ID)
		if primary != "" || len(active) < max(1, clone.Max-1) {
			continue
		}
		e.candidates = slices.Sorted(slices.Values(active))
		if !slices.ContainsFunc(e.candidates, func(node string) bool { return !f.wouldPromote(in, e, node) }) {
			in.CIB, elected = e.award(in.CIB, e.candidates[0]), true
		}
	}
	return in.CIB, elected
}

func (e election) award(root *cib.Elem, node string) *cib.Elem {
	score := replica.Attribute{Node: node, Name: "master-" + e.primitive, Value: "100"}
	return updateStatus(root, replica.Update{Attributes: []replica.Attribute{score}})
}

func (f *Forecaster) wouldPromote(in sched.Input, e election, node string) bool {
	in.CIB = e.award(in.CIB, node)
	return slices.ContainsFunc(f.planner.Schedule(prepare(in)).Graph.Work(), func(a *graph.Action) bool {
		return a.Task == "promote" && a.Node == node && a.Rsc.ID == e.primitive
	})
}
