package state

import (
	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/status"
)

// handleFailure: the operation failed, which on-fail may say to ignore.
func (p *Judge) handleFailure(h, last *History, fail *onFail) *History {
	r, n := h.r, h.n
	strategy := p.failureOf(h)
	if strategy == failIgnore || strategy == failRestartContainer && h.Task == "stop" {
		h.Status, h.RC = execDone, h.Want
		p.succeeded(h, last, fail)
		h.Status = execDone
		r.FailureIgnored = true
		p.Failures = append(p.Failures, h.Elem)
		if strategy == failRestartContainer && *fail <= failRestart {
			*fail = strategy
		}
		return last
	}
	out := p.failedOp(h, fail, strategy)
	target := r.AnonymousClone()
	switch h.Status {
	case execHard, execNoSecrets:
		p.prefs.BanHere(target, n, report.CauseHardError, "")
	case execFatal:
		p.prefs.BanEverywhere(target, report.CauseFatalError, "")
	}
	return out
}

// failedOp draws the consequences of a failure.
func (p *Judge) failedOp(h *History, fail *onFail, strategy onFail) *History {
	r, n := h.r, h.n
	p.Failures = append(p.Failures, h.Elem)
	if strategy > *fail {
		*fail = strategy
	}
	switch h.Task {
	case "stop":
		p.prefs.BanHere(r, n, report.CauseStopFailed, "")
	case "migrate_to":
		p.migrateToFailed(h)
	case "migrate_from":
		p.migrateFromFailed(h)
	case "promote":
		r.Role = model.RolePromoted
	case "demote":
		switch {
		case strategy == failBlock:
			r.Role = model.RolePromoted
			r.NextRole = model.RoleStopped
		case h.RC == 7:
			r.Role = model.RoleStopped
		default:
			r.Role = model.RoleUnpromoted
		}
	}
	r.RoleInDoubt = r.RoleInDoubt || h.probe() || h.Task == "demote" || h.Task == "stop"
	if r.Role < model.RoleStarted {
		setActive(r)
		r.Presumed = h.probe()
	}
	fr := failRole(h, strategy)
	if fr != model.RoleStarted && r.NextRole < fr {
		r.NextRole = fr
	}
	if fr == model.RoleStopped {
		p.prefs.BanEverywhere(anonymousCloneOrTop(r), report.CauseFailStop, "")
	}
	return h
}

func anonymousCloneOrTop(r *model.Resource) *model.Resource {
	if c := r.CloneAround(); c != nil && c.Kind == model.Clone && !c.Unique {
		return c
	}
	return r
}

// failRole is the role that a resource may keep after a failure.
func failRole(h *History, strategy onFail) model.Role {
	switch strategy {
	case failStop:
		return model.RoleStopped
	case failResetRemote:
		if h.r.RemoteSecs != 0 {
			return model.RoleStopped
		}
	}
	if h.Task == "promote" {
		return model.RoleUnpromoted
	}
	return model.RoleStarted
}

// activeOnLost: something seems to be active where nobody answers.
func (p *Judge) activeOnLost(r *model.Resource, n *model.Node) {
	why := report.Peril{Kind: report.DangerActive, Resource: r.ID}
	switch {
	case n.IsGuest():
		r.Failed, r.StopIfFailed = true, true
	case !p.Options.Fencing:
		return
	case n.Kind == status.Remote && n.RemoteRsc != nil && !n.RemoteRsc.Failed:
		n.Unseen = true
		why.Kind = report.DangerActiveRemote
	}
	p.agenda.Condemn(n, why, false)
}
