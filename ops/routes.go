package ops

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
)

// Route says how a request travels over HTTP, and what comes back.
type Route struct {
	Method, Path string
	Request      Request // its zero value
	Answer       any     // a value of the type of its answer; *cib.Elem travels as XML, nil is an empty object
	Doc          string
}

// Routes is the table of all requests, in the order in which manuals list them.
func Routes() []Route {
	return []Route{
		{"GET", "/v1/status", ReadStatus{}, Status{}, "The state of the cluster and of the node asked"},
		{"GET", "/v2/status", ReadDisplay{}, json.RawMessage{}, "The state of the cluster as \"mainstay status --json\" prints it"},
		{"GET", "/v1/node", ReadNode{}, State{}, "The state of the node's daemon, also while it has no configuration"},
		{"GET", "/v1/cib", ReadCIB{}, &cib.Elem{}, "The CIB, a section of it, or what an XPath selects"},
		{"POST", "/v1/cib", Edit{}, Edited{}, "Change the CIB; answers once every member has it on disk. A base that is no longer current is refused with 409 and what changed."},
		{"GET", "/v1/attributes", ReadAttributes{}, []Attribute{}, "Transient node attributes"},
		{"POST", "/v1/attributes", SetAttribute{}, nil, "Set or delete a transient node attribute"},
		{"POST", "/v1/attributes/flush", FlushAttributes{}, nil, "Write dampened attributes to the CIB now"},
		{"POST", "/v1/resources/{id}/cleanup", Cleanup{}, nil, "Forget a resource's failures"},
		{"POST", "/v1/cleanup", Cleanup{}, nil, "Forget failures of all resources"},
		{"POST", "/v1/resources/{id}/refresh", Refresh{}, nil, "Forget a resource's history"},
		{"POST", "/v1/refresh", Refresh{}, nil, "Forget all history; everything is probed again"},
		{"GET", "/v1/history", ReadHistory{}, []Transition{}, "The transitions of all coordinators, newest first"},
		{"GET", "/v1/history/{number}", ReadTransition{}, Transition{}, "One transition with the CIB that it was planned from; the node that planned it has its graph, too"},
		{"POST", "/v1/nodes", AddNode{}, nil, "Add a node to every member's configuration"},
		{"POST", "/v1/nodes/invite", InviteNode{}, JoinToken{}, "A token with which one more machine can join"},
		{"DELETE", "/v1/nodes/{name}", RemoveNode{}, nil, "Remove a node that is not a member"},
		{"POST", "/v1/nodes/{name}/fence", Fence{}, Fencing{}, "Fence a node; answers when that has ended"},
		{"POST", "/v1/nodes/{name}/confirm", ConfirmOff{}, nil, "Record an operator's word that a node is off"},
		{"POST", "/v1/nodes/{name}/kill", Kill{}, nil, "End the daemon of a member at once"},
		{"DELETE", "/v1/fencing", ForgetFencing{}, nil, "Drop what has ended from the history of fencing"},
		{"POST", "/v1/leave", Leave{}, nil, "Have this node stop what it runs and leave the cluster"},
		{"POST", "/v1/quorum", ChangeVotes{}, nil, "Change what is counted for quorum: expected votes, votes of a node, the device, waiting for all"},
		{"POST", "/v1/device", JoinWitness{}, nil, "Take a witness as the cluster's quorum device"},
		{"DELETE", "/v1/device", RemoveDevice{}, nil, "Take the quorum device out of the configuration"},
		{"GET", "/v1/config", ReadConfig{}, ConfigFile{}, "The configuration file that the node uses"},
		{"POST", "/v1/reload", Reload{}, nil, "Give all members this node's present configuration file"},
		{"POST", "/v1/rekey", Rekey{}, nil, "Give all members a new cluster key while the cluster runs"},
		{"GET", "/v1/lost", ListLost{}, []Lost{}, "Configurations that gave way when partitions merged"},
		{"GET", "/v1/lost/{name}", ReadLost{}, LostCIB{}, "One of them, and what it was before it went its own way"},
		{"DELETE", "/v1/lost/{name}", DropLost{}, nil, "Let it go, on all members"},
		{"POST", "/v1/secrets", KeepSecrets{}, nil, "Have all members keep secret parameters of resources; none is ever told"},
		{"GET", "/v1/tickets", ReadTickets{}, Tickets{}, "The site and the lease of each ticket, and which members answer"},
		{"GET", "/v1/tickets/{name}/{action}", ForeseeTicket{}, TicketPlan{}, "Foretell what the sites would do after a grant, revoke or move"},
		{"POST", "/v1/tickets/{name}/{action}", ChangeTicket{}, nil, "Grant, revoke or move a ticket; after 45 s the answer is 504, and the change goes on"},
		{"POST", "/v1/console/links", InviteUser{}, Invitation{}, "A link into the console for the asking user, good once"},
		{"GET", "/v1/console/authority", ReadAuthority{}, Authority{}, "The certificate by which browsers know the nodes' consoles"},
		{"POST", "/v1/session", LogIn{}, Session{}, "Begin a session in the console"},
		{"GET", "/v1/session", ReadSession{}, Session{}, "The user and the rights of a session"},
		{"DELETE", "/v1/session", LogOut{}, nil, "End a session on all nodes"},
		{"DELETE", "/v1/sessions/{id}", EndSession{}, nil, "End somebody's session on all nodes"},
		{"POST", "/v1/credentials", IssueCredential{}, Issued{}, "A client certificate, token or share for the asking user; on the socket only"},
		{"GET", "/v1/credentials", ListCredentials{}, []Credential{}, "The accounts, certificates, tokens and shares that are valid"},
		{"DELETE", "/v1/credentials/{id}", RevokeCredential{}, nil, "End a credential and its sessions on all nodes"},
		{"POST", "/v1/accounts", AddAccount{}, Issued{}, "Add a cluster account for the console; on the socket only"},
		{"POST", "/v1/accounts/{name}/password", SetPassword{}, nil, "Set the password of an account and end its sessions; on the socket only"},
		{"DELETE", "/v1/accounts/{name}", RemoveAccount{}, nil, "Remove an account and end its sessions"},
		{"POST", "/v1/clusters", AddCluster{}, nil, "Have the console show another cluster"},
		{"GET", "/v1/clusters", ListClusters{}, []OtherCluster{}, "The other clusters that the console shows"},
		{"DELETE", "/v1/clusters/{id}", RemoveCluster{}, nil, "Have the console no longer show a cluster"},
		{"GET", "/v1/log", ReadLog{}, []Deed{}, "Changes and logins of users, newest first"},
	}
}

