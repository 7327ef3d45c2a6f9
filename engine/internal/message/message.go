// Package message defines what members multicast to each other, and prepares it for the provider.
//
// A [Message] is JSON, so a newer member can add fields that an older one ignores. The names and
// tags of the fields are the wire format and must not change. An older member logs a warning for a
// message in which it knows no field, so a new kind that may reach one is sent together with an
// empty Remember, which has no effect.
//
// A [Transport] splits and joins messages that exceed the provider's limit. Its
// invariant: all members handle a large message at the position of its last fragment in the agreed
// order, and only if all its fragments were delivered in one membership.
package message

import (
	"bytes"
	"encoding/json"
	"fmt"

	"mainstay/attr"
	"mainstay/fence"
	"mainstay/graph"
	"mainstay/jsonread"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/quorum"
	"mainstay/replica"
)

// Message is one message in the agreed order. One field is set, apart from those that accompany
// a Head or an empty Remember.
type Message struct {
	Votes      *quorum.Peer       `json:"votes,omitempty"`
	Head       *replica.Head      `json:"head,omitempty"`
	Part       *replica.Part      `json:"part,omitempty"`
	Persisted  *replica.Persisted `json:"persisted,omitempty"`
	Update     *replica.Update    `json:"update,omitempty"`
	Attrs      *attr.Share        `json:"attrs,omitempty"`
	Order      *Order             `json:"order,omitempty"`
	Fence      *fence.Request     `json:"fence,omitempty"`
	Attempted  *fence.Attempted   `json:"attempted,omitempty"`
	Expired    *fence.Expired     `json:"expired,omitempty"`
	Confirm    *fence.Confirm     `json:"confirm,omitempty"`
	Withdraw   *fence.Withdraw    `json:"withdraw,omitempty"`
	Forget     *fence.Forget      `json:"forget,omitempty"`
	Remember   *fence.Remember    `json:"remember,omitempty"`
	Holds      *fence.Holds       `json:"holds,omitempty"`    // with an empty Remember
	Power      *fence.PowerReport `json:"power,omitempty"`    // with an empty Remember
	Arming     *ArmingReport      `json:"arming,omitempty"`   // with a Head or an empty Remember
	Receipts   []ArmingReceipt    `json:"receipts,omitempty"` // with an empty Remember
	Cause      *FencingCause      `json:"cause,omitempty"`    // with an empty Remember
	Cleanup    *Cleanup           `json:"clean,omitempty"`
	Goodbye    *Goodbye           `json:"goodbye,omitempty"`
	Farewell   *Goodbye           `json:"farewell,omitempty"` // acknowledges a Goodbye
	Config     *Config            `json:"config,omitempty"`
	Key        *KeyChange         `json:"key,omitempty"`
	Ballot     *Ballot            `json:"ballot,omitempty"`
	Loop       *TransitionLoop    `json:"unrest,omitempty"`
	Fragment   *Fragment          `json:"piece,omitempty"`
	Off        *PoweredOff        `json:"off,omitempty"`
	Superseded *Superseded        `json:"lost,omitempty"`
}

// External is the first byte of a payload that belongs to another part of the daemon. A Message
// begins with a brace.
const External = 0

// Order is an action that the DC sends to one member. It is valid only in the membership in which
// it was sent.
type Order struct {
	Ring    member.RingID
	Node    string
	Key     string // the transition key, "ACTION:TRANSITION:TARGETRC:UUID"
	Action  graph.Action
	After   int64       `json:",omitempty"` // see lrm.Order.After
	Urgency lrm.Urgency `json:",omitzero"`  // a hint, which older members ignore
	Twin    uint64      `json:"-"`          // replica.Update.Twin of the update that members derive from it
}

// ArmingReport says how a node's watchdog or SBD watcher is armed. Others are the sender's records,
// for members that have just joined.
type ArmingReport struct {
	Node   string
	Arming fence.Arming
	Others map[string]ArmingRecord `json:",omitempty"`
}

// ArmingRecord is a delivered report. Ring and Seq order it among the reports of its node.
type ArmingRecord struct {
	Arming    fence.Arming
	Ring, Seq uint64
}

// ArmingReceipt says that the sender has a node's report on its disk.
type ArmingReceipt struct {
	Node      string
	Ring, Seq uint64
}

// Cleanup deletes the operation history of a resource on a node. An empty name stands for all.
type Cleanup struct {
	Node, Rsc    string
	FailuresOnly bool
	Failure      replica.Failure `json:",omitzero"`
}

// Goodbye announces that a node is leaving. Clean says that it has stopped its resources; otherwise
// it has to be fenced.
type Goodbye struct {
	Node  string
	Clean bool
}

// Config replaces the configuration file of all members.
type Config struct {
	Text string
	Seq  uint64          // the sender's request, which is answered on delivery
	For  []member.NodeID `json:",omitempty"` // the members at the time of the request
}

// KeyChange adds a cluster key. With an empty Key, it retires the previous one.
type KeyChange struct {
	Key []byte
	Seq uint64 // as in Config
}

// Ballot changes the votes on all members, or terminates the daemon of one.
type Ballot struct {
	Node         member.NodeID `json:",omitempty"`
	Votes        int           `json:",omitempty"`
	ForgetDevice bool          `json:",omitempty"`
	Kill         bool          `json:",omitempty"`
}

// FencingCause precedes the DC's request to fence a node for the failure of a resource or, without
// one, for the crashes of its daemon.
type FencingCause struct{ Node, Resource string }

// TransitionLoop names the actions that the DC keeps repeating. An empty Plan ends the alarm.
type TransitionLoop struct{ Plan string }

// PoweredOff says that the power devices of a suspect report it as off. Only nodes with a stall
// tolerance send it, and none has one while a peer is too old to understand it.
type PoweredOff struct {
	Node    member.NodeID
	Devices []string
}

// Superseded carries a configuration that lost when partitions merged. Without XML, it discards
// the saved copy.
type Superseded struct {
	Name    string
	Nodes   []string `json:",omitempty"`
	Wall    int64    `json:",omitempty"`
	XML     string   `json:",omitempty"`
	Base    string   `json:",omitempty"`
	Quorate bool     `json:",omitempty"`
}

// Encode returns the wire form of a message.
func Encode(m Message) []byte {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(m); err != nil {
		panic("message: cannot encode: " + err.Error())
	}
	return b.Bytes()
}

// Decode reads the wire form of a message.
func Decode(payload []byte) (Message, error) {
	m, err := jsonread.As[Message](payload)
	if err != nil {
		return m, fmt.Errorf("cluster message: %w", err)
	}
	return m, nil
}

// OfReplica wraps the body of a replica.Multicast.
func OfReplica(body any) Message {
	switch b := body.(type) {
	case replica.Head:
		return Message{Head: &b}
	case replica.Part:
		return Message{Part: &b}
	case replica.Persisted:
		return Message{Persisted: &b}
	case replica.Update:
		return Message{Update: &b}
	}
	panic(fmt.Sprintf("message: cannot wrap %T", body))
}

// OfFencer wraps the message of a fence.Announce.
func OfFencer(body fence.Message) Message {
	switch b := body.(type) {
	case fence.Attempted:
		return Message{Attempted: &b}
	case fence.Expired:
		return Message{Expired: &b}
	case fence.Holds:
		return Message{Holds: &b, Remember: &fence.Remember{}}
	case fence.PowerReport:
		return Message{Power: &b, Remember: &fence.Remember{}}
	case fence.Remember:
		return Message{Remember: &b}
	}
	panic(fmt.Sprintf("message: cannot wrap %T", body))
}
