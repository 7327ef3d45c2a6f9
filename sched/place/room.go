package place

import (
	"slices"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/preference"
	"mainstay/sched/report"
)

// heedRoom bans a resource from nodes without room for it and, if some node has it,
// without room for all that must be with it. If none has, it returns the roomiest.
func (p *Placer) heedRoom(r *model.Resource) *model.Node {
	if p.Options.Placement == "default" {
		return nil
	}
	need := map[string]int{}
	set := colocatedSet(r)
	for _, x := range set {
		addUnplacedUse(need, set, x)
	}
	able := slices.DeleteFunc(slices.Clone(p.Nodes), func(n *model.Node) bool { return !canRun(r, n, true, false) })
	limit := need
	forAll := slices.ContainsFunc(able, func(n *model.Node) bool { return hasRoom(n, need) })
	if !forAll {
		limit = r.Util
	}
	for _, n := range able {
		if !hasRoom(n, limit) {
			p.prefs.ScoreNow(r, n, -cib.Infinity, report.CauseCapacity, "utilization")
		}
	}
	if forAll || len(set) == 1 || len(able) == 0 {
		return nil
	}
	return slices.MinFunc(byTable(able), compareCapacity)
}

func addUse(sum, use map[string]int) {
	for k, v := range use {
		sum[k] += v
	}
}

func hasRoom(n *model.Node, need map[string]int) bool {
	for k, v := range need {
		if v > n.Util[k] {
			return false
		}
	}
	return true
}

// colocatedSet lists r and what must be with it, and so on. Of what must be with
// a clone, only what has instances itself counts: nobody knows yet with which
// instance the others will be.
func colocatedSet(r *model.Resource) []*model.Resource {
	seen := map[*model.Resource]bool{r: true}
	out := []*model.Resource{r}
	add := func(x *model.Resource) {
		if !seen[x] {
			seen[x] = true
			out = append(out, x)
		}
	}
	for i := 0; i < len(out); i++ {
		x := out[i]
		if x.Kind == model.Group && x.Group.Colocated {
			for _, m := range x.Kids {
				add(m)
			}
			continue
		}
		for _, c := range preference.ThisWith(x) {
			if binds(c) {
				add(c.Prim)
			}
		}
		for _, c := range preference.WithThis(x) {
			if binds(c) && (x.Kind < model.Clone || c.Dep.Kind >= model.Clone) {
				add(c.Dep)
			}
		}
	}
	return out
}

// binds tells whether a colocation keeps two together, as far as their roles are known yet.
func binds(c *model.Colocation) bool { return c.Score >= cib.Infinity && inRoles(c, c.Dep, c.Prim) }

// addUnplacedUse adds up what the resources of a set need that have no node
// yet: of a clone, what one instance needs.
func addUnplacedUse(need map[string]int, set []*model.Resource, x *model.Resource) {
	if !x.Unassigned {
		return
	}
	switch {
	case x.Kind == model.Primitive:
		addUse(need, x.Util)
	case x.Kind == model.Group && x.Group.Colocated:
		for _, m := range x.Kids {
			if !slices.Contains(set, m) {
				addUnplacedUse(need, set, m)
			}
		}
	case x.Kind == model.Bundle:
		if c := x.Bundle.Containers(); len(c) > 0 {
			addUnplacedUse(need, set, c[0])
		}
	case len(x.Kids) > 0 && !slices.ContainsFunc(set, func(k *model.Resource) bool { return k != x && k.IsWithin(x) }):
		addUnplacedUse(need, set, x.Kids[0])
	}
}
