package ops

import "time"

// Requests that the console answers. They think about a copy of the cluster's state, and
// change nothing but by ApplyPlan.
type (
	// Explain asks why a resource is where it is, and not elsewhere.
	Explain struct {
		Resource string `json:"-" path:"resource" doc:"resource"`
		Node     string `json:"-" query:"node" doc:"what would bring it there; default: to the next best"`
		At       string `json:"-" query:"at" doc:"key of a transition: judge the state that it was planned from"`
		Report   string `json:"-" query:"report" doc:"id of an opened report to look at in place of this cluster"`
	}
	// MakePlan asks what a change would do: a command line, edits, a text, or a supposition.
	MakePlan struct {
		Command []string `json:"command,omitempty" doc:"words of a command line that begins with mainstay, crm or pcs"`
		Text    string   `json:"text,omitempty" doc:"configuration to load, as crm text or XML"`
		Replace bool     `json:"replace,omitempty" doc:"the text takes the place of the configuration"`
		Base    string   `json:"base,omitempty" doc:"with replace: the XML configuration that the text was made from; changes made since are kept, and a conflict is refused with 409"`
		Suppose Suppose  `json:"suppose,omitzero" doc:"what is supposed to have happened before"`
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
		Name string `json:"-" path:"name" doc:"ocf:heartbeat:IPaddr2"`
	}
	// ReadForms asks what the objects of a configuration are made of.
	ReadForms struct{}
	// Rehearse plays every fault on a copy of the cluster. One rehearsal runs at a time.
	Rehearse struct {
		Text string `json:"text,omitempty" doc:"whole configuration to play it on, as crm text or XML; empty: the present one"`
		Only string `json:"only,omitempty" doc:"id of a row: play that fault alone, and tell its story"`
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
		Text    string `json:"text,omitempty" doc:"crm text or XML; empty: the present configuration"`
		To      string `json:"to,omitempty" enum:"crm,xml" doc:"default: crm"`
		Replace bool   `json:"replace,omitempty" doc:"judge the text as the whole configuration, not as a part"`
		Base    string `json:"base,omitempty" doc:"the XML configuration that the text was made from; default: the current one"`
		Merge   string `json:"merge,omitempty" enum:"text,cluster" doc:"return the text merged with the changes made since base; names the side that wins a conflict"`
	}
	// ReadMoment asks for the state at a past moment.
	ReadMoment struct {
		Key    string `json:"-" path:"key" doc:"key of a transition: the state that it was planned from"`
		Report string `json:"-" query:"report" doc:"id of an opened report to look at in place of this cluster"`
	}
	// Compare asks for the difference of two moments.
	Compare struct {
		From   string `json:"-" query:"from" doc:"key of a transition"`
		To     string `json:"-" query:"to" doc:"key of a transition; default: now"`
		Report string `json:"-" query:"report" doc:"id of an opened report to look at in place of this cluster"`
	}
)

// Suppose is what might have happened.
type Suppose struct {
	Down    []string `json:"down,omitempty" doc:"these nodes are lost"`
	Up      []string `json:"up,omitempty" doc:"these nodes come back"`
	Standby []string `json:"standby,omitempty" doc:"these nodes are in standby"`
	Fail    []string `json:"fail,omitempty" doc:"these services are found dead: RESOURCE or RESOURCE@NODE"`
}

// Explanation tells why a resource is where it is.
type Explanation struct {
	Resource string          `json:"resource"`
	Headline string          `json:"headline" doc:"what it is doing"`
	Answer   string          `json:"answer" doc:"why it is as it is, in a sentence with the root cause"`
	Places   []PlaceShown    `json:"places" doc:"where it is active"`
	Why      *Obstacles      `json:"why" doc:"what keeps it from running, or from the node asked about; null: nothing"`
	Nodes    []NodeScore     `json:"nodes" doc:"best first"`
	General  []ScoreReason   `json:"general" doc:"what holds on all nodes"`
	Next     []PlannedAction `json:"next" doc:"what the cluster will do with it"`
	Waits    []string        `json:"waits" doc:"what that waits for"`
	Changes  []WouldMove     `json:"changes" doc:"each of these would bring it to the node"`
	Closed   string          `json:"closed" doc:"the node asked about, if no single change opens it; else empty"`
	Notes    []Remark        `json:"notes" doc:"what was ignored"`
	Parts    []Explanation   `json:"parts" doc:"members and instances"`
}

// Remark is something to know, and what to do about it.
type Remark struct {
	Text   string `json:"text"`
	Remedy string `json:"remedy"`
}

// Obstacles are what is in a resource's way.
type Obstacles struct {
	Question string     `json:"question" doc:"why it does not run; … on node2; why no instance is promoted"`
	All      bool       `json:"all" doc:"all of them have to go; otherwise any one would do"`
	Then     string     `json:"then" doc:"what the cluster does once all of them are gone; empty if any one would do"`
	List     []Obstacle `json:"list"`
}

