package insight

import (
	"cmp"
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/galera"
	"mainstay/internal/pure/forecast"
	"mainstay/internal/pure/restartloop"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/sched/whatif"
	"mainstay/status"
)

// Live is what a running cluster knows besides its document; a file and the past know nothing.
type Live struct {
	Doubts  []string // lost nodes that cannot be confirmed off, each in a sentence
	Fencing []ops.Fencing
	History []ops.Transition // newest first
	Deeds   []ops.Deed       // what users did, newest first
	// BuiltIn tells whether the daemon itself would carry a call out; nil: not known.
	BuiltIn func(agent.Call) bool
	// Self is the node that BuiltIn describes, and UnverifiedAgents the agent types that no
	// built-in may replace there.
	Self             string
	UnverifiedAgents []string
	// Past says that the CIB is not the current one, so that later Deeds do not apply.
	Past bool
	// Run tests the command of each fix; a file and the past have it too. If it is nil, commands
	// are untested, and no effect is claimed for them.
	Run whatif.Runner
	// Settle lets the effect of a fix include later transitions. It may be nil.
	Settle whatif.Settler
}

// Explain tells why something is as it is, and what would change that: a resource, an instance
// of one, a node, a constraint, a ticket, a template or a tag. With a node it tells what keeps
// a resource from there.
func Explain(in sched.Input, name, node string, live Live) (ops.Explanation, error) {
	in.Options.Scores, in.Options.Reasons = true, true
	asked := in.CIB
	in.CIB = forecast.Prepare(asked)
	x := &explainer{in: in, node: node, live: live, r: sched.Schedule(in)}
	about, err := x.subject(name)
	if err != nil && in.CIB != asked { // it may be a guest that nothing is planned for
		in.CIB = asked
		x.in, x.r = in, sched.Schedule(in)
		about, err = x.subject(name)
	}
	if err != nil {
		return ops.Explanation{}, err
	}
	out := about()
	for _, w := range x.r.Warnings {
		if w.ID == name {
			out.Notes = append(out.Notes, ops.Remark{Text: w.Text, Remedy: w.Fix})
		}
	}
	return out, nil
}

// explainer asks a plan about things.
type explainer struct {
	in   sched.Input
	r    *sched.Result
	node string // only this one, "" for all
	live Live

	indexed *planIndex // see index
}

// blank is an explanation with nothing in it yet.
func blank(name, headline string) ops.Explanation {
	return ops.Explanation{Resource: name, Headline: headline, Places: []ops.PlaceShown{}, Nodes: []ops.NodeScore{}, General: []ops.ScoreReason{},
		Next: []ops.PlannedAction{}, Waits: []string{}, Changes: []ops.WouldMove{}, Notes: []ops.Remark{}, Parts: []ops.Explanation{}}
}

// resource explains a resource.
func (x *explainer) resource(id string) ops.Explanation {
	top := find(x.r.Status.Resources, id)
	if top == nil {
		top = &status.Resource{ID: id, BaseID: id, Kind: status.Primitive, Role: status.Stopped}
	}
	out := x.part(top, false)
	x.answer(top, &out)
	out.Notes = append(out.Notes, slices.Concat(x.remarks(top, out.Why), x.carrier(top))...) // never nil: the console needs a list
	out.Notes = append(out.Notes, x.describeRetries(top)...)
	for _, l := range restartloop.List(x.r.Status, resolve.New(x.in.CIB, x.in.Now), x.in.Now) {
		if find([]*status.Resource{top}, l.Resource) != nil {
			text := l.Text + ". " + strings.TrimSuffix(l.Consequence, ".")
			out.Notes = append(out.Notes, ops.Remark{Text: text, Remedy: l.Remedy})
		}
	}
	for _, s := range galera.Standstills(x.in.CIB) {
		if find([]*status.Resource{top}, s.Resource) != nil {
			out.Notes = append(out.Notes, ops.Remark{Text: s.Resource + ": " + s.Why(), Remedy: s.Cure()})
		}
	}
	for _, d := range galera.Divergences(x.in.CIB) {
		if find([]*status.Resource{top}, d.Resource) != nil {
			out.Notes = append(out.Notes, ops.Remark{Text: d.Why(), Remedy: d.Remedy()})
		}
	}
	out.Next = x.next(id)
	if len(out.Next) > 0 {
		out.Waits = append(out.Waits, x.live.Doubts...)
	}
	out.Waits = append(out.Waits, x.queues(top)...)
	return out
}

