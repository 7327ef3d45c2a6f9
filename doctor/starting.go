package doctor

import (
	"fmt"
	"slices"
	"sync"

	"mainstay/status"
)

const resourceStarting Check = "resource-starting"

// checkStarting reports the resources that serve no client yet, but that checkDown expects to.
func (d *diagnosis) checkStarting() {
	if !d.canAct() {
		return
	}
	standingBy := sync.OnceValue(d.standingBy)
	for _, top := range d.cluster.Resources {
		id, state := top.BaseID, "been promoted"
		if r := d.findWithout(top, hasStarted); r != nil {
			id, state = r.BaseID, "started"
		} else if !d.lacksPrimary(top) && !isPromotingFirst(top) {
			continue
		}
		if !d.seen[string(ResourceDown)+":"+top.BaseID] && !standingBy()[id] {
			d.report(resourceStarting, top.BaseID, id+" has not "+state+" on any node yet",
				"Its clients are not served until then.",
				fmt.Sprintf(`Run "mainstay wait". If this lasts, run "mainstay explain %s".`, id))
		}
	}
}

func hasStarted(r *status.Resource) bool { return isActive(r) && r.Pending != "Starting" }

// isPromotingFirst reports whether a promotion is under way, and none is complete.
func isPromotingFirst(top *status.Resource) bool {
	all := primitivesOf(top)
	isPromoting := func(r *status.Resource) bool { return r.Pending == "Promoting" }
	return slices.ContainsFunc(all, isPromoting) &&
		!slices.ContainsFunc(all, func(r *status.Resource) bool { return r.Role == status.Promoted && !isPromoting(r) })
}
