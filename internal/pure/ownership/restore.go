package ownership

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
)

// These begin the IDs of the constraints that guard replicated data after a restore. The rest of an
// ID means nothing, because the resource can be renamed.
const (
	// RestoreHoldPrefix keeps a resource stopped until an operator says which replica is current.
	RestoreHoldPrefix = "mainstay-restored-"
	// RestoreBanPrefix excludes another replica until an operator says that it has caught up.
	RestoreBanPrefix = "mainstay-unsynced-"
)

// IsRestoreGuard reports whether an item is a hold or a ban from a restore.
func (k Key) IsRestoreGuard() bool {
	return k.Section == "constraints" && matchesAny(k.Name, RestoreHoldPrefix+"*", RestoreBanPrefix+"*")
}

// ListRestoreGuards returns the holds or the bans of a top-level resource, as selected by prefix.
func ListRestoreGuards(root *cib.Elem, prefix, rsc string) (guards []*cib.Elem) {
	for c := range root.Path("configuration", "constraints").Named("rsc_location") {
		if strings.HasPrefix(c.ID(), prefix) && c.Get("rsc") == rsc {
			guards = append(guards, c)
		}
	}
	return guards
}

// CheckRestoreGuards refuses a change that gives a primitive another top-level resource, unless its
// holds and bans follow it. The old promotion scores would otherwise choose the primary.
func CheckRestoreGuards(before, after *cib.Elem) error {
	for c := range before.Path("configuration", "constraints").Named("rsc_location") {
		prefix, command := RestoreHoldPrefix, "release"
		if strings.HasPrefix(c.ID(), RestoreBanPrefix) {
			prefix, command = RestoreBanPrefix, "clear"
		} else if !strings.HasPrefix(c.ID(), prefix) {
			continue
		}
		rsc := c.Get("rsc")
		guarded := findResource(before.Path("configuration", "resources"), rsc)
		isSuccessor := func(e *cib.Elem) bool { return e.Get("node") == c.Get("node") }
		for _, top := range after.Path("configuration", "resources").Kids() {
			if top.ID() != rsc && sharesPrimitive(guarded, top) &&
				!slices.ContainsFunc(ListRestoreGuards(after, prefix, top.ID()), isSuccessor) {
				return fmt.Errorf("%s guards the data of %s since a restore, and would not apply to %s; "+
					`check the replicas and use "mainstay resource %s %[2]s" first`, c.ID(), rsc, top.ID(), command)
			}
		}
	}
	return nil
}

func sharesPrimitive(a, b *cib.Elem) bool {
	return !a.Walk(func(e *cib.Elem) bool {
		return e.Name() != "primitive" || e.ID() != b.ID() && findResource(b, e.ID()) == nil
	})
}
