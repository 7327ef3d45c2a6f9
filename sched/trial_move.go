package sched

import (
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/internal/pure/restartloop"
	"mainstay/sched/model"
	"mainstay/sched/preference"
	"mainstay/sched/report"
)

// suggestMove applies move-after-failures. A resource that has recovered stays until it fails again.
func (p *planner) suggestMove(s *suggestions, r *model.Resource, failing []*model.Node) {
	limit := restartloop.MoveAfter(r.Meta)
	if limit == 0 {
		return
	}
	for _, n := range failing {
		if r.CloneAround() != nil && r.AssignedTo != n {
			continue
		}
		count, last := p.judge.FailCount(r, n, true, false)
		if !restartloop.IsLoop(count, limit, last, p.Now) || r.ActOn("clear_failcount", n) != nil {
			continue
		}
		p.RecheckAt(last + int64(restartloop.Window/time.Second))
		for _, mover := range listMovers(r) {
			switch at := (spot{mover.Elem.ID(), n.Name}); {
			case mover.AssignedTo != n:
				s.shun = append(s.shun, at)
			case r.Failed || !r.IsOn(n) || !mover.IsOn(n):
				s.leave = append(s.leave, at)
			}
		}
	}
}

// listMovers returns what should leave a node on which r keeps failing. A clone instance stays,
// but what depends on it, such as an address, can use another instance.
func listMovers(r *model.Resource) (movers []*model.Resource) {
	if r.CloneAround() == nil {
		return []*model.Resource{r}
	}
	for _, c := range preference.WithThis(r.CloneAround()) {
		if c.Score >= cib.Infinity {
			movers = c.Dep.Prims(movers)
		}
	}
	return slices.DeleteFunc(movers, func(m *model.Resource) bool { return m.CloneAround() != nil || m.Bundled() })
}

// tryMoves returns the spots that can be left.
func (p *planner) tryMoves(before endState, s suggestions) []spot {
	moves := sieve{passes: func(leave []spot) bool {
		_, after := p.replan(adjustments{avoided: slices.Concat(s.shun, leave)})
		stays := func(at spot) bool { return after.active[at] || !after.single[at.resource] }
		return after.preserves(before) && !slices.ContainsFunc(leave, stays)
	}}
	moves.add(s.leave)
	return moves.kept
}

func (p *planner) avoid(r *model.Resource, n *model.Node) {
	p.prefs.ScoreNow(r, n, -cib.Infinity, report.CauseRestartLoop, string(option.MoveAfterFailures))
}
