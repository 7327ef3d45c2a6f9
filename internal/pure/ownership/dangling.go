package ownership

import (
	"cmp"
	"slices"

	"mainstay/cib"
)

// WithoutDangling removes from after the references to resources that only before has. It also
// returns the IDs of the tags and constraints that this changes or deletes.
func WithoutDangling(before, after *cib.Elem) (_ *cib.Elem, changed []string) {
	gone := map[string]bool{}
	for _, root := range []*cib.Elem{before, after} {
		root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
			if isResource(e) {
				gone[e.ID()] = root != after
			}
			return true
		})
	}
	for _, name := range []string{"tags", "constraints"} { // a constraint can refer to a tag
		section := after.Path("configuration", name)
		pruned := mapChildren(section, func(e *cib.Elem) *cib.Elem {
			rest := withoutReferences(e, gone)
			if rest != e {
				changed, gone[e.ID()] = append(changed, e.ID()), rest == nil
			}
			return rest
		})
		if pruned != section {
			after = after.Put(after.Child("configuration").Put(pruned))
		}
	}
	return after, changed
}

// withoutReferences returns nil if an element means nothing without the objects that are gone.
func withoutReferences(e *cib.Elem, gone map[string]bool) *cib.Elem {
	isGone := func(name string) bool { return gone[e.Get(name)] }
	if slices.ContainsFunc([]string{"id", "rsc", "with-rsc", "first", "then"}, isGone) {
		return nil
	}
	rest := mapChildren(e, func(k *cib.Elem) *cib.Elem { return withoutReferences(k, gone) })
	if rest != e && cmp.Or(rest.Child("resource_set"), rest.Child("resource_ref"), rest.Child("obj_ref")) == nil {
		return nil
	}
	return rest
}
