// Package outlook tells what a cluster would do if it got a ticket or had to give it up.
package outlook

import (
	"slices"
	"strconv"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/graph"
	"mainstay/internal/pure/forecast"
	"mainstay/sched"
)

// Outlook is what would happen.
type Outlook struct {
	Steps []Step `json:"steps,omitempty"`
	// Took is how long it would take until the last step has ended, if each operation takes
	// as long as the cluster has on record, or else as is usual for its agent.
	Took time.Duration `json:"took"`
}

// Step is one thing that would be done.
type Step struct {
	Verb     string `json:"verb"` // as in the summary of a transition: Start, Stop, Promote, Fence, …
	Resource string `json:"resource,omitempty"`
	Node     string `json:"node"`
}

// Of works it out for a CIB with its status.
func Of(root *cib.Elem, now time.Time, ticket string, granted bool) *Outlook {
	usual := forecast.Settle(sched.Input{CIB: root, Now: now}).Summary()
	after := forecast.Settle(sched.Input{CIB: forecast.Ticket(ticket, granted)(root), Now: now})
	out := &Outlook{}
	for _, l := range after.Summary() {
		if slices.Contains(usual, l) { // it would be done anyhow
			continue
		}
		s := Step{Verb: l.Verb, Resource: l.Resource, Node: l.To}
		if s.Node == "" {
			s.Node = l.From + l.Node
		}
		out.Steps = append(out.Steps, s)
	}
	took := history(root)
	for _, plan := range after.Plans {
		out.Took += out.measure(plan.Graph, took)
	}
	return out
}

// measure finds out how long the steps take if their operations last as long as before.
func (o *Outlook) measure(g *graph.Graph, took map[string]time.Duration) (total time.Duration) {
	by := map[int]*graph.Action{}
	for _, a := range g.Actions {
		by[a.ID] = a
	}
	ends := map[int]time.Duration{}
	var end func(a *graph.Action) time.Duration
	end = func(a *graph.Action) time.Duration {
		if t, done := ends[a.ID]; done {
			return t
		}
		ends[a.ID] = 0 // of a loop, which a graph does not have
		var begin time.Duration
		for _, i := range a.Inputs {
			if before := by[i]; before != nil {
				begin = max(begin, end(before))
			}
		}
		if a.Kind == graph.Resource && counts(a.Task) {
			d, known := took[forecast.BaseID(a.Rsc.ID)+" "+a.Task]
			if !known {
				d = agent.Usual(a.Rsc.Type)[a.Task]
			}
			begin += d
		}
		ends[a.ID] = begin
		return begin
	}
	for _, a := range g.Actions {
		if a.Kind == graph.Resource && counts(a.Task) && o.about(a.Rsc.ID) {
			total = max(total, end(a))
		}
	}
	return total
}

// about tells whether a step is about a resource.
func (o *Outlook) about(id string) bool {
	return slices.ContainsFunc(o.Steps, func(s Step) bool { return forecast.BaseID(s.Resource) == forecast.BaseID(id) })
}

// counts tells whether people wait for an operation. They do not for a monitor.
func counts(task string) bool {
	return slices.Contains([]string{"start", "stop", "promote", "demote", "migrate_to", "migrate_from"}, task)
}

// history is the longest successful run of each operation that a cluster has on record.
func history(root *cib.Elem) map[string]time.Duration {
	out := map[string]time.Duration{}
	root.Child("status").Walk(func(e *cib.Elem) bool {
		if e.Name() != "lrm_resource" {
			return true
		}
		for op := range e.Named("lrm_rsc_op") {
			ms, err := strconv.ParseInt(op.Get("exec-time"), 10, 64)
			if err != nil || op.Get("rc-code") != strconv.Itoa(int(agent.OK)) {
				continue
			}
			key := forecast.BaseID(e.ID()) + " " + op.Get("operation")
			out[key] = max(out[key], time.Duration(ms)*time.Millisecond)
		}
		return true
	})
	return out
}
