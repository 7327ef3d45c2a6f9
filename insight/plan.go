package insight

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/sched/report"
	"mainstay/sched/whatif"
	"mainstay/shell/crm"
	"mainstay/status"
)

// PlanFor tells what the cluster would do with a document: services and nodes that it
// touches, for how long each is away, and what changed in the configuration since before.
// Plans are what the scheduler wants of the document, and then of what comes of that.
func PlanFor(before, after *cib.Elem, at time.Time, pace *Pace, plans ...*sched.Result) ops.Plan {
	r, was := plans[0], sched.Unpack(sched.Input{CIB: before, Now: at})
	gone, actions := lost(was, r.Status), []ops.PlannedAction{}
	for _, next := range plans {
		actions = followed(actions, Actions(next.Summary))
	}
	fromThere(actions, was, gone)
	out := ops.Plan{Base: cib.VersionOf(before).String(), Requests: []string{}, Actions: actions, Outages: pace.Outages(was, gone, plans...),
		Fenced: []string{}, Problems: []ops.TextProblem{}}
	if before.Child("configuration") != after.Child("configuration") {
		out.Diff = strings.Join(DiffConfig(crm.Format(before), crm.Format(after)), "\n")
	}
	for _, a := range out.Actions {
		if a.Verb == "fence" {
			out.Fenced = append(out.Fenced, a.From)
		}
	}
	for _, w := range r.Warnings {
		out.Problems = append(out.Problems, ops.TextProblem{Severity: "warning", ID: w.ID, Text: w.Text, Remedy: w.Fix})
	}
	if out.Sentence = PlanSentence(out.Actions, out.Outages); len(plans[len(plans)-1].Graph.Loop()) > 0 {
		out.Sentence = whatif.Deadlock + out.Sentence
	}
	return out
}

// lost is a node that was there and is gone, "" if there is none.
func lost(before, now *status.Cluster) string {
	for _, n := range now.Nodes {
		for _, o := range before.Nodes {
			if o.Name == n.Name && o.Online && !n.Online {
				return n.Name
			}
		}
	}
	return ""
}

// fromThere says of what starts elsewhere that it ran on a node that is gone: the scheduler
// has forgotten that if nobody has to cut the node off.
func fromThere(actions []ops.PlannedAction, before *status.Cluster, gone string) {
	byID := indexResources(before.Resources)
	for i := range actions {
		a := &actions[i]
		if r := byID[a.Resource]; a.Verb == "start" && gone != "" && r != nil && firstPlace(r) == gone {
			a.Verb, a.From, a.FromRole, a.Detail = "move", gone, string(r.Role), gone+" -> "+a.To
		}
	}
}

// Actions are the lines of a plan that do something.
func Actions(lines []sched.SummaryLine) []ops.PlannedAction {
	out := []ops.PlannedAction{}
	for _, l := range lines {
		if !l.Leave {
			out = append(out, planned(l))
		}
	}
	return out
}

// followed puts what is done later to what is done first: what stops and then starts is
// restarted, or moves.
func followed(first, then []ops.PlannedAction) []ops.PlannedAction {
	for _, a := range then {
		// An action that had to wait is planned again, and the last plan says whether it happens.
		first = slices.DeleteFunc(first, func(f ops.PlannedAction) bool { return f.Blocked && f.Resource == a.Resource })
		if a.Resource == "" && slices.Contains(first, a) {
			continue
		}
		at := slices.IndexFunc(first, func(f ops.PlannedAction) bool { return f.Resource == a.Resource && f.Resource != "" && f.To == "" })
		if at < 0 || a.To == "" {
			first = append(first, a)
			continue
		}
		f := &first[at]
		f.Verb, f.To, f.ToRole, f.Reason, f.Blocked = "restart", a.To, a.ToRole, "", a.Blocked
		if f.Detail = f.From; f.To != f.From {
			f.Verb, f.Detail = "move", f.From+" -> "+f.To
		}
	}
	return first
}

func planned(l sched.SummaryLine) ops.PlannedAction {
	out := ops.PlannedAction{Verb: strings.ToLower(l.Verb), Resource: l.Resource, From: l.From, To: l.To, FromRole: string(l.FromRole), ToRole: string(l.ToRole),
		Detail: l.Detail, Reason: report.PlainReason(l.Reason), Blocked: l.Blocked}
	if l.Resource == "" {
		out.From, out.Detail = l.Node, l.Action
	}
	if out.Verb == "recover" && out.To == "" && l.ToRole != status.Stopped { // where it is
		out.To = out.From
	}
	return out
}

// Line writes an action as the command line does.
func Line(a ops.PlannedAction) string {
	what := a.Resource
	if what == "" {
		what = a.From
	}
	line := strings.ToUpper(a.Verb[:1]) + a.Verb[1:] + " " + what
	if a.Detail != "" {
		line += " ( " + a.Detail + " )"
	}
	if a.Reason != "" {
		line += " due to " + a.Reason
	}
	if a.Blocked {
		line += " (blocked)"
	}
	return line
}

// PlanSentence sums a plan up: "vip moves to node2, away 0.3 s; nothing else is touched".
func PlanSentence(actions []ops.PlannedAction, outages []ops.Outage) string {
	if len(actions) == 0 {
		return "no resources are affected"
	}
	if len(actions) > shownAtOnce {
		return fmt.Sprintf("%s; %s", counts(actions), lossSentence(outages))
	}
	var parts []string
	for _, a := range actions {
		part := deedOf(a)
		for _, o := range outages {
			if o.Service == plainID(a.Resource) && !o.ForGood {
				part += " (down for about " + Seconds(o.Seconds) + ")"
			}
		}
		parts = append(parts, part)
	}
	parts = append(parts, describeBlockedCommits(outages)...)
	return strings.Join(parts, "; ") + "; nothing else is affected"
}

