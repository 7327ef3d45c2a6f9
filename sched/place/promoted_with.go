package place

import (
	"slices"

	"mainstay/cib"
	"mainstay/sched/model"
)

// followRole lets the places of instances in a role count for a dependent.
func (p *Placer) followRole(dep, prim *model.Resource, c *model.Colocation) {
	if !dep.Unassigned {
		return
	}
	var at []*model.Node
	for _, k := range prim.Kids {
		n := k.PlacedOn()
		if n == nil || k.HighestRole(false) != c.PrimRole {
			continue
		}
		if c.Score < cib.Infinity {
			v := colocAttr(n, c, prim)
			for i, m := range p.Nodes {
				if cd := dep.Allowed.Row(i); cd.OK && colocAttr(m, c, dep) == v {
					cd.Score = cib.AddScores(cd.Score, c.Score)
					p.Reason(dep, m, colocCause(c), c.ID, c.Score, prim.ID)
				}
			}
		}
		at = append(at, n)
	}
	if c.Score >= cib.Infinity && (c.DepRole != model.RolePromoted || c.PrimRole != model.RolePromoted) {
		p.intersect(dep, prim, c, at, func(n *model.Node) int { return placedScore(prim, n) })
	}
}

// placedScore is the score with which an instance of a clone was placed on a node.
func placedScore(clo *model.Resource, n *model.Node) int {
	for _, k := range clo.Kids {
		if k.PlacedOn() == n {
			m := k
			for m.Kind != model.Primitive && len(m.Kids) > 0 {
				m = m.Kids[0]
			}
			return m.PlacedScore
		}
	}
	return 0
}

// rolePriority lets a colocation with a role count for the dependent's promotion: with
// an instance in that role on any node that is like the dependent's to the colocation.
func rolePriority(dep, prim *model.Resource, c *model.Colocation) {
	if dep.Unassigned {
		return
	}
	at := colocAttr(dep.PlacedOn(), c, dep)
	together := slices.ContainsFunc(prim.Kids, func(k *model.Resource) bool {
		n := k.PlacedOn()
		return n != nil && k.HighestRole(false) == c.PrimRole && colocAttr(n, c, prim) == at
	})
	switch {
	case c.DepRole == model.RoleUnpromoted:
		if together && !c.Mandatory() {
			dep.Priority = cib.AddScores(dep.Priority, -c.Score)
		}
	case together:
		dep.Priority = cib.AddScores(dep.Priority, c.Score)
	case c.Score >= cib.Infinity:
		dep.Priority = -cib.Infinity
	}
}
