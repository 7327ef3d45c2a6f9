package insight

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/sched/whatif"
	"mainstay/status"
)

// answer says in one sentence why a resource is as it is, the root cause first, and what
// helps if that is not as it should be.
func (x *explainer) answer(r *status.Resource, out *ops.Explanation) {
	if x.lost(r, out) || x.busy(r, out) || x.twice(r, out) || x.circles(r, out) || x.crowded(r, out) {
		return
	}
	ask, question, state := x.ask(r)
	if ask.Met(x.r) {
		out.Answer = x.fine(r, out)
		if x.afterFencing(r, out); out.Why == nil {
			x.changes(r, out)
		}
		return
	}
	out.Why = x.why(question, ask)
	if out.Why != nil {
		out.Answer = state + ": " + roots(out.Why)
		return
	}
	out.Answer = state + ": " + x.vetoes(r)
	if x.node != "" {
		x.changes(r, out)
	}
	if len(out.Changes) == 0 {
		out.Answer += noFix
	}
}

// noFix ends an answer that cannot say what would help.
const noFix = "; no fix was found"

// ask is the question that a resource's state raises; the question and the state in words.
func (x *explainer) ask(r *status.Resource) (ask whatif.Ask, question, state string) {
	ask = whatif.Ask{Resource: r.ID, Node: x.node}
	at := x.hostsOf(r)
	here := x.node != "" && slices.Contains(at, x.node)
	switch {
	case r.Promotable && here && !promoted(r) && len(at) > 0, r.Promotable && here && !slices.Contains(x.r.Status.Active(r.ID, status.Promoted), x.node):
		ask.Promoted = true
		return ask, "why it is not promoted on " + x.node, r.ID + " is running on " + x.node + " but is not promoted there"
	case here:
		return ask, "why it is leaving " + x.node, r.ID + " is running on " + x.node + " but cannot stay there"
	case x.node != "" && len(at) > 0:
		return ask, "why it is not running on " + x.node, r.ID + " is running on " + all(at) + ", not on " + x.node
	case x.node != "" && !(whatif.Ask{Resource: r.ID}).Met(x.r):
		return whatif.Ask{Resource: r.ID}, "why it is not running", r.ID + " is not running on " + x.node + " or on any other node"
	case x.node != "":
		return ask, "why it is not running on " + x.node, r.ID + " is not running on " + x.node
	}
	if left := x.unplacedContainers(r); r.Kind == status.Bundle && len(at) > 0 && len(left) > 0 && r.TargetRole != status.Stopped {
		return whatif.Ask{Resource: left[0]}, "why " + left[0] + " is not running", r.ID + " is running on " + all(at) + " without " + all(left)
	}
	free := whatif.Ask{Resource: r.ID, Free: true}
	switch {
	case len(at) > 0 && !free.Met(x.r) && !x.awaitsPromotion(r):
		return free, "why the resource is blocked", r.ID + " is blocked on " + all(blockedOn(r, at))
	case len(at) > 0 && r.TargetRole == status.Stopped && ask.Met(x.r):
		ask.Stopped = true
		return ask, "why it is not stopped", r.ID + " is still running on " + all(at) + ", although its target-role is Stopped"
	case (r.Kind == status.Group || r.Kind == status.Clone && r.Unique) && len(at) > 0 && ask.Met(x.r) && len(x.missing(r)) > 0:
		missing := x.missing(r)
		return whatif.Ask{Resource: missing[0]}, "why " + missing[0] + " is not running", r.ID + " is running on " + all(at) + " without " + all(missing)
	case r.Promotable && r.TargetRole != status.Stopped && len(at) > 0 && !promoted(r):
		ask.Promoted = true
		return ask, "why no instance is promoted", "no instance of " + r.ID + " is promoted"
	case r.Kind == status.Primitive && r.Failed && len(at) > 0 && !ask.Met(x.r):
		return ask, "why it is not being recovered", r.ID + " has failed on " + all(at) + " and is not being recovered"
	}
	return ask, "why it is not running", r.ID + " is not running"
}

// blockedOn returns the nodes of the blocked instances of a clone, or at if there are none.
func blockedOn(r *status.Resource, at []string) []string {
	var nodes []string
	for _, k := range primitives(r.Children) {
		for _, p := range k.Places {
			if k.Blocked && !slices.Contains(nodes, p.Node) {
				nodes = append(nodes, p.Node)
			}
		}
	}
	if nodes == nil {
		return at
	}
	return nodes
}

// awaitsPromotion tells whether the first promotion of a clone is planned and cannot be done.
func (x *explainer) awaitsPromotion(r *status.Resource) bool {
	return !promoted(r) && slices.ContainsFunc(x.r.Summary, func(l sched.SummaryLine) bool {
		return l.Blocked && l.ToRole == status.Promoted && within(r, plainID(l.Resource))
	})
}

