package selffence

import (
	"slices"
	"strconv"

	"mainstay/cib"
	"mainstay/engine/internal/cluster"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/replica"
)

// FeedingOf tells whether a node that is not a member may be feeding its watchdog. Only quorum here
// proves that no other partition has it, and so may contain that node or connect to it.
func FeedingOf(f cluster.Facts, node string) fence.Feeding {
	const remedy = ": power it off, and confirm the fencing"
	if f.IsMember(node) { // the request itself makes it reset
		return fence.Feeding{}
	}
	_, isClusterNode := f.Conf.ByName(node)
	for _, n := range f.Conf.Nodes {
		switch {
		case isClusterNode || !isConnected(f, n.ID, node):
		case f.View.Has(n.ID):
			return fence.Feeding{Reason: node + " is still connected, so its watchdog does not reset it" + remedy}
		case f.IsLost(n.ID):
			return fence.Feeding{Reason: node + " may still be connected to " + n.Name + ", which has not been fenced"}
		}
	}
	switch {
	case f.Votes.Pending:
		return fence.Feeding{Undecided: true}
	case !f.Votes.Quorate:
		reason := "this partition has no quorum, so " + node + " may be feeding its watchdog"
		return fence.Feeding{Reason: reason + remedy}
	}
	return fence.Feeding{}
}

// isConnected reports whether a cluster node's records show a working connection to a remote node.
func isConnected(f cluster.Facts, by member.NodeID, remote string) bool {
	history := cib.NodeState(f.CIB, f.NameOf(by)).Path("lrm", "lrm_resources").ChildID("lrm_resource", remote)
	// A cleanup leaves only the start of a lost connection on record.
	if !replica.Holds(history) || f.RemoteState(remote).Get(cib.ConnectionLost) == by.String() {
		return false
	}
	callOf := func(op *cib.Elem) int {
		call, _ := strconv.Atoi(op.Get("call-id"))
		return call
	}
	failure := history.ChildID("lrm_rsc_op", remote+"_last_failure_0")
	if failure == nil {
		last := history.ChildID("lrm_rsc_op", remote+"_last_0")
		return last.Get("operation") != "start" || last.Get("rc-code") == "0"
	}
	// migrate_to succeeds without a link.
	return slices.ContainsFunc(history.Kids(), func(op *cib.Elem) bool {
		return callOf(op) > callOf(failure) && op.Get("rc-code") == "0" && op.Get("operation") != "migrate_to"
	})
}
