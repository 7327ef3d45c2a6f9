package ops

import (
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/member"
	"mainstay/status"
)

// State is what a node knows at one moment.
type State struct {
	Taken       time.Time     `json:"taken"`
	Cluster     string        `json:"cluster"` // cluster_name
	Self        string        `json:"self"`
	SelfID      member.NodeID `json:"self_id"`
	Build       string        `json:"build" doc:"version of the program"`
	Started     time.Time     `json:"started"`
	CIB         *cib.Elem     `json:"-"`
	View        member.View   `json:"view"`
	Quorum      Quorum        `json:"quorum"`
	Coordinator string        `json:"coordinator" doc:"name of the DC; empty if there is none"`
	Peers       []Node        `json:"peers" doc:"all configured nodes, sorted by ID"`
	Links       []Link        `json:"links" doc:"links, sorted by node and link number"`
	Silence     time.Duration `json:"silence_ns" doc:"current failure-detection timeout: a node is declared lost after this long without traffic on any link; 0 if unknown"`
	SilenceWhy  string        `json:"silence_why" doc:"reason for the current failure-detection timeout; empty if only the configuration determines it"`
	BuiltIn     bool          `json:"built_in" doc:"this daemon uses its built-in agents, unless a resource requests the installed agent"`
	Transition  Running       `json:"transition"`
	Fencing     []Fencing     `json:"fencing" doc:"fencing history, newest first"`
	Alarms      []Alarm       `json:"alarms" doc:"active alarms, newest first"`
	History     []Transition  `json:"history" doc:"transitions, newest first"`
	Attributes  []Attribute   `json:"attributes" doc:"transient node attributes, sorted by node and name"`
	Current     []Attribute   `json:"-"` // Attributes overlaid with private, dampened and deleted values; nil: the same
	Measured    Measured      `json:"-"`
	Facts       *Facts        `json:"-"` // for predictions, from ReadFacts; nil: they rest on the configuration alone

	StallTolerance   time.Duration `json:"stall_tolerance_ns,omitempty" doc:"the longest node or network stall that causes no fencing, stop or demotion"`
	StallWarning     string        `json:"stall_warning,omitempty" doc:"consequence and fix, if the stall tolerance is short"`
	Suspects         []string      `json:"suspects,omitempty" doc:"cluster members that have missed heartbeats but are not yet declared lost"`
	UnverifiedAgents []string      `json:"unverified_agents,omitempty" doc:"installed agents that are modified or of an unknown version, so that no built-in replaces them"`
	GroupMembers     []GroupMember `json:"group_members,omitempty" doc:"local processes that have joined or are joining a process group of the built-in ring"`
	LibrariesError   string        `json:"libraries_error,omitempty" doc:"why this node does not serve the Corosync libraries although it uses the built-in ring"`

	Hidden *Hidden `json:"hidden,omitempty" doc:"set if the caller's ACLs hide part of the cluster's state"`
}

// GroupMember is a local process in a closed process group, such as dlm_controld. It loses its
// connection when the daemon exits.
type GroupMember struct {
	Group string `json:"group"`
	PID   int    `json:"pid"`
}

// Status is the state of the cluster and of the node that was asked.
type Status struct {
	Cluster *status.Cluster `json:"cluster"`
	Node    *State          `json:"node"`
	CIB     *cib.Elem       `json:"cib,omitempty" doc:"CIB as XML, if requested"`
}

// Node is a configured node.
type Node struct {
	ID     member.NodeID `json:"id"`
	Name   string        `json:"name"`
	Addrs  []string      `json:"addrs" doc:"addresses of the node, one per link"`
	Votes  int           `json:"votes"`
	Member bool          `json:"member" doc:"the node is in the current membership"`
}

// Link is one link to one other node.
type Link struct {
	Node string        `json:"node"`
	Link int           `json:"link"`
	Addr string        `json:"addr"`
	Up   bool          `json:"up"`
	RTT  time.Duration `json:"rtt_ns"`
	Loss float64       `json:"loss" doc:"fraction of recent heartbeats that were lost, from 0 to 1"`
	MTU  int           `json:"mtu" doc:"size in bytes of the largest payload that the link delivers; 0 if unknown"`
}

// Running tells what the transition engine does. It is known on the coordinator;
// on others Known is false.
type Running struct {
	Known   bool     `json:"known" doc:"whether this information is available; only the DC has it"`
	Number  int      `json:"number"`
	Busy    bool     `json:"busy"`
	Waiting []string `json:"waiting" doc:"operations in progress, such as \"vip_start_0 on node1\""`
}

// Fencing is one fencing, asked for, under way or over.
type Fencing struct {
	ID      string    `json:"id"`
	Node    string    `json:"node"`
	Action  string    `json:"action"`
	Origin  string    `json:"origin" doc:"node that requested fencing"`
	Client  string    `json:"client" doc:"program that requested fencing"`
	Device  string    `json:"device" doc:"fence device that fenced the node"`
	Agent   string    `json:"agent" doc:"node that ran the fence device"`
	Started time.Time `json:"started"`
	Ended   time.Time `json:"ended"`
	Done    bool      `json:"done"`
	OK      bool      `json:"ok"`
	Output  string    `json:"output"`
}

// Alarm is something that an operator should know: a foreign key on the wire, a
// second node with the same id, a full disk, a clock that jumped.
type Alarm struct {
	Kind   string    `json:"kind"`
	Source string    `json:"source" doc:"node, address or file that the alarm concerns"`
	Text   string    `json:"text" doc:"alarm message, including the remedy"`
	Remedy string    `json:"remedy,omitempty" doc:"suggested fix"`
	Since  time.Time `json:"since"`
	Last   time.Time `json:"last"`
	Count  int       `json:"count"`
}

