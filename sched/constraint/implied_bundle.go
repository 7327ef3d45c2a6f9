package constraint

import (
	"mainstay/cib"
	"mainstay/sched/model"
)

// implyBundle adds what a bundle implies: the order of bundle, containers and
// what runs inside; address and container together.
func (p *Binder) implyBundle(r *model.Resource) {
	if c := r.Bundle.Child; c != nil {
		p.agenda.OrderTasks(r, "start", c, "start", model.OrdShowFirst)
		p.agenda.OrderTasks(r, "stop", c, "stop", model.OrdShowFirst)
		p.agenda.OrderTasks(c, "running", r, "running", model.OrdShowThen)
		p.agenda.OrderTasks(c, "stopped", r, "stopped", model.OrdShowThen)
	}
	for _, rep := range r.Bundle.Replicas {
		c := rep.Container
		p.Imply(c)
		p.agenda.OrderTasks(r, "start", c, "start", model.OrdUnrunnable|model.OrdShowFirst)
		if rep.Child != nil {
			p.agenda.OrderTasks(r, "stop", rep.Child, "stop", model.OrdShowFirst)
		}
		p.agenda.OrderTasks(r, "stop", c, "stop", model.OrdShowFirst)
		p.agenda.OrderTasks(c, "start", r, "running", model.OrdShowThen)
		p.agenda.OrderTasks(c, "stop", r, "stopped", model.OrdShowThen)
		if rep.IP != nil {
			p.Imply(rep.IP)
			p.agenda.OrderTasks(rep.IP, "start", c, "start", model.OrdUnrunnable|model.OrdGuest)
			p.agenda.OrderTasks(c, "stop", rep.IP, "stop", model.OrdImpliesFirst|model.OrdGuest)
			p.prefs.Colocate(&model.Colocation{ID: "#ip-with-container", Dep: rep.IP, Prim: c, Score: cib.Infinity, Influence: true})
		}
		if rep.Remote != nil {
			p.Imply(rep.Remote)
			p.avoidRemotes(rep.Remote) // also while it is unmanaged
		}
	}
	if c := r.Bundle.Child; c != nil {
		p.Imply(c)
		if c.Promotable {
			p.implyBundlePromotion(r, c)
		}
	}
}

// implyBundlePromotion orders the bundle's roles with those of what runs inside.
func (p *Binder) implyBundlePromotion(r, c *model.Resource) {
	p.agenda.OrderTasks(r, "promote", c, "promote", model.OrdShowFirst)
	p.agenda.OrderTasks(c, "promoted", r, "promoted", model.OrdShowThen)
	p.agenda.OrderTasks(r, "demote", c, "demote", model.OrdShowFirst)
	p.agenda.OrderTasks(c, "demoted", r, "demoted", model.OrdShowThen)
	p.agenda.OrderTasks(r, "stopped", r, "start", model.OrdOptional)
	p.agenda.OrderTasks(r, "stopped", r, "promote", model.OrdOptional)
	p.agenda.OrderTasks(r, "demoted", r, "stop", model.OrdOptional)
	p.agenda.OrderTasks(r, "demoted", r, "start", model.OrdOptional)
	p.agenda.OrderTasks(r, "demoted", r, "promote", model.OrdOptional)
	p.agenda.OrderTasks(r, "running", r, "promote", model.OrdOptional)
	p.agenda.OrderTasks(r, "demote", r, "demoted", model.OrdOptional)
}