// missing lists the members of a group, or the instances of a globally unique clone, that
// neither run nor are about to.
func (x *explainer) missing(whole *status.Resource) []string {
	var out []string
	for _, m := range whole.Children {
		if !(whatif.Ask{Resource: m.ID}).Met(x.r) {
			out = append(out, m.ID)
		}
	}
	return out
}

func promoted(r *status.Resource) bool {
	return slices.ContainsFunc(r.Places, func(p status.Place) bool { return p.Role == status.Promoted }) || slices.ContainsFunc(r.Children, promoted)
}

// roots names the causes in a sentence.
func roots(why *ops.Obstacles) string {
	var out []string
	for _, o := range why.List {
		if !slices.Contains(out, o.Text) {
			out = append(out, o.Text)
		}
	}
	if len(out) > shownAtOnce {
		out = append(out[:shownAtOnce], fmt.Sprintf("and %d more", len(out)-shownAtOnce))
	}
	return strings.Join(out, "; ")
}

// vetoes tells what the scheduler has against a resource where no single cure is known.
func (x *explainer) vetoes(r *status.Resource) string {
	var general, there []string
	told := map[string]bool{}
	parts := indexResources([]*status.Resource{r})
	for _, s := range x.r.Reasons {
		if parts[s.With] != nil || s.Node != x.node && x.isReplica(s.Node) { // its parts only follow each other
			continue
		}
		if parts[s.Resource] == nil || s.Amount > -cib.Infinity && s.Node != "" || x.node != "" && s.Node != x.node && s.Node != "" {
			continue
		}
		if s.Node == "" && !slices.Contains(general, s.Sentence()) {
			general = append(general, s.Sentence())
		} else if s.Node != "" && !told[s.Node] {
			told[s.Node] = true
			there = append(there, "on "+s.Node+", "+x.reasonOf(s).Text)
		}
	}
	list := append(general, there...)
	if more := len(list) - maxListed; more > 0 {
		list = append(list[:maxListed], fmt.Sprintf("and %d more", more))
	}
	return cmp.Or(strings.Join(list, "; "), "the scheduler gives no reason")
}

// within tells whether a resource has another one inside.
func within(r *status.Resource, id string) bool {
	return slices.ContainsFunc(r.Children, func(k *status.Resource) bool { return k.ID == id || k.BaseID == id || within(k, id) })
}

// busy answers for what the cluster is at work with.
func (x *explainer) busy(r *status.Resource, out *ops.Explanation) bool {
	for _, a := range readLog(x.in.CIB).running(x.in.CIB) {
		if a.Verb == "monitor" || a.Verb == "notify" || x.node != "" && a.Node != x.node || r.BaseID != plainID(a.Resource) && !within(r, plainID(a.Resource)) {
			continue
		}
		out.Answer = fmt.Sprintf("the %s of %s on %s has been in progress since %s (timeout %s)", a.Verb, a.Resource, a.Node, x.clock(a.Since.Unix()), a.Timeout.Duration())
		return true
	}
	return false
}

// twice answers for a resource that was found on more than one node.
func (x *explainer) twice(r *status.Resource, out *ops.Explanation) bool {
	if r.Kind != status.Primitive || len(r.Places) < 2 || x.node != "" {
		return false
	}
	at := x.r.Status.Active(r.ID, "")
	out.Answer = r.ID + " is active on " + all(at) + " at the same time; "
	if !r.Blocked {
		out.Answer += "the cluster is about to recover it (multiple-active)"
		return true
	}
	out.Answer += "the cluster takes no action (multiple-active=block)"
	o, stopped := ops.Obstacle{About: []string{}, Text: "it must run on only one node"}, x.in.CIB
	for _, node := range at[1:] {
		stopped = withoutHistory(stopped, r.BaseID, node)
	}
	x.propose(&o, stopped, "stop it manually on all nodes but one, then run", "mainstay resource refresh "+r.BaseID,
		func(_ *cib.Elem, after *sched.Result) bool { return whatif.Ask{Resource: r.ID, Free: true}.Met(after) })
	out.Why = &ops.Obstacles{Question: "why the resource is blocked", List: []ops.Obstacle{o}}
	return true
}

// withoutHistory removes the operation history of a resource on a node.
func withoutHistory(root *cib.Elem, id, node string) *cib.Elem {
	return forecast.ChangeState(node, func(e *cib.Elem) *cib.Elem {
		lrm := e.Child("lrm")
		return e.Put(lrm.Put(lrm.Child("lrm_resources").Drop(func(r *cib.Elem) bool { return plainID(r.ID()) == id })))
	})(root)
}

// after tells what the cluster would do with another document that it does not do now.
func (x *explainer) after(root *cib.Elem) string {
	in := x.in
	in.CIB = root
	return whatif.Difference(x.r, sched.Schedule(in))
}
