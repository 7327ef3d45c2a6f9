package emit

import "mainstay/sched/model"

// Every action carries a reason. The notes that phases made while they decided come first;
// for the rest, this file names what the action follows from. It decides nothing: all of it
// is read off the finished plan.

// reasonOf is why an action is in the plan, as one readable fragment.
func (p *Writer) reasonOf(a *model.Action) string {
	vague := a.Task == "stop" && a.Reason == "node availability" // as the summary says it
	if a.Reason != "" && !vague || a.Pseudo {
		return a.Reason
	}
	switch a.Task {
	case "stonith":
		return "the state of " + model.NodeName(a.Node) + " is unknown"
	case "do_shutdown":
		return model.NodeName(a.Node) + " is shutting down"
	}
	if a.Rsc == nil {
		return "the transition requires it"
	}
	switch a.Task {
	case "monitor":
		return whyMonitor(a)
	case "start":
		return p.whyStart(a.Rsc, a.Node)
	case "stop":
		return p.whyStop(a.Rsc, a.Node)
	case "promote":
		return "the promoted role is assigned to " + model.NodeName(a.Node)
	case "demote":
		return p.whyDemote(a.Rsc, a.Node)
	case "migrate_to", "migrate_from":
		return "it is moving to " + model.NodeName(a.Rsc.AssignedTo) + " by live migration"
	case "reload", "reload-agent":
		return "its parameters have changed"
	case "notify":
		return "the instances of " + a.Rsc.Uber(false).ID + " must be notified"
	case "cancel":
		return "the operation is no longer needed there"
	case "delete":
		return "its operation history there is obsolete"
	case "lrm_delete":
		return "its shutdown lock on " + model.NodeName(a.Node) + " has ended"
	case "clear_failcount":
		return "its failures have expired or no longer apply"
	}
	if a.Interval > 0 {
		return "the operation recurs while the resource is running there"
	}
	return "the transition requires it"
}

func whyMonitor(a *model.Action) string {
	r, n := a.Rsc, model.NodeName(a.Node)
	switch {
	case a.Interval == 0 && len(r.RunningOn) > 0 && r.IsOn(a.Node):
		return "its state on " + n + " must be probed again"
	case a.Interval == 0:
		if a.Node != nil {
			return probeReason(a.Node)
		}
		return "its state is unknown"
	case a.Node != r.AssignedTo || r.NextRole <= model.RoleStopped:
		return "it must stay stopped on " + n
	}
	if s := r.ActOn("start", a.Node); s != nil && !s.Optional {
		return "it is starting on " + n
	}
	if r.NextRole != r.Role {
		return "its role on " + n + " is changing"
	}
	return "it is running on " + n + " and is not being monitored"
}

// probeReason is why something is looked for on a node; it is said of every resource.
func probeReason(n *model.Node) string {
	if n.Unknown == "" {
		n.Unknown = "its state on " + n.Name + " is unknown"
	}
	return n.Unknown
}

func (p *Writer) whyStart(r *model.Resource, n *model.Node) string {
	if s := r.ActOn("stop", n); s != nil && !s.Optional && r.IsOn(n) {
		if s.Reason != "" {
			return s.Reason
		}
		return p.whyStop(r, n)
	}
	for _, from := range r.RunningOn {
		if from != n {
			return "it is moving from " + from.Name
		}
	}
	return "it is stopped and " + model.NodeName(n) + " is the best available node"
}

func (p *Writer) whyStop(r *model.Resource, n *model.Node) string {
	target, limited := r.TargetRole()
	to := r.AssignedTo
	switch {
	case r.Removed:
		return "it is no longer configured"
	case limited && target == model.RoleStopped:
		return "target-role is Stopped"
	case to == nil && !p.Quorate && p.Options.NoQuorum != "ignore":
		return "no quorum"
	case n != nil && n != to && n.Shutdown:
		return n.Name + " is shutting down"
	case n != nil && n != to && (n.Standby || n.StandbyOnFail):
		return n.Name + " is in standby"
	case n != nil && n != to && n.Unclean:
		return n.Name + " is unclean"
	case r.Failed && to == n:
		return "it failed on " + model.NodeName(n)
	case r.Failed:
		return "it failed on " + model.NodeName(n) + whither(to)
	case to != nil && cannotStart(r) != "":
		return cannotStart(r)
	case len(r.RunningOn) > 1:
		return "it is active on more than one node"
	case to == nil:
		return "no node is eligible to run it"
	case to != n:
		return "it is moving to " + to.Name
	}
	return "it must restart after a resource that it depends on"
}

// cannotStart is why a resource cannot start again.
func cannotStart(r *model.Resource) string {
	if a := r.FindTask("start"); a != nil && !a.Runnable {
		return a.Reason
	}
	return ""
}

func whither(to *model.Node) string {
	if to == nil {
		return " and no node is eligible to run it"
	}
	return " and is moving to " + to.Name
}

func (p *Writer) whyDemote(r *model.Resource, n *model.Node) string {
	switch {
	case r.NextRole <= model.RoleStopped || r.AssignedTo != n:
		return p.whyStop(r, n)
	case r.Failed:
		return "it failed on " + model.NodeName(n)
	case r.NextRole == model.RolePromoted:
		return "it must be promoted again after a resource that it depends on"
	}
	return "the promoted role is not assigned to this node"
}
