package ops

import "time"

// Requests that the console answers. They think about a copy of the cluster's state, and
// change nothing but by ApplyPlan.
type (
	// Explain asks why a resource is where it is, and not elsewhere.
	Explain struct {
		Resource string `json:"-" path:"resource" doc:"resource"`
		Node     string `json:"-" query:"node" doc:"explain what would place the resource on this node; default: the next best node"`
		At       string `json:"-" query:"at" doc:"key of a transition; explain the state from which it was scheduled"`
		Report   string `json:"-" query:"report" doc:"ID of an opened support report to use instead of this cluster"`
	}
	// MakePlan asks what a change would do: a command line, edits, a text, or a supposition.
	MakePlan struct {
		Command []string `json:"command,omitempty" doc:"words of a command line that begins with mainstay, crm or pcs"`
		Text    string   `json:"text,omitempty" doc:"configuration to load, as crm text or XML"`
		Replace bool     `json:"replace,omitempty" doc:"replace the whole configuration with the text"`
		Base    string   `json:"base,omitempty" doc:"with replace: the XML configuration that the text was made from; changes made since are kept, and a conflict is refused with 409"`
		Suppose Suppose  `json:"suppose,omitzero" doc:"events that the plan assumes have already happened"`
	}
	// ApplyPlan carries out a plan as it was shown. If the same change would do something else
	// by now, nothing is done, and the answer is 409 with the new plan.
	ApplyPlan struct {
		ID string `json:"-" path:"id" doc:"plan"`
	}
	// ReadSurvival asks what each node's death would cost now.
	ReadSurvival struct{}
	// ReadTimings asks how long the operations of a resource took.
	ReadTimings struct {
		Resource string `json:"-" path:"resource" doc:"resource"`
	}
	// ListAgents asks which agents are installed on the node.
	ListAgents struct{}
	// ReadAgent asks for an agent's description.
	ReadAgent struct {
		Name string `json:"-" path:"name" doc:"agent name, such as ocf:heartbeat:IPaddr2"`
	}
	// ReadForms asks what the objects of a configuration are made of.
	ReadForms struct{}
	// Rehearse plays every fault on a copy of the cluster. One rehearsal runs at a time.
	Rehearse struct {
		Text string `json:"text,omitempty" doc:"complete configuration to simulate, as crm text or XML; default: the current configuration"`
		Only string `json:"only,omitempty" doc:"ID of a scenario; simulate only that scenario and return its timeline"`
		Base string `json:"base,omitempty" doc:"the XML configuration that the text was made from; changes made since are kept"`
	}
	// ReadRehearsal asks how far a rehearsal is, and what came out.
	ReadRehearsal struct {
		ID string `json:"-" path:"id" doc:"rehearsal"`
	}
	// EndRehearsal ends a rehearsal that nobody wants any more.
	EndRehearsal struct {
		ID string `json:"-" path:"id" doc:"rehearsal"`
	}
	// Complete asks how a command line may go on.
	Complete struct {
		Line string `json:"-" query:"line" doc:"command line that begins with mainstay, crm or pcs, up to the cursor"`
	}
	// Translate asks for a configuration in the other language, and what is wrong with it.
	Translate struct {
		Text    string `json:"text,omitempty" doc:"crm text or XML; default: the current configuration"`
		To      string `json:"to,omitempty" enum:"crm,xml" doc:"output format; default: crm"`
		Replace bool   `json:"replace,omitempty" doc:"validate the text as a complete configuration instead of an update"`
		Base    string `json:"base,omitempty" doc:"the XML configuration that the text was made from; default: the current one"`
		Merge   string `json:"merge,omitempty" enum:"text,cluster" doc:"return the text merged with the changes made since base; names the side that wins a conflict"`
	}
	// ReadMoment asks for the state at a past moment.
	ReadMoment struct {
		Key    string `json:"-" path:"key" doc:"key of a transition; selects the state from which it was scheduled"`
		Report string `json:"-" query:"report" doc:"ID of an opened support report to use instead of this cluster"`
	}
	// Compare asks for the difference of two moments.
	Compare struct {
		From   string `json:"-" query:"from" doc:"key of a transition"`
		To     string `json:"-" query:"to" doc:"key of a transition; default: now"`
		Report string `json:"-" query:"report" doc:"ID of an opened support report to use instead of this cluster"`
	}
)

// Suppose is what might have happened.
type Suppose struct {
	Down    []string `json:"down,omitempty" doc:"nodes that are assumed to have failed"`
	Up      []string `json:"up,omitempty" doc:"nodes that are assumed to be online again"`
	Standby []string `json:"standby,omitempty" doc:"nodes that are assumed to be in standby"`
	Fail    []string `json:"fail,omitempty" doc:"resources that are assumed to have failed: RESOURCE or RESOURCE@NODE"`
}

