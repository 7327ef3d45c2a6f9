package constraint

import "mainstay/sched/model"

// implyLoad makes starts wait for the stops that free capacity on the same node.
func (p *Binder) implyLoad(r *model.Resource) {
	for _, n := range r.RunningOn {
		p.agenda.Add(model.Ordering{FirstRsc: r, FirstTask: "stop", Then: p.loadStopped(n), Kind: model.OrdLoad})
	}
	for _, n := range p.Nodes {
		if !r.Allowed.At(n.Idx).OK {
			continue
		}
		m := p.loadStopped(n)
		p.agenda.Add(model.Ordering{First: m, ThenRsc: r, ThenTask: "start", Kind: model.OrdLoad})
		p.agenda.Add(model.Ordering{First: m, ThenRsc: r, ThenTask: "migrate_to", Kind: model.OrdLoad})
	}
}

// loadStopped is the milestone that all that leaves a node has left it.
func (p *Binder) loadStopped(n *model.Node) *model.Action {
	a := p.agenda.ClusterMilestone("load_stopped_" + n.Name)
	a.Task, a.Node, a.Optional = "load_stopped", n, false
	return a
}
