package sim

import (
	"mainstay/cib"
	"mainstay/cib/resolve"
)

// statelessAddresses finds the resources that are exempt from invariants 1 and 2 while faults last.
func statelessAddresses(root *cib.Elem) map[string]bool {
	if !resolve.MayHaveStatelessAddresses(root) {
		return nil
	}
	ids := map[string]bool{}
	addresses, _ := resolve.AsWritten(root).StatelessAddresses()
	for _, a := range addresses {
		ids[a.ID] = true
	}
	return ids
}
