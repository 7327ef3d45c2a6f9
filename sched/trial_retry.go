package sched

import (
	"cmp"
	"slices"
	"time"

	"mainstay/internal/pure/restartloop"
	"mainstay/internal/pure/workload"
	"mainstay/sched/model"
)

// suggestRetry applies retry-start-after to a resource that is stopped and has no node. It is tried
// on one node per interval, beginning with the oldest failure.
func (p *planner) suggestRetry(s *suggestions, r *model.Resource, failing []*model.Node) {
	if r.AssignedTo != nil || len(r.RunningOn) > 0 || r.Target == model.RoleStopped {
		return
	}
	id, pause := r.Elem.ID(), restartloop.RetryAfter(r.Meta)
	isListed := func(spots []spot) bool { return spots[0].resource == id }
	if pause == 0 || isReplica(r) || slices.ContainsFunc(s.retries, isListed) {
		return
	}
	var spots []spot
	var latest int64
	failedAt := map[spot]int64{}
	for _, n := range failing {
		failed := func(op string) bool { return n.Attrs["fail-count-"+id+"#"+op+"_0"] != "" }
		if failed("stop") {
			return
		}
		if at := (spot{id, n.Name}); failed("start") && n.Available() {
			_, failedAt[at] = p.judge.FailCount(r, n, false, false)
			spots, latest = append(spots, at), max(latest, failedAt[at])
		}
	}
	if len(spots) == 0 {
		return
	}
	if due := latest + int64(max(pause/time.Second, 1)); p.Now.Unix() < due {
		p.RecheckAt(due)
		return
	}
	slices.SortStableFunc(spots, func(a, b spot) int { return cmp.Compare(failedAt[a], failedAt[b]) })
	s.retries = append(s.retries, spots)
}

// isReplica reports whether the order in which instances start may decide whose data survives.
func isReplica(r *model.Resource) bool {
	_, agent := workload.FindType(r.Elem.Get("type"))
	return r.CloneAround() != nil && agent.Peers
}

// tryRetries returns at most one spot for each resource, where it would start without stopping or
// moving another service. The trial keeps the failure's record, so hard errors and on-fail still apply.
func (p *planner) tryRetries(before endState, avoided []spot, choices [][]spot) []spot {
	retries := sieve{passes: func(forgiven []spot) bool {
		_, after := p.replan(adjustments{avoided: avoided, forgiven: forgiven})
		useless := func(at spot) bool { return !after.active[at] || before.active[at] }
		return after.preserves(before) && !p.disturbs(before, after, forgiven) &&
			!slices.ContainsFunc(forgiven, useless)
	}}
	isKept := func(at spot) bool { return slices.Contains(retries.kept, at) }
	for rank := range p.Nodes {
		var batch []spot
		for _, spots := range choices {
			if rank < len(spots) && !slices.ContainsFunc(spots, isKept) {
				batch = append(batch, spots[rank])
			}
		}
		retries.add(batch)
	}
	return retries.kept
}

// disturbs reports whether retries cause further stops. The addresses and storage in a retried
// resource's own group may move with it, or else they would tie it to one node.
func (p *planner) disturbs(before, after endState, retried []spot) bool {
	accessories, mayMove := []string{"IPaddr", "IPaddr2", "IPv6addr", "Filesystem", "LVM-activate"}, map[string]bool{}
	p.eachSpot(retried, func(r *model.Resource, _ *model.Node) {
		if r.Parent != nil && r.CloneAround() == nil {
			for _, member := range r.Parent.Kids {
				mayMove[member.Elem.ID()] = slices.Contains(accessories, member.Elem.Get("type"))
			}
		}
	})
	for id, stops := range after.stops { //order: any one decides
		if stops > before.stops[id] && !mayMove[id] {
			return true
		}
	}
	return false
}

func (p *planner) forgive(r *model.Resource, n *model.Node) {
	p.agenda.ClearFailures(r, n, restartloop.RetryReason)
}

// clearForRetries leaves the starts to the next transition, so that no forecast relies on them.
func (p *planner) clearForRetries() {
	done := map[string]bool{}
	p.eachSpot(p.adjusted.cleared, func(r *model.Resource, n *model.Node) {
		if id := r.Elem.ID(); r.AssignedTo == nil && !done[id] {
			done[id] = true
			p.forgive(r, n)
		}
	})
}