// ConsoleRoutes is the table of the requests that the console answers, besides those of
// Routes, which it passes on to its node.
func ConsoleRoutes() []Route {
	return []Route{
		{"GET", "/v1/overview", ReadOverview{}, Overview{}, "The state of the cluster as the first screen tells it"},
		{"GET", "/v1/explain/{resource}", Explain{}, Explanation{}, "Why a resource is where it is, and what would move it"},
		{"POST", "/v1/plans", MakePlan{}, Plan{}, "Foretell the effect of a command, a text or a fault, and how long each service would be away"},
		{"POST", "/v1/plans/{id}/apply", ApplyPlan{}, Applied{}, "Carry out a plan; 409 with the new plan if it would do something else by now"},
		{"GET", "/v1/survival", ReadSurvival{}, Survival{}, "The cost of each node's death, as things stand now"},
		{"GET", "/v1/timings/{resource}", ReadTimings{}, []Timing{}, "How long a resource's operations took, newest first"},
		{"GET", "/v1/agents", ListAgents{}, []string{}, "The agents that are installed on the node"},
		{"GET", "/v1/agents/{name}", ReadAgent{}, Agent{}, "An agent's description and parameters"},
		{"GET", "/v1/forms", ReadForms{}, Forms{}, "The parts of each kind of object of a configuration, and recipes for whole services"},
		{"GET", "/v1/completions", Complete{}, []string{}, "How a command line may go on: candidates for its last word"},
		{"POST", "/v1/rehearsals", Rehearse{}, Rehearsal{}, "Play every fault on a copy of the cluster"},
		{"GET", "/v1/rehearsals/{id}", ReadRehearsal{}, Rehearsal{}, "How far a rehearsal is, and what came out"},
		{"DELETE", "/v1/rehearsals/{id}", EndRehearsal{}, nil, "End a rehearsal"},
		{"POST", "/v1/text", Translate{}, Translated{}, "Turn crm text into XML or back, with what is wrong by line"},
		{"GET", "/v1/moments/{key}", ReadMoment{}, Moment{}, "The state of the cluster at a past moment"},
		{"GET", "/v1/difference", Compare{}, Difference{}, "The changes between two moments"},
		{"GET", "/v1/report", MakeReport{}, ReportFile{}, "A report for support: configuration, state and history"},
		{"POST", "/v1/reports", OpenReport{}, OpenedReport{}, "Open a report of any cluster"},
		{"GET", "/v1/reports/{id}", ReadReport{}, OpenedReport{}, "The transitions of an opened report"},
		{"GET", "/v1/summary", ReadSummary{}, Summary{}, "The state of the cluster in a few lines"},
		{"GET", "/v1/clusters/{id}/summary", ReadSummaryOf{}, Summary{}, "The same of another cluster"},
	}
}

