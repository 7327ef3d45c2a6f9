// Package fence decides how a node is cut off from the cluster's resources:
// which device, run by which member, at which level of the topology, and what
// to try next when that fails. Every member runs the same Machine on the same
// agreed stream of Request, Message and View inputs, so all of them choose the
// same executor and come to the same outcome without asking each other.
package fence

import (
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/member"
)

// Config is what a Machine must know from the start.
type Config struct {
	Self member.NodeID
	Rand func() uint64 // for pcmk_delay_max; used only by the executor of an attempt
	// DefaultTimeout is for requests and devices that set none (stonith-timeout). 0 means 60 s.
	DefaultTimeout time.Duration
	// DiskTime is how long a device needs that writes on sbd's disks; a timeout that is
	// set shorter could never be kept. Members read it from the same disks.
	DiskTime time.Duration
	// Metadata returns what this node has read of an agent's metadata already, nil if
	// nothing. It may be nil itself.
	Metadata func(agent.Name) *agent.Metadata
	// Arming returns a node's last report. It may be nil.
	Arming func(node string) Arming
	// CheckWatchdogWait returns the reason why this node must not wait for a node's watchdog. It may be nil.
	CheckWatchdogWait func(node string) error
	// Feeding tells whether a node may be feeding its watchdog now. It may be nil.
	Feeding func(node string) Feeding
	// StartedOn returns the members on which a device is started now. It may be nil.
	StartedOn func(device string) []member.NodeID
	// FencingLikely reports whether any partition may need the devices. It may be nil.
	FencingLikely func() bool
	// Retries is how often one executor runs a device's agent before it reports a
	// failure, where pcmk_<action>_retries does not say. 0 means 2.
	Retries int
}

// Input is what a Machine's Step takes: one of the types below.
// Request, View, Withdraw, Confirm and the messages must be fed in agreed order on
// all members; so must Setup, made from the configuration as it is at that place
// of the order. The status may differ by then, so the origin puts what
// matters of it into the Request: Ask does so.
type Input interface{ input() }

// The inputs. Wall is the time of day in Unix seconds.
type (
	// Tick says that the time returned by Wake has come.
	Tick struct{ Wall int64 }

	// Request asks to fence (agreed).
	Request struct {
		ID      string // unique for ever, e.g. "ORIGIN.RING.SEQ"
		Target  string // node name
		Action  string // "off", "reboot" or "on"
		Origin  member.NodeID
		Client  string        // who asked: "coordinator", "operator", …
		Timeout time.Duration // for one device; 0: Config.DefaultTimeout
		Delay   time.Duration // priority-fencing-delay, added to devices' delay_base; negative: no delays at all
		// Members are those who take part: the members of the view in which the
		// origin asked. Others ignore the request. Empty: the present view.
		Members []member.NodeID
		Prefer  []Preference // where the origin saw the devices running
		// Bans replaces Device.Banned for devices with location rules. These can test transient
		// node attributes, which change without a new Setup.
		Bans []Preference `json:",omitempty"`
		// Ring is the view in which a coordinator asked: like all its orders the
		// request is void in another. Zero, and an operator's: it holds in any.
		Ring member.RingID
		Wall int64
		// Disarmed says that the target left in order, and so disarmed its watchdog, with
		// services running (maintenance).
		Disarmed bool `json:",omitempty"`
		// Unguarded says that the target's daemon is stopped on an installed Corosync. DLM can take
		// locks there, while neither a watchdog nor an SBD watcher would reset the node.
		Unguarded bool `json:",omitempty"`
		// ReportedOff are the Devices of a recent PoweredOff. All members must know this field.
		ReportedOff []string `json:",omitempty"`
		// AwaitDevice says that all Members keep the request when its target rejoins, until
		// the executor reports. Older releases drop it.
		AwaitDevice bool `json:",omitempty"`
		// OutlivesOrigin says that all Members keep the request when its origin is its target and
		// leaves. Older releases drop it.
		OutlivesOrigin bool `json:",omitempty"`
		// Foreign says that the target is not a node of the cluster. Executors then use only the
		// devices that list it. Those of older releases use any, as Pacemaker does.
		Foreign bool `json:",omitempty"`
		// Only limits the request to the level that consists of these devices, separated by commas.
		// All members must know this field.
		Only string `json:",omitempty"`
	}

	// Synced follows a View when its members have introduced themselves (agreed).
	Synced struct{ Peers []Peer }

	// View is the present view (agreed). A request whose origin has left it ends
	// as failed: who coordinates now will ask again. So does a coordinator's request
	// against a node that joins before a device has the command. Left are members of the view
	// before that did not come along, Joined those that were not in it or came from
	// another one: a daemon that was started again between the two is in both, and in
	// Members, and knows of no request.
	View struct {
		Members      []member.NodeID
		Left, Joined []member.NodeID
		Wall         int64
	}

	// Withdraw ends requests without an outcome of their own (agreed): that
	// with ID, or all of Origin if ID is empty (it lost quorum).
	// If Met is set, the node is all the same as it was to be.
	Withdraw struct {
		ID     string
		Origin member.NodeID
		Reason string
		Met    bool `json:",omitempty"`
		Wall   int64
	}

	// Confirm is the operator's word that a node is off (agreed).
	Confirm struct {
		Target string
		Client string
		Wall   int64
	}

	// Forget takes what has ended out of the history (agreed): that of one Target,
	// or all of it if Target is empty.
	Forget struct {
		Target string
		Wall   int64 `json:",omitempty"` // 0 from older releases
	}

	// Prepare says that a request is likely to come For a while, with the cluster's
	// stonith-action (local). It never leads to the press of a switch.
	Prepare struct {
		Likely Request
		For    time.Duration
		// ReadMetadata has no effect: the agent's metadata is always read.
		ReadMetadata bool
	}

	// Done ends a Run (local).
	Done struct {
		Tag    uint64
		Result agent.Result
		Wall   int64
	}

	// Remember takes over history of members that were here before: on joining, and
	// when what was under way then ends.
	Remember struct {
		Events []Event
		// Cleared are the latest Forgets, so that a node that missed one does not undo it.
		Cleared []Forget `json:",omitempty"`
	}
)

