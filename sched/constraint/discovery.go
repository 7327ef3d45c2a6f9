package constraint

import (
	"mainstay/sched/model"
)

// ApplyExclusive takes the nodes that are not named out of the table of a
// resource that is to be discovered only on the nodes named.
func ApplyExclusive(r *model.Resource) {
	if r.Exclusive || r.Uber(false).Exclusive {
		r.Allowed.Ban("not named", func(_ int, c model.Candidate) bool { return c.Discover != model.DiscoverExclusive })
	}
	for _, k := range r.Kids {
		ApplyExclusive(k)
	}
}
