package insight

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/restartloop"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/sched/report"
	"mainstay/sched/whatif"
	"mainstay/status"
)

// anew says why a resource is about to be started again where it is.
func (x *explainer) anew(r *status.Resource) string {
	for _, s := range x.r.Reasons {
		if (s.Kind == report.CauseFollows && !within(r, s.With) || s.Kind == report.CauseChanged) && (s.Resource == r.ID || s.Resource == r.BaseID || within(r, s.Resource)) {
			return "; it is about to be restarted: " + s.Sentence()
		}
	}
	return ""
}

// moving says where a resource is about to move, and what drives it from where it is.
func (x *explainer) moving(r *status.Resource) string {
	for _, l := range x.r.Summary {
		if l.Resource != r.ID && (r.Kind != status.Group || !within(r, l.Resource)) || l.To == "" || l.From == "" || l.To == l.From {
			continue
		}
		text := "; it is about to move to " + l.To
		why := ""
		for _, s := range slices.Concat(x.reasons(r), x.locationReasons(r), x.reasons(cmp.Or(find(r.Children, l.Resource), r))) {
			if s.Node == l.From && s.Amount <= -cib.Infinity && !within(r, s.With) && (why == "" || s.Kind.Node()) { // what holds for all counts most
				why = ": on " + l.From + ", " + x.reasonOf(s).Text
			}
		}
		if why == "" {
			why = ": " + whatif.WhyMoving(x.in, x.r, r.ID, l.From, l.To)
		}
		return text + why
	}
	return ""
}

// changingRole says which instance of a clone is about to be recovered or promoted, and why.
func (x *explainer) changingRole(r *status.Resource) string {
	lead := x.r.Status.Active(r.ID, status.Promoted)
	for _, l := range x.r.Summary {
		switch ours := plainID(l.Resource) == r.BaseID || within(r, plainID(l.Resource)); {
		case !ours || l.Leave || l.Blocked || !r.Promotable:
		case l.Verb == "Recover":
			return "; the instance on " + l.From + " has failed and is about to be recovered" + x.history(r)
		case l.ToRole == status.Promoted && len(lead) == 1 && l.To != "" && l.To != lead[0]:
			return "; it is about to be promoted on " + l.To + " instead: " + whatif.WhyPromoting(x.in, x.r, r.ID, lead[0], l.To)
		}
	}
	return ""
}

// threshold says why a failure did not move a resource off its node.
func (x *explainer) threshold(f *status.Failure) string {
	limit := restartloop.MoveAfter(resolve.New(x.in.CIB, x.in.Now).Resource(plainID(f.Resource)).Meta())
	for _, c := range x.r.Status.FailCounts {
		switch {
		case c.Resource != f.Resource || c.Node != f.Node || c.Count == 0:
		case limit > 0:
			return fmt.Sprintf("; its fail count there is %d, and from %d it moves if it can (move-after-failures)",
				c.Count, limit)
		case c.Threshold == 0 || c.Threshold >= cib.Infinity:
			return "; these failures never move the resource to another node, because migration-threshold is not set"
		case c.Count < c.Threshold:
			return fmt.Sprintf("; it moves when its fail count there (%d) reaches migration-threshold (%d)", c.Count, c.Threshold)
		}
	}
	return ""
}

// fine says why a resource is where it is: what it would rather have, and why it does not get
// that; else what brought it there.
func (x *explainer) fine(r *status.Resource, out *ops.Explanation) string {
	at := x.hostsOf(r)
	state := r.ID + " is running on " + all(at)
	if lead := x.r.Status.Active(r.ID, status.Promoted); r.Promotable && len(lead) > 0 {
		state += ", promoted on " + all(lead)
	}
	switch {
	case r.Orphan && len(at) > 0:
		if len(x.next(r.ID)) > 0 {
			return state + " and is about to be stopped because it is no longer configured"
		}
		return state + " but is no longer configured; the cluster does not stop it (stop-orphan-resources=false)"
	case r.Failed && len(at) > 0 && len(x.next(r.ID)) > 0:
		return r.ID + " has failed on " + all(at) + " and is about to be recovered" + x.history(r)
	case len(at) == 0 && r.Kind == status.Group && len(x.missing(r)) > 0:
		return r.ID + " is about to start" + x.soon(r) + " without " + all(x.missing(r)) + "; see mainstay explain " + x.missing(r)[0]
	case len(at) == 0:
		return r.ID + " is about to start" + x.soon(r)
	case x.changingRole(r) != "":
		return state + x.changingRole(r)
	case x.anew(r) != "":
		return state + x.anew(r)
	case x.moving(r) != "":
		return state + x.moving(r)
	case x.node != "":
		return state + x.history(r)
	}
	if alone := x.unmanaged(r, out); alone != "" {
		return state + alone
	}
	if len(at) > 1 || r.Kind == status.Clone {
		return state + x.spared(r, at, out)
	}
	return state + x.chosen(r, at[0], out)
}