// Peer is a member, and how long its daemon has been running.
type Peer struct {
	ID     member.NodeID
	Uptime time.Duration
}

// Preference says on which members a device is monitored: there it is known to work.
type Preference struct {
	Device string
	Nodes  []member.NodeID // sorted
}

// Message is what members tell each other by agreed multicast; each is an Input too.
type Message interface {
	Input
	message()
}

// The messages. Fields are exported for the engine's encoding only.
type (
	// Attempted is the end of one device's run at its executor.
	Attempted struct {
		ID     string // of the request
		Seq    int    // number of the attempt within the request
		Device string
		By     member.NodeID
		OK     bool
		Skip   bool   // the device does not know the target: no failure, go on
		Output string // the agent's words
		Wall   int64
		// NotApplicable, with Skip, says that the device has nothing to do with the target.
		NotApplicable bool `json:",omitempty"`
		// NoAgent says that an agent which may or may not ask for unfencing is not installed.
		NoAgent bool `json:",omitempty"`
	}

	// Expired says that a request has taken too long; its origin says so.
	Expired struct {
		ID   string
		Wall int64
	}
)

// Effect is what a Step asks for: one of the types below.
type Effect interface{ effect() }

// The effects.
type (
	// Run asks to run a fence agent on this node; Done{Tag} must follow.
	Run struct {
		Tag  uint64
		Call agent.Call
	}

	// Preload says that a Run of a call is likely For a while. Nothing follows.
	Preload struct {
		Call agent.Call
		For  time.Duration
	}

	// Kill asks to end a Run at once; its Done still follows.
	Kill struct{ Tag uint64 }

	// Announce asks to multicast a message in agreed order, to this node too.
	Announce struct{ Message Message }

	// Outcome is the end of a request; every member has it at the same place of the agreed order.
	Outcome struct {
		ID     string
		Target string
		Action string
		Origin member.NodeID
		Client string
		By     member.NodeID // executor; 0: nobody, or the operator
		Device string
		OK     bool
		Reason string // why not, or who confirmed it
		Wall   int64
		// Rejoined says that the target rejoined meanwhile, and Restarted that it has a
		// daemon now which started meanwhile.
		Rejoined, Restarted bool
	}

	// LateOutcome is a device's success after its request was given up, which only the executor
	// has, or the failure of the "on" that was to complete a reboot.
	LateOutcome Outcome
)

func (Tick) input()      {}
func (Request) input()   {}
func (View) input()      {}
func (Withdraw) input()  {}
func (Confirm) input()   {}
func (Forget) input()    {}
func (Prepare) input()   {}
func (Done) input()      {}
func (Remember) input()  {}
func (Setup) input()     {}
func (Attempted) input() {}
func (Expired) input()   {}
func (Synced) input()    {}
func (Holds) input()     {}

func (Attempted) message() {}
func (Expired) message()   {}
func (Remember) message()  {}
func (Holds) message()     {}

func (Run) effect()         {}
func (Preload) effect()     {}
func (Kill) effect()        {}
func (Announce) effect()    {}
func (Outcome) effect()     {}
func (LateOutcome) effect() {}

// Setup is the fencing configuration; FromCIB reads it.
type Setup struct {
	Enabled  bool // stonith-enabled
	Action   string
	Timeout  time.Duration // stonith-timeout
	Watchdog time.Duration // stonith-watchdog-timeout; 0: none
	Nodes    []Node        // in document order
	Devices  []Device      // in document order
	Levels   []Level       // in document order

	// WatchdogAuto says that stonith-watchdog-timeout is negative. Watchdog is then the least wait,
	// and each node reports what its SBD_WATCHDOG_TIMEOUT adds (Arming.Extension).
	WatchdogAuto bool

	source *cib.Elem // what it was read from, if rules make it differ by time and node
	legacy bool      // read by FromCIBLegacy

	olderMembers  bool          // see ForOlderMembers
	checkInterval time.Duration // fencing-check-interval
}

// Node is what matters of a node.
type Node struct {
	ID    member.NodeID // 0 for remote nodes
	Name  string
	Attrs map[string]string // permanent attributes, for levels and maps by attribute
}

// remote tells whether the node is a remote node.
func (n Node) remote() bool { return n.Name != "" && n.ID == 0 }

// SelfFence asks this node to stop itself at once: it is to be fenced by its
// watchdog, and the others count on that.
type SelfFence struct {
	Reason string
	Reboot bool
}

func (SelfFence) effect() {}

// Event is one entry of the history.
type Event struct {
	ID        string
	Target    string
	Action    string
	Origin    member.NodeID
	Client    string
	By        member.NodeID
	Device    string
	State     string // "pending", "success", "failed"
	Reason    string
	Asked     int64 // Unix seconds
	Completed int64
}