// Obstacle is one thing that is in the way, and its cure.
type Obstacle struct {
	About []string `json:"about" doc:"how the resource depends on it, link by link; empty: it is about the resource itself"`
	Text  string   `json:"text"`
	Cure  string   `json:"cure" doc:"command or deed that removes it"`
	// Command is the command alone.
	Command string `json:"command" doc:"the command of the cure alone; empty if it is a deed"`
	Then    string `json:"then" doc:"what the cluster does after the cure, as was seen on a copy"`
}

// NodeScore is how much a resource likes a node.
type NodeScore struct {
	Node      string        `json:"node"`
	Score     string        `json:"score" doc:"INFINITY and -INFINITY among them; empty if it was not judged"`
	Promotion string        `json:"promotion" doc:"for the promoted role; empty if it has none"`
	Here      bool          `json:"here" doc:"it is active there"`
	Reasons   []ScoreReason `json:"reasons"`
}

// ScoreReason is a contribution to a score.
type ScoreReason struct {
	Kind   string `json:"kind" doc:"location, colocation, stickiness, failure …"`
	Source string `json:"source" doc:"id of the constraint or resource"`
	Amount string `json:"amount" doc:"+100, -INFINITY; empty if it has none"`
	Text   string `json:"text"`
}

// WouldMove is a change that would bring a resource to a node.
type WouldMove struct {
	Node   string `json:"node"`
	Source string `json:"source" doc:"id of what would have to be different"`
	Text   string `json:"text" doc:"follows \"if\""`
}

// Plan is what a change would do.
type Plan struct {
	ID       string          `json:"id"`
	Base     string          `json:"base" doc:"version of the CIB that it was made from"`
	Command  string          `json:"command" doc:"line that does the same on a shell"`
	Said     string          `json:"said" doc:"what the command printed"`
	Diff     string          `json:"diff" doc:"of the configuration as crm text, with + and -; empty if it stays"`
	Requests []string        `json:"requests" doc:"what it asks of the cluster besides: forget failures, fence"`
	Actions  []PlannedAction `json:"actions" doc:"what the cluster would do, in words per service"`
	Outages  []Outage        `json:"outages" doc:"longest first"`
	Fenced   []string        `json:"fenced" doc:"nodes that would be cut off"`
	Problems []TextProblem   `json:"problems"`
	Sentence string          `json:"sentence" doc:"vip moves to node2, away 0.3 s; nothing else is touched"`
	Empty    bool            `json:"empty" doc:"it would change nothing"`
	Refused  string          `json:"refused" doc:"why it cannot be applied: no quorum, a right that is missing; else empty"`
}

// PlannedAction is what a plan does with one service or node.
type PlannedAction struct {
	Verb     string `json:"verb" enum:"start,stop,restart,move,migrate,promote,demote,re-promote,recover,reload,fence,shutdown"`
	Resource string `json:"resource" doc:"empty for what is done to a node"`
	From     string `json:"from" doc:"node; empty if it runs nowhere"`
	To       string `json:"to" doc:"node; empty if it will run nowhere"`
	FromRole string `json:"from_role"`
	ToRole   string `json:"to_role"`
	Detail   string `json:"detail" doc:"places and roles in one text: node1 -> node2"`
	Reason   string `json:"reason"`
	Blocked  bool   `json:"blocked" doc:"it cannot be done at present"`
}

// Outage is how long a service would be away.
type Outage struct {
	Service  string   `json:"service"`
	Seconds  float64  `json:"seconds" doc:"an estimate; GET /v1/availability has measured outages"`
	Measured bool     `json:"measured" doc:"from recorded times alone"`
	Assumed  []string `json:"assumed" doc:"what never was measured here: its start, fencing; the usual time is taken"`
	ForGood  bool     `json:"for_good" doc:"it does not come back by itself"`
	Why      string   `json:"why" doc:"why it does not come back"`
	Phases   []Phase  `json:"phases" doc:"what the time consists of, in order"`
}

// Phase is a part of an outage.
type Phase struct {
	Name    string  `json:"name" enum:"detection,fencing,stop,start" doc:"stop: also the wait for what has to start before"`
	Seconds float64 `json:"seconds"`
}

// Applied answers ApplyPlan.
type Applied struct {
	Version string `json:"version" doc:"of the CIB after the change"`
	Said    string `json:"said" doc:"what remains to be told"`
}

// TextProblem is something wrong with a text or a command.
type TextProblem struct {
	Line     int    `json:"line" doc:"from 1; 0: about the whole"`
	Severity string `json:"severity" enum:"error,warning"`
	ID       string `json:"id" doc:"of the object that it is about"`
	Text     string `json:"text"`
	Remedy   string `json:"remedy"`
}

// Survival is what each node's death would cost.
type Survival struct {
	Version string     `json:"version" doc:"of the CIB that it was worked out from"`
	At      time.Time  `json:"at"`
	Nodes   []NodeLoss `json:"nodes" doc:"members, by name"`
}

