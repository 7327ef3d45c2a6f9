package errand

import (
	"fmt"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/pure/disruption"
	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/replicacheck"
	"mainstay/status"
)

// noteMissedWrites records the clones whose primary runs elsewhere while Node restarts. A former
// primary that starts before its successor is promoted has missed nothing.
func (r *roller) noteMissedWrites() {
	for _, top := range r.cluster.Resources {
		if top.Kind != status.Clone || !top.Promotable || !slices.Contains(r.listAffected(), top.ID) {
			continue
		}
		primaries := r.cluster.Active(top.ID, status.Promoted)
		hadOne := slices.ContainsFunc(r.expected, func(s strength) bool { return s.resource == top.ID && s.promoted == 1 })
		if hadOne && len(primaries) == 1 && primaries[0] != r.Node && !forecast.ComparesReplicas(top) {
			r.barred = appendNew(slices.Clone(r.barred), top.ID)
		}
	}
}

// barEdits keeps Node from being promoted. The bans outlast the record, so that a halt precedes their end.
func (r *roller) barEdits(lifetime time.Duration) (edits []cib.Edit) {
	until := r.in.Now.Add(lifetime + time.Minute)
	for _, rsc := range r.barred {
		if intent.Resource(r.in.CIB, rsc) != nil {
			edits = append(edits, disruption.BarPromotion(r.in.CIB, rollBanID+rsc+".promoted", rsc, r.Node, until))
		}
	}
	return edits
}

// keepBars replaces the bars of a halted restart with lasting bans, and says so in the reason.
func (r *roller) keepBars() (edits []cib.Edit) {
	for _, rsc := range r.barred {
		if intent.Resource(r.in.CIB, rsc) != nil && r.mayBeStale(rsc) {
			r.Reason += fmt.Sprintf("; %s is banned from promotion on %s, which may have missed writes", rsc, r.Node)
			ban := intent.Put(r.in.CIB, intent.Ban(rsc, r.Node, intent.Placing{Promoted: true}))
			if ban.Op == cib.OpCreate { // an operator's ban may be stricter
				edits = append(edits, ban)
			}
		}
	}
	r.barred = nil
	return edits
}

// mayBeStale leaves a replica without a check to its agent, as long as another instance works.
func (r *roller) mayBeStale(rsc string) bool {
	check := r.planCheck(r.in.CIB, r.in.Now, r.cluster)
	if check != nil && slices.ContainsFunc(check.Probes, func(p replicacheck.Probe) bool { return p.Resource == rsc }) {
		results, _ := r.listFreshResults()
		return !slices.ContainsFunc(results, func(x ops.Replica) bool {
			return x.Resource == rsc && x.Node == r.Node && x.State == ops.ReplicaCurrent
		})
	}
	working := findHosts(r.cluster, rsc, func(x *status.Resource) bool { return !x.Failed })
	return !slices.ContainsFunc(r.cluster.Nodes, func(n status.Node) bool {
		return n.Name != r.Node && n.Online && !n.Unclean && slices.Contains(working, n.Name)
	})
}

// liftBars returns a step of its own if the role then returns to Node, and the present primary has to stop.
func (r *roller) liftBars() (Step, bool) {
	if len(r.barred) == 0 {
		return Step{}, false
	}
	stops, err := HandoverEdits(r.in.CIB, r.errand.end(), r.in.Now, r.limit)
	if err != nil {
		return r.halt(err.Error()), true
	}
	if len(stops) == 0 {
		return Step{}, false
	}
	r.Phase, r.Reason, r.barred = Starting, "", nil
	s := r.record(2 * r.allowTime(append(r.errand.end(), stops...))) // a start follows
	s.Edits = append(s.Edits, stops...)
	return s, true
}
