package state

import (
	"mainstay/internal/pure/evidence"
	"mainstay/sched/model"
)

// applyLastKnown sets the role of a resource whose history was cleaned up, and asks for its probe.
//
// A resource that was not healthy counts as active only where no probe can tell. Elsewhere its state
// is unknown, so that it is neither shown as started nor has its dependents started.
func applyLastKnown(r *model.Resource, n *model.Node, state evidence.State) {
	canProbe := n.Online && !n.Unclean && !r.Removed
	if canProbe {
		if n.Unverified == nil {
			n.Unverified = map[string]model.LastKnown{}
		}
		n.Unverified[r.Name] = model.LastKnown{Resource: r, Promoted: state == evidence.Promoted}
	}
	switch {
	case state == evidence.Possible && canProbe:
		r.Role = model.RoleUnknown
	case state == evidence.Possible && isAssumedStopped(r, n):
		r.Role = model.RoleStopped
	case state == evidence.Promoted:
		r.Role = model.RolePromoted
	default:
		stillActive(r)
	}
}
