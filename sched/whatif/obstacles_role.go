package whatif

import (
	"fmt"
	"slices"
	"strconv"

	"mainstay/cib"
	"mainstay/drbd"
	"mainstay/status"
)

// promotion is what the agents say of who may be promoted.
func (q *question) promotion(of relation) []Obstacle {
	id := of.id
	if e := named(q.in.CIB, id); e == nil || e.Name() != "primitive" || !of.lead {
		return nil
	}
	name := "master-" + id
	scores, best := map[string]int{}, ""
	for _, n := range q.base.Status.Nodes {
		for _, a := range n.Attributes {
			if v, err := cib.ParseScore(a.Value); a.Name == name && err == nil && v > 0 {
				scores[n.Name] = v
				if best == "" || v > scores[best] {
					best = n.Name
				}
			}
		}
	}
	if q.node == "" && best != "" {
		return nil
	}
	favour := func(root *cib.Elem) *cib.Elem { return withAttribute(root, q.node, name, "1000000") }
	why, cure := drbd.Of(q.in.CIB, named(q.in.CIB, id)).Hindrance(q.node)
	switch {
	case why != "":
		return []Obstacle{{Text: why, First: cure, Harm: Outside, remove: favour}}
	case q.node == "", scores[q.node] == 0:
		where := "any node"
		if q.node != "" {
			where = q.node
		}
		return []Obstacle{{Text: fmt.Sprintf("the agent of %s has not said that it may be promoted on %s (no attribute %s)", id, where, name),
			First: "look at the agent's messages there: it gives a promotion score once its data are good", Harm: Outside, remove: favour}}
	}
	at := q.promotedOn(id)
	if at == "" || at == q.node {
		return nil
	}
	return []Obstacle{{Text: fmt.Sprintf("%s is promoted on %s, whose promotion score is %d; that of %s is %d (%s)", id, at, scores[at], q.node, scores[q.node], name),
		Command: "mainstay resource move " + q.resource + " " + q.node + " --promoted", Harm: Wish, remove: favour}}
}

// promotedOn is a node where a resource is promoted.
func (q *question) promotedOn(id string) string {
	at := q.base.Status.Active(id, status.Promoted)
	if len(at) == 0 {
		return ""
	}
	return at[0]
}

// withAttribute sets a transient attribute of a node, or of all.
func withAttribute(root *cib.Elem, node, name, value string) *cib.Elem {
	return rewrite(root, func(e *cib.Elem) *cib.Elem {
		if e.Name() != "node_state" || node != "" && e.Get("uname") != node {
			return e
		}
		e = below(e, func(x *cib.Elem) *cib.Elem {
			if x.Name() == "nvpair" && x.Get("name") == name {
				return nil
			}
			return x
		})
		id := "why-" + e.ID() + "-" + name
		all := e.Child("transient_attributes")
		if all == nil {
			all = cib.New("transient_attributes", cib.Attr{Name: "id", Value: e.ID()})
		}
		return e.Put(all.Append(cib.New("instance_attributes", cib.Attr{Name: "id", Value: id}).Append(
			cib.New("nvpair", cib.Attr{Name: "id", Value: id + "-value"}, cib.Attr{Name: "name", Value: name}, cib.Attr{Name: "value", Value: value}))))
	})
}

// copies are limits on how many instances there are, and how many promoted ones.
func (q *question) copies(of relation) []Obstacle {
	id := of.id
	e := named(q.in.CIB, id)
	if e == nil || e.Name() != "clone" && e.Name() != "master" {
		return nil
	}
	var out []Obstacle
	for _, l := range []struct{ name, text string }{
		{"clone-max", "%s may have %d instances (clone-max)"}, {"promoted-max", "%s may have %d promoted instances (promoted-max)"},
	} {
		value := metaOf(q.in.CIB, e, l.name)
		if value == "" && l.name == "promoted-max" {
			value = "1"
		}
		limit, err := strconv.Atoi(value)
		at := q.base.Status.Active(id, map[bool]status.Role{true: status.Promoted}[l.name == "promoted-max"])
		if err != nil || (l.name == "promoted-max") != of.lead || len(at) < limit || slices.Contains(at, q.node) {
			continue
		}
		o := Obstacle{Text: fmt.Sprintf(l.text, id, limit), Harm: Override, Command: fmt.Sprintf("mainstay crm resource meta %s set %s %d", id, l.name, limit+1),
			First: "if it should have more", remove: func(root *cib.Elem) *cib.Elem { return withMeta(root, id, l.name, strconv.Itoa(limit+1)) }}
		if len(at) > 0 {
			o.Text += ", and has them on " + list(at)
		}
		out = append(out, o)
	}
	return out
}
