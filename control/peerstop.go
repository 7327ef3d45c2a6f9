package control

import (
	"slices"

	"mainstay/graph"
	"mainstay/sched"
	"mainstay/status"
)

// requestedStops holds, by primitive, the nodes on which a plan stops a clone instance because of
// standby or target-role. Such a stop waits for an instance that is starting, as it does in Pacemaker:
// that instance may be joining this one, and would otherwise go on with older data.
//
// Other stops do not wait. They may be part of a recovery, or follow a loss of quorum or of a ticket.
type requestedStops map[string][]string

func findRequestedStops(plan *sched.Result) requestedStops {
	inStandby, disabled := map[string]bool{}, map[string]bool{}
	for _, n := range plan.Status.Nodes {
		inStandby[n.Name] = n.Standby && !n.StandbyOnFail
	}
	plan.Status.Each(func(r *status.Resource) {
		if r.TargetRole == status.Stopped {
			disabled[primitiveID(r.ID)] = true
		}
	})
	stops := requestedStops{}
	for _, a := range plan.Graph.Actions {
		if a.Task != "stop" || !changesState(a) || a.Attr("CRM_meta_clone") == "" {
			continue
		}
		if id := primitiveID(a.Rsc.ID); disabled[id] || inStandby[a.Node] {
			stops[id] = append(stops[id], a.Node)
		}
	}
	return stops
}

// includePeerOf reports whether another instance is to stop while an action starts one.
func (s requestedStops) includePeerOf(a *graph.Action) bool {
	return a.Task == "start" &&
		slices.ContainsFunc(s[primitiveID(a.Rsc.ID)], func(node string) bool { return node != a.Node })
}
