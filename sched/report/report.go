// Package report has the words of a plan's results: scores, reasons, warnings, lines of the
// summary.
package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/status"
)

// Options change how much is worked out, never what is decided.
type Options struct {
	// Scores asks for Result.Scores.
	Scores bool
	// Utilization asks for the lines about capacity among Result.Scores.
	Utilization bool
	// Dot asks for Result.Dot, All for the actions in it that are not to be done, too.
	Dot, All bool
	// Reasons asks for Result.Reasons.
	Reasons bool
	// Sanitized says that passwords in the CIB may have been blotted out, so
	// that a change of nothing but them is not believed. Only simulations set it.
	Sanitized bool
	// TransitionID numbers the graph; 0 means 1.
	TransitionID int
}

// Score is one score that placement used, as crm_simulate -s shows it.
type Score struct {
	Method    string // "pcmk__primitive_assign" and its like, "" for promotion scores and capacities
	Resource  string // "" for capacities
	Node      string // "" for a promotion score of an instance without a node
	Amount    int
	Promotion bool
	When      string         // "Original" or "Remaining": what the node can take then
	Load      map[string]int // that, or what the resource takes; nil for scores
}

// String is the line that crm_simulate -s prints.
func (s Score) String() string {
	switch {
	case s.When != "":
		return s.When + ": " + s.Node + " capacity:" + loadText(s.Load)
	case s.Load != nil:
		return s.Method + ": " + s.Resource + " utilization on " + s.Node + ":" + loadText(s.Load)
	case s.Promotion && s.Node == "":
		return s.Resource + " promotion score (inactive): " + cib.FormatScore(s.Amount)
	case s.Promotion:
		return s.Resource + " promotion score on " + s.Node + ": " + cib.FormatScore(s.Amount)
	}
	return s.Method + ": " + s.Resource + " allocation score on " + s.Node + ": " + cib.FormatScore(s.Amount)
}

// loadText is " cpu=2 memory=512".
func loadText(load map[string]int) string {
	var b strings.Builder
	for _, k := range slices.Sorted(maps.Keys(load)) {
		fmt.Fprintf(&b, " %s=%d", k, load[k])
	}
	return b.String()
}

// SummaryLine is one line of the transition summary. Lines about nodes come
// first. Text forms:
//
//	Fence (reboot) node1 'reason'
//	Shutdown node1
//	Start   rsc  ( node1 )  due to reason (blocked)
type SummaryLine struct {
	Verb     string // Start, Stop, Move, Restart, Recover, Reload, Migrate, Promote, Demote, Re-promote, Leave, Fence, Shutdown
	Node     string // lines about a node: its name, else ""
	Action   string // Fence: "reboot", "off" or "on"
	Resource string // lines about a resource: its id
	From, To string // node names: where it is, where it will be ("" if nowhere)
	FromRole status.Role
	ToRole   status.Role
	Detail   string // what stands in the parentheses, e.g. "node1 -> node2" or "Stopped -> Promoted node2"
	Reason   string // what follows "due to", or the quoted reason of a Fence line
	Blocked  bool   // "(blocked)" or "- blocked" follows the reason
	Leave    bool   // nothing to do: shown only on demand (crm_simulate -a)
}

// Reason is one contribution to a placement or a decisive fact about a
// resource: what, how much, where.
type Reason struct {
	Resource string
	Node     string // "" if it holds for all nodes
	Kind     Cause
	Source   string // constraint id or option name, "" if it has none
	With     string // the other resource that it is about, "" if none
	Amount   int    // contribution to the score; a veto is -cib.Infinity
}

// Warning is something in the configuration or status that was ignored or mended.
type Warning struct {
	ID   string // the element it is about, "" if none
	Text string
	Fix  string // remedy
	// Invalid says that the configuration asks for what cannot be, so that crm_verify fails.
	Invalid bool
}