// Transition is one run of the transition engine.
type Transition struct {
	Key         string    `json:"key" doc:"cluster-wide identifier of the transition, such as \"node3-8\""`
	Number      int       `json:"number"`
	Coordinator string    `json:"coordinator"`
	Started     time.Time `json:"started"`
	Ended       time.Time `json:"ended" doc:"end time; zero while the transition is in progress"`
	Trigger     string    `json:"trigger" doc:"event that caused the transition"`
	Outcome     string    `json:"outcome" doc:"result of the transition, such as \"complete\" or \"aborted: …\""`
	Failed      []string  `json:"failed,omitempty" doc:"operations that failed, with their nodes"`
	Summary     []string  `json:"summary" doc:"one line for each action, with its reason"`
	Actions     int       `json:"actions"`
	// Input and Graph come only when one transition is asked for.
	Input *cib.Elem    `json:"input,omitempty" doc:"scheduler input (CIB) as XML"`
	Graph *graph.Graph `json:"graph,omitempty" doc:"transition graph"`

	Failures []FailureRecord `json:"failures,omitempty" doc:"set only by the command line, from GET /v1/failures"`
}

// Touches tells whether a transition did something with a resource or an instance of it.
func (t Transition) Touches(resource string) bool {
	return slices.ContainsFunc(t.Summary, func(line string) bool {
		return slices.ContainsFunc(strings.Fields(line), func(word string) bool {
			base, _, _ := strings.Cut(word, ":")
			return base == resource
		})
	})
}

// Attribute is the value of a transient node attribute.
type Attribute struct {
	Node    string `json:"node"`
	Name    string `json:"name"`
	Value   string `json:"value"`
	Deleted bool   `json:"deleted,omitempty"`
}

// Secret is a parameter of a resource that does not stand in the CIB.
type Secret struct {
	Resource  string `json:"resource"`
	Parameter string `json:"parameter"`
	Value     string `json:"value,omitempty"`
	Gone      bool   `json:"gone,omitempty" doc:"delete the secret"`
}

// Lost is a configuration that gave way when partitions merged.
type Lost struct {
	Name    string    `json:"name"`
	Nodes   []string  `json:"nodes" doc:"nodes that had this configuration"`
	Since   time.Time `json:"since" doc:"time at which the partitions merged"`
	Based   bool      `json:"based,omitempty" doc:"the configuration from which this one diverged is known"`
	Quorate bool      `json:"quorate,omitempty" doc:"some of the superseded changes were made with quorum"`
}

// LostCIB is one of them as a whole.
type LostCIB struct {
	Lost
	Config *cib.Elem `json:"config" doc:"superseded configuration as XML"`
	Base   *cib.Elem `json:"base,omitempty" doc:"configuration from which this one diverged, if known"`
}

// ConfigFile is the configuration file that a node uses.
type ConfigFile struct {
	Path string `json:"path"`
	Text string `json:"text"`
}

// Quorum tells whether this side may act, and why not.
type Quorum struct {
	Quorate  bool     `json:"quorate"`
	Votes    int      `json:"votes"`
	Expected int      `json:"expected"`
	Needed   int      `json:"needed"`
	WhyNot   string   `json:"why_not" doc:"reason why the partition has no quorum; empty if it has quorum"`
	Pending  bool     `json:"pending" doc:"quorum depends on the quorum device, which has not responded yet"`
	Highest  int      `json:"highest" doc:"highest expected votes among the cluster members"`
	Flags    []string `json:"flags" doc:"active quorum features, as named by corosync-quorumtool"`
	Voters   []Voter  `json:"voters" doc:"cluster members, sorted by ID"`
	Device   *Device  `json:"device" doc:"quorum device; null if none is configured"`
}

// Voter is a member and its votes.
type Voter struct {
	Node        member.NodeID `json:"node"`
	Votes       int           `json:"votes"`
	DeviceAlive bool          `json:"device_alive" doc:"the node can reach the quorum device"`
	Cast        bool          `json:"cast" doc:"the node has the quorum device's vote"`
}

// Device is the quorum device as this node sees it.
type Device struct {
	Votes   int    `json:"votes"`
	Alive   bool   `json:"alive" doc:"at least one cluster member can reach the quorum device"`
	Cast    bool   `json:"cast" doc:"the quorum device votes for this partition"`
	Host    string `json:"host"`
	State   string `json:"state" doc:"state of this node's connection to the quorum device server"`
	Failure string `json:"failure" doc:"reason why this node is not connected; empty if it is connected"`
}

// Event is something that happened, for watchers.
type Event struct {
	At      time.Time `json:"at"`
	Kind    EventKind `json:"kind"`
	Node    string    `json:"node"`
	Text    string    `json:"text" doc:"human-readable description; may be empty"`
	Warning bool      `json:"warning,omitempty" doc:"the event reports a problem that no operator action requested"`
	// ID is what a watcher gives back to catch up. Events of kind "cib" have none: the
	// present state is all that they tell of.
	ID string `json:"id,omitempty" doc:"event ID, for use in the Last-Event-ID header"`
}

// EventKind tells what an event is about.
type EventKind string

// The kinds of event.
const (
	EventCIB        EventKind = "cib"
	EventView       EventKind = "view"
	EventQuorum     EventKind = "quorum"
	EventTransition EventKind = "transition"
	EventFence      EventKind = "fence"
	EventLink       EventKind = "link"
	EventAlarm      EventKind = "alarm"
)

// Millis is a time that travels as a number of milliseconds.
type Millis int

// Duration returns it as Go has it.
func (m Millis) Duration() time.Duration { return time.Duration(m) * time.Millisecond }

// InMillis returns a duration in milliseconds; what is less is left out.
func InMillis(d time.Duration) Millis { return Millis(d / time.Millisecond) }
