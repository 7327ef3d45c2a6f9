package state

import (
	"strings"

	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/status"
)

// onFail is what a failed operation leads to, milder first.
type onFail int

const (
	failIgnore onFail = iota
	failDemote
	failRestart
	failResetRemote
	failRestartContainer
	failBan
	failBlock
	failStop
	failStandby
	failFence
)

// failureOf works out on-fail for the operation of a record.
func (p *Judge) failureOf(h *History) onFail {
	r := h.r
	text := strings.ToLower(p.settings.Operation(r, h.n, h.Task, h.Interval).Values["on-fail"])
	if text == "" && r.RemoteNode != nil && r.Container == nil && h.Task != "start" && !h.probe() {
		return failResetRemote
	}
	return p.parseOnFail(r, h.Task, text)
}

// parseOnFail reads on-fail and applies its defaults.
func (p *Judge) parseOnFail(r *model.Resource, task, text string) onFail {
	if r.Bundled() && r.Container != nil && text == "restart-container" {
		return failRestartContainer
	}
	switch text {
	case "block":
		return failBlock
	case "fence":
		if p.Options.Fencing {
			return failFence
		}
		return failStop
	case "standby":
		return failStandby
	case "ignore", "nothing":
		return failIgnore
	case "migrate":
		return failBan
	case "stop":
		return failStop
	case "restart":
		return failRestart
	case "restart-container":
		if r.Container != nil {
			return failRestartContainer
		}
	case "demote":
		return failDemote
	}
	if r.Container != nil {
		return failRestartContainer
	}
	if task == "stop" {
		if p.Options.Fencing {
			return failFence
		}
		return failBlock
	}
	return failRestart
}

// applyFailure does what on-fail says.
func (p *Judge) applyFailure(r *model.Resource, n *model.Node, fail onFail) {
	activeHere := r.Role != model.RoleStopped && r.Role != model.RoleUnknown
	switch fail {
	case failDemote:
		r.Failed = true
		p.agenda.Demote(r, n, false)
	case failFence:
		p.condemnRepeatedly(n, report.Peril{Kind: report.DangerFailed, Resource: r.ID}, n.FenceLoopOf(r))
	case failStandby:
		n.Standby, n.StandbyOnFail = true, true
	case failBlock:
		r.Managed, r.Block = false, true
	case failBan:
		p.prefs.BanHere(r, n, report.CauseFailMove, "")
	case failStop:
		r.NextRole = model.RoleStopped
	case failRestart:
		if activeHere {
			r.Failed, r.StopIfFailed = true, true
			p.agenda.Stop(r, n, false)
		}
	case failRestartContainer:
		r.Failed, r.StopIfFailed = true, true
		switch {
		case r.Container != nil && r.Bundled():
			p.stopLater = append(p.stopLater, r.Container)
		case r.Container != nil:
			p.agenda.Stop(r.Container, n, false)
		case activeHere:
			p.agenda.Stop(r, n, false)
		}
	case failResetRemote:
		r.Failed, r.StopIfFailed = true, true
		if p.Options.Fencing && r.RemoteNode != nil && r.RemoteNode.Kind == status.Remote && !r.RemoteNode.RemoteFenced {
			p.agenda.Condemn(r.RemoteNode, report.Peril{Kind: report.DangerConnection}, false)
		}
		if r.Role > model.RoleStopped {
			p.agenda.Stop(r, n, false)
		}
		if r.RemoteSecs > 0 {
			r.NextRole = model.RoleStopped
		}
	}
}
