package whatif

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/sched"
	"mainstay/sched/report"
	"mainstay/status"
)

// capacity is what nodes have to offer, where the placement heeds it.
func (q *question) capacity(of relation) []Obstacle {
	id := of.id
	e := named(q.in.CIB, id)
	if e == nil || option.PlacementStrategy.Get(q.config().Options()) == "default" {
		return nil
	}
	var out []Obstacle
	for nv := range q.utilization(e).Named("nvpair") {
		need, err := strconv.Atoi(nv.Get("value"))
		if err != nil {
			continue
		}
		var free []string
		best, most := "", 0
		for n := range q.in.CIB.Path("configuration", "nodes").Named("node") {
			has, used, by := q.room(n, nv.Get("name"))
			if (q.node == "" || n.Get("uname") == q.node) && has-used < need {
				free = append(free, fmt.Sprintf("%s has %d of %d free%s", n.Get("uname"), has-used, has, by))
				if best == "" || has-used > most-need {
					best, most = n.Get("uname"), used+need
				}
			}
		}
		if free != nil {
			out = append(out, Obstacle{Text: fmt.Sprintf("%s needs %d %s: %s", id, need, nv.Get("name"), strings.Join(free, ", ")),
				First:   "stop a less important resource, or give this one a higher priority; if the node actually has more capacity",
				Command: fmt.Sprintf("mainstay crm node utilization %s set %s %d", best, nv.Get("name"), most), Harm: Outside,
				remove: func(root *cib.Elem) *cib.Elem { return roomier(root, best, nv.Get("name"), most) }})
		}
	}
	return out
}

// utilization is what a node offers, or what a resource or else its template needs.
func (q *question) utilization(e *cib.Elem) *cib.Elem {
	return cmp.Or(e.Child("utilization"), q.in.CIB.Path("configuration", "resources").ChildID("template", e.Get("template")).Child("utilization"))
}

// roomier gives a node more of something.
func roomier(root *cib.Elem, node, name string, much int) *cib.Elem {
	return rewrite(root, func(e *cib.Elem) *cib.Elem {
		if e.Name() != "node" || e.Get("uname") != node {
			return e
		}
		return below(e, func(x *cib.Elem) *cib.Elem {
			if x.Name() == "nvpair" && x.Get("name") == name {
				return x.With("value", strconv.Itoa(much))
			}
			return x
		})
	})
}

// room is how much of something a node has, and how much of it is used, and by what.
func (q *question) room(node *cib.Elem, name string) (has, used int, by string) {
	var users []string
	value := func(e *cib.Elem) int {
		for nv := range q.utilization(e).Named("nvpair") {
			if nv.Get("name") == name {
				n, _ := strconv.Atoi(nv.Get("value")) // what is no number counts as none, as for the scheduler
				return n
			}
		}
		return 0
	}
	var walk func([]*status.Resource)
	walk = func(all []*status.Resource) {
		for _, r := range all {
			for _, p := range r.Places {
				if e := named(q.in.CIB, base(r.BaseID)); p.Node == node.Get("uname") && r.Kind == status.Primitive && e != nil && value(e) > 0 {
					used += value(e)
					users = append(users, e.ID())
				}
			}
			walk(r.Children)
		}
	}
	walk(q.base.Status.Resources)
	if len(users) > 3 {
		users = append(users[:2], fmt.Sprintf("%d more", len(users)-2))
	}
	if users != nil {
		by = " after placing " + list(users)
	}
	return value(node), used, by
}

// relations are constraints between resources: what is in the way of the resource can go
// elsewhere, and what they ask for can be given up.
func (q *question) relations(of relation) []Obstacle {
	id := of.id
	var out []Obstacle
	for _, c := range q.in.CIB.Path("configuration", "constraints").Kids() {
		if score, err := cib.ParseScore(c.Get("score")); c.Name() == "rsc_colocation" && err == nil && score < 0 && slices.Contains(Resources(c), id) {
			for _, other := range without(Resources(c), id) {
				out = append(out, q.rival(c, id, other, score)...)
			}
		}
		for _, l := range constraintNeeds(c, id) {
			out = append(out, Obstacle{Text: l.about[0], First: "if " + id + " does not need " + l.id, Command: "mainstay crm configure delete " + c.ID(), Harm: Override,
				link: true, remove: func(root *cib.Elem) *cib.Elem { return dropped(root, c.ID()) }})
		}
	}
	return out
}

