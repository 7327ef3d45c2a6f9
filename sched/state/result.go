package state

import (
	"strings"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/sched/value"
)

// unpackOp judges one record: what it says of the resource's role, and, if the
// operation failed, what follows. It returns the last failure so far.
func (p *Judge) unpackOp(h, last *History, fail *onFail) *History {
	if h.Task == "" || h.Task == "notify" || h.Task == "meta-data" || h.Status == execUnknown && h.RC == 193 && h.Elem.Get("op-status") == "" && h.Elem.Get("rc-code") == "" {
		return last
	}
	r, n := h.r, h.n
	if h.Status == execUnknown {
		h.Status = execDone
	}
	if h.Want < 0 { // an old record does not say what was expected
		h.Want = 0
		switch {
		case h.probe():
			h.Want = 7
		case h.Task == "monitor" && h.RC == 8:
			h.Want = 8
		}
	}
	if p.assumeStopped(h) {
		return last
	}
	expired := false
	if h.Status != execPending {
		expired = p.expired(h)
	}
	if h.Unfit() {
		if !expired {
			p.maskProbe(h)
		}
		return last
	}
	p.judgeResult(h, fail, expired)
	if expired && h.RC != h.Want && h.Status != execDone && h.Status != execPending {
		if h.Interval > 0 {
			restartRecurring(h)
		}
		keepDisconnected(h)
		return last
	}
	switch h.Status {
	case execCancel:
	case execPending:
		p.pendingOp(h)
	case execDone:
		p.succeeded(h, last, fail)
	case execNoAgent:
		strategy := p.failureOf(h)
		if strategy == failIgnore { // nothing can be ignored where there is no agent
			*fail = max(*fail, failBan)
		}
		last = p.failedOp(h, fail, strategy)
		p.prefs.BanHere(r.AnonymousClone(), n, report.CauseHardError, "")
	default:
		if h.Status == execNotConnected && r.RemoteNode != nil && r.Container == nil {
			r.RemoteNode.ResetNeeded = true
		}
		last = p.handleFailure(h, last, fail)
	}
	return last
}

// maskProbe: a probe that found the node unfit says that the resource is not active
// there, and cannot be.
func (p *Judge) maskProbe(h *History) {
	h.r.Role = model.RoleStopped
	p.Failures = append(p.Failures, h.Elem)
	p.prefs.BanHere(h.r.AnonymousClone(), h.n, report.CauseProbeFailed, "")
}

// judgeResult turns what the agent returned into how the operation went.
func (p *Judge) judgeResult(h *History, fail *onFail, expired bool) {
	r := h.r
	switch h.RC { // degraded is running
	case 190:
		h.RC = 0
		p.degraded(h, expired)
	case 191:
		h.RC = 8
		p.degraded(h, expired)
	}
	if h.Status != execDone && h.Status != execError {
		return // the executor knows better
	}
	h.Status = execError
	if h.RC == h.Want {
		h.Status = execDone
	}
	counts := !expired || h.RC == h.Want
	switch h.RC {
	case 0:
		if h.probe() && (h.Want == 7 || h.Want == 8) {
			h.Status = execDone
		}
	case 7:
		if h.probe() || h.Want == 7 || !r.Managed {
			h.Status = execDone
			r.Role = model.RoleStopped
			*fail = failIgnore
			r.NextRole = model.RoleUnknown
		}
	case 8:
		if h.probe() && h.RC != h.Want {
			h.Status = execDone
		}
		if counts {
			r.Role = model.RolePromoted
		}
	case 9:
		if counts {
			r.Role = model.RolePromoted
		}
		h.Status = execError
	case 6:
		h.Status = execFatal
		if h.isHeld() { // a copy that is known to be broken must not stop the healthy ones
			h.Status = execHard
		}
	case 3:
		if h.Interval > 0 {
			h.Status = execNotSupported
			break
		}
		fallthrough
	case 2, 4, 5:
		if !expired {
			p.blockUnstoppable(h)
		}
		h.Status = execHard
	default:
		h.Status = execError // expected or not, it says that something is wrong
	}
}

// blockUnstoppable: when a stop can never work and fencing cannot help, nothing
// more is done with the resource.
func (p *Judge) blockUnstoppable(h *History) {
	if h.Task == "stop" && !p.agenda.CanFence(h.n) {
		h.r.Managed, h.r.Block = false, true
	}
}

// degraded notes that a resource works but not well.
func (p *Judge) degraded(h *History, expired bool) {
	if !expired && (!h.n.Shutdown || h.n.Online) {
		p.Failures = append(p.Failures, h.Elem)
	}
}

