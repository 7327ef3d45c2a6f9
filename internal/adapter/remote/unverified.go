package remote

import (
	"mainstay/cib"
	"mainstay/lrm"
	"mainstay/replica"
)

// unverified is the set of resources that may run on this node although its records do not show
// them as active. The result of a resource's next operation removes it from the set.
type unverified map[string]bool

// note must precede the executor's handling of an order.
func (u *unverified) note(in lrm.Input, history func() *cib.Elem) {
	switch in := in.(type) {
	case lrm.Coming:
		u.add(in.Rsc)
	case lrm.Forget:
		for r := range history().Child("lrm_resources").Named("lrm_resource") {
			if (in.Rsc == "" || in.Rsc == r.ID()) && replica.Holds(r) {
				u.add(r.ID())
			}
		}
	}
}

func (u *unverified) add(rsc string) {
	if *u == nil {
		*u = unverified{}
	}
	(*u)[rsc] = true
}
