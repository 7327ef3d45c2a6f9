package cloudbackup

import (
	"slices"
	"strings"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/internal/pure/ownership"
)

// holdPrefix begins the IDs of the bans that keep compute hosts from acting on restored records.
// Unlike a target role, a ban is not undone by "apply", "setup" or "resource start".
const holdPrefix = "openstack-restored-"

// IsHold reports whether a constraint is such a ban.
func IsHold(id string) bool { return strings.HasPrefix(id, holdPrefix) }

// Hold returns a CIB in which the agents run on none of the hosts, and nothing is evacuated.
func Hold(root *cib.Elem, agents, hosts []string) (*cib.Elem, error) {
	if len(hosts) == 0 {
		return root, nil
	}
	root = ownership.Without(root, func(i ownership.Item) bool { return IsHold(i.Name) })
	const id = holdPrefix + blueprint.Evacuator
	anyNode := cib.New("expression").With("id", id+".node").With("attribute", "#uname").With("operation", "defined")
	rule := cib.New("rule").With("id", id+".rule").With("score", "-INFINITY").Append(anyNode)
	constraints := root.Path("configuration", "constraints").
		Append(cib.New("rsc_location").With("id", id).With("rsc", blueprint.Evacuator).Append(rule))
	for _, host := range hosts {
		for _, agent := range agents {
			ban := cib.New("rsc_location").With("id", holdPrefix+agent+"-on-"+host)
			constraints = constraints.Append(ban.With("rsc", agent).With("node", host).With("score", "-INFINITY"))
		}
	}
	return protect(root.Put(root.Child("configuration").Put(constraints)), holdPrefix)
}

// ListHeld returns the hosts that have not been released since a restore.
func ListHeld(root *cib.Elem) (hosts []string) {
	for c := range root.Path("configuration", "constraints").Named("rsc_location") {
		if IsHold(c.ID()) && c.Get("node") != "" {
			hosts = append(hosts, c.Get("node"))
		}
	}
	slices.Sort(hosts)
	return slices.Compact(hosts)
}

// CancelEvacuations returns a CIB without the fencing records of some hosts. The evacuation assumes
// that nothing has run on a host since it was fenced, and would start a second copy of its guests.
func CancelEvacuations(root *cib.Elem, hosts ...string) *cib.Elem {
	return ownership.Without(root, func(i ownership.Item) bool {
		return i.Section == "nodes" && i.Name == "evacuate" && slices.Contains(hosts, i.Holder)
	})
}

// Release returns a CIB without the holds of some hosts. Evacuation resumes with the last one.
func Release(root *cib.Elem, hosts ...string) *cib.Elem {
	remains := slices.ContainsFunc(ListHeld(root), func(h string) bool { return !slices.Contains(hosts, h) })
	return ownership.Without(root, func(i ownership.Item) bool {
		return IsHold(i.Name) && (!remains || slices.Contains(hosts, i.Elem.Get("node")))
	})
}
