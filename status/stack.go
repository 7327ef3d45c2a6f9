package status

import "strings"

// IsMainstay reports whether the properties cluster-infrastructure and dc-version are those of a Mainstay
// cluster. The first is usually "corosync", for the sake of agents.
func IsMainstay(stack, dcVersion string) bool {
	return stack == "mainstay" || strings.Contains(dcVersion, "-mainstay")
}
