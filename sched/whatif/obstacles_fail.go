package whatif

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/status"
)

// The agents' exit codes that say where the mistake is.
const (
	badArgument   = 2
	noRight       = 4
	notInstalled  = 5
	notConfigured = 6
)

// timedOut is the state of an operation that took too long.
const timedOut = 2

// failed are the failures of a resource, in the words of its agent.
func (q *question) failed(of relation) []Obstacle {
	id := of.id
	last, nodes := q.failuresOf(id)
	if last == nil && nodes == nil {
		return nil
	}
	o := Obstacle{Text: id + " failed", First: "mend the cause, then", Command: "mainstay resource cleanup " + id, Harm: Repair,
		remove: func(root *cib.Elem) *cib.Elem { return Forget(root, id, q.node) }}
	if nodes != nil {
		o.Text += " on " + list(nodes)
	}
	if last != nil {
		o.Text = fmt.Sprintf("%s of %s failed on %s%s: %s", last.Task, id, last.Node, q.at(last.LastChange), Words(last))
		if more := without(nodes, last.Node); len(more) > 0 {
			o.Text += "; it failed on " + list(more) + ", too"
		}
		o.First, o.Harm = q.mend(id, last)
		o.First += ", then"
	}
	if n := q.count(id); n != "" {
		o.Text += n
	}
	return []Obstacle{o}
}

// failuresOf is the latest failure of a resource, and the nodes on which it failed.
func (q *question) failuresOf(id string) (last *status.Failure, nodes []string) {
	for i, f := range q.base.Status.Failures {
		if base(f.Resource) != id || q.node != "" && f.Node != q.node {
			continue
		}
		if last == nil || f.LastChange > last.LastChange {
			last = &q.base.Status.Failures[i]
		}
		nodes = append(nodes, f.Node)
	}
	for _, f := range q.base.Status.FailCounts {
		if base(f.Resource) == id && (q.node == "" || f.Node == q.node) && f.Count > 0 {
			nodes = append(nodes, f.Node)
		}
	}
	slices.Sort(nodes)
	return last, slices.Compact(nodes)
}

// count tells how often a resource failed where that is what counts, and when it is forgotten.
func (q *question) count(id string) string {
	out := ""
	for _, f := range q.base.Status.FailCounts {
		if base(f.Resource) == id && f.Threshold > 0 && f.Count >= f.Threshold && f.Count < cib.Infinity && out == "" && (q.node == "" || f.Node == q.node) {
			out = fmt.Sprintf("; that was failure %d there, and %d are allowed (migration-threshold)", f.Count, f.Threshold)
			if f.Threshold == 1 {
				out = "; one failure is enough to leave a node (migration-threshold=1)"
			}
		}
	}
	if last, _ := q.failuresOf(id); last != nil && last.Task == "start" && out == "" && last.RC != notInstalled && last.RC != notConfigured {
		out = "; a failed start is final for a node (start-failure-is-fatal)"
	}
	q.base.Status.Within(id, func(r *status.Resource) {
		if r.Blocked && base(r.BaseID) == id {
			out = "; since then the cluster leaves it alone"
		}
	})
	if d := option.FailureTimeout.Get(q.config().Resource(id).Meta()); d > 0 {
		out += fmt.Sprintf("; it is forgotten after %s without another (failure-timeout)", d)
	}
	return out
}

// mend tells what to do about a failure before it is forgotten.
func (q *question) mend(id string, f *status.Failure) (string, Harm) {
	switch {
	case f.Status == timedOut:
		return fmt.Sprintf("look why %s takes so long on %s, or give its %s more time", id, f.Node, f.Task), Repair
	case f.RC == notInstalled:
		return "install on " + f.Node + " what the agent asks for", Outside
	case f.RC == noRight:
		return "give the agent the rights that it asks for on " + f.Node, Outside
	case f.RC == notConfigured, f.RC == badArgument:
		return "correct the parameters: mainstay crm configure edit " + id, Repair
	}
	if f.ExitReason == "" {
		return "look into the log of " + f.Node + " for what " + id + " died of, and mend that", Repair
	}
	return "mend what the agent complains of", Repair
}

// Words are what is known of a failure: the agent's own, else its exit code.
func Words(f *status.Failure) string {
	switch {
	case f.Status == timedOut && f.ExitReason == "":
		return "it did not end in time (timeout)"
	case f.ExitReason != "":
		return fmt.Sprintf("%q", f.ExitReason)
	}
	return cmp.Or(codes[f.RC], f.RCText) + fmt.Sprintf(" (exit code %d)", f.RC)
}

// codes are exit codes in words that need no manual.
var codes = map[int]string{
	1: "the agent gives no reason", badArgument: "a parameter is wrong", 3: "the agent does not know how", noRight: "the agent lacks a right",
	notInstalled: "a program that it needs is not installed", notConfigured: "a parameter is missing or wrong", 7: "it was found stopped",
}

func (q *question) at(sec int64) string {
	if sec == 0 {
		return ""
	}
	t, format := time.Unix(sec, 0).In(q.in.Now.Location()), time.DateTime
	if t.Format(time.DateOnly) == q.in.Now.Format(time.DateOnly) {
		format = time.TimeOnly
	}
	return " at " + t.Format(format)
}

// Forget takes the history and the fail counts of a resource away, on one node or on all,
// so that it counts as stopped there and nothing else.
func Forget(root *cib.Elem, id, node string) *cib.Elem {
	return rewrite(root, func(e *cib.Elem) *cib.Elem {
		switch {
		case e.Name() == "configuration":
			return e
		case e.Name() == "node_state":
			if node != "" && e.Get("uname") != node {
				return e
			}
			return below(e, func(x *cib.Elem) *cib.Elem { return forgotten(x, id) })
		}
		return e
	})
}

// forgotten is an element of a node's state without the failures of a resource.
func forgotten(x *cib.Elem, id string) *cib.Elem {
	name := x.Get("name")
	rest, counts := strings.CutPrefix(name, "fail-count-")
	if !counts {
		rest, counts = strings.CutPrefix(name, "last-failure-")
	}
	rsc, _, _ := strings.Cut(rest, "#")
	if x.Name() == "nvpair" && counts && base(rsc) == id {
		return nil
	}
	if x.Name() != "lrm_resource" || base(x.ID()) != id {
		return x
	}
	if slices.ContainsFunc(x.Kids(), func(op *cib.Elem) bool { // it was found dead, so it does not run
		return op.Get("rc-code") == "7" && op.Get("interval") != "0"
	}) {
		return x.WithKids(nil)
	}
	return x.WithKids(slices.DeleteFunc(slices.Clone(x.Kids()), func(op *cib.Elem) bool {
		rc := op.Get("rc-code")
		return strings.Contains(op.ID(), "_last_failure_") || rc != "0" && rc != "7" && rc != "8"
	}))
}
