package outlook

import (
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/graph"
	"mainstay/internal/pure/forecast"
	"mainstay/sched"
	"mainstay/status"
)

// ReleaseBlockers lists the reasons why a site may not yet report that everything that needs
// a ticket has stopped. Another site starts those resources on that report, so a resource
// in an unknown state counts as running. One with loss-policy=freeze does not count.
func ReleaseBlockers(root *cib.Elem, now time.Time, ticket string) []string {
	if root.Child("configuration") == nil || root.Child("status") == nil {
		return []string{"the CIB is incomplete"}
	}
	dependents := findDependencies(root, now, ticket)
	if len(dependents) == 0 {
		return nil
	}
	if resolve.TicketGranted(root.Path("status", "tickets").ChildID("ticket_state", ticket)) {
		return []string{"the ticket is still granted"}
	}
	plan := sched.Schedule(sched.Input{CIB: sched.Unreached(root), Now: now})
	blockers, probes := unrecordedStarts(plan.Status), plannedProbes(plan.Graph)
	for _, d := range dependents {
		plan.Status.Within(d.Resource, func(r *status.Resource) {
			if r.Kind != status.Primitive {
				return
			}
			for _, node := range probes[forecast.BaseID(r.ID)] {
				blockers = append(blockers, forecast.BaseID(r.ID)+" has not been probed on "+node)
			}
			for _, p := range r.Places {
				// A failed operation leaves the role unknown.
				if !d.PromotedOnly || p.Role == status.Promoted || r.Failed && !r.FailIgnored {
					blockers = append(blockers, forecast.BaseID(r.ID)+" is active on "+p.Node)
				}
			}
		})
	}
	slices.Sort(blockers)
	return slices.Compact(blockers)
}

// unrecordedStarts lists what can hide a start that was requested before the ticket was
// revoked: a lost node cannot report it, and a queued operation is not recorded until
// those ahead of it have finished.
func unrecordedStarts(c *status.Cluster) []string {
	var out []string
	for _, n := range c.Nodes {
		if n.Unclean {
			out = append(out, n.Name+" has not been fenced")
		}
	}
	var visit func([]*status.Resource)
	visit = func(resources []*status.Resource) {
		for _, r := range resources {
			if r.Kind == status.Primitive && r.Pending != "" {
				out = append(out, forecast.BaseID(r.ID)+" has an operation in progress")
			}
			visit(r.Children)
		}
	}
	visit(c.Resources)
	return out
}

// plannedProbes maps resources to the nodes on which their state is not known yet.
func plannedProbes(g *graph.Graph) map[string][]string {
	probes := map[string][]string{}
	for _, a := range g.Actions {
		if a.Kind == graph.Resource && strings.HasSuffix(a.Key, "_monitor_0") {
			probes[forecast.BaseID(a.Rsc.ID)] = append(probes[forecast.BaseID(a.Rsc.ID)], a.Node)
		}
	}
	return probes
}
