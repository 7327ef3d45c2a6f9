package whatif

import (
	"cmp"
	"slices"

	"mainstay/cib"
	"mainstay/sched"
	"mainstay/status"
)

// Obstacle is one thing that keeps a resource from running, or from a node, and what
// removes it.
type Obstacle struct {
	// About tells how the resource that was asked about depends on what the obstacle is
	// about, link by link; it is empty if that is the resource itself.
	About []string
	Text  string // what is in the way, who or what put it there, when
	// First is what to do outside of the cluster, or to make sure of; it ends so that the
	// command can follow after a colon.
	First   string
	Command string // what removes the obstacle then; "" if no command does
	// Harm says how much the cure takes away from what somebody configured: what costs
	// nothing is proposed first.
	Harm Harm
	// Object is what somebody changed for it to be so: a resource, a node, an option.
	Object string
	// Then is what the cluster does once the obstacle is gone, as was seen on a copy.
	Then string

	mild   bool // it is no veto: another node is merely liked better
	link   bool // it is a link in the chain to other obstacles, and likely to be right
	state  bool // it is the state of a node, which does not tell why the others will not do
	remove func(root *cib.Elem) *cib.Elem
}

// Cure is the deed and the command in one line.
func (o Obstacle) Cure() string {
	if o.First == "" || o.Command == "" {
		return o.First + o.Command
	}
	return o.First + ": " + o.Command
}

// Harm grades cures.
type Harm int

// The grades.
const (
	Repair   Harm = iota // it puts something right that broke or was left behind
	Wish                 // it takes back what an operator asked for
	Outside              // it is done outside of the cluster: a machine, a disk, an agent
	Override             // it gives up something that was configured on purpose
)

// Answer tells why a resource does not run, or not on a node.
type Answer struct {
	// Either lists obstacles each of which would do if it alone were removed.
	Either []Obstacle
	// All lists obstacles that must all be removed, if no single one would do.
	All []Obstacle
	// Then is what the cluster does when all of them are gone.
	Then string
}

// Ask is a question.
type Ask struct {
	Resource string
	Node     string // "" for any
	Promoted bool   // in the promoted role
	Stopped  bool   // not why it does not run, but why it still does
	Managed  bool   // not where it runs, but why the cluster does not manage it
	Free     bool   // not where it runs, but why the cluster cannot do with it what it wants
}

// Met tells whether a plan has what is asked for.
func (a Ask) Met(r *sched.Result) bool {
	if a.Stopped {
		return !(Ask{Resource: a.Resource}).Met(r)
	}
	parts := primitives(r.Status.Resources, a.Resource, false)
	about := func(id string) bool { return slices.Contains(parts, id) || slices.Contains(parts, base(id)) }
	if a.Managed {
		managed := true
		r.Status.Each(func(x *status.Resource) { managed = managed && (x.Managed || !about(x.ID)) })
		return managed
	}
	if a.Free {
		return !stuck(r, about)
	}
	told := false
	for _, l := range r.Summary {
		if l.Resource == "" || !about(l.Resource) {
			continue
		}
		told = true
		at, role := Target(l), l.ToRole
		if l.Leave && l.To == "" {
			role = l.FromRole
		}
		if !l.Blocked && at != "" && (a.Node == "" || at == a.Node) && (!a.Promoted || role == status.Promoted) {
			return true
		}
	}
	if told {
		return false
	}
	for _, p := range places(r.Status.Resources, a.Resource) { // the summary leaves out what is not managed
		if (a.Node == "" || p.Node == a.Node) && (!a.Promoted || p.Role == status.Promoted) {
			return true
		}
	}
	return false
}

// stuck tells whether something of a resource is blocked, or about to be done and cannot.
func stuck(r *sched.Result, about func(string) bool) bool {
	blocked := false
	r.Status.Each(func(x *status.Resource) { blocked = blocked || x.Blocked && about(x.ID) })
	return blocked || slices.ContainsFunc(r.Summary, func(l sched.SummaryLine) bool { return l.Blocked && about(l.Resource) })
}

// places are where a resource, or what is in it, is active and has not failed.
func places(list []*status.Resource, id string) []status.Place {
	var out []status.Place
	for _, r := range list {
		switch {
		case r.ID != id && r.BaseID != id:
			out = append(out, places(r.Children, id)...)
		case r.Kind == status.Primitive && !r.Failed:
			out = append(out, r.Places...)
		default:
			for _, k := range r.Children {
				out = append(out, places([]*status.Resource{k}, k.ID)...)
			}
		}
	}
	return out
}