// expired tells whether a failure is so old that it no longer counts, and asks
// for its count to be cleared if so.
func (p *Judge) expired(h *History) bool {
	r, n := h.r, h.n
	exp := false
	why := ""
	if r.FailTimeout > 0 && h.Changed > 0 {
		limit := h.Changed + (r.FailTimeout+999)/1000
		_, lastFail := rawFailCount(r, n)
		if p.Now.Unix() >= limit && !p.waitsForFencing(h) {
			exp = true
		}
		switch c, _ := p.FailCount(r, n, true, false); {
		case c > 0 && lastFail > 0:
			p.RecheckAt(lastFail + (r.FailTimeout+999)/1000 + 1)
		case lastFail > 0 && !exp: // the count is void, and cleared once this record is as old
			p.RecheckAt(limit)
		case !exp && h.RC != h.Want && !(h.probe() && h.telling()): // nobody counts it, and it keeps the resource away all the same
			p.RecheckAt(limit)
		}
	}
	isLast := strings.HasSuffix(h.id, "_last_failure_0")
	if exp {
		if c, _ := p.FailCount(r, n, false, false); c > 0 {
			if c, _ := p.FailCount(r, n, true, false); c == 0 {
				why = "it expired"
			} else {
				exp = false
			}
		} else if isLast && r.RemoteSecs > 0 {
			why = "reconnect interval is set"
		}
	}
	if !exp && isLast && r.BundleAddr {
		p.CheckLater = append(p.CheckLater, func() {
			if p.historyStale(h) {
				p.agenda.ClearFailures(r, n, "resource parameters have changed")
			}
		})
	} else if !exp && isLast && p.historyStale(h) {
		why = "resource parameters have changed"
	}
	if why != "" {
		a := p.agenda.ClearFailures(r, n, why)
		if p.Options.Fencing && r.RemoteSecs > 0 && r.RemoteNode != nil {
			p.clearAfterFencing(a, r.RemoteNode)
		}
	}
	if exp && h.Interval == 0 && h.Task == "monitor" && h.telling() {
		exp = false
	}
	return exp
}

// telling tells whether the agent answered what state the resource is in, which stays
// true however old the answer is.
func (h *History) telling() bool {
	switch h.RC {
	case 0, 7, 8, 190, 191:
		return true
	}
	return false
}

// waitsForFencing tells whether a failed monitor of a remote node's connection
// must be remembered until the node was fenced: nothing would report it again.
func (p *Judge) waitsForFencing(h *History) bool {
	r := h.r
	isLoss := h.Interval > 0 && h.Task == "monitor" || h.Task == "asyncmon"
	return r.RemoteSecs > 0 && p.Options.Fencing && isLoss && r.RemoteNode != nil && !r.RemoteNode.RemoteFenced
}

// clearAfterFencing: lest the connection be made anew too early, its failure is
// forgotten once a fencing of its node, if there is one, has ended.
func (p *Judge) clearAfterFencing(clear *model.Action, n *model.Node) {
	p.agenda.Order(p.agenda.Fence(n, "", false, "", false), clear, model.OrdImpliesThen)
}

// restartRecurring forgets a recurring operation whose failure expired, so that it begins anew.
func restartRecurring(h *History) {
	h.r.Restart = append(h.r.Restart, model.RestartKey{Node: h.n, ID: h.id})
}

// pendingOp: the operation has begun and nobody knows how it ended.
func (p *Judge) pendingOp(h *History) {
	r, n := h.r, h.n
	switch h.Task {
	case "start":
		r.StartPending = true
		setActive(r)
	case "promote", "demote": // the record of a demotion has taken the place of the promotion's
		r.Role = model.RolePromoted
	case "stop", "reload", "reload-agent":
		stillActive(r)
	case "migrate_to":
		stillActive(r)
		if n.Unclean {
			if t := p.NodeByName(h.Elem.Get("migrate_target")); t != nil {
				p.agenda.Stop(r, t, false)
			}
		}
	case "migrate_from":
		if !p.sending(h) {
			setActive(r)
		}
	}
	if r.PendingTask == "" {
		if h.Interval != 0 || !h.probe() {
			r.PendingTask = h.Task
			r.PendingNode = n
		}
	}
}

// stillActive counts a resource as active amid an operation whose record has taken the place
// of the start's. Without a recurring monitor, nothing else says so. Pacemaker waits for such an
// operation before it plans; here a new view does not, and a lost remote node never answers.
func stillActive(r *model.Resource) {
	if r.Role == model.RoleUnknown {
		setActive(r)
	}
}

// setActive: the resource is at least started.
func setActive(r *model.Resource) {
	if r.Uber(false).Promotable {
		r.Role = model.RoleUnpromoted
	} else {
		r.Role = model.RoleStarted
	}
}

// succeeded: the operation went as expected; the resource is what it made of it.
func (p *Judge) succeeded(h, last *History, fail *onFail) {
	r := h.r
	r.Presumed = false
	clears := false
	switch {
	case h.RC == 5 || h.Status == execNoAgent:
		r.Role = model.RoleStopped
	case h.RC == 7:
		clears = true
	case h.Task == "monitor":
		if last != nil && last.Key == h.Key {
			clears = true
		}
		if r.Role < model.RoleStarted {
			setActive(r)
		}
	case h.Task == "start":
		r.Role, clears = model.RoleStarted, true
	case h.Task == "stop":
		r.Role, clears = model.RoleStopped, true
		if r.PendingNode == h.n && r.PendingTask == "monitor" {
			r.PendingTask, r.PendingNode = "", nil // what was under way has ended with it
		}
	case h.Task == "promote":
		r.Role, clears = model.RolePromoted, true
	case h.Task == "demote":
		recovered := last != nil && last.Call > 0 && last.Call < int64(value.Int(h.Elem.Get(cib.PromoteCall), 0))
		r.Role, clears = model.RoleUnpromoted, *fail == failDemote || recovered
	case h.Task == "migrate_from":
		r.Role, clears = model.RoleStarted, true
	case h.Task == "migrate_to":
		p.migrateToOK(h)
	default:
		if r.Role < model.RoleStarted {
			setActive(r)
		}
	}
	if !clears {
		return
	}
	switch *fail {
	case failStop, failBan, failStandby, failFence:
	case failResetRemote:
		if r.RemoteSecs == 0 {
			*fail = failIgnore
			r.NextRole = model.RoleUnknown
		}
	default:
		*fail = failIgnore
		r.NextRole = model.RoleUnknown
	}
}
