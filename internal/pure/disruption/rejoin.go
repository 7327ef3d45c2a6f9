package disruption

import (
	"fmt"
	"slices"

	"mainstay/internal/pure/workload"
	"mainstay/status"
)

// checkRejoin objects to replacing a primary that its agent will not turn into a replica. The operation
// would fail halfway, and leave the database with one copy.
func (a *admission) checkRejoin() {
	if !slices.Contains([]Kind{Patch, Drill, Roll}, a.step.Kind) {
		return
	}
	for _, r := range a.Cluster.Resources {
		if !r.Promotable || len(r.Children) < 2 || !a.step.affects(r.ID) ||
			!slices.Contains(a.Cluster.Active(r.ID, status.Promoted), a.step.Node) {
			continue
		}
		w, _ := workload.Find(r.Children[0].Agent)
		primitive := a.config.Resource(r.Children[0].BaseID)
		if primitive == nil || w.Rejoins(primitive.Params(a.readAttributes(a.step.Node))) {
			continue
		}
		a.add(Obstacle{Cause: ManualRejoin, Key: "rejoin:" + r.ID,
			Problem: r.ID + " would have no replica until you register its former primary by hand",
			Remedy:  fmt.Sprintf("set %s=true for %s", w.RejoinParam, primitive.ID)})
	}
}
