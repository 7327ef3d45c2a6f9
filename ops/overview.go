package ops

import "time"

// ReadOverview asks for the state of the cluster as the console's first screen tells it.
type ReadOverview struct{}

// Overview is the state of the cluster, worked out so far that a page only has to draw it.
// It is made of what the asker may read. Lists are never null.
type Overview struct {
	At          time.Time         `json:"at"`
	Version     string            `json:"version" doc:"of the CIB that it was made of"`
	Cluster     string            `json:"cluster"`
	Self        string            `json:"self" doc:"node that answers"`
	Build       string            `json:"build" doc:"version of the program"`
	Level       Level             `json:"level" enum:"ok,busy,warn,down,unknown" doc:"down: a service that should run does not; busy: the cluster is at work; warn: something needs a look"`
	Sentence    string            `json:"sentence" doc:"what is down and why, or that all runs; times are in since and next"`
	Since       *time.Time        `json:"since" doc:"since when that is so; null if not known"`
	Next        *time.Time        `json:"next" doc:"when the cluster tries again by itself; null if it does not, or at once"`
	Coordinator string            `json:"coordinator" doc:"empty if there is none"`
	Maintenance bool              `json:"maintenance" doc:"the cluster leaves all services alone"`
	Fencing     bool              `json:"fencing_enabled"`
	Quorum      QuorumShown       `json:"quorum"`
	Nodes       []NodeShown       `json:"nodes" doc:"by name"`
	Resources   []ResourceShown   `json:"resources" doc:"as configured"`
	Failures    []FailureShown    `json:"failures" doc:"newest first"`
	Running     []RunningAction   `json:"running" doc:"actions under way"`
	Errands     []ErrandShown     `json:"errands" doc:"what the cluster will end by itself: moves, restarts"`
	Fencings    []FencingShown    `json:"fencings" doc:"newest first"`
	Links       []LinkShown       `json:"links" doc:"of the node that answers"`
	Alarms      []AlarmShown      `json:"alarms" doc:"newest first"`
	Tickets     []TicketShown     `json:"tickets"`
	Mirrors     []MirrorShown     `json:"mirrors" doc:"resources of DRBD, by name"`
	Notes       []NoteShown       `json:"notes" doc:"why something does not run, and what was ignored"`
	Me          Me                `json:"me"`
	Addresses   map[string]string `json:"addresses" doc:"of the other nodes' consoles, by node: \"https://10.0.0.2:7630\""`
}

// Level grades a state; nothing that is not known is ok.
type Level string

// The levels.
const (
	LevelOK      Level = "ok"
	LevelBusy    Level = "busy"
	LevelWarn    Level = "warn"
	LevelDown    Level = "down"
	LevelUnknown Level = "unknown"
)

// Me tells an asker what it is to the cluster.
type Me struct {
	User string `json:"user"`
	Mode Mode   `json:"mode" enum:"look,all,summary" doc:"look: nothing can be changed in this session"`
	// May lists what the access lists leave: "configure" the CIB, "operate" resources and
	// nodes (clean up, fence).
	May []string `json:"may" doc:"of configure, operate; a part of the configuration may still be closed"`
	Why string   `json:"why" doc:"why something is missing in may; else empty"`
}

// Mode is how much a session may do at most.
type Mode string

// The modes.
const (
	ModeLook Mode = "look"
	ModeAll  Mode = "all"
	// ModeSummary is that of another cluster's console.
	ModeSummary Mode = "summary"
)

// QuorumShown tells whether this side may act, and who is missing.
type QuorumShown struct {
	Quorate  bool     `json:"quorate"`
	Votes    int      `json:"votes"`
	Expected int      `json:"expected"`
	Needed   int      `json:"needed"`
	WhyNot   string   `json:"why_not" doc:"empty if quorate"`
	Missing  []string `json:"missing" doc:"configured nodes that are no members"`
	Device   *Device  `json:"device" doc:"the witness; null: none is configured"`
}

// NodeShown is a node.
type NodeShown struct {
	Name        string `json:"name"`
	ID          string `json:"id"`
	Kind        string `json:"kind" enum:"member,remote,guest"`
	Level       Level  `json:"level" enum:"ok,busy,warn,down,unknown"`
	State       string `json:"state" doc:"in words: online, standby, OFFLINE, UNCLEAN …"`
	Online      bool   `json:"online"`
	Pending     bool   `json:"pending" doc:"it is joining"`
	Standby     bool   `json:"standby"`
	Maintenance bool   `json:"maintenance"`
	Unclean     bool   `json:"unclean" doc:"it must be fenced before its services start elsewhere"`
	Coordinator bool   `json:"coordinator"`
	Health      string `json:"health" doc:"green, yellow or red"`
	Running     int    `json:"running" doc:"active services"`
}

// PlaceShown is a node on which something is active.
type PlaceShown struct {
	Node string `json:"node"`
	Role string `json:"role" enum:"Started,Promoted,Unpromoted,Stopped"`
}

