package constraint

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/sched/value"
)

// MarkFailures notes which nodes have fail counts at all.
func (p *Binder) MarkFailures() {
	for _, n := range p.Nodes {
		n.HasFailures = len(value.Names(n.Attrs, "fail-count-")) > 0
	}
}

// applyThreshold bans a resource from nodes where it failed migration-threshold times.
func (p *Binder) applyThreshold(r *model.Resource) {
	if r.Threshold == 0 || r.FailureIgnored {
		return
	}
	for _, n := range p.Nodes {
		if n.HasFailures && p.judge.TooManyFailures(r, n) {
			p.prefs.ScoreNow(r.AnonymousClone(), n, -cib.Infinity, report.CauseThreshold, "migration-threshold")
		}
	}
}