// Why looks for what keeps a resource from what is asked. It removes obstacles on a copy and
// asks the scheduler each time: what it answers was seen to help. The answer is empty if
// nothing is in the way or nothing helps.
func Why(in sched.Input, ask Ask) Answer {
	in.Options.Reasons, in.Options.Scores = true, true
	q := &question{in: in, planner: new(sched.Planner), resource: ask.Resource, node: ask.Node, promoted: ask.Promoted}
	q.base = q.planner.Schedule(in)
	var others []string
	if !ask.Stopped && !ask.Managed { // these may stop what needs it, and rightly
		others = running(q.base)
	}
	q.goal = func(r *sched.Result) bool {
		now := running(r)
		return ask.Met(r) && !slices.ContainsFunc(others, func(id string) bool { return !slices.Contains(now, id) })
	}
	q.in.Options.Reasons, q.in.Options.Scores = false, false
	if q.reached(q.base) {
		return Answer{}
	}
	all := q.obstacles()
	slices.SortStableFunc(all, func(a, b Obstacle) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(len(a.About), len(b.About)))
	})
	var out Answer
	for _, o := range all {
		if q.holds(o.remove(q.in.CIB)) && !slices.ContainsFunc(out.Either, func(e Obstacle) bool { return e.Cure() == o.Cure() }) {
			o.Then = q.effect()
			out.Either = append(out.Either, o)
		}
	}
	if out.Either == nil {
		out.All, out.Then = q.together(all)
	}
	out.Either = mild(out.Either)
	return out
}

// rank orders obstacles: vetoes before likings, mild cures before harmful ones.
func rank(o Obstacle) int {
	if o.mild {
		return int(Override) + 1
	}
	return int(o.Harm)
}

// mild leaves out cures that override a configuration where a milder one helps. If all that
// remains is the state of nodes, what was left out becomes their chain: it tells why the
// resource depends on these nodes.
func mild(list []Obstacle) []Obstacle {
	if slices.ContainsFunc(list, func(o Obstacle) bool { return !o.link }) {
		list = slices.DeleteFunc(list, func(o Obstacle) bool { return o.link })
	}
	if len(list) == 0 || list[0].Harm == Override {
		return list
	}
	var kept []Obstacle
	var chain []string
	for _, o := range list {
		if o.Harm != Override {
			kept = append(kept, o)
			continue
		}
		for _, line := range append(slices.Clone(o.About), o.Text) {
			if !slices.Contains(chain, line) {
				chain = append(chain, line)
			}
		}
	}
	if !slices.ContainsFunc(kept, func(o Obstacle) bool { return !o.state }) {
		kept[0].About = chain
	}
	return kept
}

// together finds a smallest set of obstacles that must go together, and what comes of it: it
// removes all, then puts back each that does not matter, the most harmful first.
func (q *question) together(all []Obstacle) ([]Obstacle, string) {
	without := func(list []Obstacle) bool {
		root := q.in.CIB
		for _, o := range list {
			root = o.remove(root)
		}
		return q.holds(root)
	}
	if !without(all) {
		return nil, ""
	}
	need := slices.Clone(all)
	for i := len(need) - 1; i >= 0; i-- {
		if fewer := slices.Delete(slices.Clone(need), i, i+1); without(fewer) {
			need = fewer
		}
	}
	without(need)
	return need, q.effect()
}

// running lists what runs when a plan is carried out: a cure must stop nothing else.
func running(r *sched.Result) []string {
	var out []string
	for _, l := range r.Summary {
		if l.Resource != "" && !l.Blocked && Target(l) != "" {
			out = append(out, l.Resource)
		}
	}
	return out
}

// Node tells why a node takes no services: each of the obstacles, of which none may be there.
func Node(in sched.Input, name string) Answer {
	in.Options.Reasons, in.Options.Scores = true, true
	q := &question{in: in, planner: new(sched.Planner), node: name}
	q.base = q.planner.Schedule(in)
	q.goal = func(*sched.Result) bool { return true }
	q.in.Options.Reasons, q.in.Options.Scores = false, false
	var out Answer
	for _, o := range q.nodes(relation{}) {
		q.holds(o.remove(q.in.CIB))
		if q.last != nil {
			o.Then = q.effect()
		}
		out.Either = append(out.Either, o)
	}
	return out
}

// Without is the document without a constraint.
func Without(root *cib.Elem, constraint string) *cib.Elem { return dropped(root, constraint) }
