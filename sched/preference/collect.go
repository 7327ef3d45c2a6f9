package preference

import (
	"slices"

	"mainstay/cib"
	"mainstay/sched/model"
)

// ThisWith lists the colocations of a resource with others, in the order in
// which they count, with those that it has through the collections around it.
func ThisWith(r *model.Resource) []*model.Colocation {
	if r.ThisWithDone {
		return r.ThisWithAll
	}
	var l []*model.Colocation
	collectThis(r, r, &l)
	r.ThisWithAll, r.ThisWithDone = l, true
	return l
}

// WithThis lists the colocations of others with a resource.
func WithThis(r *model.Resource) []*model.Colocation {
	if r.WithThisDone {
		return r.WithThisAll
	}
	var l []*model.Colocation
	collectWith(r, r, &l)
	r.WithThisAll, r.WithThisDone = l, true
	return l
}

func mergeColocs(dst *[]*model.Colocation, src []*model.Colocation, byDep, explicitOnly bool, orig *model.Resource) {
	sorted := len(*dst) == 0
	*dst = slices.Grow(*dst, len(src))
	for _, c := range src {
		if explicitOnly && !c.Explicit {
			continue
		}
		if c.Dep == orig && byDep || c.Prim == orig && !byDep {
			continue
		}
		if sorted { // and equals keep their order
			*dst = append(*dst, c)
		} else {
			*dst = insertColoc(*dst, c, byDep)
		}
	}
}

func collectThis(r, orig *model.Resource, dst *[]*model.Colocation) {
	switch r.Kind {
	case model.Primitive:
		mergeColocs(dst, r.Colocs, false, r != orig, orig)
		if r == orig && r.Parent != nil {
			collectThis(r.Parent, orig, dst)
		}
	case model.Group:
		groupThis(r, orig, dst)
	case model.Bundle:
		if r == orig || orig.ReplicaContainer || bundledPromotable(r, orig) {
			mergeColocs(dst, r.Colocs, false, false, orig)
		}
	default:
		mergeColocs(dst, r.Colocs, false, false, orig)
		if r.Parent != nil {
			collectThis(r.Parent, orig, dst)
		}
	}
}

// groupThis: a group's colocations are its first member's; the later members follow that one.
func groupThis(r, orig *model.Resource, dst *[]*model.Colocation) {
	if len(r.Kids) == 0 {
		return
	}
	if orig == r || orig == r.Kids[0] {
		mergeColocs(dst, r.Colocs, false, false, orig)
		if r.Parent != nil {
			collectThis(r.Parent, orig, dst)
		}
		if !r.Group.Colocated {
			return
		}
		for _, m := range r.Kids {
			if m != orig {
				collectThis(m, orig, dst)
			}
		}
		return
	}
	// An unmanaged member breaks the chain: what is mandatory holds directly then.
	for _, m := range r.Kids {
		if m == orig {
			return
		}
		if !m.Managed {
			for _, c := range r.Colocs {
				if c.Score >= cib.Infinity {
					*dst = insertColoc(*dst, c, false)
				}
			}
			return
		}
	}
}

func collectWith(r, orig *model.Resource, dst *[]*model.Colocation) {
	switch r.Kind {
	case model.Primitive:
		mergeColocs(dst, r.ColocsWith, true, r != orig, orig)
		if r == orig && r.Parent != nil {
			collectWith(r.Parent, orig, dst)
		}
	case model.Group:
		if len(r.Kids) == 0 || orig != r && orig != r.Kids[len(r.Kids)-1] {
			return
		}
		mergeColocs(dst, r.ColocsWith, true, false, orig)
		if r.Parent != nil {
			collectWith(r.Parent, orig, dst)
		}
		if !r.Group.Colocated {
			return
		}
		for _, m := range r.Kids {
			if m != orig {
				collectWith(m, orig, dst)
			}
		}
	case model.Bundle:
		if r == orig || orig.ReplicaContainer || bundledPromotable(r, orig) {
			mergeColocs(dst, r.ColocsWith, true, false, orig)
		}
	default:
		mergeColocs(dst, r.ColocsWith, true, false, orig)
		if r.Parent != nil {
			collectWith(r.Parent, orig, dst)
		}
	}
}

// bundledPromotable tells whether orig is the promotable clone inside of a
// bundle, or an instance of it, whose roles are being chosen: then the bundle's
// colocations are its own.
func bundledPromotable(b, orig *model.Resource) bool {
	if b.Bundle == nil || b.Bundle.Child == nil || !b.Bundle.Child.Promotable {
		return false
	}
	if orig == b.Bundle.Child {
		return orig.Choosing
	}
	return orig.Parent == b.Bundle.Child && !orig.Unassigned
}
