package state

import (
	"strings"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/report"
)

// afterHistory puts a resource on a node as its history there says, and begins
// what a failure requires.
func (p *Judge) afterHistory(r *model.Resource, n *model.Node, fail onFail) {
	if r.Role != model.RoleUnknown {
		r.KnownOn.Add(n)
	}
	if r.Role > model.RoleStopped && !n.Online && !n.Maintenance && r.Managed {
		p.activeOnLost(r, n)
	}
	saved := fail
	if n.Unclean {
		fail = failIgnore
	}
	p.applyFailure(r, n, fail)
	if r.Failed && r.RemoteNode != nil && r.RemoteNode.Unclean {
		r.RemoteNode.Unseen = false
	}
	if r.Role != model.RoleStopped && r.Role != model.RoleUnknown {
		p.addRunning(r, n, saved != failIgnore)
		switch fail {
		case failIgnore:
		case failDemote, failBlock:
			r.Failed = true
		default:
			r.Failed, r.StopIfFailed = true, true
		}
		return
	}
	if strings.Contains(r.SeenAs, ":") {
		r.SeenAs = "" // an inactive instance has no number of its own
	} else {
		for _, a := range r.Named("stop", 0).Listed() {
			if a.Node == n {
				a.Optional = true
			}
		}
	}
	// The end of a migration at its source does not end it at its target.
	if r.Role == model.RoleStopped && r.PartialFrom == n && r.PartialTo != nil && len(r.RunningOn) > 0 {
		r.Role = model.RoleStarted
	}
}

// addRunning notes that a resource is active on a node, and so are the
// collections around it.
func (p *Judge) addRunning(r *model.Resource, n *model.Node, failed bool) {
	if r.IsOn(n) {
		return
	}
	r.RunningOn = append(r.RunningOn, n)
	if r.Kind == model.Primitive {
		n.Running = append(n.Running, r)
		addPriority(r, n, failed)
		if n.Maintenance {
			r.Managed, r.Maintenance = false, true
		}
	}
	if !r.Managed {
		p.prefs.ScoreHere(r, n, cib.Infinity, report.CauseUnmanaged, "")
		for up := r.Parent; up != nil && n.Online; up = up.Parent {
			if !up.IsOn(n) {
				up.RunningOn = append(up.RunningOn, n)
			}
		}
		return
	}
	if r.Kind == model.Primitive && len(r.RunningOn) > 1 {
		multiplyActive(r)
	}
	if r.Parent != nil {
		p.addRunning(r.Parent, n, failed)
	}
}

// addPriority adds to a node's weight in the question who is fenced first.
func addPriority(r *model.Resource, n *model.Node, failed bool) {
	if r.Priority == 0 || failed {
		return
	}
	pr := r.Priority
	if r.Role == model.RolePromoted {
		pr++
	}
	n.Priority += pr
	if n.IsGuest() && n.RemoteRsc != nil && n.RemoteRsc.Container != nil {
		for _, h := range n.RemoteRsc.Container.RunningOn {
			h.Priority += pr
		}
	}
}

// multiplyActive does what multiple-active says of a resource found on two nodes.
func multiplyActive(r *model.Resource) {
	switch {
	case r.StopOnMultiple:
		for i := range r.Allowed.Rows() {
			if r.Allowed.At(i).OK {
				r.Allowed.Row(i).Score = -cib.Infinity
			}
		}
	case r.BlockOnMultiple:
		r.Managed, r.Block = false, true
		if up := r.Parent; up != nil && (up.Kind == model.Group || up.Kind == model.Bundle) && up.BlockOnMultiple {
			for _, k := range up.Kids {
				k.Managed, k.Block = false, true
			}
		}
	}
}
