package state

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/report"
)

// holdDeparted keeps the connection to a node stopped that is shutting down or has left. After
// maintenance, a node that was lost or has left resources running is connected, or else fenced.
func holdDeparted(n *model.Node) {
	lost := n.State.Get(cib.ConnectionLost) != "" && !n.Shutdown && !n.Maintenance
	switch _, left := cib.Transient(n.State, "", cib.LeftAt); {
	case n.RemoteRsc == nil:
	case left && (lost || n.Peril.Kind == report.DangerActiveRemote || n.RemoteRsc.StartPending):
		n.Shutdown = false
	case left || n.Shutdown:
		n.RemoteRsc.NextRole = model.RoleStopped
	}
}

// keepsResources reports whether the history of a disconnected node counts even without fencing: a
// guest is recovered through its machine, and nothing is recovered from a node in maintenance.
func keepsResources(n *model.Node) bool {
	_, left := cib.Transient(n.State, "", cib.LeftAt)
	lost := n.State.Get(cib.ConnectionLost) != ""
	return n.IsGuest() && lost || (lost || left) && n.State.Get(cib.InMaintenance) == "1"
}

// keepUnmanaged leaves a connection unmanaged that a member in maintenance has lost. As a stopped
// resource it would be managed again, and its failed start would get the node fenced.
func (p *Judge) keepUnmanaged(n *model.Node) {
	holder := p.NodeByID[n.State.Get(cib.ConnectionLost)]
	if holder != nil && holder.Maintenance && n.ToldMaintenance && n.RemoteRsc != nil {
		n.RemoteRsc.Managed = false
	}
}

// keepDisconnected handles an expired failure. If that has ended a connection, the earlier records must
// not make it count as started again.
func keepDisconnected(h *History) {
	n := h.r.RemoteNode
	if n != nil && h.r.Role > model.RoleStopped && (h.Task == "start" || n.State.Get(cib.ConnectionLost) != "") {
		h.r.Role = model.RoleStopped
	}
}
