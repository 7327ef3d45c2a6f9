package preference

import (
	"sort"
	"strings"

	"mainstay/cib"
	"mainstay/sched/model"
)

// Colocate adds a colocation; one without score has no effect.
func (p *Preferences) Colocate(c *model.Colocation) {
	if c.Score == 0 || c.Dep == nil || c.Prim == nil {
		return
	}
	if c.Attr == "" {
		c.Attr = "#uname"
	}
	c.DepRole, c.PrimRole = model.Started(c.DepRole), model.Started(c.PrimRole)
	c.Dep.Colocs = insertColoc(c.Dep.Colocs, c, false)
	c.Prim.ColocsWith = insertColoc(c.Prim.ColocsWith, c, true)
	if c.Score <= -cib.Infinity {
		p.orderApart(c.Dep, c.DepRole, c.Prim, c.PrimRole)
		p.orderApart(c.Prim, c.PrimRole, c.Dep, c.DepRole)
	}
}

// orderApart: of two that must never be together, one leaves a node before the other comes.
func (p *Preferences) orderApart(first *model.Resource, firstRole model.Role, then *model.Resource, thenRole model.Role) {
	leave, come := []string{"stop"}, []string{"start"}
	switch firstRole {
	case model.RolePromoted:
		leave = []string{"demote"}
	case model.RoleUnpromoted:
		leave = append(leave, "promote")
	}
	switch thenRole {
	case model.RolePromoted:
		come = []string{"promote"}
	case model.RoleUnpromoted:
		come = append(come, "demote")
	}
	for _, l := range leave {
		for _, c := range come {
			p.agenda.OrderTasks(first, l, then, c, model.OrdIfRequiredSameNode)
		}
	}
}

// insertColoc keeps a list in the order in which colocations count: by the
// priority of the other resource, then its kind, then its id; of equals the newest first.
func insertColoc(l []*model.Colocation, c *model.Colocation, byDep bool) []*model.Colocation {
	i := sort.Search(len(l), func(i int) bool { return cmpColoc(l[i], c, byDep) >= 0 })
	l = append(l, nil)
	copy(l[i+1:], l[i:])
	l[i] = c
	return l
}

func cmpColoc(a, b *model.Colocation, byDep bool) int {
	x, y := a.Prim, b.Prim
	if byDep {
		x, y = a.Dep, b.Dep
	}
	switch {
	case x.Priority != y.Priority:
		return y.Priority - x.Priority
	case x.Kind != y.Kind:
		return int(y.Kind - x.Kind)
	case x.Kind == model.Clone && x.Promotable != y.Promotable:
		if x.Promotable {
			return -1
		}
		return 1
	}
	return strings.Compare(x.ID, y.ID)
}