// ResourceShown is a resource, or an instance or a member of one.
type ResourceShown struct {
	ID         string          `json:"id" doc:"as shown; an instance of a clone is web:1"`
	Configured string          `json:"configured" doc:"id in the CIB, which commands take"`
	Kind       string          `json:"kind" enum:"primitive,group,clone,bundle,replica"`
	Agent      string          `json:"agent,omitempty" doc:"ocf:heartbeat:IPaddr2"`
	Level      Level           `json:"level" enum:"ok,busy,warn,down,unknown"`
	Role       string          `json:"role" doc:"Started, Promoted, Unpromoted, Stopped"`
	Target     string          `json:"target_role,omitempty"`
	Places     []PlaceShown    `json:"places" doc:"where it is active; of a clone, all its instances"`
	Managed    bool            `json:"managed"`
	Disabled   bool            `json:"disabled" doc:"somebody wants it stopped"`
	Blocked    bool            `json:"blocked" doc:"it failed and nobody may touch it"`
	Failed     bool            `json:"failed"`
	Orphan     bool            `json:"orphan" doc:"no longer configured"`
	Elsewhere  bool            `json:"elsewhere,omitempty" doc:"it is stopped because another site holds its ticket"`
	Promotable bool            `json:"promotable"`
	Pending    string          `json:"pending,omitempty" doc:"what is under way: Starting, Stopping …"`
	Why        string          `json:"why,omitempty" doc:"why it does not run"`
	Cause      string          `json:"cause,omitempty" doc:"if it is down: the stopped or failed resource that it depends on, directly or indirectly"`
	DownSince  *time.Time      `json:"down_since" doc:"null if it runs, or if that is not known"`
	Members    []ResourceShown `json:"members" doc:"members of a group, instances of a clone"`

	Maintenance bool `json:"maintenance,omitempty" doc:"the resource itself is in maintenance mode, and its nodes and the cluster are not"`
}

// FailureShown is a failed operation with what it means.
type FailureShown struct {
	Resource   string     `json:"resource"`
	Node       string     `json:"node"`
	Task       string     `json:"task" doc:"start, stop, monitor …"`
	At         time.Time  `json:"at"`
	RC         int        `json:"rc"`
	Text       string     `json:"text" doc:"what the exit code or the time-out means"`
	Reason     string     `json:"reason" doc:"the agent's own words; may be empty"`
	Count      int        `json:"count" doc:"of failures there; 1000000 stands for INFINITY"`
	Threshold  int        `json:"threshold" doc:"migration-threshold; 0: none"`
	Banned     bool       `json:"banned" doc:"it is kept off this node for that"`
	ForgetAt   *time.Time `json:"forget_at" doc:"when the failure expires and it may be tried there again; null: only a cleanup helps"`
	Remedy     string     `json:"remedy" doc:"what to do"`
	Command    string     `json:"command" doc:"that has it tried again"`
	DurationMS int        `json:"duration_ms"`
}

// RunningAction is an operation under way.
type RunningAction struct {
	Verb     string    `json:"verb" doc:"start, stop, promote …"`
	Resource string    `json:"resource"`
	Node     string    `json:"node"`
	Since    time.Time `json:"since"`
	Timeout  Millis    `json:"timeout_ms" doc:"0 if not known"`
}

// ErrandShown is something of several steps that the cluster will end.
type ErrandShown struct {
	Resource string    `json:"resource"`
	Text     string    `json:"text" doc:"move of vip to node2"`
	Until    time.Time `json:"until" doc:"when it is over at the latest, whatever was reached"`
}

// FencingShown is a fencing, under way or over.
type FencingShown struct {
	Node    string     `json:"node" doc:"that is cut off"`
	Action  string     `json:"action" enum:"off,reboot,on"`
	State   string     `json:"state" enum:"pending,done,failed"`
	Device  string     `json:"device"`
	By      string     `json:"by" doc:"node that runs the device"`
	Origin  string     `json:"origin" doc:"node that asked"`
	Client  string     `json:"client" doc:"program that asked there"`
	Started time.Time  `json:"started"`
	Ended   *time.Time `json:"ended" doc:"null while it lasts"`
	Output  string     `json:"output"`
}

// LinkShown is a link to another node.
type LinkShown struct {
	Node string  `json:"node"`
	Link int     `json:"link"`
	Addr string  `json:"addr"`
	Up   bool    `json:"up"`
	RTT  float64 `json:"rtt_ms"`
	Loss float64 `json:"loss" doc:"share of heartbeats lost lately, 0 to 1"`
}

// AlarmShown is an alarm with its remedy.
type AlarmShown struct {
	Kind   string    `json:"kind" doc:"a section of the runbook is called so"`
	Source string    `json:"source" doc:"node, address or file"`
	Text   string    `json:"text" doc:"with the remedy"`
	Since  time.Time `json:"since"`
	Count  int       `json:"count"`
}

// TicketShown is a ticket between sites.
type TicketShown struct {
	ID      string `json:"id"`
	Granted bool   `json:"granted"`
	Standby bool   `json:"standby"`
}

// NoteShown explains something.
type NoteShown struct {
	About string `json:"about" doc:"resource or node; empty: the cluster"`
	Text  string `json:"text"`
}
