package engine

import (
	"cmp"
	"time"

	"mainstay/attr"
	"mainstay/cib"
	"mainstay/member"
	"mainstay/ops"
)

// Alarm is a condition that an operator should know about.
//
// Deprecated: Use [ops.Alarm].
type Alarm = ops.Alarm

// Former names of inputs and effects.
type (
	// Deprecated: Use [CheckResource].
	Stirred = CheckResource
	// Deprecated: Use [ClearAlarm].
	Calm = ClearAlarm
	// Deprecated: Use [RaiseAlarm].
	Trouble = RaiseAlarm
	// Deprecated: Use [KillCorosync].
	PutOut = KillCorosync
	// Deprecated: Use [ClockSet].
	Jumped = ClockSet
	// Deprecated: Use [QuorumChanged].
	Standing = QuorumChanged
)

// Former names of alarm kinds.
const (
	// Deprecated: Use [UnconfirmedAlarm].
	DoubtAlarm = UnconfirmedAlarm
	// Deprecated: Use [NodeListAlarm].
	UnlikeAlarm = NodeListAlarm
)

// Request bodies that predate package ops. The engine still accepts them.
type (
	// Edit changes the CIB.
	//
	// Deprecated: Use [ops.Edit] and [Request.User].
	Edit struct {
		Edits  []cib.Edit
		Base   *cib.Version
		User   string
		Client string
	}
	// Read requests a linearizable read of the CIB.
	//
	// Deprecated: Use [ops.ReadCIB].
	Read struct{}
	// SetAttribute changes a transient node attribute.
	//
	// Deprecated: Use [ops.SetAttribute].
	SetAttribute struct {
		Set  attr.Set
		Sync bool // reply when every member has the value
	}
	// FenceNode fences a node.
	//
	// Deprecated: Use [ops.Fence].
	FenceNode struct {
		Node, Action string
		Timeout      time.Duration
		Delay        time.Duration // added to the devices' delays; negative disables all delays
	}
	// ConfirmOff records an operator's confirmation that a node is off.
	//
	// Deprecated: Use [ops.ConfirmOff] and [Request.User].
	ConfirmOff struct{ Node, User string }
	// ForgetFencing clears the fencing history of one node, or of all if Node is empty.
	//
	// Deprecated: Use [ops.ForgetFencing].
	ForgetFencing = ops.ForgetFencing
	// Forget deletes operation history and fail counts.
	//
	// Deprecated: Use [ops.Cleanup] or [ops.Refresh].
	Forget struct {
		Resource, Node string
		FailuresOnly   bool
	}
	// SetExpected sets the expected votes of the cluster.
	//
	// Deprecated: Use [ops.ChangeVotes].
	SetExpected struct{ Votes int }
	// SetVotes sets the votes of a node.
	//
	// Deprecated: Use [ops.ChangeVotes].
	SetVotes struct {
		Node  member.NodeID
		Votes int
	}
	// ForgetDevice stops counting the quorum device's votes.
	//
	// Deprecated: Use [ops.ChangeVotes].
	ForgetDevice struct{}
	// Unblock cancels wait_for_all.
	//
	// Deprecated: Use [ops.ChangeVotes].
	Unblock struct{}
	// KillDaemon terminates the daemon of a member immediately.
	//
	// Deprecated: Use [ops.Kill].
	KillDaemon struct{ Node member.NodeID }
)

// upgradeRequest replaces a deprecated request body with its successor. SetAttribute has no
// exact successor and is left as it is.
func (e *Engine) upgradeRequest(in Request) Request {
	switch b := in.Body.(type) {
	case Edit:
		in.User, in.Body = cmp.Or(b.User, in.User), ops.Edit{Edits: b.Edits, Base: b.Base, Client: b.Client}
	case Read:
		in.Body = ops.ReadCIB{Agreed: true}
	case FenceNode:
		delay := ops.InMillis(b.Delay)
		if b.Delay < 0 {
			delay = -1 // less than a millisecond would round to zero
		}
		in.Body = ops.Fence{Node: b.Node, Action: b.Action, Timeout: ops.InMillis(b.Timeout), Delay: delay}
	case ConfirmOff:
		in.User, in.Body = cmp.Or(b.User, in.User), ops.ConfirmOff{Node: b.Node}
	case Forget:
		in.Body = ops.Refresh{Resource: b.Resource, Node: b.Node}
		if b.FailuresOnly {
			in.Body = ops.Cleanup{Resource: b.Resource, Node: b.Node}
		}
	case SetExpected:
		in.Body = ops.ChangeVotes{Expected: &b.Votes}
	case SetVotes:
		in.Body = ops.ChangeVotes{Node: b.Node, Votes: &b.Votes}
	case ForgetDevice:
		in.Body = ops.ChangeVotes{ForgetDevice: true}
	case Unblock:
		in.Body = ops.ChangeVotes{Unblock: true}
	case KillDaemon:
		in.Body = ops.Kill{Node: e.nameOf(b.Node)}
	}
	return in
}
