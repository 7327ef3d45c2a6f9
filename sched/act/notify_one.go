package act

import (
	"mainstay/cib"
	"mainstay/sched/model"
)

// notifyInstance makes the notifications of one instance about an operation.
func (p *Notifier) notifyInstance(r *model.Resource, d *notifyData) {
	if r.Kind != model.Primitive {
		for _, k := range r.Kids {
			p.notifyInstance(k, d)
		}
		return
	}
	for _, a := range r.Acts.All {
		if !a.Optional && a.Node != nil && (a.Task == "start" || a.Task == "stop" || a.Task == "promote" || a.Task == "demote") {
			carry(a, d)
		}
	}
	if d.task == "start" && len(d.start) == 0 || d.task == "promote" && len(d.promote) == 0 || d.task == "demote" && len(d.demote) == 0 {
		return
	}
	if r.Role != model.RoleStopped {
		p.notifyActive(r, d)
	}
	if r.NextRole != model.RoleStopped && (d.task == "start" || d.task == "promote") {
		if r.AssignedTo == nil {
			return
		}
		start := r.FindTask("start")
		if c := r.AssignedTo.RemoteRsc; start != nil && c != nil {
			if connect := c.Newest("start", nil); connect != nil && !connect.Runnable {
				return // its node cannot be reached
			}
		}
		if d.task != "start" || start == nil || start.Optional {
			p.notifyOne(r, r.AssignedTo, d, d.pre, d.preDone)
		}
		p.notifyPost(r, r.AssignedTo, d)
	}
}

// notifyActive notifies an active instance of a stop or demotion somewhere.
func (p *Notifier) notifyActive(r *model.Resource, d *notifyData) {
	if d.task != "stop" && d.task != "demote" {
		return
	}
	for _, n := range r.RunningOn {
		stop := r.ActOn("stop", n)
		if stop != nil && stop.Pseudo && (n.Unclean || n.ResetNeeded) {
			continue
		}
		p.notifyOne(r, n, d, d.pre, d.preDone)
		if d.task == "demote" || stop == nil || stop.Optional {
			p.notifyPost(r, n, d)
		}
	}
}

func (p *Notifier) notifyPost(r *model.Resource, n *model.Node, d *notifyData) {
	if !n.Online {
		return
	}
	if a := p.notifyOne(r, n, d, d.post, d.postDone); a != nil {
		a.Priority = cib.Infinity
	}
	if d.postDone == nil {
		return
	}
	for _, m := range r.Acts.All {
		if m.Interval > 0 && m.Task != "cancel" {
			p.agenda.Order(d.postDone, m, model.OrdOptional)
		}
	}
}

// notifyOne makes one notification between two milestones.
func (p *Notifier) notifyOne(r *model.Resource, n *model.Node, d *notifyData, from, to *model.Action) *model.Action {
	if from == nil || to == nil || !n.Online && !n.IsGuest() || !n.Online || !from.Runnable {
		return nil
	}
	a := p.agenda.ActAs(r, model.NotifyName(from.Meta["notify_type"], from.Meta["notify_operation"]), "notify", n, from.Optional)
	for _, k := range []string{"notify_key_type", "notify_key_operation", "notify_type", "notify_operation"} {
		if _, set := a.Meta[k]; !set {
			a.SetMeta(k, from.Meta[k])
		}
	}
	carry(a, d)
	p.agenda.Order(from, a, model.OrdOptional)
	p.agenda.Order(a, to, model.OrdOptional)
	return a
}
