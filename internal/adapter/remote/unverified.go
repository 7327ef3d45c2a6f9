package remote

import (
	"mainstay/cib"
	"mainstay/lrm"
	"mainstay/replica"
)

// unverified is the set of resources that may run on this node although its records do not show
// them as active. The value says whether a live migration is the reason.
type unverified map[string]bool

// note must precede the executor's handling of an order.
func (u *unverified) note(in lrm.Input, history func() *cib.Elem) {
	switch in := in.(type) {
	case lrm.Coming:
		u.add(in.Rsc, true)
	case lrm.Forget:
		for r := range history().Child("lrm_resources").Named("lrm_resource") {
			if (in.Rsc == "" || in.Rsc == r.ID()) && replica.Holds(r) {
				u.add(r.ID(), false)
			}
		}
	}
}

func (u *unverified) add(rsc string, isMigrating bool) {
	if *u == nil {
		*u = unverified{}
	}
	(*u)[rsc] = (*u)[rsc] || isMigrating
}

// verify takes the result of an operation. A probe proves nothing while a migration may yet arrive.
func (u *unverified) verify(result lrm.Record) {
	if isMigrating := (*u)[result.Rsc]; !isMigrating || result.Elem.Get("operation") != "monitor" {
		delete(*u, result.Rsc)
	}
}