// deedOf tells an action as a sentence does.
func deedOf(a ops.PlannedAction) string {
	said := map[string]string{"start": "starts", "stop": "stops", "restart": "restarts", "move": "moves", "migrate": "migrates", "promote": "is promoted",
		"demote": "is demoted", "re-promote": "is demoted and promoted again", "recover": "is recovered", "reload": "is reloaded"}[a.Verb]
	text := a.Resource + " " + said
	switch {
	case a.Verb == "fence":
		text = a.From + " is fenced"
	case a.Verb == "shutdown":
		text = a.From + " shuts down"
	case a.From != "" && a.To != "" && a.From != a.To:
		text += " from " + a.From + " to " + a.To
	case a.To != "":
		text += " on " + a.To
	case a.From != "":
		text += " on " + a.From
	}
	if a.Blocked {
		text += " (currently blocked)"
	}
	return text
}

// counts sums many actions up: "2 stop, 3 move".
func counts(actions []ops.PlannedAction) string {
	var verbs []string
	n := map[string]int{}
	for _, a := range actions {
		if n[a.Verb]++; !slices.Contains(verbs, a.Verb) {
			verbs = append(verbs, a.Verb)
		}
	}
	for i, v := range verbs {
		said := map[string]string{"fence": "fenced", "promote": "promoted", "demote": "demoted", "recover": "recovered"}[v]
		verbs[i] = fmt.Sprintf("%d %s", n[v], cmp.Or(said, v))
	}
	return strings.Join(verbs, ", ")
}

// moments are the times until which a move or a restart may last.
func moments() *regexp.Regexp { return regexp.MustCompile(`\d{4}-\d\d-\d\d \d\d:\d\d:\d\dZ`) }

// SameEffect tells whether two plans do the same: they may be made of different versions.
func SameEffect(a, b ops.Plan) bool {
	same := func(x, y ops.PlannedAction) bool {
		x.Reason, y.Reason = "", ""
		return x == y
	}
	return slices.EqualFunc(a.Actions, b.Actions, same) && moments().ReplaceAllString(a.Diff, "") == moments().ReplaceAllString(b.Diff, "") && slices.Equal(a.Requests, b.Requests) &&
		slices.EqualFunc(a.Outages, b.Outages, func(x, y ops.Outage) bool { return x.Service == y.Service && x.ForGood == y.ForGood })
}

// Compare tells what changed from one document to another.
func Compare(from, to sched.Input) ops.Difference {
	a, b := sched.Unpack(from), sched.Unpack(to)
	out := ops.Difference{From: cib.VersionOf(from.CIB).String(), To: cib.VersionOf(to.CIB).String(), Moved: []ops.PlannedAction{}, Nodes: []string{},
		Diff: strings.Join(DiffConfig(crm.Format(from.CIB), crm.Format(to.CIB)), "\n")}
	was := instances(a.Resources, nil)
	for _, r := range instances(b.Resources, nil) {
		i := slices.IndexFunc(was, func(o *status.Resource) bool { return o.ID == r.ID })
		old := &status.Resource{ID: r.ID, Role: status.Stopped}
		if i >= 0 {
			old = was[i]
			was = slices.Delete(was, i, i+1)
		}
		out.Moved = appendMoved(out.Moved, old, r)
	}
	for _, r := range was {
		out.Moved = appendMoved(out.Moved, r, &status.Resource{ID: r.ID, Role: status.Stopped})
	}
	for _, n := range b.Nodes {
		before := "absent"
		for _, o := range a.Nodes {
			if o.Name == n.Name {
				before = NodeState(o)
			}
		}
		if now := NodeState(n); now != before {
			out.Nodes = append(out.Nodes, n.Name+": "+before+" → "+now)
		}
	}
	return out
}

// instances lists all primitives, those inside of others too.
func instances(list []*status.Resource, out []*status.Resource) []*status.Resource {
	for _, r := range list {
		if r.Kind == status.Primitive {
			out = append(out, r)
		}
		out = instances(r.Children, out)
	}
	return out
}

// appendMoved adds what became of an instance, if anything did.
func appendMoved(out []ops.PlannedAction, old, now *status.Resource) []ops.PlannedAction {
	x := ops.PlannedAction{Verb: "move", Resource: now.ID, From: firstPlace(old), To: firstPlace(now), FromRole: string(old.Role), ToRole: string(now.Role)}
	switch {
	case x.From == x.To && x.FromRole == x.ToRole:
		return out
	case x.From == "":
		x.Verb = "start"
	case x.To == "":
		x.Verb = "stop"
	case x.From == x.To && now.Role == status.Promoted:
		x.Verb = "promote"
	case x.From == x.To:
		x.Verb = "demote"
	}
	x.Detail = strings.Trim(x.From+" -> "+x.To, " ->")
	if x.From != "" && x.To != "" && x.From != x.To {
		x.Detail = x.From + " -> " + x.To
	}
	return append(out, x)
}

func firstPlace(r *status.Resource) string {
	if len(r.Places) == 0 {
		return ""
	}
	return r.Places[0].Node
}
