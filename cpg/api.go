// Package cpg implements closed process groups on top of a totally ordered multicast between nodes.
// It is a pure state machine.
//
// Every node keeps the members of all groups. Joins, leaves and messages take effect when the ring
// delivers them, so they have one order everywhere.
//
// After a membership change, every node multicasts a summary: its local members, and how much it
// delivered in the last membership that it synchronized. Nothing else is sent until all summaries
// have arrived. Each frame names its membership; a frame that the ring carries over into the next one
// is discarded by everyone, and its sender repeats the content.
//
// The guarantees are:
//
//   - Processes that stay in a group together see the same events, in the same order. Only the
//     changes that merge two partitions differ between their sides.
//   - An accepted message is delivered to its sender exactly once, in the order of sending.
//   - A process is reported as down only if its node is missing from the membership, has restarted,
//     or has delivered different events. In the last two cases the node leaves and joins in one change.
//   - Quorum is reported only for the membership that was last reported to the groups. Every
//     membership gets a report, and a node that the majority had dropped reports a loss of quorum,
//     even if it never formed a membership of its own.
package cpg

import (
	"errors"

	"mainstay/member"
	"mainstay/ring"
)

// Limits. They are those of Corosync's libcpg.
const (
	MaxName    = 128                    // bytes in the name of a group
	MaxMembers = 128                    // processes in a group
	MaxData    = ring.MaxPayload - 1024 // bytes in a message or fragment
)

// The errors of requests.
var (
	ErrJoined      = errors.New("the process has already joined")
	ErrNotJoined   = errors.New("the client is not in a group")
	ErrFull        = errors.New("the group is full")
	ErrInvalid     = errors.New("invalid size or order of fragments")
	ErrInterrupted = errors.New("the group changed between two fragments")
)

// Client identifies a local connection, which can be in one group at a time.
type Client uint64

// Process is a member of a group.
type Process struct {
	Node member.NodeID
	PID  uint32
}

// Reason says why a group changed. The values are those of libcpg.
type Reason uint8

// The reasons.
const (
	Joined Reason = iota + 1
	Left
	NodeDown
	NodeUp
	ProcessDown // it disconnected without leaving
)

// Adds reports whether processes enter the group.
func (r Reason) Adds() bool { return r == Joined || r == NodeUp }

// Part is the position of a fragment in its message. The values are those of libcpg.
type Part uint8

// The positions.
const (
	Whole Part = iota
	First
	Middle
	Last
)

// Payload is a message, or a fragment of one that the receivers reassemble.
type Payload struct {
	Part  Part
	Total uint32 // length of the whole message; only for fragments
	Data  []byte
}

// Input is what the membership layer reports.
type Input interface{ isInput() }

// The inputs.
type (
	// Install is a new membership.
	Install struct{ View member.View }
	// Frame is a result of [Machine.Outgoing] on some node, in the agreed order.
	Frame struct {
		From member.NodeID
		Data []byte
	}
	// Unsupported stands for the summary of a member whose release has no process groups. All members
	// must get it at the same place in the agreed order.
	Unsupported struct {
		Node member.NodeID
		Ring member.RingID
	}
	// Votes is the quorum of the latest membership. While it is Pending, nothing is reported.
	Votes struct{ Quorate, Pending bool }
)

func (Install) isInput()     {}
func (Frame) isInput()       {}
func (Unsupported) isInput() {}
func (Votes) isInput()       {}

// Event is a notification for clients. Its slices stay valid, and must not be modified.
type Event interface{ isEvent() }

// The events.
type (
	// Message is a multicast of a group member.
	Message struct {
		To    []Client
		Group string
		From  Process
		Payload
	}
	// Change reports that processes entered or left a group. A client receives its own join and leave.
	Change struct {
		To               []Client
		Group            string
		Reason           Reason
		Changed, Members []Process
	}
	// Lag asks the clients to pause their multicasts, because a member of their group falls behind.
	Lag struct{ To []Client }
	// Membership reports the nodes, after the changes that they have caused in groups.
	Membership struct {
		View         member.View
		Joined, Left []member.NodeID
		// Ahead are those of Joined that have had quorum without this node, while it had none
		// without them. Its processes have stale state, and must not act against them.
		Ahead []member.NodeID
	}
	// Quorum follows a Membership, and is repeated when quorum is gained or lost.
	Quorum struct {
		View    member.View
		Quorate bool
	}
)

func (Message) isEvent()    {}
func (Lag) isEvent()        {}
func (Change) isEvent()     {}
func (Membership) isEvent() {}
func (Quorum) isEvent()     {}
