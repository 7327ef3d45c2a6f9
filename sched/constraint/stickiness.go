package constraint

import (
	"mainstay/cib/option"
	"mainstay/sched/model"
	"mainstay/sched/report"
)

// ApplyStickiness lets active resources stay and keeps those that failed too often away.
func (p *Binder) ApplyStickiness() {
	for _, top := range p.Top {
		top.Each(func(r *model.Resource) {
			if r.Kind != model.Primitive {
				return
			}
			p.applyThreshold(r)
			if n := p.TakenOverBy(r); n != nil && r.Managed && r.Allowed.At(n.Idx).OK {
				p.prefs.ScoreNow(r, n, max(r.Stickiness, 1), report.CauseStickiness, string(option.MoveOnSuspicion))
				return
			}
			if r.Stickiness < 1 || !r.Managed || len(r.RunningOn) != 1 {
				return
			}
			n := r.RunningOn[0]
			if !p.Options.Symmetric && !r.Allowed.At(n.Idx).OK {
				return
			}
			p.prefs.ScoreNow(r, n, r.Stickiness, report.CauseStickiness, "resource-stickiness")
		})
	}
}
