package place

import (
	"mainstay/sched/model"
	"mainstay/sched/preference"
	"mainstay/sched/stable"
)

// sortInstances brings instances into an order that follows from their score tables,
// which nobody changes meanwhile: what others think of them is added up only once.
func (p *Placer) sortInstances(insts []*model.Resource, cmp func(a, b *model.Resource) int) {
	p.colocated = make(map[*model.Resource]int, len(insts))
	stable.Sort(insts, cmp)
	p.colocated = nil
}

// cmpInstance says which of two instances is placed first: negative if a is.
func (p *Placer) cmpInstance(a, b *model.Resource) int {
	na, ca := a.ActiveOn()
	nb, cb := b.ActiveOn()
	if ca > 0 && cb > 0 && ca != cb {
		return ca - cb
	}
	okA, okB := allowsNode(a, na), allowsNode(b, nb)
	if okA != okB {
		return firstIf(okA)
	}
	if !okA {
		na, nb = nil, nil
	}
	if a.Priority != b.Priority {
		return b.Priority - a.Priority
	}
	if na == nil && nb == nil {
		return 0
	}
	if na == nil || nb == nil {
		return firstIf(na != nil)
	}
	if va, vb := na.Available(), nb.Available(); va != vb {
		return firstIf(va)
	}
	ta, tb := topAllows(a, na), topAllows(b, nb)
	switch {
	case ta == nil && tb == nil:
		return 0
	case ta == nil || tb == nil:
		return firstIf(ta != nil)
	case ta.Count != tb.Count:
		return int(ta.Count - tb.Count)
	}
	if fa, fb := anyFailed(a), anyFailed(b); fa != fb {
		return firstIf(!fa)
	}
	if c := p.cmpByColocation(a, b, na, nb); c != 0 {
		return c
	}
	return cmpNumber(a, b)
}

func anyFailed(k *model.Resource) bool {
	bad := false
	k.Each(func(x *model.Resource) { bad = bad || x.Failed })
	return bad
}

func firstIf(b bool) int {
	if b {
		return -1
	}
	return 1
}

func allowsNode(k *model.Resource, n *model.Node) bool {
	if n == nil {
		return true
	}
	c := k.Allowed.At(n.Idx)
	return c.OK && c.Score >= 0
}

func topAllows(k *model.Resource, n *model.Node) *model.Candidate {
	up := k.Parent
	if up == nil {
		up = k
	}
	if c := up.Allowed.Row(n.Idx); c.OK {
		return c
	}
	return nil
}

// cmpNumber compares instance numbers.
func cmpNumber(a, b *model.Resource) int {
	return a.Number() - b.Number()
}

// cmpByColocation compares what others think of the places of two instances.
func (p *Placer) cmpByColocation(a, b *model.Resource, na, nb *model.Node) int {
	return p.colocatedScore(b, nb) - p.colocatedScore(a, na)
}

// colocatedScore is what others think of the place of an active instance.
func (p *Placer) colocatedScore(k *model.Resource, at *model.Node) int {
	if s, ok := p.colocated[k]; ok {
		return s
	}
	t := p.colocatedTable(k, at)
	s := t[0].Score
	p.giveTable(t)
	if p.colocated != nil {
		p.colocated[k] = s
	}
	return s
}

// colocatedTable is a table of nothing but that place.
func (p *Placer) colocatedTable(k *model.Resource, at *model.Node) []model.Candidate {
	t := p.takeTable([]model.Candidate{{OK: true, Score: ownScore(at)}})
	for _, c := range preference.ThisWith(k) {
		p.merge(t, c.Prim, k, c, mergeFlags{first: at.Idx})
	}
	for _, c := range preference.WithThis(k) {
		if c.Influences(k) {
			p.merge(t, c.Dep, k, c, mergeFlags{nonNeg: true, first: at.Idx})
		}
	}
	return t
}