// chosen says why a resource is on its one node, and not where it is wanted.
func (x *explainer) chosen(r *status.Resource, here string, out *ops.Explanation) string {
	whole := x.placedAs(r)
	liked, why := x.liked(whole)
	text := fmt.Sprintf(", although it prefers %s [%s]", liked, why)
	if liked != "" && x.likes(whole, here) >= x.likes(whole, liked) {
		liked = here
	}
	for _, s := range x.reasons(whole) {
		if strings.HasPrefix(s.Source, "cli-prefer-") && s.Amount > 0 && s.Node != here {
			liked, text = s.Node, fmt.Sprintf(", although an operator moved it to %s [%s]", s.Node, s.Source)
		}
	}
	if liked == "" || liked == here {
		if r.FailIgnored {
			return x.history(r)
		}
		return cmp.Or(x.drawn(r, here), x.drawn(whole, here), x.lastLeft(r, here), ": no other node has a higher score") + x.history(r)
	}
	if out.Why = x.why("why it is not running on "+liked, whatif.Ask{Resource: r.ID, Node: liked}); out.Why != nil {
		return text + ": " + roots(out.Why)
	}
	if slices.ContainsFunc(x.reasons(r), func(s sched.Reason) bool { return s.Kind == report.CauseStickiness && s.Amount >= cib.Infinity }) {
		text += ": its resource-stickiness is INFINITY, which overrides any location preference"
	}
	return text + noFix
}

// lastLeft says what keeps a resource from all other nodes, "" if one of them would do.
func (x *explainer) lastLeft(r *status.Resource, here string) string {
	var vetoes []string
	reasons := x.reasons(r)
	for _, n := range x.r.Status.Nodes {
		i := slices.IndexFunc(reasons, func(s sched.Reason) bool { return s.Node == n.Name && s.Amount <= -cib.Infinity })
		switch {
		case n.Name == here:
		case i < 0 || strings.HasPrefix(reasons[i].Source, "#"):
			return ""
		default:
			vetoes = append(vetoes, "on "+n.Name+": "+x.reasonOf(reasons[i]).Text)
		}
	}
	if len(vetoes) == 0 || len(vetoes) > shownAtOnce {
		return ""
	}
	return ", the only eligible node (" + strings.Join(vetoes, "; ") + ")"
}

// placedAs is the resource whose preferences count for one: its group, if it has none itself.
func (x *explainer) placedAs(r *status.Resource) *status.Resource {
	if node, _ := x.liked(r); node == "" {
		for _, g := range x.r.Status.Resources {
			if g.Kind == status.Group && slices.Contains(g.Children, r) {
				return g
			}
		}
	}
	return r
}

// unmanaged tells why the cluster leaves a running resource alone, "" if it does not.
func (x *explainer) unmanaged(r *status.Resource, out *ops.Explanation) string {
	ask := whatif.Ask{Resource: r.ID, Managed: true}
	if ask.Met(x.r) {
		return ""
	}
	if out.Why = x.why("why the cluster does not manage the resource", ask); out.Why == nil {
		return ", but the cluster will not move or recover it"
	}
	return ", but the cluster will not move or recover it: " + roots(out.Why)
}

// soon tells where a resource is about to start.
func (x *explainer) soon(r *status.Resource) string {
	internal := func(node string) bool { return r.Kind == status.Bundle && x.isReplica(node) }
	if to := slices.DeleteFunc(whatif.Place(x.r, r.ID), internal); len(to) > 0 {
		return " on " + all(to)
	}
	return ""
}

