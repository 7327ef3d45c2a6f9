package insight

import (
	"slices"

	"mainstay/status"
)

// StrandedKind says what a resource loses through a change.
type StrandedKind int

// The kinds.
const (
	NoNode      StrandedKind = iota // it stops, and no node can run it
	NoPromotion                     // it keeps running, but no instance is promoted
	Deleted                         // it stops because it is no longer configured
	NoStandby                       // it stays promoted, but its commits wait for a synchronous standby
)

// Stranded is a resource that goes out of service.
type Stranded struct {
	Resource string // a primitive, or a clone or bundle as a whole
	Kind     StrandedKind
}

// FindStranded lists the resources that are in service in one state and not in a later one. It
// leaves out fence devices, and resources whose own target-role asks for the loss.
func FindStranded(before, after *status.Cluster) []Stranded {
	instances := map[string][]*status.Resource{}
	for _, r := range primitives(after.Resources) {
		instances[r.BaseID] = append(instances[r.BaseID], r)
	}
	byID := indexResources(after.Resources)
	var out []Stranded
	all, _ := services(before.Resources)
	for _, s := range all {
		if len(s.sites) == 0 || s.device {
			continue
		}
		var parts []*status.Resource
		for _, id := range s.parts {
			parts = append(parts, instances[id]...)
		}
		wants := func(role status.Role) bool {
			has := func(r *status.Resource) bool { return r != nil && !r.Orphan && r.TargetRole == role }
			return has(byID[s.id]) || slices.ContainsFunc(parts, has)
		}
		switch {
		case wants(status.Stopped):
		case slices.ContainsFunc(parts, func(r *status.Resource) bool { return len(r.Places) > 0 }):
			if s.promoted && !slices.ContainsFunc(parts, promoted) && !wants(status.Unpromoted) {
				out = append(out, Stranded{s.id, NoPromotion})
			}
		case byID[s.id] == nil || byID[s.id].Orphan:
			out = append(out, Stranded{s.id, Deleted})
		default:
			out = append(out, Stranded{s.id, NoNode})
		}
	}
	return out
}
