package errand

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/intent"
	"mainstay/internal/pure/disruption"
	"mainstay/internal/pure/forecast"
	"mainstay/sched"
	"mainstay/status"
)

const (
	// stallLimit is how long an idle cluster may lack an instance. A start or promotion can
	// depend on a node attribute that an agent sets later.
	stallLimit = time.Minute
	// finishedLifetime lets a waiting command read the result.
	finishedLifetime = 30 * time.Second
	// haltedLifetime keeps the reason in the status for an operator who did not wait.
	haltedLifetime = time.Hour
)

// roller decides the next step of a rolling restart.
type roller struct {
	Rolling // a copy, which becomes the next record
	errand  Errand
	in      Input
	cluster *status.Cluster
}

// stepRoll returns the step that is due, if any.
func stepRoll(e Errand, in Input, c *status.Cluster) (Step, bool) {
	r := &roller{Rolling: *e.Rolling, errand: e, in: in, cluster: c}
	if why := r.findFault(); why != "" {
		return r.halt(why), true
	}
	over := !in.Now.Before(e.Until)
	if r.Phase == Stopping {
		return r.awaitStop(over)
	}
	missing, known, patience := r.findMissing(), true, stallLimit
	if missing == "" {
		missing, known = r.findObstacle()
		if r.Node != "" { // a restarted replica has to catch up
			patience += r.limit
		}
	}
	switch {
	case !known && !over:
	case !known && in.Rest != Busy:
		return r.halt(cmp.Or(r.Reason, "the replicas could not be checked in time")), true
	case in.Rest != Busy && missing == "":
		return r.advance(), true
	case in.Rest != Busy && r.Phase != Stalled:
		r.Phase, r.Reason = Stalled, missing
		return r.record(patience), true
	case known && r.Phase == Stalled && in.Rest == Busy && (missing == "" || r.isRecovering()):
		r.Phase, r.Reason = Starting, ""
		if r.Node == "" {
			r.Phase = Queued
		}
		return r.record(r.allowTime(nil)), true
	case over && missing != "":
		return r.halt(missing), true
	case over:
		return r.halt("the cluster did not become idle in time"), true
	}
	return Step{}, false
}

// awaitStop does not wait for an idle cluster: what keeps it busy may need the stopped instances.
func (r *roller) awaitStop(over bool) (Step, bool) {
	active := r.listActive(r.Node)
	switch {
	case len(active) == 0 && (r.in.Rest != Busy || !probing(r.in)):
		r.Phase = Starting
		r.noteMissedWrites()
		return r.record(r.allowTime(r.errand.end())), true
	case len(active) > 0 && (over || r.in.Rest == Idle):
		return r.halt(strings.Join(active, ", ") + " did not stop on " + r.Node), true
	case over:
		return r.halt("the state of the resources on " + r.Node + " is unknown"), true
	}
	return Step{}, false
}

// listActive returns the restarted resources that are active on a node.
func (r *roller) listActive(node string) []string {
	return slices.DeleteFunc(slices.Clone(r.Resources), func(rsc string) bool {
		return !slices.Contains(findHosts(r.cluster, rsc, func(*status.Resource) bool { return true }), node)
	})
}

// advance begins the next node.
func (r *roller) advance() Step {
	if s, ok := r.liftBars(); ok {
		return s
	}
	if r.Node != "" {
		r.Done = append(slices.Clone(r.Done), r.Node)
	}
	r.Node, r.Reason, r.barred = "", "", nil
	if len(r.Left) == 0 {
		r.Phase = Finished
		return r.record(finishedLifetime)
	}
	i := r.chooseNext(r.cluster)
	r.Phase, r.Node, r.Left = Stopping, r.Left[i], slices.Delete(slices.Clone(r.Left), i, i+1)
	r.noteMissedWrites()
	lifetime := r.allowTime(banEdits(r.Resources, r.Node, r.in.Now.Add(time.Hour)))
	s := r.record(lifetime)
	s.Edits = append(s.Edits, banEdits(r.Resources, r.Node, r.in.Now.Add(lifetime))...)
	return s
}

