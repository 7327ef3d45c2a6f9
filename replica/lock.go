package replica

import (
	"mainstay/cib"
	"mainstay/internal/pure/evidence"
)

// LockAttribute of an <lrm_resource> says since when the resource is locked to the node that shut
// down. The lock outlives the node's operation history, which the node replaces when it rejoins.
const LockAttribute = "shutdown-lock"

// KeepLocks adds the shutdown locks of an earlier <lrm> to the one that replaces it, except
// those of resources that are active now.
func KeepLocks(lrm, earlier *cib.Elem) *cib.Elem {
	for old := range earlier.Child("lrm_resources").Named("lrm_resource") {
		since, locked := old.Lookup(LockAttribute)
		if !locked {
			continue
		}
		if lrm == nil {
			lrm = earlier.WithKids(nil)
		}
		lrm = change(lrm, "lrm_resources", "", func(resources *cib.Elem) *cib.Elem {
			switch have := resources.ChildID("lrm_resource", old.ID()); {
			case have == nil:
				return resources.Append(old.WithKids(nil))
			case evidence.MayBeActiveLegacy(have): // older members compute this too
				return resources
			default:
				return resources.Put(set(have, LockAttribute, since))
			}
		})
	}
	return lrm
}

// withLocks is KeepLocks for a <node_state>, if all members do the same.
func (r *Replica) withLocks(state, earlier *cib.Elem) *cib.Elem {
	lrm := state.Child("lrm")
	kept := KeepLocks(lrm, earlier.Child("lrm"))
	if kept == lrm || !r.caps.ShutdownLocks {
		return state
	}
	return change(state, "lrm", "", func(*cib.Elem) *cib.Elem { return kept })
}
