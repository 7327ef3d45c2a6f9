package place

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/preference"
	"mainstay/sched/report"
)

// placeClone distributes a clone's instances.
func (p *Placer) placeClone(r *model.Resource, stopIfFail bool) *model.Node {
	if r.Assigning {
		return nil
	}
	r.Assigning = true
	if r.Promotable {
		p.addPromotionScores(r)
	}
	for _, c := range preference.ThisWith(r) {
		p.Place(c.Prim, nil, stopIfFail)
	}
	for _, c := range preference.WithThis(r) {
		p.addDependent(r, c, true)
	}
	p.showScores(r, "pcmk__clone_assign")
	insts := append([]*model.Resource(nil), r.Kids...)
	p.shared = sharedPulls{r, map[*model.Colocation]knownPull{}, map[route][][]shift{}}
	p.sortInstances(insts, p.cmpInstance)
	p.placeInstances(r, insts, r.Clone.Max, r.Clone.NodeMax)
	r.Sorted, p.shared = insts, sharedPulls{}
	if r.Promotable {
		p.chooseRoles(r)
	}
	if r.Bundled() || !p.Options.StartupProbes {
		r.Kids = r.Sorted // others are probed, and then listed, in the order of their numbers
	}
	r.Unassigned, r.Assigning = false, false
	return nil
}

// placeInstances gives at most total instances a node, at most perNode each.
// Those that are active stay if they may; the rest follows.
func (p *Placer) placeInstances(r *model.Resource, insts []*model.Resource, total, perNode int) {
	avail := 0
	for i, n := range p.Nodes {
		r.Allowed.Rows()[i].Count = 0
		if r.Allowed.At(i).OK && canRun(r, n, false, false) {
			avail++
		}
	}
	best := 1
	if avail > 0 && total/avail > 1 {
		best = total / avail
	}
	placed := 0
	for _, k := range insts {
		if placed >= total {
			break
		}
		if !k.Unassigned {
			continue
		}
		if cur := stayNode(r, k, best); cur != nil && p.placeEarly(r, k, cur, perNode, total-placed) {
			placed++
		}
	}
	for _, k := range insts {
		if !k.Unassigned {
			continue
		}
		if placed >= total {
			k.Each(func(x *model.Resource) {
				if x == k {
					p.prefs.BanNow(x, report.CauseCopies, "clone-max")
				}
			})
		}
		if placed < total && p.tryInstance(r, k, nil, perNode) != nil {
			placed++
		} else if placed >= total && k.Unassigned {
			p.Place(k, nil, true) // it is beyond the limit, and gets no node
		}
	}
}

// stayNode is the node on which an active instance should stay if it can.
func stayNode(r, k *model.Resource, best int) *model.Node {
	if len(k.RunningOn) == 0 || !k.Unassigned || k.Failed {
		return nil
	}
	n := k.RunningOn[0]
	if !n.Available() {
		return nil
	}
	if c := r.Allowed.At(n.Idx); c.OK && int(c.Count) >= best {
		return nil
	}
	return n
}

// tryInstance places one instance where the limits allow.
func (p *Placer) tryInstance(r, k *model.Resource, prefer *model.Node, perNode int) *model.Node {
	if k.Assigning {
		return nil
	}
	p.banFull(r, k, perNode)
	n := p.Place(k, prefer, prefer == nil)
	if n == nil {
		n = k.PlacedOn()
	}
	if n != nil && r.Allowed.At(n.Idx).OK {
		r.Allowed.Row(n.Idx).Count++
	}
	return n
}

// banFull bans an instance from nodes that cannot take another one.
func (p *Placer) banFull(r, k *model.Resource, perNode int) {
	for i, n := range p.Nodes {
		c := &k.Allowed.Rows()[i]
		if !c.OK {
			continue
		}
		switch up := r.Allowed.At(i); {
		case k.Removed, !n.Available(), !up.OK, up.Score < 0, int(up.Count) >= perNode:
			c.Score = -cib.Infinity
		}
	}
	for _, m := range k.Kids {
		if k.Kind == model.Group {
			p.banFull(r, m, perNode)
		}
	}
}

// placeEarly tries to keep an instance where it is. When another node is
// better, that node's claim is remembered and the instance tries again, so that
// as few instances as possible change their place.
func (p *Placer) placeEarly(r, k *model.Resource, cur *model.Node, perNode, avail int) bool {
	if !canRun(k, cur, true, false) {
		return false
	}
	saved := p.saveTables(k)
	counts := p.takeTable(r.Allowed.Rows())
	var got *model.Node
	for claims := 0; claims < avail; {
		got = p.tryInstance(r, k, cur, perNode)
		if got == cur {
			break
		}
		restoreTables(saved)
		if got == nil {
			k.Unassigned = true // of a group, what its members tried stays as it is
			break
		}
		claims++
		p.unassign(k)
		got = nil
	}
	for i := range r.Allowed.Rows() {
		r.Allowed.Row(i).Count = counts[i].Count
	}
	p.giveTable(counts)
	p.giveSaved(saved)
	if got == nil {
		return false
	}
	r.Allowed.Row(got.Idx).Count++
	return true
}

type savedTable struct {
	r     *model.Resource
	table []model.Candidate
	next  model.Role
}

func (p *Placer) saveTables(k *model.Resource) []savedTable {
	var out []savedTable
	k.Each(func(x *model.Resource) {
		out = append(out, savedTable{x, p.takeTable(x.Allowed.Rows()), x.NextRole})
	})
	return out
}

func restoreTables(saved []savedTable) {
	for _, s := range saved {
		copy(s.r.Allowed.Rows(), s.table)
	}
}

func (p *Placer) giveSaved(saved []savedTable) {
	for _, s := range saved {
		p.giveTable(s.table)
	}
}
