package agenda

import (
	"mainstay/sched/model"
	"mainstay/sched/report"
)

// settle works out whether an action of a resource can be carried out at all, as far as its
// node and quorum go. An action that needs neither quorum nor fencing has no reason of its
// own.
func (p *Agenda) settle(a *model.Action) {
	if a.Pseudo {
		return
	}
	r, n := a.Rsc, a.Node
	if n != nil && !r.Managed && a.Interval == 0 && a.Task != "clear_failcount" && a.Task != "delete" {
		a.Optional = true
	}
	if a.Task == "clear_failcount" {
		return
	}
	switch {
	case n == nil:
		a.Runnable = false
	case away(n):
		a.Runnable = false
		if r.Managed && a.Task == "stop" && !n.Unclean {
			p.Condemn(n, report.Peril{Kind: report.DangerStuck}, false)
		}
	case n.Pending, n.FencingPending && r.Managed && (a.Task == "start" && !r.IsOn(n) || a.Task == "promote" && r.Role != model.RolePromoted):
		a.Runnable = false
	case a.Needs == model.NeedNothing:
		a.Reason = ""
		a.Runnable = !n.IsGuest() || p.CanFence(n)
	default:
		p.settleQuorum(a)
	}
}

// away tells whether a node is offline for the whole plan: a guest may be started by it.
func away(n *model.Node) bool { return !n.Online && (!n.IsGuest() || n.ResetNeeded) }

// settleQuorum does what no-quorum-policy says of a start or promotion. With
// "demote", what has a role may keep it up to the unpromoted one.
func (p *Agenda) settleQuorum(a *model.Action) {
	r := a.Rsc
	policy := p.Options.NoQuorum
	switch {
	case p.Quorate:
		policy = "ignore"
	case policy == "demote" && r.Role >= model.RoleUnpromoted:
		r.NextRole = min(r.NextRole, model.RoleUnpromoted)
		policy = "ignore"
	case policy == "demote":
		policy = "stop"
	}
	switch policy {
	case "stop":
		a.Runnable, a.Reason, a.Why = false, "no quorum", report.CauseQuorum
	case "freeze":
		if p.Unproven || r.Presumed || !activeAll(r) || r.NextRole > r.Role {
			a.Runnable, a.Reason, a.Why = false, "quorum freeze", report.CauseFreeze
		}
	default:
		a.Runnable = true
	}
}

// activeAll tells whether a resource is active: all of a group's members, any of a clone's instances.
func activeAll(r *model.Resource) bool {
	switch r.Kind {
	case model.Primitive:
		return active(r)
	case model.Group:
		for _, k := range r.Kids {
			if !activeAll(k) {
				return false
			}
		}
		return true
	}
	for _, k := range r.Kids {
		if activeAll(k) {
			return true
		}
	}
	return false
}

// active tells whether a primitive is active on a node where that can be believed.
func active(r *model.Resource) bool {
	for _, n := range r.RunningOn {
		if n.Unclean || !n.IsGuest() && !n.Online && r.Managed {
			if n.Unclean {
				return true
			}
			continue
		}
		return true
	}
	return false
}
