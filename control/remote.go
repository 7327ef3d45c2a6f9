package control

import (
	"slices"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/replica"
	"mainstay/transit"
)

// connects tells whether a record is of the connection to a remote or guest node, which has
// the node's name.
func connects(r replica.Record) bool {
	return slices.Contains(r.Attrs, cib.Attr{Name: "provider", Value: "pacemaker"}) && slices.Contains(r.Attrs, cib.Attr{Name: "type", Value: "remote"})
}

// neverMet tells whether a node is a remote one to which no member had a connection since
// it was last known to run nothing. Nothing of this cluster can run there, so there is
// nothing to fence it for. The scheduler, as Pacemaker's, asks for it whenever a
// connection cannot be made, and has all starts wait for it.
func neverMet(root *cib.Elem, name string) bool {
	if ns := cib.NodeState(root, name); ns != nil {
		return ns.Get("remote_node") == "true" && atoi(ns.Get("node_fenced")) > 0
	}
	for n := range root.Path("configuration", "nodes").Named("node") {
		if n.Get("uname") == name {
			return false // a member, or one that was connected before all members were off
		}
	}
	return true
}

// passed forgets what ran in a guest at the milestone that stands for its fencing: the
// machine or container has ended. Until a new one connects, nobody else would say so.
func (c *Control) passed(a *graph.Action) {
	if a.Task == "stonith" {
		c.emit(Submit{replica.Update{Gone: []string{a.Node}}})
	}
}

// recordMaintenance stores which remote and guest nodes are in maintenance. The member that loses a
// connection must know that at once, without running the scheduler.
func (c *Control) recordMaintenance(plan *graph.Graph) {
	var changes []graph.Maintenance
	for _, a := range plan.Actions {
		changes = append(changes, a.Maintenance...)
	}
	var states []*cib.Elem
	for _, m := range changes {
		value := "0"
		if m.Enters {
			value = "1"
		}
		if isRemote(c.root, m.NodeID) && cib.NodeState(c.root, m.NodeID).Get(cib.InMaintenance) != value {
			states = append(states, cib.RemoteState(m.NodeID).With(cib.InMaintenance, value))
		}
	}
	if states != nil {
		edit := cib.Edit{Op: cib.OpModify, Scope: "status", Elem: cib.New("status").WithKids(states)}
		c.emit(Submit{replica.Update{Wall: c.now.Wall.Unix(), Edits: replica.WireEdits([]cib.Edit{edit})}})
	}
}

// isRemote tells whether a node is a remote or guest node.
func isRemote(root *cib.Elem, node string) bool {
	return cib.NodeState(root, node).Get("remote_node") == "true"
}

// route sends an action on a remote node to the member that has the connection. The plan names
// the one that had it before for stops, even if that one is dead, and none if nobody had it.
func (c *Control) route(a *graph.Action, key Key) {
	switch via := holder(c.root, a.Node, a.Router); {
	case via != "":
		c.emit(Order{Node: via, Key: key, Action: a, After: c.sentAt(a), Urgency: c.urgency[a.ID]})
	case a.Task == "cancel": // the node tells its whole history when it is connected again
		op := a.Rsc.ID + "_" + a.Attr("CRM_meta_operation") + "_" + a.Attr("CRM_meta_interval")
		c.emit(Submit{replica.Update{Completes: []string{key.String()}, Erasures: []replica.Erasure{{Node: a.Node, Rsc: a.Rsc.ID, Ops: []string{op}}}}})
	default:
		c.run(transit.Lost{Node: a.Node})
	}
}

// holder is a member whose connection to a remote node is made and has not failed since, the
// likely one if it is so; "" if there is none.
func holder(root *cib.Elem, node, likely string) string {
	has := func(ns *cib.Elem) bool {
		h := ns.Path("lrm", "lrm_resources").ChildID("lrm_resource", node)
		failure := h.ChildID("lrm_rsc_op", node+"_last_failure_0")
		mended := func(op *cib.Elem) bool { return atoi(op.Get("call-id")) > atoi(failure.Get("call-id")) }
		return ns.Get("in_ccm") == "true" && replica.Holds(h) && (failure == nil || slices.ContainsFunc(h.Kids(), mended))
	}
	if has(cib.NodeState(root, likely)) {
		return likely
	}
	for ns := range root.Child("status").Named("node_state") {
		if has(ns) {
			return ns.Get("uname")
		}
	}
	return ""
}

// rebooted gives up what is under way on remote nodes that have lost their history since an
// earlier CIB: they were back before the connection counted as lost, and will not answer.
func (c *Control) rebooted(before *cib.Elem) {
	known := func(ns *cib.Elem) bool { return len(ns.Path("lrm", "lrm_resources").Kids()) > 0 }
	forgot := func(was, ns *cib.Elem) bool {
		return known(was) && !known(ns) || atoi(ns.Get(cib.HistoryLost)) > atoi(was.Get(cib.HistoryLost))
	}
	was := before.Child("status").Kids()
	for i, ns := range c.root.Child("status").Kids() { // an edit leaves a state in its place
		if i < len(was) && ns != was[i] && ns.ID() == was[i].ID() && ns.Get("remote_node") == "true" && forgot(was[i], ns) {
			c.run(transit.Lost{Node: ns.Get("uname")})
		}
	}
}

// doubtRemotes has the remote nodes of overruled members probed. The CIB that won lacks what was
// done there during the split, and their own word comes later than the first plan.
func (c *Control) doubtRemotes(overruled []string) {
	for ns := range c.root.Child("status").Named("node_state") {
		node := ns.Get("uname")
		if ns.Get("remote_node") != "true" || !slices.ContainsFunc(overruled, func(m string) bool { return reached(historyOf(c.root, m, node)) }) {
			continue
		}
		for _, history := range ns.Path("lrm", "lrm_resources").Kids() {
			c.early = append(c.early, earlyProbe{node, history.ID(), c.lastKey(node, history.ID())})
		}
		if atoi(ns.Get("node_fenced")) > 0 {
			c.stale = append(c.stale, ns)
		}
	}
}

// reached tells by a connection's history whether it was made and not stopped. It may have failed.
func reached(history *cib.Elem) bool {
	last := history.ChildID("lrm_rsc_op", history.ID()+"_last_0")
	return replica.Holds(history) && (last.Get("operation") != "start" || last.Get("rc-code") == "0")
}

// unfenced is the CIB without the fencing of remote nodes that may have been connected since.
func (c *Control) unfenced() *cib.Elem {
	root := c.root
	now := func(was *cib.Elem) *cib.Elem { return cib.NodeState(c.root, was.Get("uname")) }
	c.stale = slices.DeleteFunc(c.stale, func(was *cib.Elem) bool { return now(was).Get("node_fenced") != was.Get("node_fenced") })
	for _, was := range c.stale {
		root = root.Put(root.Child("status").Put(now(was).With("node_fenced", "0")))
	}
	return root
}
