package selffence

import (
	"strconv"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/engine/internal/cluster"
	"mainstay/fence"
	"mainstay/member"
	"mainstay/replica"
)

const confirmRemedy = ": power it off, and confirm the fencing"

// FeedingOf tells whether a node that is not a member may be feeding its watchdog. Only quorum here
// proves that no other partition has it, and so may contain that node or connect to it.
func FeedingOf(f cluster.Facts, node string) fence.Feeding {
	if f.IsMember(node) { // the request itself makes it reset
		return fence.Feeding{}
	}
	if _, isClusterNode := f.Conf.ByName(node); !isClusterNode {
		if reason := findConnection(f, node); reason != "" {
			return fence.Feeding{Reason: reason}
		}
	}
	switch {
	case f.Votes.Pending:
		return fence.Feeding{Undecided: true}
	case !f.Votes.Quorate:
		reason := "this partition has no quorum, so " + node + " may be feeding its watchdog"
		return fence.Feeding{Reason: reason + confirmRemedy}
	}
	return fence.Feeding{}
}

// findConnection says why a remote node may be connected to a cluster node, or "". The records of an
// absent node prove nothing: they may be outdated, or lost in a restart of the members.
func findConnection(f cluster.Facts, remote string) string {
	for _, n := range f.Conf.Nodes {
		switch {
		case f.View.Has(n.ID):
			if isConnected(f, n.ID, remote) {
				return remote + " is still connected, so its watchdog does not reset it" + confirmRemedy
			}
		case f.IsLost(n.ID), awaitsStartupFencing(f, n.ID):
			return remote + " may still be connected to " + n.Name + ", which has not been fenced"
		}
	}
	return ""
}

// awaitsStartupFencing reports whether the DC fences an absent node that it has not seen. A node that
// has never joined is not in the CIB, and so has had no connection either.
func awaitsStartupFencing(f cluster.Facts, id member.NodeID) bool {
	return !f.IsDown(id) && f.CIB.Path("configuration", "nodes").ChildID("node", id.String()) != nil &&
		option.StartupFencing.Get(cib.Options(f.CIB, f.Wall))
}

// isConnected reports whether a member's records of a connection end with a success.
func isConnected(f cluster.Facts, by member.NodeID, remote string) bool {
	history := cib.NodeState(f.CIB, f.NameOf(by)).Path("lrm", "lrm_resources").ChildID("lrm_resource", remote)
	// A cleanup leaves only the start of a lost connection on record.
	if !replica.Holds(history) || f.RemoteState(remote).Get(cib.ConnectionLost) == by.String() {
		return false
	}
	var succeeded, failed int
	for op := range history.Named("lrm_rsc_op") {
		switch call, _ := strconv.Atoi(op.Get("call-id")); {
		case op.Get("rc-code") != "0":
			failed = max(failed, call)
		case op.Get("operation") != "migrate_to": // it succeeds without a link
			succeeded = max(succeeded, call)
		}
	}
	return succeeded > failed
}
