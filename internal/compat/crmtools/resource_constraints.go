package crmtools

import (
	"cmp"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/intent"
)

// colocation is one wish that a resource be with another.
type colocation struct {
	id, rsc, with string
	score         int
	rscRole       string
	withRole      string
}

// colocations lists the plain colocations in document order, those in sets among them.
func colocations(root *cib.Elem) []colocation {
	var out []colocation
	for c := range root.Path("configuration", "constraints").Named("rsc_colocation") {
		score, err := cib.ParseScore(c.Get("score"))
		if err != nil {
			continue
		}
		if c.Get("rsc") != "" {
			rsc, with := concerned(root, c.Get("rsc")), concerned(root, c.Get("with-rsc"))
			if rsc != "" && with != "" {
				out = append(out, colocation{c.ID(), rsc, with, score, toldRole(c.Get("rsc-role")), toldRole(c.Get("with-rsc-role"))})
			}
			continue
		}
		var before []string // of the set before, those that the next one's are put to
		for set := range c.Named("resource_set") {
			var ids []string
			for ref := range set.Named("resource_ref") {
				if id := concerned(root, ref.ID()); id != "" {
					ids = append(ids, id)
				}
			}
			if set.Get("sequential") == "false" || len(ids) == 0 {
				out = append(out, pairs(c.ID(), score, before, ids)...)
				before = ids
				continue
			}
			out = append(out, pairs(c.ID(), score, before, ids[len(ids)-1:])...)
			for i := 1; i < len(ids); i++ {
				out = append(out, colocation{id: set.ID(), rsc: ids[i], with: ids[i-1], score: score})
			}
			before = ids[:1]
		}
	}
	return out
}

// toldRole is the present name of a colocation's role; Started goes without saying.
func toldRole(name string) string {
	if name == "Started" {
		return ""
	}
	return cib.ModernRole(name)
}

// pairs puts each of some resources to each of others.
func pairs(id string, score int, rscs, with []string) []colocation {
	var out []colocation
	for _, r := range rscs {
		for _, w := range with {
			out = append(out, colocation{id: id, rsc: r, with: w, score: score})
		}
	}
	return out
}

// concerned is the resource that a constraint about a name is about. A service inside of a clone
// stands for the clone, and one in a bundle for what the bundle makes of it, once a node has a history
// of it; before, as at the peer, the constraint is about nothing.
func concerned(root *cib.Elem, name string) string {
	outer := enclosed(root, name)
	if outer == "" {
		return name
	}
	known := false
	for state := range root.Child("status").Named("node_state") {
		known = known || state.Path("lrm", "lrm_resources").ChildID("lrm_resource", name) != nil
	}
	switch p := intent.Resource(root, name); {
	case !known:
		return ""
	case intent.Outermost(p).Elem.Name() == "bundle":
		return outer + "-clone"
	}
	return outer
}

// constraints is --constraints and --stack.
func (o *resourceOptions) constraints(w *world, p *cib.Place) {
	id := p.Elem.ID()
	if outer := intent.Outermost(p).Elem; !o.force && outer.Name() == "bundle" && outer.ID() != id {
		id = outer.ID() + "-clone"
	} else if !o.force {
		id = outer.ID()
	}
	t := &stack{o: o, w: w, deep: o.command == "stack" || o.recursive, doc: cib.New("constraints")}
	t.locations(id, 0)
	t.related(id, 0, true)
	t.seen = nil
	t.related(id, 0, false)
	o.add(t.doc)
}

// stack prints who is placed with whom.
type stack struct {
	o    *resourceOptions
	w    *world
	deep bool
	seen []string // whose colocations were told
	doc  *cib.Elem
}

// pad is the indentation of a depth.
func pad(depth int) string { return strings.Repeat("  ", depth) }

// bullet begins a line below another.
func bullet(depth int) string {
	if depth == 0 {
		return ""
	}
	return pad(depth) + "* "
}

// locations lists where a resource likes to be, the last constraint first as the peer does.
func (t *stack) locations(id string, depth int) {
	var list []*cib.Elem
	for _, l := range t.w.config().Resource(id).Locations() {
		if concerned(t.w.root, l.Reference) == "" {
			continue
		}
		for _, n := range t.w.c.Nodes {
			if score, ok := l.Score(t.w.nodeAttributes(n)); ok {
				list = append(list, element("rsc_location", "node", n.Name, "rsc", id, "id", cmp.Or(l.Rule, l.Constraint).ID(), "score", cib.FormatScore(score)))
			}
		}
	}
	if len(list) == 0 {
		return
	}
	slices.Reverse(list)
	t.o.printf("%sLocations:\n", bullet(depth))
	for _, e := range list {
		t.o.printf("%s* Node %s (score=%s, id=%s, rsc=%s)\n", pad(depth+1), e.Get("node"), e.Get("score"), e.ID(), id)
		t.doc = t.doc.Append(e)
	}
}

// related lists the resources that are placed with one, or those that it is placed with, by
// score, and where they like to be. A resource told already is named as a loop.
func (t *stack) related(id string, depth int, dependents bool) {
	t.seen = append(t.seen, id)
	var list []colocation
	for _, c := range colocations(t.w.root) {
		if dependents && c.with == id || !dependents && c.rsc == id {
			list = append(list, c)
		}
	}
	slices.SortStableFunc(list, func(a, b colocation) int { return b.score - a.score })
	for i, c := range list {
		other, title, role := c.with, "Resources "+id+" is colocated with", "with"
		if dependents {
			other, title, role = c.rsc, "Resources colocated with "+id, "needs"
		}
		if i == 0 {
			t.o.printf("%s%s:\n", bullet(depth), title)
		}
		t.doc = t.doc.Append(c.elem())
		if slices.Contains(t.seen, other) {
			t.o.printf("%s* %s (id=%s - loop)\n", pad(depth+1), other, c.id)
			continue
		}
		if c.withRole != "" {
			role = ", " + role + " role=" + c.withRole
		} else {
			role = ""
		}
		t.o.printf("%s* %s (score=%s%s, id=%s)\n", pad(depth+1), other, cib.FormatScore(c.score), role, c.id)
		t.locations(other, depth+2)
		if t.deep {
			t.related(other, depth+2, dependents)
		}
	}
}

// elem is a colocation in an answer.
func (c colocation) elem() *cib.Elem {
	e := element("rsc_colocation", "id", c.id, "rsc", c.rsc, "with-rsc", c.with, "score", cib.FormatScore(c.score))
	if c.rscRole != "" {
		e = e.With("rsc-role", c.rscRole)
	}
	if c.withRole != "" {
		e = e.With("with-rsc-role", c.withRole)
	}
	return e
}
