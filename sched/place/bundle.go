package place

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/stable"
)

// placeBundle places a bundle's containers, then what belongs to each, then
// what runs inside of them.
func (p *Placer) placeBundle(r *model.Resource, stopIfFail bool) *model.Node {
	if r.Assigning {
		return nil
	}
	r.Assigning = true
	p.showScores(r, "pcmk__bundle_assign")
	conts := r.Bundle.Containers()
	stable.Sort(conts, p.cmpInstance)
	p.placeInstances(r, conts, len(r.Bundle.Replicas), r.Bundle.PerHost)
	for _, rep := range r.Bundle.Replicas {
		p.placeReplica(rep, stopIfFail)
	}
	if c := r.Bundle.Child; c != nil {
		for i, n := range p.Nodes {
			if !c.Allowed.At(i).OK {
				continue
			}
			c.Allowed.Row(i).Score = -cib.Infinity
			if r.HasGuest(n) {
				c.Allowed.Row(i).Score = 0
			}
		}
		p.Place(c, nil, stopIfFail)
	}
	r.Unassigned, r.Assigning = false, false
	return nil
}

// placeReplica places what goes with a container.
func (p *Placer) placeReplica(rep *model.Replica, stopIfFail bool) {
	host := rep.Container.AssignedTo
	if rep.IP != nil {
		p.Place(rep.IP, nil, stopIfFail)
	}
	if rep.Remote != nil {
		if host != nil && host.IsRemote() && host.RemoteRsc != nil {
			// A container on a remote node: its connection goes out from the
			// member that holds the remote node's connection.
			p.prefs.Colocate(&model.Colocation{ID: "#replica-remote-with-host-remote", Dep: rep.Remote, Prim: host.RemoteRsc, Score: cib.Infinity, Influence: true})
			rep.Remote.ThisWithDone, host.RemoteRsc.WithThisDone = false, false
		}
		p.Place(rep.Remote, nil, stopIfFail)
	}
	if rep.Child == nil {
		return
	}
	for i, n := range p.Nodes {
		c := rep.Child.Allowed.Row(i)
		switch {
		case !c.OK:
		case n != rep.Node:
			c.Score = -cib.Infinity
		case !p.judge.TooManyFailures(rep.Child, n):
			c.Score = cib.Infinity
		}
	}
	rep.Child.Parent.Assigning = true
	p.Place(rep.Child, rep.Node, stopIfFail)
	rep.Child.Parent.Assigning = false
}

// followBundle lets the places of a bundle's containers count for a dependent.
func (p *Placer) followBundle(dep, prim *model.Resource, c *model.Colocation) {
	if prim.Unassigned {
		return
	}
	if c.Dep.Kind >= model.Clone {
		if inst := p.Compatible(dep, prim, model.RoleUnknown, false); inst != nil {
			p.applyColoc(dep, inst, c, false)
		} else if c.Score >= cib.Infinity {
			p.Assign(dep, nil, true, true)
		}
		return
	}
	var at []*model.Node
	for _, rep := range prim.Bundle.Replicas {
		if c.Score < cib.Infinity {
			p.applyColoc(dep, rep.Container, c, false)
			continue
		}
		host := rep.Container.AssignedTo
		if host == nil || rep.Container.Block {
			continue
		}
		if c.PrimRole >= model.RolePromoted && (rep.Child == nil || rep.Child.NextRole < model.RolePromoted) {
			continue
		}
		at = append(at, host)
	}
	if c.Score >= cib.Infinity {
		p.intersect(dep, prim, c, at, nil)
	}
}

// bundleHost is the node on which a container would have to be to be with
// something on a node: that of a guest inside of a container is its host.
func bundleHost(b *model.Resource, n *model.Node) *model.Node {
	if b.Kind == model.Bundle && n != nil && n.Bundled && n.RemoteRsc != nil {
		if h := n.RemoteRsc.Container.AssignedTo; h != nil {
			return h
		}
	}
	return n
}
