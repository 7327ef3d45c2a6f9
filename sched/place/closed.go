package place

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/report"
)

// tellClosed notes which nodes do not take a resource whatever its scores for them are.
func (p *Placer) tellClosed(r *model.Resource) {
	if !p.Asked.Reasons {
		return
	}
	for i, n := range p.Nodes {
		if why := closed(n); why != 0 {
			p.Reason(r, n, why, "", -cib.Infinity, "")
		} else if !r.Allowed.At(i).OK && !n.Bundled {
			p.Reason(r, n, report.CauseClosed, "", -cib.Infinity, "")
		} else if (r.Exclusive || r.Uber(false).Exclusive) && r.Allowed.At(i).Discover != model.DiscoverExclusive && !n.Bundled {
			p.Reason(r, n, report.CauseExclusive, "", -cib.Infinity, "")
		}
	}
}

// closed is why a node takes nothing, 0 if it does.
func closed(n *model.Node) report.Cause {
	switch {
	case n.Unclean:
		return report.CauseUnclean
	case n.Pending:
		return report.CausePending
	case !n.Online, n.IsRemote() && n.Shutdown && !n.AsksToLeave():
		return report.CauseOffline
	case n.Shutdown:
		return report.CauseShutdown
	case n.StandbyOnFail:
		return report.CauseFailStandby
	case n.Standby:
		return report.CauseStandby
	case n.Maintenance:
		return report.CauseMaintenance
	}
	return 0
}
