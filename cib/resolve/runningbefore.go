package resolve

import (
	"cmp"
	"slices"

	"mainstay/cib"
)

// RunningBefore returns a function that lists the primitives that are certain to run on a node
// whenever the cluster starts a given primitive there. They are both ordered before it and placed
// with it, directly or through others.
func (c *Config) RunningBefore() func(id string) []string {
	var x *relations
	known := map[string][]string{}
	return func(id string) []string {
		out, ok := known[id]
		if r := c.Resource(id); !ok && r != nil {
			if x == nil {
				x = c.relations()
			}
			out = x.listRunningBefore(r)
			known[id] = out
		}
		return out
	}
}

func (x *relations) listRunningBefore(r *Resource) (ids []string) {
	isOrder := func(rel *relation) bool { return rel.ordered }
	isColocation := func(rel *relation) bool { return rel.score >= cib.Infinity }
	companions := x.follow(r, isColocation)
	// Two resources share a node if both follow one that runs on a single node.
	isAnchor := func(a *Resource) bool { return !a.HasInstances() && slices.Contains(companions, a) }
	for _, first := range x.follow(r, isOrder)[1:] {
		if slices.Contains(companions, first) || slices.ContainsFunc(x.follow(first, isColocation), isAnchor) {
			ids = append(ids, first.ID)
		}
	}
	return ids
}

// follow returns r, and all that it depends on through unconditional relations of one kind.
func (x *relations) follow(r *Resource, isKind func(*relation) bool) []*Resource {
	list, seen := []*Resource{r}, map[*Resource]bool{r: true}
	for i := 0; i < len(list); i++ {
		for _, rel := range x.of[list[i]] {
			if rel.conditional || !isKind(rel) || !slices.Contains(rel.then, list[i]) {
				continue
			}
			for _, first := range rel.first {
				if !seen[first] {
					seen[first], list = true, append(list, first)
				}
			}
		}
	}
	return list
}

// HasInstances reports whether a resource is a clone or a bundle, or part of one. It is false for nil.
func (r *Resource) HasInstances() bool {
	for ; r != nil; r = r.Parent {
		if slices.Contains([]string{"clone", "master", "bundle"}, r.own.Name()) {
			return true
		}
	}
	return false
}

// isConditional reports whether a constraint lets its dependent resource start without all the
// others, or on another node. One such set counts for the whole constraint.
func isConditional(e *cib.Elem) bool {
	if all, err := cib.ParseBool(e.Get("require-all")); err == nil && !all || cmp.Or(e.Get("node-attribute"), "#uname") != "#uname" {
		return true
	}
	return cmp.Or(e.Get("role"), e.Get("rsc-role"), "Started") != "Started" ||
		cmp.Or(e.Get("action"), e.Get("then-action"), e.Get("first-action"), "start") != "start" ||
		e.Get("first-action") == "stop" || e.Get("first-action") == "demote" ||
		slices.ContainsFunc(e.Kids(), isConditional)
}