// find finds a resource by its own or its configured id.
func find(list []*status.Resource, id string) *status.Resource {
	for _, r := range list {
		if r.ID == id || r.BaseID == id {
			return r
		}
		if found := find(r.Children, id); found != nil {
			return found
		}
	}
	return nil
}

// indexResources returns what find would for every id.
func indexResources(list []*status.Resource) map[string]*status.Resource {
	byID := map[string]*status.Resource{}
	var add func(list []*status.Resource)
	add = func(list []*status.Resource) {
		for _, r := range list {
			byID[r.ID], byID[r.BaseID] = cmp.Or(byID[r.ID], r), cmp.Or(byID[r.BaseID], r)
			add(r.Children)
		}
	}
	add(list)
	return byID
}

// part tells the scores of a resource on each node, then of what it consists of.
func (x *explainer) part(r *status.Resource, inClone bool) ops.Explanation {
	out := blank(r.ID, x.headline(r, inClone))
	out.Places = placesOf(r)
	for _, s := range x.index().reasons[r.ID] {
		if s.Node == "" && !slices.Contains(out.General, x.reasonOf(s)) {
			out.General = append(out.General, x.reasonOf(s))
		}
	}
	for _, node := range x.nodes(r.ID) {
		out.Nodes = append(out.Nodes, x.onNode(r, node))
	}
	for _, k := range r.Children {
		if r.Kind != status.Clone || !k.Orphan || len(k.Places) > 0 { // otherwise only its history is left
			out.Parts = append(out.Parts, x.part(k, inClone || r.Kind == status.Clone))
		}
	}
	return out
}

// changes tells what would bring the resource to the node that was asked about, else
// to the next best one.
func (x *explainer) changes(top *status.Resource, out *ops.Explanation) {
	node, at := x.node, whatif.Place(x.r, top.ID)
	if node == "" && top.Kind == status.Primitive {
		for _, n := range out.Nodes {
			if node == "" && !slices.Contains(at, n.Node) {
				node = n.Node
			}
		}
	}
	if node == "" {
		return
	}
	for _, c := range whatif.For(x.in, top.ID, node) {
		out.Changes = append(out.Changes, ops.WouldMove{Node: node, Source: c.Source, Text: c.Text})
	}
	if x.node != "" && len(out.Changes) == 0 && !slices.Contains(at, node) {
		out.Closed = node
	}
}

// next is what the scheduler would do now with a resource or its instances.
func (x *explainer) next(id string) []ops.PlannedAction {
	out, parts := []ops.PlannedAction{}, map[string]*status.Resource{}
	if r := find(x.r.Status.Resources, id); r != nil {
		parts = indexResources(r.Children)
	}
	for _, l := range x.r.Summary {
		if !l.Leave && (l.Resource == id || strings.HasPrefix(l.Resource, id+":") || parts[plainID(l.Resource)] != nil) {
			out = append(out, planned(l))
		}
	}
	return out
}

// nodes lists the nodes that there is something to say about, best score first.
func (x *explainer) nodes(id string) []string {
	scores := map[string]int{}
	var names []string
	note := func(node string, score int, known bool) {
		if node == "" || x.node != "" && node != x.node {
			return
		}
		if _, seen := scores[node]; !seen {
			names = append(names, node)
			scores[node] = -cib.Infinity
		}
		if known {
			scores[node] = score
		}
	}
	for _, s := range x.index().scores[id] {
		if !s.Promotion {
			note(s.Node, s.Amount, true)
		}
	}
	for _, s := range x.index().reasons[id] {
		note(s.Node, 0, false)
	}
	slices.SortStableFunc(names, func(a, b string) int {
		return cmp.Or(cmp.Compare(scores[b], scores[a]), cmp.Compare(a, b))
	})
	return names
}

