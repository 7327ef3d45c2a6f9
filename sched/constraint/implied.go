package constraint

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/report"
)

// Imply adds what a resource implies: stops before starts, the order and
// colocation of a group's members, the milestones of clones.
func (p *Binder) Imply(r *model.Resource) {
	switch r.Kind {
	case model.Group:
		p.implyGroup(r)
	case model.Clone:
		p.implyClone(r)
	case model.Bundle:
		p.implyBundle(r)
	default:
		p.implyPrimitive(r)
	}
}

func (p *Binder) implyPrimitive(r *model.Resource) {
	if !r.Managed {
		return
	}
	p.agenda.OrderTasks(r, "stop", r, "start", model.OrdOptional|model.OrdImpliesThen|model.OrdRestart)
	if r.Uber(false).Promotable || r.Role > model.RoleUnpromoted {
		p.agenda.OrderTasks(r, "demote", r, "stop", model.OrdPromotedImpliesFirst)
		p.agenda.OrderTasks(r, "start", r, "promote", model.OrdUnrunnable)
	}
	p.agenda.OrderTasks(r, "delete", r, "monitor", model.OrdSameNode|model.OrdThenCancels)
	p.implyUnfencing(r)
	if p.Options.Placement != "default" && len(r.Util) > 0 {
		p.implyLoad(r)
	}
	if r.Container != nil {
		p.implyContainer(r)
	}
	if r.FenceDevice || r.RemoteNode != nil {
		p.avoidRemotes(r)
	}
}

// avoidRemotes keeps a resource off remote and guest nodes that a resource makes,
// a bundle's connection off all that are named.
func (p *Binder) avoidRemotes(r *model.Resource) {
	r.Each(func(x *model.Resource) {
		rule, bundled := "connected nodes", x.Bundled()
		if bundled {
			rule = "no members"
		}
		x.Allowed.Ban(rule, func(i int, c model.Candidate) bool {
			return c.OK && p.Nodes[i].IsRemote() && (p.Nodes[i].RemoteRsc != nil || bundled)
		})
	})
}

// implyContainer ties what runs by means of another resource to it.
func (p *Binder) implyContainer(r *model.Resource) {
	c := r.Container
	if r.RemoteNode != nil {
		if !r.Nesting {
			p.avoidRemotes(c)
		}
		p.agenda.OrderTasks(c, "monitor", r, "stop", model.OrdOptional)
	} else if n := nodeMadeBy(c); n != nil {
		// Inside of a remote or guest node: there and nowhere else.
		for _, m := range p.Nodes {
			if m != n {
				p.prefs.ScoreNow(r, m, -cib.Infinity, report.CauseContainer, "")
			}
		}
		return
	}
	p.agenda.OrderTasks(c, "start", r, "start", model.OrdImpliesThen|model.OrdUnrunnable)
	p.agenda.OrderTasks(r, "stop", c, "stop", model.OrdImpliesFirst)
	score := cib.Infinity
	if r.Nesting {
		score = 10000
	}
	p.prefs.Colocate(&model.Colocation{ID: "#resource-with-container", Dep: r, Prim: c, Score: score, Influence: true})
}

// nodeMadeBy is the remote or guest node that a resource makes, or nil.
func nodeMadeBy(r *model.Resource) *model.Node {
	if r.RemoteNode != nil {
		return r.RemoteNode
	}
	for _, f := range r.Fillers {
		if f.RemoteNode != nil {
			return f.RemoteNode
		}
	}
	return nil
}
