// Package model has the nouns of a plan: the nodes, the resources, what draws them to each
// other, the actions and what waits for what. Each struct says which phase fills it.
package model

import (
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched/report"
)

// World is what a plan is made of: the document and, phase by phase, what follows
// from it. Every phase has it, and adds its part.
type World struct {
	Asked    report.Options // as in Input, and so is the next
	Unproven bool
	Now      time.Time
	Root     *cib.Elem
	Conf     *cib.Elem
	Options  ClusterOptions
	Scratch  *Scratch
	// Checkpoint does not return if the plan was cancelled.
	Checkpoint func()

	Nodes     []*Node // in the order of the configuration, implied ones last
	NodeByID  map[string]*Node
	NodeNamed map[string]*Node
	DC        *Node
	Quorate   bool

	Top    []*Resource // collections and primitives outside of them, removed ones last
	All    []*Resource // every instance and collection, by Resource.Idx
	ByRsc  map[string]*Resource
	Tagged map[string][]string // tag or template → ids of what it stands for

	Tickets     []*Ticket
	TicketNamed map[string]*Ticket

	HaveRemote    bool
	HaveFencing   bool // a fence device is configured
	HaveUnfencing bool // one of them must press "on" before a node may run resources

	Maintained []graph.Maintenance // nodes that enter or leave maintenance
	Recheck    time.Time           // when time alone may change the plan

	Scores   []report.Score
	Reasons  []report.Reason
	Warnings []report.Warning
	Warned   int // how often, repetitions included
}

// Warn notes, once, that something was ignored or mended, and the remedy.
func (w *World) Warn(id, text, fix string) { w.warn(report.Warning{ID: id, Text: text, Fix: fix}) }

// Reject is Warn for a setting that cannot be, whatever state the cluster is in.
func (w *World) Reject(id, text, fix string) {
	w.warn(report.Warning{ID: id, Text: text, Fix: fix, Invalid: true})
}

func (w *World) warn(x report.Warning) {
	w.Warned++
	if !slices.Contains(w.Warnings, x) {
		w.Warnings = append(w.Warnings, x)
	}
}

// Reason notes what counted for a resource, if reasons are asked for; with is another
// resource that it is about.
func (w *World) Reason(r *Resource, n *Node, kind report.Cause, source string, amount int, with string) {
	if !w.Asked.Reasons {
		return
	}
	x := report.Reason{Resource: r.ID, Kind: kind, Source: source, Amount: amount, With: with}
	if n != nil {
		x.Node = n.Name
	}
	w.Reasons = append(w.Reasons, x)
}

// NodeByName finds a node by its name, in whatever case.
func (w *World) NodeByName(name string) *Node { return w.NodeNamed[strings.ToLower(name)] }

// Ticket returns the ticket with an id; one that nobody spoke of is not granted.
func (w *World) Ticket(id string) *Ticket {
	if t := w.TicketNamed[id]; t != nil {
		return t
	}
	t := &Ticket{ID: id}
	w.TicketNamed[id] = t
	w.Tickets = append(w.Tickets, t)
	return t
}

// RecheckAt notes that the decision may change at an instant (Unix seconds).
func (w *World) RecheckAt(unix int64) {
	if unix <= w.Now.Unix() {
		return
	}
	if w.Recheck.IsZero() || unix < w.Recheck.Unix() {
		w.Recheck = unixTime(unix)
	}
}

// CheckRole reports a role that does not exist; it counts as none.
func (w *World) CheckRole(id, text string) {
	if text != "" && ParseRole(text) == RoleUnknown {
		w.Warn(id, "unknown role "+text+" is ignored", "use Started, Promoted, Unpromoted or Stopped")
	}
}

// StateNode finds the node that a node_state is about.
func (w *World) StateNode(e *cib.Elem) *Node {
	if n := w.NodeByID[e.ID()]; n != nil {
		return n
	}
	if name := e.Get("uname"); name != "" {
		return w.NodeByName(name)
	}
	return nil
}

func unixTime(s int64) time.Time { return time.Unix(s, 0).UTC() }
