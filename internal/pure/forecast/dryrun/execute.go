// Package dryrun computes the CIB that would result from events and transitions, without running
// anything. Previews and crm_simulate are built on it.
package dryrun

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched"
	"mainstay/status"
	"mainstay/transit"
)

// Operation is an operation of a resource on a node, with the exit code that it is to return.
type Operation struct {
	Resource, Task string
	Interval       int // in milliseconds
	Node           string
	RC             int
}

// Observer follows the execution of a graph.
type Observer interface {
	// Action is called for each action in the order of execution. resource may be empty.
	Action(a *graph.Action, resource string)
	// Failed is called after Action if the action was made to fail.
	Failed(a *graph.Action, rc int, updates []Update)
	// Refused is called if the graph cannot be executed at all.
	Refused(reason string)
}

// Options control Execute.
type Options struct {
	Failures []Operation // the operations that do not return what the graph expects
	Digests  bool        // record parameter digests, which only a later scheduler run needs
	// Status is the cluster state that the graph was computed for. If it is nil, the histories of
	// all nodes determine the names of clone instances.
	Status   *status.Cluster
	Observer Observer // may be nil

	live bool // see LiveOutcome
}

// Outcome returns the CIB as it would be after every action of a graph has succeeded.
func Outcome(in sched.Input, g *graph.Graph) *cib.Elem {
	l := NewLedger(in.CIB, in.Now)
	l.Execute(g, Options{})
	return l.Close().Sealed()
}

// execution is the state of one call of Execute.
type execution struct {
	Options
	book  *Ledger
	known map[string]bool // the resource names that the initial histories use
	fatal map[string]bool // tasks whose failure sets the fail count to infinity
}

// unobserved is the Observer of a caller that needs only the result.
type unobserved struct{}

func (unobserved) Action(*graph.Action, string)        {}
func (unobserved) Failed(*graph.Action, int, []Update) {}
func (unobserved) Refused(string)                      {}

// Execute runs a graph through package transit, one action at a time, and records the results.
// It reports whether the graph got stuck, because its remaining actions wait for each other.
func (l *Ledger) Execute(g *graph.Graph, o Options) (stuck bool) {
	if o.Observer == nil {
		o.Observer = unobserved{}
	}
	x := &execution{Options: o, book: l, fatal: map[string]bool{
		"start": attr(g.Attrs, "failed-start-offset") == "INFINITY",
		"stop":  attr(g.Attrs, "failed-stop-offset") == "INFINITY",
	}}
	if !o.live {
		x.known = knownNames(l.root, o.Status)
	}
	m := transit.New(transit.Config{OneByOne: true})
	queue := []transit.Input{transit.Start{Graph: g}}
	for len(queue) > 0 {
		in := queue[0]
		queue = queue[1:]
		for _, e := range m.Step(0, in) {
			switch e := e.(type) {
			case transit.Passed:
				x.Observer.Action(e.Action, "")
				if o.live && e.Action.Task == "stonith" { // of a guest, whose machine has stopped
					l.recordGuestStop(e.Action.Node)
				}
			case transit.Dispatch:
				queue = append(queue, x.perform(e.Action)...)
			case transit.Finished:
				stuck = e.Outcome == transit.Stopped && e.Failed == 0
			case transit.Refused:
				x.Observer.Refused(e.Reason)
			}
		}
	}
	return stuck
}

// perform pretends one action and returns what the machine is to be told.
func (x *execution) perform(a *graph.Action) []transit.Input {
	rc := a.TargetRC()
	switch {
	case a.Kind == graph.Resource && a.Rsc != nil:
		rc = x.operation(a)
	case a.Kind == graph.Cluster && a.Task == "stonith":
		x.Observer.Action(a, "")
		x.fence(a)
	default:
		name := ""
		if a.Rsc != nil {
			name = a.Rsc.ID
		}
		x.Observer.Action(a, name)
	}
	if x.live {
		x.book.recordSideEffects(a)
	}
	end := transit.Completed{Action: a.ID, Status: agent.Done, RC: agent.Code(rc)}
	if rc != a.TargetRC() {
		return []transit.Input{transit.Abort{Reason: "an operation failed", Priority: transit.Infinity}, end}
	}
	return []transit.Input{end}
}

// fence takes a node down and forgets what it did, unless it is switched on.
func (x *execution) fence(a *graph.Action) {
	if !isUnfencing(a) {
		x.book.StopNode(a.Node)
	}
}

