// Package takeover moves stateless addresses (move-on-suspicion) away from suspect nodes.
//
// No message can be agreed while a member is suspect, so the machine works below the executor and
// leaves the CIB as it is. The node on which the executor has started an address is its owner.
// When the owner falls silent, the first successor claims the address: it adds it, and advertises
// that directly to its peers. An owner that receives the claim removes the address. Meanwhile the
// monitors of both report what the CIB expects.
//
// A claim ends when the scheduler starts the address on the claimant, which a node attribute
// (Mark) encourages. Otherwise the claimant offers it to the owner, and removes it once the
// owner has added it.
package takeover

import (
	"encoding/json"
	"time"

	"mainstay/agent"
)

// Config is what a Machine knows from the start.
type Config struct {
	Self        string
	Incarnation uint64 // grows with each start of the daemon
}

// Liveness is what this node knows about a peer.
type Liveness int

// The kinds of liveness.
const (
	NoDaemon   Liveness = iota // its host is up, or it was never heard: it keeps its addresses, but cannot act
	Responsive                 // its heartbeats arrive
	Silent                     // suspect or lost
)

// State is a node's relation to an address.
type State string

// The states.
const (
	Idle     State = "idle"
	Claiming State = "claiming" // holds it in the owner's place
	Offering State = "offering" // the same, until the owner holds it again
	Unable   State = "unable"   // failed to add it
	Owning   State = "owning"   // is the owner and holds it
	Yielded  State = "yielded"  // is the owner, and has removed it for a claimant
	Isolated State = "isolated" // is the owner, and has lost contact with the majority
)

// Input is one of the types below.
type Input interface{ input() }

// The inputs.
type (
	// Tick says that the time of Wake has come.
	Tick struct{}
	// Plans replaces the plans of all addresses, by resource.
	Plans map[string]Plan
	// PlanChanges replaces the plans of some addresses.
	PlanChanges map[string]Plan
	// Cluster replaces this node's view of the cluster.
	Cluster struct {
		Members []string
		Peers   map[string]Liveness
		Quorate bool
		Leaving bool // this node is shutting down
	}
	// Overdue says that a peer will be suspect within For, unless it is heard.
	Overdue struct {
		Node string
		For  time.Duration
	}
	// Fenced says that a node is off, with any address that it had claimed.
	Fenced struct{}
	// Received is a peer's advertisement.
	Received struct {
		From string
		Advertisement
	}
	// Execute is the executor's operation on an address, whether that has opted in or not.
	// Executed follows.
	Execute Run
	// Done ends a Run.
	Done struct {
		Tag    uint64
		Result agent.Result
	}
	// Resume continues a claim that the previous daemon stored with Keep. The node has For to
	// rejoin the cluster.
	Resume struct {
		Call agent.Call
		For  time.Duration
	}
)

func (Tick) input()        {}
func (Plans) input()       {}
func (PlanChanges) input() {}
func (Cluster) input()     {}
func (Overdue) input()     {}
func (Fenced) input()      {}
func (Received) input()    {}
func (Execute) input()     {}
func (Done) input()        {}
func (Resume) input()      {}

// Effect is one of the types below.
type Effect interface{ effect() }

// The effects.
type (
	// Run runs an agent.
	Run struct {
		Tag  uint64
		Call agent.Call
	}
	// Kill ends a Run early. Done still follows.
	Kill struct{ Tag uint64 }
	// Executed is the result of an Execute.
	Executed Done
	// Advertisement is sent to all peers. It may be lost or reordered.
	Advertisement struct {
		Rsc              string
		State            State
		Term             int    // of the sender's claim, or else the highest that it knows
		Replaces         string `json:",omitempty"` // the owner when the claim began
		Incarnation, Seq uint64
	}
	// Keep stores a claim for the next daemon. A nil Call removes it.
	Keep struct {
		Rsc  string
		Call *agent.Call
	}
	// Mark sets this node's resolve.TakeoverAttribute. Term 0 deletes it.
	Mark struct {
		Rsc  string
		Term int
	}
	// Report records an action and its reason.
	Report struct{ Rsc, Text string }
)

func (Run) effect()           {}
func (Kill) effect()          {}
func (Executed) effect()      {}
func (Advertisement) effect() {}
func (Keep) effect()          {}
func (Mark) effect()          {}
func (Report) effect()        {}

// packetPrefix distinguishes advertisements from the ring's packets.
const packetPrefix = 'A'

// Encode returns the advertisement as a packet.
func (a Advertisement) Encode() []byte {
	text, _ := json.Marshal(a) // strings and integers cannot fail
	return append([]byte{packetPrefix}, text...)
}

// Decode reads a packet, and reports whether it is an advertisement.
func Decode(packet []byte) (Advertisement, bool) {
	if len(packet) == 0 || packet[0] != packetPrefix {
		return Advertisement{}, false
	}
	var a Advertisement
	err := json.Unmarshal(packet[1:], &a)
	return a, err == nil
}
