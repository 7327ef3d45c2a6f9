package place

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/sched/value"
)

// addPromotionScores lets the wish to be promoted count for where instances are placed.
func (p *Placer) addPromotionScores(r *model.Resource) {
	if r.PromotionAdded {
		return
	}
	r.PromotionAdded = true
	for _, k := range r.Kids {
		for i, n := range p.Nodes {
			c := &k.Allowed.Rows()[i]
			if !c.OK || !n.Available() {
				continue
			}
			score, _ := promotionScore(k, n)
			if score > 0 {
				c.Score = cib.AddScores(c.Score, score)
			}
			if score > k.Priority {
				k.Priority = score
			}
		}
	}
}

// promotionScore is how much an instance wants to be promoted on a node; the
// second result tells whether anything was said about it.
func promotionScore(k *model.Resource, n *model.Node) (int, bool) {
	if k.Kind != model.Primitive {
		sum, said := 0, false
		for _, m := range k.Kids {
			s, ok := promotionScore(m, n)
			said = said || ok
			sum = cib.AddScores(sum, s)
		}
		return sum, said
	}
	first := k.SeenAs
	if first == "" {
		first = k.ID
	}
	for i, name := range []string{first, value.Base(k.ID)} {
		if i > 0 && (k.Unique || name == first) {
			continue
		}
		if v, ok := attrFor(k, n, "master-"+name); ok && promotionApplies(k, n) {
			s, _ := cib.ParseScore(v)
			return s, true
		}
	}
	return 0, false
}

// attrFor looks a node attribute up as a resource should see it.
func attrFor(r *model.Resource, n *model.Node, name string) (string, bool) {
	if h, ok := attrHost(r, n); ok {
		if h == nil {
			return "", false
		}
		n = h
	}
	v, ok := n.Attrs[name]
	return v, ok
}

// promotionApplies tells whether a node's promotion score is that of this
// instance: of an anonymous clone, the one active there or, if none is, any if
// one was looked for there; while nothing is known anywhere, all of them.
func promotionApplies(k *model.Resource, n *model.Node) bool {
	if c := k.Allowed.At(n.Idx); !c.OK || c.Score < 0 {
		return false
	}
	if !k.Unique {
		var there *model.Resource
		known := false
		for _, inst := range k.Uber(false).Kids {
			if m := inst.Member(k.Elem.ID()); m != nil {
				if there == nil && m.IsOn(n) {
					there = m
				}
				known = known || m.IsKnownOn(n)
			}
		}
		if there == k || there == nil && known {
			return true
		}
	}
	if len(k.RunningOn) == 0 && k.KnownOn.Empty() {
		return true
	}
	return k.IsKnownOn(n) || k.IsOn(n)
}

// showPromotion records how much an instance wants promotion.
func (p *Placer) showPromotion(k *model.Resource) {
	if !p.Asked.Scores {
		return
	}
	s := report.Score{Resource: k.ID, Amount: k.SortIndex, Promotion: true}
	if n := k.PlacedOn(); n != nil {
		s.Node = n.Name
	}
	p.Scores = append(p.Scores, s)
}
