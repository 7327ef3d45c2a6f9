package whatif

import (
	"slices"
	"strings"

	"mainstay/cib"
)

// nodeState asks whether the node is merely kept from running anything.
func (q *question) nodeState() []Change {
	var out []Change
	for _, c := range []struct{ name, text string }{
		{"standby", " is not in standby"}, {"maintenance", " is not in maintenance mode"},
	} {
		if q.holds(q.withoutAttribute(func(name string) bool { return name == c.name })) {
			out = append(out, Change{q.node, "node " + q.node + c.text})
		}
	}
	for _, n := range q.base.Status.Nodes {
		if n.Name == q.node && !n.Online && q.holds(q.online()) {
			out = append(out, Change{q.node, "node " + q.node + " is online"})
		}
	}
	return out
}

// withoutAttribute takes attributes of the node away, permanent and transient ones.
func (q *question) withoutAttribute(gone func(name string) bool) *cib.Elem {
	forget := func(x *cib.Elem) *cib.Elem {
		if x.Name() == "nvpair" && gone(x.Get("name")) {
			return nil
		}
		return x
	}
	return rewrite(q.in.CIB, func(e *cib.Elem) *cib.Elem {
		if (e.Name() != "node" && e.Name() != "node_state") || e.Get("uname") != q.node {
			return e
		}
		return below(e, forget)
	})
}

// online makes the node a member again, with nothing running on it.
func (q *question) online() *cib.Elem {
	status := q.in.CIB.Child("status")
	if status == nil {
		status = cib.New("status")
	}
	member := func(e *cib.Elem) *cib.Elem {
		return e.With("in_ccm", "true").With("crmd", "online").With("join", "member").With("expected", "member")
	}
	kids := slices.Clone(status.Kids())
	for i, e := range kids {
		if e.Name() == "node_state" && e.Get("uname") == q.node {
			kids[i] = member(e)
			return q.in.CIB.Put(status.WithKids(kids))
		}
	}
	for n := range q.in.CIB.Path("configuration", "nodes").Named("node") { // it was never seen
		if n.Get("uname") == q.node {
			kids = append(kids, member(cib.New("node_state", cib.Attr{Name: "id", Value: n.ID()}, cib.Attr{Name: "uname", Value: q.node})))
		}
	}
	return q.in.CIB.Put(status.WithKids(kids))
}

// failures asks whether forgetting what failed there would do.
func (q *question) failures() []Change {
	ids := family(q.base.Status.Resources, q.resource)
	of := func(name string) bool {
		rest, ok := strings.CutPrefix(name, "fail-count-")
		if !ok {
			rest, ok = strings.CutPrefix(name, "last-failure-")
		}
		rsc, _, _ := strings.Cut(rest, "#")
		return ok && (slices.Contains(ids, rsc) || slices.Contains(ids, base(rsc)))
	}
	in := q.in
	q.in.CIB = q.withoutAttribute(of)
	root := rewrite(q.in.CIB, func(e *cib.Elem) *cib.Elem {
		if e.Name() == "node_state" && e.Get("uname") != q.node || e.Name() == "configuration" {
			return e
		}
		if e.Name() == "lrm_rsc_op" && strings.Contains(e.ID(), "_last_failure_") && slices.Contains(ids, base(strings.SplitN(e.ID(), "_last_failure_", 2)[0])) {
			return nil
		}
		return e
	})
	q.in = in
	if q.holds(root) {
		return []Change{{q.resource, "its failures on " + q.node + " are cleaned up"}}
	}
	return nil
}

// role asks whether the resource is merely told to be stopped.
func (q *question) role() []Change {
	owner := named(q.in.CIB, q.resource)
	if owner != nil && q.holds(q.meta(owner, "target-role", "Started")) {
		return []Change{{q.resource, "target-role of " + q.resource + " is not Stopped"}}
	}
	return nil
}
