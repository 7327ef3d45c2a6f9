package replica

import (
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/member"
)

// Next is a guess at the view that follows the loss of a member. It shares nothing that changes
// with its replica.
type Next struct {
	Members     []member.NodeID
	Coordinator member.NodeID

	root   *cib.Elem
	config bool // the view puts back what an operator removed of the cluster's own properties
	lost   member.NodeID
}

// Without guesses the next view of a synced replica, if another member is lost.
func (r *Replica) Without(lost member.NodeID) Next {
	rest := Replica{heads: map[member.NodeID]*Head{}}
	for _, m := range r.view.Members {
		if m != lost {
			rest.view.Members = append(rest.view.Members, m)
			rest.heads[m] = &Head{Coordinator: r.coordinator, Uptime: r.heads[m].Uptime}
		}
	}
	root, config := r.configured(r.root)
	return Next{rest.view.Members, rest.choose(), root, config, lost}
}

// CIB is what that view agrees on, if it keeps quorum and nothing else happens until then.
func (n Next) CIB() *cib.Elem {
	root := nodeState(n.root, n.lost.String(), absent)
	for _, m := range n.Members {
		root = nodeState(root, m.String(), func(ns *cib.Elem) *cib.Elem { return change(ns, "lrm", "", byID) })
	}
	return nextVersion(root.With("dc-uuid", n.Coordinator.String()), n.config)
}

// byID sorts all below an element by id, as a member tells its history in its head.
func byID(e *cib.Elem) *cib.Elem {
	kids := slices.Clone(e.Kids())
	for i, k := range kids {
		kids[i] = byID(k)
	}
	slices.SortFunc(kids, func(a, b *cib.Elem) int { return strings.Compare(a.ID(), b.ID()) })
	if slices.Equal(kids, e.Kids()) {
		return e
	}
	return e.WithKids(kids)
}
