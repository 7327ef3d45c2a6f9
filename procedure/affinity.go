package procedure

import (
	"slices"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/workload"
)

// reliesOnAffinity reports whether a finite colocation places something relative to a replicated server.
// Vendors prescribe that for the address of a HANA primary, and to keep SAP's enqueue replicator away from
// its server. Infinite stickiness would leave both on the wrong node.
func reliesOnAffinity(root *cib.Elem) bool {
	return slices.ContainsFunc(resolve.AsWritten(root).Affinities(), func(a resolve.Affinity) bool {
		return slices.ContainsFunc(a.With, func(r *resolve.Resource) bool {
			w, _ := workload.FindType(r.Elem().Get("type"))
			return w.Kind != "" && w.Kind != workload.Nginx || isPromotable(r)
		})
	})
}

func isPromotable(r *resolve.Resource) bool {
	return r != nil && (r.Elem().Name() == "master" || option.Promotable.Get(r.Meta()) || isPromotable(r.Parent))
}

// leavesPrimary reports whether moves separate a service from a primary beside which it prefers to run.
func (v survey) leavesPrimary(s service, moves map[string]string) bool {
	return slices.ContainsFunc(resolve.New(v.root, v.now).Affinities(), func(a resolve.Affinity) bool {
		return a.Score > 0 && topOf(a.Dependent) == s.id && slices.ContainsFunc(a.With, func(r *resolve.Resource) bool {
			primary := v.findService(topOf(r))
			return primary.promoted && primary.node == s.node && moves[primary.id] != moves[s.id]
		})
	})
}