// likes is how much the configuration draws a resource to a node.
func (x *explainer) likes(r *status.Resource, node string) int {
	sum := 0
	for _, s := range x.locationReasons(r) {
		if s.Node == node && s.Amount > 0 && !strings.HasPrefix(s.Source, "cli-prefer-") {
			sum = cib.AddScores(sum, s.Amount)
		}
	}
	return sum
}

// liked is the node to which the configuration draws a resource most, and the constraint.
func (x *explainer) liked(r *status.Resource) (node, source string) {
	best := 0
	for _, s := range x.locationReasons(r) {
		if s.Amount > 0 && x.likes(r, s.Node) > best {
			best, node, source = x.likes(r, s.Node), s.Node, s.Source
		}
	}
	return node, source
}

// locationReasons returns the location scores of a resource. Those of a group are its members'.
func (x *explainer) locationReasons(r *status.Resource) []sched.Reason {
	if r.Kind != status.Group {
		return slices.DeleteFunc(x.reasons(r), func(s sched.Reason) bool { return s.Kind != report.CauseLocation })
	}
	var out []sched.Reason
	for _, member := range r.Children {
		out = append(out, x.locationReasons(member)...)
	}
	return out
}

// reasons are those of a resource and of the first of its parts, which speaks for a group.
func (x *explainer) reasons(r *status.Resource) []sched.Reason {
	ids := []string{r.ID, r.BaseID}
	var out []sched.Reason
	for _, s := range x.r.Reasons {
		if slices.Contains(ids, s.Resource) {
			out = append(out, s)
		}
	}
	return out
}

// drawn says what speaks for the node on which a resource is.
func (x *explainer) drawn(r *status.Resource, here string) string {
	for _, s := range x.reasons(r) {
		switch {
		case s.Node != here && (s.Kind != report.CauseTogether || s.Amount > -cib.Infinity):
		case s.Kind == report.CauseLocation && strings.HasPrefix(s.Source, "cli-prefer-"):
			return ": a constraint created by \"resource move\" keeps it there [" + s.Source + "]" + x.author(s.Source)
		case s.Kind == report.CauseLocation && s.Amount > 0:
			return ": a location constraint prefers that node [" + s.Source + "]" + x.author(s.Source)
		case s.Kind == report.CauseTogether && s.Node != here && !strings.HasPrefix(s.Source, "#"):
			return ", because it is colocated with " + whatif.Partner(x.in.CIB, s.Source, s.With) + " [" + s.Source + "]"
		case s.Kind == report.CauseTogether && s.Node != here:
			return ", because it is colocated with " + s.With
		}
	}
	return ""
}

// history tells of the failure after which a resource was started anew or left a node.
func (x *explainer) history(r *status.Resource) string {
	var last *status.Failure
	ids := []string{r.ID, r.BaseID}
	x.r.Status.Within(r.ID, func(k *status.Resource) { ids = append(ids, k.ID, k.BaseID) })
	for i, f := range x.r.Status.Failures {
		if slices.Contains(ids, f.Resource) && (last == nil || f.LastChange > last.LastChange) && (x.node == "" || f.Node == x.node) {
			last = &x.r.Status.Failures[i]
		}
	}
	if last == nil {
		return x.lastMove(r)
	}
	what, failed, ignored := " was restarted there", false, false
	x.r.Status.Within(r.ID, func(k *status.Resource) { failed, ignored = failed || k.Failed, ignored || k.FailIgnored })
	switch happened := fmt.Sprintf("its %s operation failed at %s: %s", last.Task, x.clock(last.LastChange), whatif.Words(last)); {
	case ignored:
		return " according to the cluster, but " + happened + "; the failure is ignored (on-fail=ignore)"
	case r.Failed:
		return ": " + happened
	case failed:
		return "; on " + last.Node + " " + happened
	case r.Promotable: // it may have been demoted only
		what = " was recovered on " + last.Node
	}
	stays := ""
	if at := x.r.Status.Active(r.ID, ""); !slices.Contains(at, last.Node) {
		what = " moved off " + last.Node
	} else if r.Kind != status.Clone && !r.Promotable {
		stays = x.threshold(last)
	}
	return fmt.Sprintf("; it%s after its %s operation failed at %s: %s%s", what, last.Task, x.clock(last.LastChange), whatif.Words(last), stays)
}

