package place

import (
	"slices"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/sched/model"
	"mainstay/sched/report"
)

// followClone lets the places of a clone's instances count for a dependent.
func (p *Placer) followClone(dep, prim *model.Resource, c *model.Colocation) {
	if prim.Unassigned {
		return
	}
	if prim.Promotable && c.PrimRole != model.RoleUnknown {
		p.followRole(dep, prim, c)
		if c.DepRole >= model.RoleUnpromoted {
			rolePriority(dep, prim, c)
		}
		return
	}
	if p.interleaves(c) {
		if inst := p.Compatible(dep, prim, model.RoleUnknown, false); inst != nil {
			p.applyColoc(dep, inst, c, false)
		} else if c.Score >= cib.Infinity {
			p.Assign(dep, nil, true, true)
		}
		return
	}
	if c.Score >= cib.Infinity {
		var at []*model.Node
		for _, k := range prim.Kids {
			if n := k.PlacedOn(); n != nil && !k.Block {
				at = append(at, n)
			}
		}
		p.intersect(dep, prim, c, at, nil)
		return
	}
	for _, k := range prim.Sorted {
		p.applyColoc(dep, k, c, false)
	}
}

// interleaves tells whether instances of the dependent pair with instances of the primary.
func (p *Placer) interleaves(c *model.Colocation) bool {
	d, w := c.Dep, c.Prim
	if d.Kind < model.Clone || w.Kind < model.Clone || !option.Interleave.Get(d.Meta) {
		return false
	}
	if perNodeMax(d) != perNodeMax(w) {
		p.Reject(c.ID, "cannot interleave "+d.ID+" and "+w.ID+": they allow different numbers of instances per node", "set the same clone-node-max on both clones")
		return false
	}
	return true
}

func perNodeMax(r *model.Resource) int {
	if r.Kind == model.Bundle {
		return r.Bundle.PerHost
	}
	return r.Clone.NodeMax
}

// Compatible finds the instance of a clone that goes with another resource's instance.
func (p *Placer) Compatible(match, clo *model.Resource, rl model.Role, current bool) *model.Resource {
	var n *model.Node
	if current {
		n, _ = match.ActiveOn()
	} else {
		n = match.PlacedOn()
	}
	if n != nil {
		return p.instanceOn(clo, bundleHost(clo, n), rl, current)
	}
	has := func(n *model.Node) bool { return p.instanceOn(clo, bundleHost(clo, n), rl, current) != nil }
	if !slices.ContainsFunc(p.Nodes, has) { // as in a cluster that starts: sorting would be in vain
		return nil
	}
	if best := p.bestOf(p.Nodes, match, nil); best != nil && has(best) && p.Options.Placement != "balanced" { // see bestNode
		return p.instanceOn(clo, bundleHost(clo, best), rl, current)
	}
	nodes := p.sortNodes(match, nil)
	if i := slices.IndexFunc(nodes, has); i >= 0 {
		return p.instanceOn(clo, bundleHost(clo, nodes[i]), rl, current)
	}
	return nil
}

// instanceOn finds an instance that is (or will be) on a node, in a role if one is given.
func (p *Placer) instanceOn(clo *model.Resource, n *model.Node, rl model.Role, current bool) *model.Resource {
	kids := clo.Kids
	if clo.Kind == model.Bundle {
		kids = clo.Bundle.Containers()
	} else if rl == model.RoleUnknown {
		return p.instanceNow(clo, n, current)
	}
	for _, k := range kids {
		if rl != model.RoleUnknown && k.HighestRole(current) != rl {
			continue
		}
		at := k.PlacedOn()
		if current {
			at, _ = k.ActiveOn()
		}
		if at == n {
			return k
		}
	}
	return nil
}

// instanceNow looks an instance up in a table, which is made anew once anything
// was given another node.
func (p *Placer) instanceNow(clo *model.Resource, n *model.Node, current bool) *model.Resource {
	at := &clo.Planned
	if current {
		at = &clo.Present
	}
	if *at == nil {
		*at = &model.InstanceTable{Turn: -1, On: make([]*model.Resource, len(p.Nodes))}
	}
	t := *at
	if t.Turn != p.turn {
		t.Turn = p.turn
		clear(t.On)
		for _, k := range clo.Kids {
			at := k.PlacedOn()
			if current {
				at, _ = k.ActiveOn()
			}
			if at != nil && t.On[at.Idx] == nil {
				t.On[at.Idx] = k
			}
		}
	}
	return t.On[n.Idx]
}

// intersect keeps a dependent that must be with others to their nodes, whose scores (if
// any) it adds. Only these very nodes will do, whatever the colocation's node attribute.
func (p *Placer) intersect(dep, prim *model.Resource, c *model.Colocation, at []*model.Node, merge func(*model.Node) int) {
	if !dep.Unassigned && c.DepRole < model.RolePromoted {
		return // it is where it is
	}
	firstOn := make([]int, len(p.Nodes)) // by host: 1 + the first of at
	for i, n := range slices.Backward(at) {
		firstOn[hostFor(prim, n).Idx] = i + 1
	}
	for i, n := range p.Nodes {
		cd := &dep.Allowed.Rows()[i]
		if !cd.OK {
			continue
		}
		first := firstOn[hostFor(dep, n).Idx] - 1
		switch in := first >= 0; {
		case !in && c.Score >= cib.Infinity:
			cd.Score = -cib.Infinity
			p.Reason(dep, n, report.CauseTogether, c.ID, -cib.Infinity, prim.ID)
		case in && merge != nil:
			cd.Score = cib.AddScores(cd.Score, merge(at[first]))
		}
	}
}
