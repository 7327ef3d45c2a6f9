package preference

import (
	"mainstay/cib"
	"mainstay/sched/model"
)

// bundleTable is the score table of a resource as far as bundles' guest nodes
// go: what a bundle runs inside of its containers knows them. So does, if they
// are listed among the nodes, what is configured before the bundle, but it may
// not run there; only the bundle's own parts must learn that later.
func (p *Preferences) bundleTable(r *model.Resource) {
	inner := r.Parent
	if r.Kind == model.Clone {
		inner = r
	}
	var b *model.BundleData
	if inner != nil && inner.Parent != nil && inner.Parent.Bundle != nil && inner.Parent.Bundle.Child == inner {
		b = inner.Parent.Bundle
	}
	for _, n := range p.bundled {
		c := r.Allowed.Row(n.Idx)
		c.OK = c.OK && n.Elem != nil && r.Idx < n.BundleAt && r.Kind != model.Bundle
		if c.OK && r.Uber(true).Bundle != model.BundleOf(n) {
			c.Score, c.Discover = -cib.Infinity, model.DiscoverNever
		}
	}
	if b == nil {
		return
	}
	for _, rep := range b.Replicas {
		switch {
		case rep.Node == nil:
		case r == inner:
			*r.Allowed.Row(rep.Node.Idx) = model.Candidate{OK: true, Score: -cib.Infinity, Discover: model.DiscoverExclusive}
		case r == rep.Child:
			clear(r.Allowed.Rows())
			*r.Allowed.Row(rep.Node.Idx) = model.Candidate{OK: true, Score: 500, Discover: model.DiscoverExclusive}
		}
	}
}

// locateBundle adds a preference of a bundle to its containers and addresses,
// and one for a role to what runs inside.
func (p *Preferences) locateBundle(r *model.Resource, l *model.Location, zero bool) {
	for _, rep := range r.Bundle.Replicas {
		p.applyLocation(rep.Container, l, zero)
		if rep.IP != nil {
			p.applyLocation(rep.IP, l, zero)
		}
	}
}
