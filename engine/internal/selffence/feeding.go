package selffence

import (
	"mainstay/control"
	"mainstay/engine/internal/cluster"
	"mainstay/fence"
)

// FeedingOf tells whether a node that is not a member may be feeding its watchdog. Only quorum here
// proves that no other partition has it, and so may contain that node or be connected to it.
func FeedingOf(f cluster.Facts, node string) fence.Feeding {
	const remedy = ": power it off, and confirm the fencing"
	switch {
	case f.IsMember(node): // the request itself makes it reset
		return fence.Feeding{}
	case f.RemoteState(node) != nil && control.IsConnected(f.CIB, node):
		return fence.Feeding{Reason: node + " is still connected, so its watchdog does not reset it" + remedy}
	case f.Votes.Pending:
		return fence.Feeding{Undecided: true}
	case !f.Votes.Quorate:
		return fence.Feeding{Reason: "this partition has no quorum, so " + node + " may be feeding its watchdog" + remedy}
	}
	return fence.Feeding{}
}