// NodeLoss is what one node's death would cost now.
type NodeLoss struct {
	Node     string   `json:"node"`
	Level    Level    `json:"level" enum:"ok,down,unknown" doc:"ok: all comes back by itself; down: a service stays away"`
	Outages  []Outage `json:"outages" doc:"longest first"`
	Fence    string   `json:"fence" doc:"device that would cut it off; empty: none"`
	Sentence string   `json:"sentence" doc:"db away 1.4 s, all comes back"`
	Doubts   []string `json:"doubts,omitempty" doc:"why the outcome may be worse than predicted"`
}

// Timing is how one operation went.
type Timing struct {
	Resource string    `json:"resource"`
	Task     string    `json:"task"`
	Interval Millis    `json:"interval_ms"`
	Node     string    `json:"node"`
	At       time.Time `json:"at"`
	Took     Millis    `json:"ms"`
	Timeout  Millis    `json:"timeout_ms" doc:"0 if it has none"`
	RC       int       `json:"rc"`
	OK       bool      `json:"ok"`
}

// Agent is what an agent says of itself.
type Agent struct {
	Name       string           `json:"name" doc:"ocf:heartbeat:IPaddr2"`
	Short      string           `json:"short" doc:"a line about it"`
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
	Unique   bool     `json:"unique" doc:"no two resources may have the same"`
	Options  []string `json:"options" doc:"of type select"`
	Short    string   `json:"short"`
	Long     string   `json:"long"`
}

// AgentAction is an operation that an agent offers.
type AgentAction struct {
	Name     string `json:"name"`
	Timeout  string `json:"timeout" doc:"that it recommends at least"`
	Interval string `json:"interval"`
}

// Forms says what the objects of a configuration may be made of.
type Forms struct {
	Elements map[string]FormElement      `json:"elements" doc:"by their names in XML"`
	Options  map[string][]AgentParameter `json:"options" doc:"cluster: cluster options, meta: meta attributes of resources, device: what every fence device takes"`
	Recipes  []Recipe                    `json:"recipes" doc:"whole services of a few fields"`
}

// FormElement is what an element of the configuration may have.
type FormElement struct {
	ID       bool        `json:"id" doc:"each has an id of its own"`
	Fields   []FormField `json:"fields" doc:"attributes, the usual ones first"`
	Children []string    `json:"children" doc:"names of elements"`
}

// FormField is an attribute of an element.
type FormField struct {
	Name   string   `json:"name"`
	Usual  bool     `json:"usual" doc:"most people give it; the others are for special cases"`
	Names  string   `json:"names" enum:",resource,node,device,role" doc:"what its value is the name of"`
	Values []string `json:"values" doc:"usual values"`
}

// Recipe is a whole service as text with gaps.
type Recipe struct {
	Name   string        `json:"name"`
	About  string        `json:"about"`
	Agents []string      `json:"agents" doc:"that it needs"`
	Fields []RecipeField `json:"fields"`
	Text   string        `json:"text" doc:"crm text; {NAME} stands for a field, and a word with an empty field is left out"`
}

// RecipeField is a gap in a recipe.
type RecipeField struct {
	Name     string `json:"name"`
	Label    string `json:"label"`
	Example  string `json:"example"`
	Value    string `json:"value" doc:"that it has at first"`
	Optional bool   `json:"optional"`
}

// Rehearsal is how far a rehearsal is.
type Rehearsal struct {
	ID      string   `json:"id"`
	Done    int      `json:"done" doc:"faults that were played"`
	All     int      `json:"all"`
	Playing []string `json:"playing" doc:"faults that are being played"`
	Ended   bool     `json:"ended"`
	Problem string   `json:"problem" doc:"why nothing came out; else empty"`
	Story   string   `json:"story" doc:"of one fault: what happened, second by second"`
	Report  any      `json:"report" doc:"what came out, as mainstay rehearse --json writes it; null before the end"`
}

// Translated is a configuration in another language.
type Translated struct {
	Text     string        `json:"text" doc:"empty if what was sent cannot be read"`
	Problems []TextProblem `json:"problems" doc:"by line"`
	Base     string        `json:"base,omitempty" doc:"the current configuration as XML, if the request had no text or asked for a merge"`
	Conflict string        `json:"conflict,omitempty" doc:"objects that both the cluster (-) and the text (+) changed since base"`
}

// Moment is the state of the cluster at a past time.
type Moment struct {
	Transition Transition      `json:"transition" doc:"that was planned from it"`
	Version    string          `json:"version"`
	Nodes      []NodeShown     `json:"nodes"`
	Resources  []ResourceShown `json:"resources"`
	Failures   []FailureShown  `json:"failures"`
	Outages    []Outage        `json:"outages" doc:"estimated from recorded operation times"`
}

// Difference is what changed between two moments.
type Difference struct {
	From  string          `json:"from" doc:"version of the CIB"`
	To    string          `json:"to" doc:"version of the CIB"`
	Diff  string          `json:"diff" doc:"of the configuration as crm text, with + and -"`
	Moved []PlannedAction `json:"moved" doc:"services that are elsewhere, or in another role"`
	Nodes []string        `json:"nodes" doc:"what changed about nodes, a line each"`
}