// Explanation tells why a resource is where it is.
type Explanation struct {
	Resource string          `json:"resource"`
	Headline string          `json:"headline" doc:"summary of the current state"`
	Answer   string          `json:"answer" doc:"one sentence that explains the current state and gives its root cause"`
	Places   []PlaceShown    `json:"places" doc:"nodes on which the resource is active"`
	Why      *Obstacles      `json:"why" doc:"obstacles that prevent the resource from running, or from running on the requested node; null if there are none"`
	Nodes    []NodeScore     `json:"nodes" doc:"scores of the resource on each node, best node first"`
	General  []ScoreReason   `json:"general" doc:"placement factors that apply to all nodes"`
	Next     []PlannedAction `json:"next" doc:"actions that the cluster will take next for the resource"`
	Waits    []string        `json:"waits" doc:"conditions for which those next actions are waiting"`
	Changes  []WouldMove     `json:"changes" doc:"changes that would each place the resource on the node"`
	Closed   string          `json:"closed" doc:"the requested node, if no single change would allow the resource there; otherwise empty"`
	Notes    []Remark        `json:"notes" doc:"parts of the configuration that the scheduler ignored"`
	Parts    []Explanation   `json:"parts" doc:"group members or clone instances"`

	Failures []FailureRecord `json:"failures,omitempty" doc:"set only by the command line, from GET /v1/failures"`
}

// Remark is something to know, and what to do about it.
type Remark struct {
	Text   string `json:"text"`
	Remedy string `json:"remedy"`
}

// Obstacles are what is in a resource's way.
type Obstacles struct {
	Question string     `json:"question" doc:"heading that states what the obstacles explain, such as why the resource is not running"`
	All      bool       `json:"all" doc:"true if all obstacles must be removed; false if removing any one is enough"`
	Then     string     `json:"then" doc:"actions that the cluster takes after all obstacles are removed; empty if removing any one is enough"`
	List     []Obstacle `json:"list"`
}

// Obstacle is one thing that is in the way, and its cure.
type Obstacle struct {
	About []string `json:"about" doc:"chain of dependencies from the resource to the obstacle; empty if the obstacle affects the resource directly"`
	Text  string   `json:"text"`
	Cure  string   `json:"cure" doc:"command or manual step that removes the obstacle"`
	// Command is the command alone.
	Command string `json:"command" doc:"only the command from the fix; empty if the fix is a manual step"`
	Then    string `json:"then" doc:"actions that the cluster takes after the fix, as simulated on a copy of the CIB"`
}

// NodeScore is how much a resource likes a node.
type NodeScore struct {
	Node      string        `json:"node"`
	Score     string        `json:"score" doc:"placement score, which can be INFINITY or -INFINITY; empty if the node was not scored"`
	Promotion string        `json:"promotion" doc:"promotion score; empty if the resource has none"`
	Here      bool          `json:"here" doc:"the resource is active on this node"`
	Reasons   []ScoreReason `json:"reasons"`
}

// ScoreReason is a contribution to a score.
type ScoreReason struct {
	Kind   string `json:"kind" doc:"location, colocation, stickiness, failure …"`
	Source string `json:"source" doc:"ID of the constraint or resource"`
	Amount string `json:"amount" doc:"score contribution, such as +100 or -INFINITY; empty if there is none"`
	Text   string `json:"text"`
}

// WouldMove is a change that would bring a resource to a node.
type WouldMove struct {
	Node   string `json:"node"`
	Source string `json:"source" doc:"ID of the object that would have to change"`
	Text   string `json:"text" doc:"the condition, worded to follow \"if\""`
}

// Plan is what a change would do.
type Plan struct {
	ID       string          `json:"id"`
	Base     string          `json:"base" doc:"CIB version on which the plan is based"`
	Command  string          `json:"command" doc:"equivalent shell command"`
	Said     string          `json:"said" doc:"output of the command"`
	Diff     string          `json:"diff" doc:"configuration changes as a diff of crm text"`
	Requests []string        `json:"requests" doc:"other requests that the plan sends to the cluster, such as cleanup or fencing"`
	Actions  []PlannedAction `json:"actions" doc:"actions that the cluster would take for each resource"`
	Outages  []Outage        `json:"outages" doc:"expected outages, longest first"`
	Fenced   []string        `json:"fenced" doc:"nodes that would be fenced"`
	Problems []TextProblem   `json:"problems"`
	Sentence string          `json:"sentence" doc:"one-sentence summary of the actions and the expected downtime"`
	Empty    bool            `json:"empty" doc:"the plan would change nothing"`
	Refused  string          `json:"refused" doc:"reason why the plan cannot be applied, such as no quorum or a missing permission; otherwise empty"`
}

