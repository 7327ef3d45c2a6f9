package disruption

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/status"
)

// AdmitUnban lists the risks of a new configuration that lets banned replicas be promoted while their
// primary is down. A procedure leaves such a ban on a replica that has missed writes.
func AdmitUnban(next *cib.Elem, f Facts) (risks []Risk) {
	a := newAdmission(Step{}, f)
	after := newAdmission(Step{}, Facts{CIB: next, Now: f.Now, Cluster: a.Cluster})
	for _, r := range a.Cluster.Resources {
		if !r.Promotable || r.Disabled || after.config.Resource(r.ID) == nil ||
			slices.ContainsFunc(a.Cluster.Active(r.ID, status.Promoted), a.isUp) {
			continue
		}
		var freed, absent []string
		for _, n := range a.listEligible(r.ID) {
			switch isBarred := a.isBarred(r.ID, n.Name); {
			case isBarred && !after.isBarred(r.ID, n.Name) && !a.wasDemoted(r.ID, n.Name):
				freed = append(freed, n.Name)
			case !isBarred && (n.Standby || !a.isUp(n.Name)):
				absent = append(absent, n.Name)
			}
		}
		if len(freed) > 0 && len(absent) > 0 {
			risks = append(risks, Risk{Problem: describeMissedWrites(r.ID, freed), NeedsForce: true,
				Remedy: "bring " + strings.Join(absent, ", ") + " back first"})
		}
	}
	return risks
}

// AdmitBan lists the risks of a new configuration that bans a running instance from promotion, although its
// agent may elect it.
func AdmitBan(next *cib.Elem, f Facts) (risks []Risk) {
	a, after := newAdmission(Step{}, f), newAdmission(Step{}, Facts{CIB: next, Now: f.Now})
	for _, r := range after.Cluster.Resources {
		for _, node := range after.Cluster.Active(r.ID, "") {
			if a.holdsElections(r.ID) && !r.Orphan && after.isBarred(r.ID, node) && !a.isBarred(r.ID, node) {
				risks = append(risks, Risk{
					Problem: fmt.Sprintf("the agent of %s may elect %s despite the ban, leaving no primary", r.ID, node),
					Remedy:  "ban the whole resource from that node, without --promoted",
				})
			}
		}
	}
	return risks
}

func describeMissedWrites(resource string, nodes []string) string {
	return fmt.Sprintf("the replica of %s on %s may have missed writes, which its promotion would lose",
		resource, strings.Join(nodes, ", "))
}

// wasDemoted reports whether an instance has run ever since it was the primary, as after an ordinary move.
func (a *admission) wasDemoted(resource, node string) (found bool) {
	history := cib.NodeState(a.CIB, node).Path("lrm", "lrm_resources")
	a.Cluster.Within(resource, func(r *status.Resource) {
		last := history.ChildID("lrm_resource", r.BaseID).ChildID("lrm_rsc_op", r.BaseID+"_last_0")
		found = found || last.Get("operation") == "demote"
	})
	return found
}