// rival is what is to be apart from a resource, and runs where that could.
func (q *question) rival(c *cib.Elem, id, other string, score int) []Obstacle {
	at := Place(q.base, other)
	if len(at) == 0 || q.node != "" && !slices.Contains(at, q.node) {
		return nil
	}
	text := fmt.Sprintf("%s must not run on the same node as %s, which is running on %s [%s]", id, other, list(at), c.ID())
	if score > -cib.Infinity {
		text = fmt.Sprintf("%s avoids %s (score %d), which is running on %s [%s]", id, other, score, list(at), c.ID())
	}
	return []Obstacle{
		{Text: text, Command: "mainstay resource move " + other, Harm: Wish, remove: func(root *cib.Elem) *cib.Elem { return biased(root, other, at[0], "-INFINITY") }},
		{Text: text, First: "if both can run on the same node", Command: "mainstay crm configure delete " + c.ID(), Harm: Override,
			remove: func(root *cib.Elem) *cib.Elem { return dropped(root, c.ID()) }},
	}
}

// biased gives a resource a score on a node.
func biased(root *cib.Elem, id, node, score string, more ...cib.Attr) *cib.Elem {
	c := cib.New("rsc_location", append([]cib.Attr{{Name: "id", Value: "why-" + id + "-" + node}, {Name: "rsc", Value: id},
		{Name: "node", Value: node}, {Name: "score", Value: score}}, more...)...)
	return rewrite(root, func(e *cib.Elem) *cib.Elem {
		if e.Name() == "constraints" {
			return e.Append(c)
		}
		return e
	})
}

// elsewhere is what merely prefers another node, with what it is preferred for.
func (q *question) elsewhere(of relation) []Obstacle {
	id := of.id
	at := Place(q.base, id)
	if q.node == "" || q.promoted || len(at) == 0 || slices.Contains(at, q.node) || len(at) > 1 {
		return nil
	}
	held := q.heldBy(id, at[0])
	if g := q.whole(id); g != nil && g.ID() != id && slices.Equal(Place(q.base, g.ID()), at) && held != "cli-prefer-"+id {
		return nil // the cure of its group moves it
	}
	o := Obstacle{Text: q.compared(id, at[0]),
		Command: "mainstay resource move " + id + " " + q.node, Harm: Wish, mild: true,
		remove: func(root *cib.Elem) *cib.Elem { return biased(root, id, q.node, "INFINITY") }}
	if held != "" {
		o.Text = fmt.Sprintf("a constraint left by \"resource move\" keeps %s on %s [%s]", id, at[0], held)
		o.mild = false
		o.Command, o.remove = "mainstay resource clear "+id, func(root *cib.Elem) *cib.Elem { return cleared(root, id) }
	}
	return []Obstacle{o}
}

// compared tells what speaks for the node that a resource is on, and for the other one.
func (q *question) compared(id, at string) string {
	here, there := q.preference(id, at), q.preference(id, q.node)
	for _, f := range q.behind()[id] {
		if pull := q.preference(f.id, at); here == "" && pull != "" && f.about != nil {
			here = pull + " of " + f.id + ", which is colocated with " + id + ","
		}
	}
	for _, r := range q.base.Reasons {
		if r.Kind == report.CauseClosed && base(r.Resource) == id && r.Node == q.node {
			return fmt.Sprintf("no location constraint allows %s on %s, and this is an opt-in cluster (symmetric-cluster=false)", id, q.node)
		}
	}
	switch {
	case here == "" && there == "":
		return fmt.Sprintf("both nodes have the same score for %s, and it is already on %s", id, at)
	case there == "":
		return fmt.Sprintf("%s is preferred because of %s, and nothing favors %s", at, strings.TrimSuffix(here, ","), q.node)
	case here == "":
		return fmt.Sprintf("%s for %s does not outweigh the negative scores on that node", there, q.node)
	}
	return fmt.Sprintf("%s for %s outweighs %s for %s", here, at, there, q.node)
}

// heldBy is the constraint that a move left behind and that holds a resource on a node.
func (q *question) heldBy(id, node string) string {
	for _, r := range q.base.Reasons {
		if base(r.Resource) == id && r.Node == node && strings.HasPrefix(r.Source, "cli-prefer-") {
			return r.Source
		}
	}
	return ""
}

// preference tells what speaks for a node; for a group, also what its members bring along.
func (q *question) preference(id, node string) string {
	var members, sources []string
	if e := named(q.in.CIB, id); e != nil && e.Name() == "group" {
		members = primitives(q.base.Status.Resources, id, false)
	}
	amounts := map[string]int{}
	for _, r := range q.base.Reasons {
		ours := base(r.Resource) == id || slices.Contains(members, r.Resource) && !slices.Contains(members, r.With)
		if !ours || r.Node != node || r.Amount <= 0 {
			continue
		}
		source := cmp.Or(sourceOf(r), r.Kind.String())
		if amounts[source] == 0 {
			sources = append(sources, source)
		} else if r.Kind != report.CauseStickiness {
			continue // a group hands its constraints down
		}
		amounts[source] += r.Amount
	}
	for i, source := range sources {
		sources[i] += " " + cib.FormatScore(min(amounts[source], cib.Infinity))
	}
	return strings.Join(sources, " and ")
}

func sourceOf(r sched.Reason) string {
	if r.Kind == report.CauseStickiness {
		return ""
	}
	return r.Source
}