// lastMove is what the cluster did last with a resource, if it remembers that.
func (x *explainer) lastMove(r *status.Resource) string {
	for _, t := range x.live.History {
		if !t.Touches(r.BaseID) {
			continue
		}
		for _, line := range t.Summary {
			if slices.ContainsFunc(strings.Fields(line), func(w string) bool { return plainID(w) == r.BaseID }) {
				return fmt.Sprintf("; last action at %s: %s (%s; see mainstay explain %s --at %s)", x.clock(t.Started.Unix()), strings.Join(strings.Fields(line), " "), t.Trigger, r.BaseID, t.Key)
			}
		}
	}
	return ""
}

func (x *explainer) clock(sec int64) string {
	t := time.Unix(sec, 0).In(x.in.Now.Location())
	if t.Format(time.DateOnly) == x.in.Now.Format(time.DateOnly) {
		return t.Format(time.TimeOnly)
	}
	return t.Format(time.DateTime)
}

// spared says why a clone runs on some nodes and not on others.
func (x *explainer) spared(r *status.Resource, at []string, out *ops.Explanation) string {
	for _, n := range x.r.Status.Nodes {
		if slices.Contains(at, n.Name) || n.Kind != status.Member {
			continue
		}
		why := x.why("why it is not running on "+n.Name, whatif.Ask{Resource: r.ID, Node: n.Name})
		if why != nil {
			out.Why = why
			return ", not on " + n.Name + ": " + roots(why)
		}
		if r.Kind == status.Clone && !r.Unique && len(at) < r.Max && !(whatif.Ask{Resource: r.ID, Node: n.Name}).Met(x.r) {
			return ", not on " + n.Name + noFix
		}
	}
	if best := x.passedOver(r); best != "" {
		if out.Why = x.why("why it is not promoted on "+best, whatif.Ask{Resource: r.ID, Node: best, Promoted: true}); out.Why != nil {
			return ", although its agent prefers " + best + ": " + roots(out.Why)
		}
	}
	if node, source := x.preferredForPromotion(r); node != "" {
		if out.Why = x.why("why it is not promoted on "+node, whatif.Ask{Resource: r.ID, Node: node, Promoted: true}); out.Why != nil {
			return ", although it prefers promotion on " + node + " [" + source + "]: " + roots(out.Why)
		}
	}
	if why := whatif.WhyPromoted(x.in, x.r, r.ID); why != "" {
		return ": " + why + x.history(r)
	}
	return x.history(r)
}

// preferredForPromotion returns the node with the best location score for the promoted role and
// its constraint, unless the clone is promoted there.
func (x *explainer) preferredForPromotion(r *status.Resource) (node, source string) {
	best, lead := 0, x.r.Status.Active(r.ID, status.Promoted)
	for _, s := range x.r.Reasons {
		ours := s.Kind == report.CauseRoleLocation && (plainID(s.Resource) == r.BaseID || within(r, plainID(s.Resource)))
		if ours && (s.Amount > best || s.Amount == best && slices.Contains(lead, s.Node)) {
			best, node, source = s.Amount, s.Node, s.Source
		}
	}
	if best == 0 || len(lead) == 0 || slices.Contains(lead, node) {
		return "", ""
	}
	return node, source
}

// passedOver is a node with a better promotion score than all that are promoted, "" if there is none.
func (x *explainer) passedOver(r *status.Resource) string {
	lead := x.r.Status.Active(r.ID, status.Promoted)
	if len(lead) == 0 || len(r.Children) == 0 {
		return ""
	}
	scores, best := whatif.PromotionScores(x.r.Status, r.Children[0].BaseID), lead[0]
	for _, n := range x.r.Status.Nodes {
		if scores[n.Name] > scores[best] {
			best = n.Name
		}
	}
	if slices.Contains(lead, best) {
		return ""
	}
	return best
}

// maxListed limits the items of an enumeration in an explanation.
const maxListed = 8

// all names everything in a list, unless it is very long.
func all(names []string) string {
	if more := len(names) - maxListed; more > 1 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxListed], ", "), more)
	}
	if n := len(names); n > 1 {
		return strings.Join(names[:n-1], ", ") + " and " + names[n-1]
	}
	return strings.Join(names, "")
}
