package whatif

import (
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/sched"
	"mainstay/status"
)

// effect tells what the cluster does after the change that was tried last.
func (q *question) effect() string {
	// The copy has the old records, which must not suggest a node.
	if id := findReleased(q.in.CIB, q.lastCIB); id != "" {
		return id + " can start from the data of that node"
	}
	if q.settle == nil {
		return Difference(q.base, q.last)
	}
	if q.before == nil {
		q.before = q.allTransitions(q.in.CIB)
	}
	return Difference(q.before, q.allTransitions(q.lastCIB))
}

// allTransitions joins the summaries of all transitions until the cluster is idle. The graph is that of the last.
func (q *question) allTransitions(root *cib.Elem) *sched.Result {
	in, out := q.in, &sched.Result{}
	in.CIB = root
	for _, r := range q.settle(in) {
		out.Summary, out.Graph = append(out.Summary, r.Summary...), r.Graph
	}
	return out
}

// Deadlock precedes the description of a plan whose graph has a loop.
const Deadlock = "the plan cannot complete, because some of its actions wait for each other. Planned: "

// Difference tells what one plan does that another does not.
func Difference(before, after *sched.Result) string {
	var fenced []string
	type deed struct{ verb, where string }
	done, order := map[deed][]string{}, []deed{}
	for _, l := range after.Summary {
		if l.Leave || slices.ContainsFunc(before.Summary, func(b sched.SummaryLine) bool { return same(b, l) }) {
			continue
		}
		if l.Verb == "Fence" {
			fenced = append(fenced, l.Node)
			continue
		}
		verb, where := told(l)
		if verb == "" {
			continue
		}
		d := deed{verb, where}
		if done[d] == nil {
			order = append(order, d)
		}
		if name := base(l.Resource); !slices.Contains(done[d], name) {
			done[d] = append(done[d], name)
		}
	}
	var parts []string
	if fenced != nil {
		parts = append(parts, plural(fenced, "is", "are")+" fenced")
	}
	for i, d := range order {
		if i == maxListed {
			parts = append(parts, "and more")
			break
		}
		one, many, _ := strings.Cut(d.verb, "|")
		parts = append(parts, plural(done[d], one, many)+d.where)
	}
	if len(parts) > 0 && after.Graph != nil && len(after.Graph.Loop()) > 0 {
		return Deadlock + strings.Join(parts, "; ")
	}
	return strings.Join(parts, "; ")
}

func same(a, b sched.SummaryLine) bool {
	return a.Verb == b.Verb && a.Resource == b.Resource && a.Node == b.Node && a.From == b.From && a.To == b.To && a.ToRole == b.ToRole && a.Blocked == b.Blocked
}

// told is a line of a plan in words: the verb for one and for many, and where.
func told(l sched.SummaryLine) (verb, where string) {
	switch {
	case l.Blocked:
		return "", ""
	case l.Verb == "Stop":
		return "stops|stop", " on " + l.From
	case l.ToRole == status.Promoted && l.FromRole != status.Promoted:
		return "is promoted|are promoted", " on " + l.To
	case l.Verb == "Demote":
		return "is demoted|are demoted", " on " + l.From
	case l.From == "" || l.Verb == "Start":
		return "starts|start", " on " + l.To
	case l.To != "" && l.From != l.To:
		return "moves|move", " from " + l.From + " to " + l.To
	}
	return "is restarted|are restarted", " on " + l.From
}

func plural(names []string, one, many string) string {
	if len(names) == 1 {
		return names[0] + " " + one
	}
	return list(names) + " " + many
}

// maxListed limits the items of an enumeration in a sentence.
const maxListed = 8

func list(names []string) string {
	if more := len(names) - maxListed; more > 1 {
		return strings.Join(names[:maxListed], ", ") + " and " + strconv.Itoa(more) + " more"
	}
	if n := len(names); n > 1 {
		return strings.Join(names[:n-1], ", ") + " and " + names[n-1]
	}
	return strings.Join(names, "")
}

func without(names []string, name string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(n string) bool { return n == name })
}
