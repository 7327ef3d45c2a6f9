package state

import (
	"strconv"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/sched/value"
)

func (p *Judge) unpackNodeState(e *cib.Elem) {
	n := p.StateNode(e)
	if n == nil {
		return
	}
	n.State = e
	n.FencingPending = value.True(e.Get("fencing-pending"))
	n.HistoryLost = value.Int(e.Get(cib.HistoryLost), 0) > 0 && e.Child("lrm") != nil // fencing clears both
	if n.IsRemote() {
		n.RemoteFenced = value.Int(e.Get("node_fenced"), 0) > 0 // the time of it
		return
	}
	p.transient(n, e)
	n.Unclean, n.Unseen = false, false
	n.Standby = value.True(n.Attrs["standby"])
	n.Maintenance = value.True(n.Attrs["maintenance"])
	if v := n.Attrs["shutdown"]; v != "" && v != "0" {
		if t, err := strconv.ParseInt(v, 10, 64); err != nil || t != 0 {
			n.Shutdown = true
		}
	}
	n.FeatureSet = n.Attrs["#feature-set"]
	n.ExpectedUp = !n.Shutdown && e.Get("expected") == "member"
	if p.Options.Fencing {
		p.condemnIfCrashing(n)
		n.Online = p.judgeFenced(n, e)
	} else {
		n.Online = p.judgeUnfenced(n, e)
	}
}

// transient takes over a node's transient attributes.
func (p *Judge) transient(n *model.Node, e *cib.Elem) {
	f := &cib.Facts{Now: p.Now}
	n.Fails = nil
	for name, v := range p.settings.Values(e.Child("transient_attributes"), "instance_attributes", f, "") {
		n.Attrs[name] = v
	}
	for name, v := range p.settings.Values(e.Child("transient_attributes"), "utilization", f, "") {
		n.Util[name], _ = cib.ParseScore(v)
	}
}

// since reads in_ccm or crmd: a boolean, online/offline, or the time since when it is so.
// Negative means that nothing is known.
func since(s string) int64 {
	switch s {
	case "":
		return -1
	case "online":
		return 1
	case "offline":
		return 0
	}
	if b, err := cib.ParseBool(s); err == nil && len(s) > 1 {
		if b {
			return 1
		}
		return 0
	}
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil {
		return 0
	}
	return n
}

// judgeUnfenced tells whether a node is up in a cluster without fencing.
func (p *Judge) judgeUnfenced(n *model.Node, e *cib.Elem) bool {
	member, crmd := since(e.Get("in_ccm")), max(0, since(e.Get("crmd")))
	join := e.Get("join")
	switch {
	case member <= 0:
		return false
	case crmd > 0:
		if join == "member" {
			return true
		}
		return false
	case !n.ExpectedUp:
		return false
	}
	p.agenda.Condemn(n, report.Peril{Kind: report.DangerDown}, false)
	return false
}

// judgeFenced tells whether a node is up, and condemns it if it is neither up nor known to be down.
func (p *Judge) judgeFenced(n *model.Node, e *cib.Elem) bool {
	member, crmd := since(e.Get("in_ccm")), max(0, since(e.Get("crmd")))
	join, expected := e.Get("join"), e.Get("expected")
	if expected == "" {
		expected = "down"
	}
	terminate := false
	if v := n.Attrs["terminate"]; v != "" {
		b, err := cib.ParseBool(v)
		t, errT := strconv.ParseInt(v, 10, 64)
		terminate = err == nil && b || errT == nil && t > 0
	}
	switch {
	case n.Shutdown:
		return crmd > 0
	case member < 0:
		p.agenda.Condemn(n, report.Peril{Kind: report.DangerUnseen}, false)
		return false
	case join == "banned":
		p.agenda.Condemn(n, report.Peril{Kind: report.DangerRejected}, false)
	case terminate:
		if member <= 0 && crmd <= 0 && join == "down" {
			return false
		}
		p.agenda.Condemn(n, report.Peril{Kind: report.DangerAsked}, false)
	case expected == "down":
		if p.pendingTooLong(member, crmd) {
			p.agenda.Condemn(n, report.Peril{Kind: report.DangerJoinTimeout}, false)
		} else if member > 0 || crmd > 0 {
			n.Standby, n.Pending = true, true
		}
	case member <= 0:
		p.agenda.Condemn(n, report.Peril{Kind: report.DangerVanished}, true)
	case crmd <= 0:
		p.agenda.Condemn(n, report.Peril{Kind: report.DangerDaemon}, false)
	case join == "member":
	case join == "pending", join == "down":
		n.Standby, n.Pending = true, true
	default:
		p.agenda.Condemn(n, report.Peril{Kind: report.DangerStrange}, false)
	}
	return member > 0
}

func (p *Judge) pendingTooLong(member, crmd int64) bool {
	if p.Options.NodePendingTimeout <= 0 || member <= 1 || crmd > 0 {
		return false
	}
	limit := member + int64(p.Options.NodePendingTimeout.Seconds())
	if p.Now.Unix() >= limit {
		return true
	}
	p.RecheckAt(limit)
	return false
}

// remoteOnline works out from its connection whether a remote or guest node is up.
func remoteOnline(n *model.Node) {
	r := n.RemoteRsc
	if r == nil {
		n.Online = false
		return
	}
	c := r.Container
	var host *model.Node
	if c != nil && len(r.RunningOn) == 1 {
		host = r.RunningOn[0]
	}
	if r.Role == model.RoleStarted {
		n.Online = true
		if r.NextRole == model.RoleStopped {
			n.Shutdown = true
		}
	}
	switch {
	case c != nil && c.Failed:
		n.Online, n.ResetNeeded = false, true
	case r.Failed:
		n.Online = false
	case r.Role == model.RoleStopped || c != nil && c.Role == model.RoleStopped:
		n.Online, n.ResetNeeded = false, false
	case host != nil && !host.Online && host.Unclean:
		n.Online, n.ResetNeeded = false, true
	case r.Role == model.RoleUnknown:
		n.Online = false
	}
}

// remoteAttributes takes over the transient attributes of a remote or guest node.
func (p *Judge) remoteAttributes(n *model.Node) {
	if n.State == nil {
		return
	}
	if !n.ResetNeeded {
		n.Unclean, n.Unseen = false, false
	}
	p.transient(n, n.State)
	n.Shutdown = n.Shutdown || n.AsksToLeave()
	n.Standby = n.Standby || value.True(n.Attrs["standby"])
	n.ToldMaintenance = value.Int(n.State.Get(cib.InMaintenance), 0) > 0
	p.keepUnmanaged(n)
	if value.True(n.Attrs["maintenance"]) || n.RemoteRsc != nil && !n.RemoteRsc.Managed {
		n.Maintenance = true
	}
	if v, ok := n.Attrs["resource-discovery-enabled"]; ok && !value.True(v) && (p.Options.Fencing || n.IsGuest()) {
		n.NoProbes = true // what is active there can be fenced
	}
	n.FeatureSet = n.Attrs["#feature-set"]
}
