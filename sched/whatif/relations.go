package whatif

import (
	"slices"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/sched/report"
	"mainstay/status"
)

// relation is a resource that the one in question needs, and how it comes to that.
type relation struct {
	id    string
	about []string // link by link
	whole bool     // it is what another one is a part of: its other parts do not matter
	lead  bool     // it is needed in the promoted role
}

// needs lists the resource, what it is part of, and everything that it cannot do without:
// by group, colocation or order.
func (q *question) needs() []relation {
	out, seen := []relation{{id: base(q.resource), lead: q.promoted}}, []string{base(q.resource)}
	for _, h := range q.hosts() {
		if h.id != q.resource {
			out, seen = append(out, h), append(seen, h.id)
		}
	}
	for i := 0; i < len(out); i++ {
		for _, l := range q.links(out[i]) {
			if !slices.Contains(seen, l.id) {
				seen = append(seen, l.id)
				about := out[i].about
				if l.about != nil {
					about = append(slices.Clone(about), l.about...)
				}
				part := l.about == nil // a part is needed in the same role
				out = append(out, relation{l.id, about, l.whole, l.lead || part && out[i].lead})
			}
		}
	}
	return out
}

// hosts lists the connections and containers of nodes that are no members and are not there:
// if they ran, the resource could.
func (q *question) hosts() []relation {
	var out []relation
	for _, n := range q.base.Status.Nodes {
		switch {
		case n.Online || n.Kind == status.Member || q.node != "" && n.Name != q.node:
		case n.Container != "":
			out = append(out, relation{id: n.Container, about: []string{n.Name + " is a guest node provided by " + n.Container}})
		default:
			out = append(out, relation{id: n.Name, about: []string{n.Name + " is a remote node that is not connected"}})
		}
	}
	return out
}

// links lists what one resource needs directly.
func (q *question) links(of relation) []relation {
	var out []relation
	id := of.id
	add := func(to, how string, lead bool) {
		if to != "" && to != id {
			r := relation{id: to, lead: lead}
			if how != "" {
				r.about = []string{how}
			}
			out = append(out, r)
		}
	}
	q.in.CIB.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		for i, k := range e.Kids() {
			if k.ID() != id || k.Name() != "primitive" && k.Name() != "group" {
				continue
			}
			if e.ID() != "" { // not the section itself
				out = append(out, relation{id: e.ID(), whole: true})
			}
			if e.Name() == "group" && i > 0 && e.Kids()[i-1].Name() == "primitive" {
				add(e.Kids()[i-1].ID(), id+" starts after "+e.Kids()[i-1].ID()+" in group "+e.ID(), false)
			}
		}
		return true
	})
	if e := named(q.in.CIB, id); e != nil && !of.whole {
		for _, k := range e.Kids() {
			if k.Name() == "primitive" || k.Name() == "group" {
				add(k.ID(), "", false)
			}
		}
	}
	for _, c := range q.in.CIB.Path("configuration", "constraints").Kids() {
		for _, l := range constraintNeeds(c, id) {
			add(l.id, l.about[0], l.lead)
		}
	}
	return append(out, q.waits(id, out)...)
}

// waits lists what a resource waits for by the scheduler's own account and was not found in
// the constraints: they may name templates and tags, or hold what stops in the other order.
func (q *question) waits(id string, known []relation) []relation {
	var out []relation
	for _, r := range q.base.Reasons {
		with := base(r.With)
		if base(r.Resource) != id || r.Amount > -cib.Infinity || with == "" || with == id || r.Kind != report.CauseOrder && r.Kind != report.CauseTogether {
			continue
		}
		if there := func(x relation) bool { return x.id == with }; slices.ContainsFunc(known, there) || slices.ContainsFunc(out, there) {
			continue
		}
		how := id + " is waiting for " + with
		if r.Kind == report.CauseTogether {
			how = id + " must be colocated with " + with
		}
		out = append(out, relation{id: with, about: []string{how}})
	}
	return out
}

// constraintNeeds lists what a resource needs by one constraint.
func constraintNeeds(c *cib.Elem, id string) []relation {
	switch c.Name() {
	case "rsc_colocation":
		if score, err := cib.ParseScore(c.Get("score")); err == nil && score < cib.Infinity {
			return nil
		}
		if c.Get("rsc") == id {
			how := id + " must be colocated with " + c.Get("with-rsc")
			if role := c.Get("with-rsc-role"); role != "" {
				how += " in role " + role
			}
			return []relation{{id: c.Get("with-rsc"), about: []string{how + " [" + c.ID() + "]"}, lead: leads(c.Get("with-rsc-role"))}}
		}
		return setNeeds(c, id, " must be colocated with ")
	case "rsc_order":
		if kind := c.Get("kind"); kind != "" && kind != "Mandatory" {
			return nil
		}
		if c.Get("then") == id {
			lead := c.Get("first-action") == "promote"
			how := " starts after " + c.Get("first")
			if lead {
				how += " is promoted"
			}
			return []relation{{id: c.Get("first"), about: []string{id + how + " [" + c.ID() + "]"}, lead: lead}}
		}
		return setNeeds(c, id, " starts after ")
	}
	return nil
}

// leads tells whether a role is the promoted one.
func leads(role string) bool { return option.ParseRole(role) == option.Promoted }

// setNeeds lists what comes before a resource in the sets of a constraint.
func setNeeds(c *cib.Elem, id, how string) []relation {
	var out []relation
	for set := range c.Named("resource_set") {
		for ref := range set.Named("resource_ref") {
			if ref.ID() == id {
				return out
			}
			out = append(out, relation{id: ref.ID(), about: []string{id + how + ref.ID() + " [" + c.ID() + "]"}})
		}
	}
	return nil
}

// Resources lists the resources that a constraint is about.
func Resources(c *cib.Elem) []string {
	var out []string
	for _, name := range []string{"rsc", "with-rsc", "first", "then"} {
		if v := c.Get(name); v != "" {
			out = append(out, v)
		}
	}
	c.Walk(func(e *cib.Elem) bool {
		if e.Name() == "resource_ref" {
			out = append(out, e.ID())
		}
		return true
	})
	return out
}