// RouteOf finds the route of a request: the first of its type whose path the request
// can fill.
func RouteOf(r Request) (Route, error) {
	for _, way := range slices.Concat(Routes(), ConsoleRoutes()) {
		if reflect.TypeOf(way.Request) != reflect.TypeOf(r) {
			continue
		}
		full := true
		for _, p := range Params(r) {
			full = full && (!p.Path || p.Value != "" || !strings.Contains(way.Path, "{"+p.Name+"}"))
		}
		if full {
			return way, nil
		}
	}
	return Route{}, fmt.Errorf("no route for a request %T with these fields", r)
}

// Body tells whether a request has fields that travel in the body.
func (r Route) Body() bool {
	return r.Method == "POST" && reflect.TypeOf(r.Request).NumField() > len(Params(r.Request))
}

// Param is a field of a request that travels in the URL.
type Param struct {
	Name  string
	Path  bool // in the path; otherwise in the query
	Value string
	Doc   string
	Kind  reflect.Kind
}

// Params lists them with their values; zero values are empty, but for a number in the path.
func Params(r Request) []Param {
	v := reflect.ValueOf(r)
	var out []Param
	for i := range v.NumField() {
		name, path := paramName(v.Type().Field(i))
		if name == "" {
			continue
		}
		p := Param{Name: name, Path: path, Doc: v.Type().Field(i).Tag.Get("doc"), Kind: v.Field(i).Kind()}
		if path || !v.Field(i).IsZero() {
			p.Value = fmt.Sprint(v.Field(i).Interface())
		}
		out = append(out, p)
	}
	return out
}

func paramName(f reflect.StructField) (name string, path bool) {
	if name := f.Tag.Get("path"); name != "" {
		return name, true
	}
	return f.Tag.Get("query"), false
}

// Fill sets the fields of a request that travel in the URL; r points to it. Value looks up
// what the URL has.
func Fill(r any, value func(name string, path bool) string) error {
	v := reflect.ValueOf(r).Elem()
	for i := range v.NumField() {
		name, path := paramName(v.Type().Field(i))
		if name == "" {
			continue
		}
		text, f := value(name, path), v.Field(i)
		switch f.Kind() {
		case reflect.String:
			f.SetString(text)
		case reflect.Bool:
			f.SetBool(text == "true")
		case reflect.Int:
			n, err := strconv.Atoi(text)
			if text == "" && !path {
				n, err = 0, nil
			}
			if err != nil || n < 0 {
				return Problemf(Invalid, "%s %q: want a number", name, text)
			}
			f.SetInt(int64(n))
		default:
			panic("ops: a field of kind " + f.Kind().String() + " in a URL")
		}
	}
	return nil
}