// onNode tells the score of a resource on a node and what it is made of.
func (x *explainer) onNode(r *status.Resource, node string) ops.NodeScore {
	out := ops.NodeScore{Node: node, Reasons: []ops.ScoreReason{}}
	for _, s := range x.index().scores[r.ID] {
		if s.Node != node {
			continue
		}
		if s.Promotion {
			out.Promotion = cib.FormatScore(s.Amount)
		} else {
			out.Score = cib.FormatScore(s.Amount)
		}
	}
	out.Here = slices.ContainsFunc(r.Places, func(p status.Place) bool { return p.Node == node })
	for _, s := range x.index().reasons[r.ID] {
		if s.Node == node && !slices.Contains(out.Reasons, x.reasonOf(s)) {
			out.Reasons = append(out.Reasons, x.reasonOf(s))
		}
	}
	return out
}

// reasonOf is a contribution to a score.
func (x *explainer) reasonOf(s sched.Reason) ops.ScoreReason {
	out := ops.ScoreReason{Kind: s.Kind.String(), Source: s.Source, Text: s.Sentence()}
	if x.isFatalStart(s) {
		out.Source, out.Text = "start-failure-is-fatal", "its start has failed there (start-failure-is-fatal)"
	}
	if s.Amount != 0 {
		out.Amount = cib.FormatScore(s.Amount)
	}
	if s.Amount > 0 {
		out.Amount = "+" + out.Amount
	}
	return out
}

// headline says what a resource is doing.
func (x *explainer) headline(r *status.Resource, inClone bool) string {
	line := r.ID
	if r.Agent != "" {
		line += " (" + r.Agent + ")"
	} else if r.Kind != status.Primitive {
		line += " (" + string(r.Kind) + ")"
	}
	var at []string
	for _, p := range r.Places {
		if r.Kind == status.Primitive {
			at = append(at, strings.ToLower(string(p.Role))+" on "+p.Node)
		} else if r.Kind != status.Bundle || !x.isReplica(p.Node) {
			at = append(at, p.Node)
		}
	}
	switch {
	case len(at) > 0 && r.Kind != status.Primitive:
		line += " is active on " + all(at)
	case len(at) > 0:
		line += " is " + strings.Join(at, ", ")
	case r.Kind == status.Primitive:
		line += " is stopped"
	}
	for _, f := range []struct {
		on   bool
		word string
	}{{r.Failed, "failed"}, {r.Blocked, "blocked"}, {!r.Managed && r.Kind == status.Primitive, "unmanaged"}, {r.Disabled, "disabled"},
		{r.Orphan && !inClone, "no longer configured"}, {r.Orphan && inClone, "a surplus instance"}} {
		if f.on {
			line += ", " + f.word
		}
	}
	return line
}

// NodeState says in a few words how a node is.
func NodeState(n status.Node) string {
	var words []string
	switch {
	case n.Hidden:
		words = append(words, "hidden")
	case n.Unclean && n.Online:
		words = append(words, "unclean", "online")
	case n.Unclean:
		words = append(words, "unclean", "offline")
	case n.Pending:
		words = append(words, "pending")
	case n.Online:
		words = append(words, "online")
	default:
		words = append(words, "offline")
	}
	for _, s := range []struct {
		on   bool
		word string
	}{{n.Standby, "standby"}, {n.StandbyOnFail, "standby-on-fail"}, {n.Maintenance, "maintenance"}, {n.Shutdown, "leaving"}, {n.IsDC, "coordinator"}} {
		if s.on {
			words = append(words, s.word)
		}
	}
	return strings.Join(words, ",")
}
