package doctor

import (
	"fmt"
	"slices"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/status"
)

const monitorSuspended Check = "monitor-suspended"

// checkSuspendedMonitors reports an instance whose state is no longer known. As in Pacemaker, its monitor
// ends when its promotion is planned, and the promotion can wait for fencing indefinitely. To keep the
// monitor would let an agent withdraw its promotion score for lack of a primary.
func (d *diagnosis) checkSuspendedMonitors() {
	lost := slices.IndexFunc(d.cluster.Nodes, func(n status.Node) bool { return n.Unclean })
	if lost < 0 || !d.cluster.Quorate || d.cluster.Maintenance {
		return
	}
	d.cluster.Each(func(r *status.Resource) {
		if r.Kind != status.Primitive || r.Role != status.Unpromoted || !r.Managed || r.Failed || r.Pending != "" ||
			len(r.Places) != 1 || !hasUnpromotedMonitor(d.config.Resource(r.BaseID)) {
			return
		}
		at := r.Places[0]
		isHealthy := func(n status.Node) bool { return n.Name == at.Node && n.Online && !n.Unclean && !n.Maintenance }
		history := d.state.CIB.Child("status").ChildID("node_state", at.NodeID).Path("lrm", "lrm_resources").
			ChildID("lrm_resource", r.ID)
		if !slices.ContainsFunc(d.cluster.Nodes, isHealthy) || history == nil ||
			slices.ContainsFunc(history.Kids(), isRecurring) {
			return
		}
		target := d.cluster.Nodes[lost].Name
		d.report(monitorSuspended, r.BaseID+":"+at.Node,
			fmt.Sprintf("%s is not monitored on %s until %s is fenced", r.BaseID, at.Node, target),
			"Its status is the last known one, and a failure goes unnoticed.",
			`If this lasts, look for the cause in "mainstay fence history", and check the service yourself.`)
	})
}

func isRecurring(op *cib.Elem) bool { return op.Get("interval") != "0" }

func hasUnpromotedMonitor(r *resolve.Resource) bool {
	return r != nil && monitoredRoles(r)[option.Unpromoted]
}
