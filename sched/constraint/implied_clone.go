package constraint

import "mainstay/sched/model"

func (p *Binder) implyClone(r *model.Resource) {
	p.agenda.OrderTasks(r, "stopped", r, "start", model.OrdOptional)
	p.agenda.OrderTasks(r, "start", r, "running", model.OrdUnrunnable)
	p.agenda.OrderTasks(r, "stop", r, "stopped", model.OrdUnrunnable)
	if r.Promotable {
		p.agenda.OrderTasks(r, "demoted", r, "stop", model.OrdOptional)
		p.agenda.OrderTasks(r, "running", r, "promote", model.OrdUnrunnable)
	}
	for i, k := range r.Kids {
		p.Imply(k)
		p.agenda.OrderTasks(r, "start", k, "start", model.OrdUnrunnable|model.OrdShowFirst)
		p.agenda.OrderTasks(k, "start", r, "running", model.OrdShowThen)
		p.agenda.OrderTasks(r, "stop", k, "stop", model.OrdShowFirst)
		p.agenda.OrderTasks(k, "stop", r, "stopped", model.OrdShowThen)
		if r.Clone.Ordered {
			for _, later := range r.Kids[i+1:] {
				p.agenda.OrderTasks(k, "start", later, "start", model.OrdOptional)
				p.agenda.OrderTasks(later, "stop", k, "stop", model.OrdOptional)
			}
		}
	}
	if r.Promotable {
		p.implyPromotable(r)
	}
}

func (p *Binder) implyPromotable(r *model.Resource) {
	p.agenda.OrderTasks(r, "stopped", r, "promote", model.OrdOptional)
	p.agenda.OrderTasks(r, "demoted", r, "start", model.OrdOptional)
	p.agenda.OrderTasks(r, "demote", r, "demoted", model.OrdOptional)
	p.agenda.OrderTasks(r, "demoted", r, "promote", model.OrdOptional)
	var last *model.Resource
	for _, k := range r.Kids {
		p.agenda.OrderTasks(k, "demote", k, "promote", model.OrdOptional)
		p.agenda.OrderTasks(r, "promote", k, "promote", model.OrdOptional|model.OrdShowFirst)
		p.agenda.OrderTasks(k, "promote", r, "promoted", model.OrdOptional|model.OrdShowThen)
		if r.Clone.Ordered && last != nil {
			p.agenda.OrderTasks(last, "promote", k, "promote", model.OrdOptional)
			p.agenda.OrderTasks(k, "demote", last, "demote", model.OrdOptional)
		}
		p.agenda.OrderTasks(k, "demote", r, "demoted", model.OrdOptional|model.OrdShowThen)
		p.agenda.OrderTasks(r, "demote", k, "demote", model.OrdOptional|model.OrdShowFirst)
		last = k
	}
}
