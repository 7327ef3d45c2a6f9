// Package effect defines what the engine's state machines can ask for.
//
// A machine never calls another one. It returns a [List], and the engine carries out each effect
// completely, including those that it causes in other machines, before it begins the next. The
// machine has finished its own state change by then, so it may be called again meanwhile.
package effect

import (
	"mainstay/agent"
	"mainstay/alert"
	"mainstay/attr"
	"mainstay/cib"
	"mainstay/control"
	"mainstay/engine/internal/message"
	"mainstay/fence"
	"mainstay/lrm"
	"mainstay/member"
	"mainstay/quorum"
	"mainstay/replica"
	"mainstay/ring"
	"mainstay/takeover"
)

// Effect is one of the types of this package.
type Effect interface{ effect() }

// List is a sequence of effects.
type List []Effect

// Add appends effects.
func (l *List) Add(effects ...Effect) { *l = append(*l, effects...) }

// Level is the severity of a Log or an Event; its values are those of log/slog.
type Level int

// The levels.
const (
	Info    Level = 0
	Warning Level = 4
	Error   Level = 8
)

// Reports to the operator.
type (
	// Log is a line for the log. Args are pairs of key and value.
	Log struct {
		Level Level
		Text  string
		Args  []any
	}
	// Event is a Log that watchers receive too.
	Event struct {
		Level      Level
		Kind, Text string
		Args       []any
	}
	// StateChanged says that the node's status must be published again.
	StateChanged struct{}
	// PublishReports replaces the watchdog and SBD reports in that status.
	PublishReports struct {
		Reports map[string]message.ArmingRecord
	}
	// Alert is an event for the alert agents of this node.
	Alert struct{ Event alert.Event }
	// FencingBegan starts the measurement of a fencing.
	FencingBegan struct{ Target string }
	// Reply answers a client's request.
	Reply struct {
		ID   uint64
		Err  error
		Body any
	}
)

// NewLog returns a Log.
func NewLog(level Level, text string, args ...any) Log { return Log{level, text, args} }

// NewEvent returns an Event.
func NewEvent(level Level, kind, text string, args ...any) Event {
	return Event{level, kind, text, args}
}

// Messages to all members.
type (
	// Multicast sends a message in the agreed order. With Safe, the built-in ring delivers it only when
	// every member has it; an installed Corosync has no such guarantee.
	Multicast struct {
		Message message.Message
		Safe    bool
	}
	// Submit sends an update of the CIB for which no client waits.
	Submit struct{ Update replica.Update }
	// SubmitAndReply sends an update, and answers a client's request after its safe delivery.
	SubmitAndReply struct {
		ID     uint64
		Update replica.Update
		Body   any
	}
	// Executed has an lrm.Record, lrm.Erase or lrm.Answer of a node sent with the results of this step.
	Executed struct {
		Node string
		What lrm.Effect
	}
	// FlushResults sends those results at once.
	FlushResults struct{}
	// WriteAttribute has a change of a transient attribute sent with those results.
	WriteAttribute struct{ Attribute replica.Attribute }
	// SyncAttributes sends those changes at once, and answers a client after their safe delivery.
	SyncAttributes struct{ ID uint64 }
)

// Inputs of other state machines.
type (
	// Control is an input of the DC's state machine.
	Control struct{ In control.Input }
	// Fence is an input of the fencer.
	Fence struct{ In fence.Input }
	// ReviewPlanningDelay lets the DC plan if it has no more reason to wait.
	ReviewPlanningDelay struct{}
	// Takeover is an input of the machine that moves addresses on suspicion.
	Takeover struct{ In takeover.Input }
	// RemoteFenced has the time of a node's fencing recorded, if it is a remote node.
	RemoteFenced struct{ Node string }
	// Ring is an input of the provider.
	Ring struct{ In ring.Input }
	// Quorum is an input of the vote counter.
	Quorum struct{ In quorum.Input }
	// Replica is an input of the CIB's replica.
	Replica struct{ In replica.Input }
	// Executor is an input of this node's executor.
	Executor struct{ In lrm.Input }
	// RemoteArming passes the watchdog report of a remote node to selffence.
	RemoteArming struct {
		Node          string
		Arming        fence.Arming
		NewConnection bool
	}
	// CheckManaged has the scheduler asked whether it manages a connection; remotes gets the answer.
	CheckManaged struct{ Node string }
	// Drained passes the DC's order to leave on to shutdown. Key is that of the action.
	Drained struct{ Key string }
	// ConnectionLost tells remotes that an order needed a connection which is not up.
	ConnectionLost struct{ Node, Reason string }
	// ReadmitRemote lets a node connect again, if it is a remote node that has left.
	ReadmitRemote struct{ Node string }
)

// Requests to the host.
type (
	// GiveUp has the links stop waiting for a suspect.
	GiveUp struct{ Node member.NodeID }
	// StoreReports writes the watchdog and SBD reports. With Await, selffence is given the result.
	StoreReports struct {
		Reports map[string]message.ArmingRecord
		Await   bool
	}
	// PeerFenced tells the links that a lost node has been fenced.
	PeerFenced struct{ Node member.NodeID }
	// Write replaces a file of the state directory. A Derived file may be written late.
	Write struct {
		Name    string
		Data    []byte
		Derived bool
	}
	// Reboot resets this host at once.
	Reboot struct{ Reason string }
	// ExitFenced ends the daemon of a node that the others take to be off. Its history is discarded.
	ExitFenced struct{ Reason string }
	// ExitUnjoined ends a daemon that has never been a member, and runs nothing.
	ExitUnjoined struct{}
	// Exit ends the daemon of a node that has left.
	Exit struct{ Reason string }
	// RemoteExecutor is an input of a remote node's executor.
	RemoteExecutor struct {
		Node string
		In   lrm.Input
	}
	// RunConnection is an operation on a connection that bypasses the executor; remotes gets the result.
	RunConnection struct {
		Tag  uint64
		Call agent.Call
	}
	// SaveAttributes stores the attributes for the next daemon of this boot; see engine.SavedAttributes.
	SaveAttributes struct {
		Status *cib.Elem
		Table  attr.Table

		Unconfirmed []replica.Attribute
	}
)

func (Log) effect()                 {}
func (Event) effect()               {}
func (StateChanged) effect()        {}
func (PublishReports) effect()      {}
func (Alert) effect()               {}
func (FencingBegan) effect()        {}
func (Reply) effect()               {}
func (Multicast) effect()           {}
func (Submit) effect()              {}
func (SubmitAndReply) effect()      {}
func (Executed) effect()            {}
func (FlushResults) effect()        {}
func (WriteAttribute) effect()      {}
func (SyncAttributes) effect()      {}
func (Control) effect()             {}
func (Fence) effect()               {}
func (ReviewPlanningDelay) effect() {}
func (Takeover) effect()            {}
func (RemoteFenced) effect()        {}
func (Ring) effect()                {}
func (Quorum) effect()              {}
func (Replica) effect()             {}
func (Executor) effect()            {}
func (RemoteArming) effect()        {}
func (CheckManaged) effect()        {}
func (Drained) effect()             {}
func (ConnectionLost) effect()      {}
func (ReadmitRemote) effect()       {}
func (GiveUp) effect()              {}
func (StoreReports) effect()        {}
func (PeerFenced) effect()          {}
func (Write) effect()               {}
func (Reboot) effect()              {}
func (ExitUnjoined) effect()        {}
func (ExitFenced) effect()          {}
func (Exit) effect()                {}
func (RemoteExecutor) effect()      {}
func (RunConnection) effect()       {}
func (SaveAttributes) effect()      {}