func (r *roller) halt(why string) Step {
	r.Phase, r.Reason = Halted, why
	bans := r.keepBars()
	s := r.record(haltedLifetime)
	s.Edits = append(s.Edits, bans...)
	return s
}

// record replaces the stored record, and lifts all bans but the bars.
func (r *roller) record(lifetime time.Duration) Step {
	edits := append(r.errand.end(), r.writeEdit(r.in.CIB, r.in.Now.Add(lifetime)))
	return Step{Errand: r.errand, Why: r.Progress(), Edits: append(edits, r.barEdits(lifetime)...)}
}

// allowTime returns how long the actions that follow from edits may take.
func (r *roller) allowTime(edits []cib.Edit) time.Duration {
	after, err := cib.Apply(r.in.CIB, edits)
	if err != nil { // the step is rejected for the same reason
		return r.limit
	}
	return r.limit + sumTimeouts(forecast.Next(after, r.in.Now))
}

func sumTimeouts(plan *sched.Result) time.Duration {
	var sum time.Duration
	for _, a := range plan.Graph.Work() {
		for _, attr := range a.Attrs {
			if ms, err := strconv.Atoi(attr.Value); attr.Name == "CRM_meta_timeout" && err == nil {
				sum += time.Duration(ms) * time.Millisecond
			}
		}
	}
	return sum
}

// isRecovering reports whether the cluster is about to start or promote an affected resource.
func (r *roller) isRecovering() bool {
	plan := forecast.Next(r.in.CIB, r.in.Now)
	return slices.ContainsFunc(plan.Graph.Work(), func(a *graph.Action) bool {
		return (a.Task == "start" || a.Task == "promote") && a.Rsc != nil && r.affects(plan.Status, a.Rsc.ID)
	})
}

func (r *Rolling) affects(c *status.Cluster, instance string) bool {
	top := findTop(c, instance)
	return top != nil && slices.ContainsFunc(r.expected, func(s strength) bool { return s.resource == top.ID })
}

// findFault describes what has gone wrong since the operation began, or returns "".
func (r *roller) findFault() string {
	for _, rsc := range r.Resources {
		if intent.Resource(r.in.CIB, rsc) == nil {
			return rsc + " was deleted"
		}
	}
	if why := disruption.FindNewFailure(r.listFailures(r.cluster), r.failures); why != "" {
		return why
	}
	for _, n := range r.cluster.Nodes {
		if slices.Contains(r.online, n.Name) && (n.Unclean || !n.Online && !n.Pending) {
			return "node " + n.Name + " failed or left the cluster"
		}
	}
	return ""
}

// listFailures returns those of the affected resources.
func (r *Rolling) listFailures(c *status.Cluster) []status.Failure {
	return slices.DeleteFunc(slices.Clone(c.Failures), func(f status.Failure) bool { return !r.affects(c, f.Resource) })
}

// findMissing describes what is weaker than at the beginning, or returns "". Instances are
// counted, not located: a clone with a spare node restarts its instance there.
func (r *roller) findMissing() string {
	for _, want := range r.expected {
		switch have := measure(r.cluster, want.resource); {
		case have.running < want.running:
			return fmt.Sprintf("%s runs %d of its previous %d resource instances", want.resource, have.running, want.running)
		case have.promoted < want.promoted:
			return fmt.Sprintf("%s has %d of its previous %d promoted instances", want.resource, have.promoted, want.promoted)
		}
	}
	return ""
}

func measure(c *status.Cluster, rsc string) strength {
	var s disruption.Strength
	if top := findTop(c, rsc); top != nil {
		s = disruption.Measure(top)
	}
	return strength{resource: rsc, running: s.Running, promoted: s.Promoted}
}