// PlannedAction is what a plan does with one service or node.
type PlannedAction struct {
	Verb     string `json:"verb" enum:"start,stop,restart,move,migrate,promote,demote,re-promote,recover,reload,fence,shutdown"`
	Resource string `json:"resource" doc:"resource that the action affects; empty for an action on a node"`
	From     string `json:"from" doc:"current node; empty if the resource is not running"`
	To       string `json:"to" doc:"target node; empty if the resource will not run"`
	FromRole string `json:"from_role"`
	ToRole   string `json:"to_role"`
	Detail   string `json:"detail" doc:"nodes and roles as text, such as node1 -> node2"`
	Reason   string `json:"reason"`
	Blocked  bool   `json:"blocked" doc:"the action cannot run at present"`
}

// Outage is how long a service would be away.
type Outage struct {
	Service  string   `json:"service"`
	Seconds  float64  `json:"seconds" doc:"estimated downtime; GET /v1/availability returns measured outages"`
	Measured bool     `json:"measured" doc:"the estimate uses only recorded times"`
	Assumed  []string `json:"assumed" doc:"steps that were never measured in this cluster, such as a start or fencing, for which typical times are assumed"`
	ForGood  bool     `json:"for_good" doc:"the resource does not recover automatically"`
	Why      string   `json:"why" doc:"reason why the resource does not recover"`
	Phases   []Phase  `json:"phases" doc:"phases of the outage, in order"`

	Evidence *Evidence `json:"evidence,omitempty" doc:"for a recovery from a node failure, how far it is known"`
}

// Phase is a part of an outage.
type Phase struct {
	Name    string  `json:"name" enum:"detection,fencing,stop,start" doc:"name of the phase; stop includes the wait for resources that must start first"`
	Seconds float64 `json:"seconds"`
}

// Applied answers ApplyPlan.
type Applied struct {
	Version string `json:"version" doc:"CIB version after the change"`
	Said    string `json:"said" doc:"additional messages for the user"`
}

// TextProblem is something wrong with a text or a command.
type TextProblem struct {
	Line     int    `json:"line" doc:"line number, starting at 1; 0 if the problem concerns the whole text"`
	Severity string `json:"severity" enum:"error,warning"`
	ID       string `json:"id" doc:"ID of the affected object"`
	Text     string `json:"text"`
	Remedy   string `json:"remedy"`
}

// Survival is what each node's death would cost.
type Survival struct {
	Version string     `json:"version" doc:"CIB version on which the prediction is based"`
	At      time.Time  `json:"at"`
	Nodes   []NodeLoss `json:"nodes" doc:"predicted impact of the failure of each cluster member, sorted by name"`
}

// NodeLoss is what one node's death would cost now.
type NodeLoss struct {
	Node     string   `json:"node"`
	Level    Level    `json:"level" enum:"ok,down,unknown" doc:"ok if all resources recover automatically; down if a resource stays down"`
	Outages  []Outage `json:"outages" doc:"expected outages, longest first"`
	Fence    string   `json:"fence" doc:"fence device that would fence the node; empty if there is none"`
	Sentence string   `json:"sentence" doc:"one-sentence summary of the expected downtime and recovery"`
	Doubts   []string `json:"doubts,omitempty" doc:"reasons why the outcome may be worse than predicted"`

	Confidence    Confidence `json:"confidence,omitempty" enum:"proven,checked,unknown" doc:"weakest confidence among the recoveries; absent if nothing has to recover"`
	StaleReplicas []Replica  `json:"stale_replicas,omitempty" doc:"replicas that would take over without being current; each is also among the doubts"`
}

// Timing is how one operation went.
type Timing struct {
	Resource string    `json:"resource"`
	Task     string    `json:"task"`
	Interval Millis    `json:"interval_ms"`
	Node     string    `json:"node"`
	At       time.Time `json:"at"`
	Took     Millis    `json:"ms"`
	Timeout  Millis    `json:"timeout_ms" doc:"timeout of the operation; 0 if it has none"`
	RC       int       `json:"rc"`
	OK       bool      `json:"ok"`
}

// Agent is what an agent says of itself.
type Agent struct {
	Name       string           `json:"name" doc:"agent name, such as ocf:heartbeat:IPaddr2"`
	Short      string           `json:"short" doc:"one-line description of the agent"`
	Long       string           `json:"long"`
	Parameters []AgentParameter `json:"parameters"`
	Actions    []AgentAction    `json:"actions"`
}

