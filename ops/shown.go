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
	Coordinator string        `json:"coordinator" doc:"empty if there is none"`
	Peers       []Node        `json:"peers" doc:"all configured nodes, by id"`
	Links       []Link        `json:"links" doc:"by node, then link"`
	Silence     time.Duration `json:"silence_ns" doc:"after so much on every link a node is lost, at present; 0 if not known"`
	SilenceWhy  string        `json:"silence_why" doc:"where that comes from, empty if from the configuration alone"`
	BuiltIn     bool          `json:"built_in" doc:"this daemon does the work of the agents that it has built in, unless a resource asks for the installed one"`
	Transition  Running       `json:"transition"`
	Fencing     []Fencing     `json:"fencing" doc:"newest first"`
	Alarms      []Alarm       `json:"alarms" doc:"newest first"`
	History     []Transition  `json:"history" doc:"newest first"`
	Attributes  []Attribute   `json:"attributes" doc:"transient ones, by node and name"`
	Current     []Attribute   `json:"-"` // Attributes overlaid with private, dampened and deleted values; nil: the same
	Measured    Measured      `json:"-"`
	Facts       *Facts        `json:"-"` // for predictions, from ReadFacts; nil: they rest on the configuration alone

	StallTolerance   time.Duration `json:"stall_tolerance_ns,omitempty" doc:"the longest node or network stall that causes no fencing, stop or demotion"`
	StallWarning     string        `json:"stall_warning,omitempty" doc:"consequence and fix, if that tolerance is short"`
	Suspects         []string      `json:"suspects,omitempty" doc:"members that have missed their heartbeats and are not lost yet"`
	UnverifiedAgents []string      `json:"unverified_agents,omitempty" doc:"installed agents that are modified or of an unknown version, so that no built-in replaces them"`
}

// Status is the state of the cluster and of the node that was asked.
type Status struct {
	Cluster *status.Cluster `json:"cluster"`
	Node    *State          `json:"node"`
	CIB     *cib.Elem       `json:"cib,omitempty" doc:"XML, if it was asked for"`
}

// Node is a configured node.
type Node struct {
	ID     member.NodeID `json:"id"`
	Name   string        `json:"name"`
	Addrs  []string      `json:"addrs" doc:"per link"`
	Votes  int           `json:"votes"`
	Member bool          `json:"member" doc:"in the present view"`
}

// Link is one link to one other node.
type Link struct {
	Node string        `json:"node"`
	Link int           `json:"link"`
	Addr string        `json:"addr"`
	Up   bool          `json:"up"`
	RTT  time.Duration `json:"rtt_ns"`
	Loss float64       `json:"loss" doc:"share of heartbeats lost lately, 0 to 1"`
	MTU  int           `json:"mtu" doc:"bytes of the largest payload that arrives; 0 if not known"`
}

// Running tells what the transition engine does. It is known on the coordinator;
// on others Known is false.
type Running struct {
	Known   bool     `json:"known" doc:"only the coordinator knows"`
	Number  int      `json:"number"`
	Busy    bool     `json:"busy"`
	Waiting []string `json:"waiting" doc:"operations under way, \"vip_start_0 on node1\""`
}

// Fencing is one fencing, asked for, under way or over.
type Fencing struct {
	ID      string    `json:"id"`
	Node    string    `json:"node"`
	Action  string    `json:"action"`
	Origin  string    `json:"origin" doc:"node that asked"`
	Client  string    `json:"client" doc:"program that asked there"`
	Device  string    `json:"device" doc:"that did it"`
	Agent   string    `json:"agent" doc:"node that ran the device"`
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
	Source string    `json:"source" doc:"node, address or file"`
	Text   string    `json:"text" doc:"with the remedy"`
	Remedy string    `json:"remedy,omitempty" doc:"what to do about it"`
	Since  time.Time `json:"since"`
	Last   time.Time `json:"last"`
	Count  int       `json:"count"`
}

// Transition is one run of the transition engine.
type Transition struct {
	Key         string    `json:"key" doc:"names it in the whole cluster: \"node3-8\""`
	Number      int       `json:"number"`
	Coordinator string    `json:"coordinator"`
	Started     time.Time `json:"started"`
	Ended       time.Time `json:"ended" doc:"zero while it runs"`
	Trigger     string    `json:"trigger" doc:"why it was computed"`
	Outcome     string    `json:"outcome" doc:"\"complete\", \"aborted: …\""`
	Failed      []string  `json:"failed,omitempty" doc:"operations that failed, with their nodes"`
	Summary     []string  `json:"summary" doc:"a line for each thing it does, with its reason"`
	Actions     int       `json:"actions"`
	// Input and Graph come only when one transition is asked for.
	Input *cib.Elem    `json:"input,omitempty" doc:"the CIB that it was computed from, XML"`
	Graph *graph.Graph `json:"graph,omitempty" doc:"what was computed"`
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
	Gone      bool   `json:"gone,omitempty" doc:"delete it"`
}

// Lost is a configuration that gave way when partitions merged.
type Lost struct {
	Name  string    `json:"name"`
	Nodes []string  `json:"nodes" doc:"that held it"`
	Since time.Time `json:"since" doc:"of the merge"`
	Based bool      `json:"based,omitempty" doc:"it is known what it was before it went its own way"`
}

// LostCIB is one of them as a whole.
type LostCIB struct {
	Lost
	Config *cib.Elem `json:"config" doc:"XML"`
	Base   *cib.Elem `json:"base,omitempty" doc:"what it was before it went its own way, if that is known"`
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
	WhyNot   string   `json:"why_not" doc:"empty if quorate"`
	Pending  bool     `json:"pending" doc:"the quorum device decides and has not answered yet"`
	Highest  int      `json:"highest" doc:"expected votes, the highest among the members"`
	Flags    []string `json:"flags" doc:"features in force, as corosync-quorumtool names them"`
	Voters   []Voter  `json:"voters" doc:"the members, by id"`
	Device   *Device  `json:"device" doc:"null: none is configured"`
}

// Voter is a member and its votes.
type Voter struct {
	Node        member.NodeID `json:"node"`
	Votes       int           `json:"votes"`
	DeviceAlive bool          `json:"device_alive" doc:"it reaches the quorum device"`
	Cast        bool          `json:"cast" doc:"it has the device's vote"`
}

// Device is the quorum device as this node sees it.
type Device struct {
	Votes   int    `json:"votes"`
	Alive   bool   `json:"alive" doc:"some member reaches it"`
	Cast    bool   `json:"cast" doc:"it votes for this partition"`
	Host    string `json:"host"`
	State   string `json:"state" doc:"of this node's connection"`
	Failure string `json:"failure" doc:"why there is none; empty if there is"`
}

// Event is something that happened, for watchers.
type Event struct {
	At      time.Time `json:"at"`
	Kind    EventKind `json:"kind"`
	Node    string    `json:"node"`
	Text    string    `json:"text" doc:"for people; may be empty"`
	Warning bool      `json:"warning,omitempty" doc:"something went wrong, and not because somebody wanted it"`
	// ID is what a watcher gives back to catch up. Events of kind "cib" have none: the
	// present state is all that they tell of.
	ID string `json:"id,omitempty" doc:"for Last-Event-ID"`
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