// operation pretends an operation of a resource, records it, and returns its
// return code. Forgetting a history and reading metadata leave no trace.
func (x *execution) operation(a *graph.Action) int {
	name := x.nameOf(a.Rsc)
	if x.live {
		name = x.book.node(a.Node, "").findHistoryID(a.Rsc)
	}
	x.Observer.Action(a, name)
	if a.Task == "delete" || a.Task == "meta-data" {
		return a.TargetRC()
	}
	interval, _ := strconv.Atoi(a.Attr("CRM_meta_interval"))
	if a.Task == "cancel" || a.Task == "notify" {
		return x.quietly(a, name, interval)
	}
	id := ""
	if a.Router == "" {
		id = a.NodeID
	} else {
		id = a.Node
	}
	b := x.book.node(a.Node, id)
	at := b.resource(name, a.Rsc.ID, a.Rsc.Class, a.Rsc.Provider, a.Rsc.Type)
	r := result{task: a.Task, interval: interval, rc: a.TargetRC(), targetRC: a.TargetRC(), actionID: a.ID, node: a.Node, attrs: a.Attrs}
	if spec := x.failure(a, name, interval); spec != nil {
		r.rc = spec.RC
		x.Observer.Failed(a, spec.RC, x.book.countFailure(b, spec.Resource, a.Task, interval, spec.RC, x.fatal[a.Task]))
	}
	if r.task == "reload-agent" && r.rc == r.targetRC {
		r.task = "start" // of which it takes the place: the resource runs with its present parameters
	}
	if x.Digests {
		r.digest = digest(a, interval > 0)
	}
	x.book.record(b, at, r)
	return r.rc
}

// digest is the checksum by which the scheduler notices that an action's parameters have changed since.
func digest(a *graph.Action, recurring bool) string {
	var params []cib.Attr
	for _, p := range a.Attrs {
		own := !strings.HasPrefix(p.Name, "CRM_meta_") && p.Name != "crm_feature_set" && p.Name != "pcmk_external_ip"
		if own || recurring && p.Name == "CRM_meta_timeout" {
			params = append(params, p)
		}
	}
	slices.SortFunc(params, func(a, b cib.Attr) int { return strings.Compare(a.Name, b.Name) })
	return cib.Digest(cib.New("parameters", params...))
}

// quietly pretends an operation that leaves the resource as it is: ending a
// recurring operation takes that out of the history.
func (x *execution) quietly(a *graph.Action, name string, interval int) int {
	b := x.book.node(a.Node, a.NodeID)
	at := b.resource(name, a.Rsc.ID, a.Rsc.Class, a.Rsc.Provider, a.Rsc.Type)
	if a.Task == "cancel" {
		h := b.opened(at)
		key := fmt.Sprintf("%s_%s_%d", h.rsc.ID(), a.Attr("CRM_meta_operation"), interval)
		h.entries = slices.DeleteFunc(h.entries, func(op *cib.Elem) bool { return op.Get("operation_key") == key && op.ID() == key })
	}
	return a.TargetRC()
}

// failure finds the failure that was requested for an operation, nil if it is to succeed.
func (x *execution) failure(a *graph.Action, name string, interval int) *Operation {
	for i := range x.Failures {
		f := &x.Failures[i]
		if f.Task == a.Task && f.Interval == interval && f.Node == a.Node && (f.Resource == name || f.Resource == a.Rsc.ID) {
			return f
		}
	}
	return nil
}

// nameOf is what a resource is called in the output: the configured id if
// anything goes by that name, else the instance's.
func (x *execution) nameOf(r *graph.Rsc) string {
	if r.LongID == "" || x.known[r.ID] {
		return r.ID
	}
	return r.LongID
}

// knownNames are the names that histories in the input go by. (An instance
// whose history uses the configured id is known by it.)
func knownNames(root *cib.Elem, c *status.Cluster) map[string]bool {
	known := map[string]bool{}
	for ns := range root.Child("status").Named("node_state") {
		if c != nil && !c.HistoryCounts(ns.Get("uname")) {
			continue
		}
		for r := range ns.Path("lrm", "lrm_resources").Named("lrm_resource") {
			if r.Child("lrm_rsc_op") != nil {
				known[r.ID()] = true
			}
		}
	}
	return known
}