// AgentParameter is a parameter of an agent.
type AgentParameter struct {
	Name     string   `json:"name"`
	Type     string   `json:"type" doc:"string, integer, boolean, time, select …"`
	Default  string   `json:"default"`
	Required bool     `json:"required"`
	Unique   bool     `json:"unique" doc:"the value must be unique among the resources that use this agent"`
	Options  []string `json:"options" doc:"allowed values, if the type is select"`
	Short    string   `json:"short"`
	Long     string   `json:"long"`
}

// AgentAction is an operation that an agent offers.
type AgentAction struct {
	Name     string `json:"name"`
	Timeout  string `json:"timeout" doc:"minimum timeout that the agent recommends"`
	Interval string `json:"interval"`
}

// Forms says what the objects of a configuration may be made of.
type Forms struct {
	Elements map[string]FormElement      `json:"elements" doc:"configuration elements, by XML element name"`
	Options  map[string][]AgentParameter `json:"options" doc:"available options by group: cluster (cluster options), meta (resource meta-attributes) and device (parameters common to all fence devices)"`
	Recipes  []Recipe                    `json:"recipes" doc:"templates that configure a complete service from a few fields"`
}

// FormElement is what an element of the configuration may have.
type FormElement struct {
	ID       bool        `json:"id" doc:"every element of this type has its own ID"`
	Fields   []FormField `json:"fields" doc:"attributes of the element, commonly used ones first"`
	Children []string    `json:"children" doc:"names of the allowed child elements"`
}

// FormField is an attribute of an element.
type FormField struct {
	Name   string   `json:"name"`
	Usual  bool     `json:"usual" doc:"true if the field is commonly set; false if it is for special cases"`
	Names  string   `json:"names" enum:",resource,node,device,role" doc:"type of object that the value refers to"`
	Values []string `json:"values" doc:"commonly used values"`
}

// Recipe is a whole service as text with gaps.
type Recipe struct {
	Name   string        `json:"name"`
	About  string        `json:"about"`
	Agents []string      `json:"agents" doc:"agents that the template requires"`
	Fields []RecipeField `json:"fields"`
	Text   string        `json:"text" doc:"crm text in which {NAME} is replaced by the value of a field; a word that contains an empty field is omitted"`
}

// RecipeField is a gap in a recipe.
type RecipeField struct {
	Name     string `json:"name"`
	Label    string `json:"label"`
	Example  string `json:"example"`
	Value    string `json:"value" doc:"initial value"`
	Optional bool   `json:"optional"`
}

// Rehearsal is how far a rehearsal is.
type Rehearsal struct {
	ID      string   `json:"id"`
	Done    int      `json:"done" doc:"number of faults simulated so far"`
	All     int      `json:"all"`
	Playing []string `json:"playing" doc:"faults that are being simulated"`
	Ended   bool     `json:"ended"`
	Problem string   `json:"problem" doc:"reason why the rehearsal produced no result; otherwise empty"`
	Story   string   `json:"story" doc:"timeline of the scenario, if only one was requested"`
	Report  any      `json:"report" doc:"result in the format of mainstay rehearse --json; null until the rehearsal has finished"`
}

// Translated is a configuration in another language.
type Translated struct {
	Text     string        `json:"text" doc:"converted text; empty if the input cannot be parsed"`
	Problems []TextProblem `json:"problems" doc:"problems in the input, sorted by line"`
	Base     string        `json:"base,omitempty" doc:"the current configuration as XML, if the request had no text or asked for a merge"`
	Conflict string        `json:"conflict,omitempty" doc:"objects that both the cluster (-) and the text (+) changed since base"`
}

// Moment is the state of the cluster at a past time.
type Moment struct {
	Transition Transition      `json:"transition" doc:"transition that was scheduled from this state"`
	Version    string          `json:"version"`
	Nodes      []NodeShown     `json:"nodes"`
	Resources  []ResourceShown `json:"resources"`
	Failures   []FailureShown  `json:"failures"`
	Outages    []Outage        `json:"outages" doc:"estimated from recorded operation times"`
}

// Difference is what changed between two moments.
type Difference struct {
	From  string          `json:"from" doc:"CIB version at the first point in time"`
	To    string          `json:"to" doc:"CIB version at the second point in time"`
	Diff  string          `json:"diff" doc:"configuration changes as a diff of crm text; empty if the configuration is unchanged"`
	Moved []PlannedAction `json:"moved" doc:"resources whose node or role changed"`
	Nodes []string        `json:"nodes" doc:"node changes, one per line"`
}
