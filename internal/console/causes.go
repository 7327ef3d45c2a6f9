package console

import (
	"slices"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/ops"
)

// markCauses sets Cause on each resource that is down without a failure of its own while one of
// its prerequisites does not run. The cause is the start of that chain.
func markCauses(o *ops.Overview, root *cib.Elem) {
	if !slices.ContainsFunc(o.Resources, func(r ops.ResourceShown) bool { return r.Level == ops.LevelDown }) {
		return
	}
	unitOf := map[string]*ops.ResourceShown{}
	units := listUnits(o.Resources, nil, unitOf)
	failed := map[*ops.ResourceShown]bool{}
	for _, f := range o.Failures {
		// A failure from which the resource recovered does not explain why it is down now.
		if unit := unitOf[f.Resource]; unit != nil && (f.Banned || unit.Failed || unit.Blocked) {
			failed[unit] = true
		}
	}
	prerequisites := resolve.AsWritten(root).Prerequisites()
	origins := map[*ops.ResourceShown]*ops.ResourceShown{}
	var origin func(r *ops.ResourceShown) *ops.ResourceShown
	origin = func(r *ops.ResourceShown) *ops.ResourceShown {
		if origins[r] != nil {
			return origins[r]
		}
		origins[r] = r // also ends a cycle
		if r.Level != ops.LevelDown || failed[r] {
			return r
		}
		for _, p := range prerequisites(r.Configured) {
			if first := unitOf[p.ID]; first != nil && first != r && isUnavailable(first, o.Nodes) {
				origins[r] = origin(first)
				break
			}
		}
		return origins[r]
	}
	for _, r := range units {
		if cause := origin(r); cause != r && origin(cause) == cause {
			r.Cause = cause.ID
		}
	}
}

// listUnits returns what the page lists as one problem: each member of a group, and a clone or
// bundle as a whole. It also records the unit of every resource.
func listUnits(list []ops.ResourceShown, outer *ops.ResourceShown, unitOf map[string]*ops.ResourceShown) (units []*ops.ResourceShown) {
	for i := range list {
		unit := outer
		if unit == nil && list[i].Kind != "group" {
			unit = &list[i]
			units = append(units, unit)
		}
		unitOf[list[i].Configured] = unit
		units = append(units, listUnits(list[i].Members, unit, unitOf)...)
	}
	return units
}

// isUnavailable reports whether a resource is down, stopped, or active only on unclean nodes.
func isUnavailable(r *ops.ResourceShown, nodes []ops.NodeShown) bool {
	return r.Level == ops.LevelDown || !slices.ContainsFunc(r.Places, func(p ops.PlaceShown) bool {
		return !slices.ContainsFunc(nodes, func(n ops.NodeShown) bool { return n.Name == p.Node && n.Unclean })
	})
}
