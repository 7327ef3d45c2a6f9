package act

import (
	"mainstay/internal/pure/fenceloop"
	"mainstay/sched/model"
)

// UpdateWatches starts and cancels the monitors of resources that are only assumed to be stopped.
func (p *Maker) UpdateWatches() {
	for _, w := range p.judge.Watches {
		r, n := w.Resource, w.Node
		switch {
		case n.Unclean || n.Shutdown:
		case w.Cancel:
			a := p.agenda.Cancel(r, n, "monitor", fenceloop.WatchInterval, false)
			a.Reason = "it is no longer held"
			p.agenda.Add(model.Ordering{First: a, FirstRsc: r, ThenRsc: r.Uber(false), ThenTask: "start",
				Kind: model.OrdOptional})
		case !n.Maintenance && !r.Maintenance:
			a := p.agenda.Act(r, "monitor", fenceloop.WatchInterval, n, false)
			a.WantRC, a.Reason = model.RCStopped, "it is only assumed to be stopped there"
			a.SetMeta("timeout", p.settings.Operation(r, n, "monitor", 0).Values["timeout"])
		}
	}
}
