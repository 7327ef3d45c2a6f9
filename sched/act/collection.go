package act

import (
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/sched/model"
)

// createGroup makes the members' actions and the group's milestones.
func (p *Maker) createGroup(r *model.Resource) {
	for _, m := range r.Kids {
		p.Create(m)
	}
	for _, t := range []string{"start", "running", "stop", "stopped"} {
		p.agenda.Milestone(r, t, true, true)
	}
	if option.Promotable.Get(r.Uber(false).Meta) || r.Uber(false).Promotable {
		for _, t := range []string{"demote", "demoted", "promote", "promoted"} {
			p.agenda.Milestone(r, t, true, true)
		}
	}
}

// instState is what the instances of a clone are about to do.
type instState struct{ starting, stopping, restarting, active, promoting, demoting bool }

func (s *instState) add(r *model.Resource) {
	if r.Kind != model.Primitive {
		for _, k := range r.Kids {
			s.add(k)
		}
		return
	}
	s.active = s.active || len(r.RunningOn) > 0
	starts, stops := false, false
	for _, a := range r.Acts.All {
		if a.Optional {
			continue
		}
		switch a.Task {
		case "stop": // only one that fencing implies is not done itself
			stops = stops || a.Pseudo || a.Runnable
		case "start":
			starts = starts || a.Runnable
		case "promote":
			s.promoting = true
		case "demote":
			s.demoting = true
		}
	}
	s.starting, s.stopping = s.starting || starts, s.stopping || stops
	s.restarting = s.restarting || starts && stops
}

// createClone makes the instances' actions and the clone's milestones.
func (p *Maker) createClone(r *model.Resource) {
	var s instState
	for _, k := range r.Kids {
		p.Create(k)
		s.add(k)
	}
	p.collectiveMilestones(r, s)
	if !r.Promotable {
		return
	}
	p.promoteMilestones(r, s)
}

// collectiveMilestones makes start, running, stop and stopped of a clone or bundle.
func (p *Maker) collectiveMilestones(r *model.Resource, s instState) {
	start := p.agenda.Milestone(r, "start", !s.starting, true)
	started := p.agenda.Milestone(r, "running", !s.starting, false)
	started.Priority = cib.Infinity
	started.Runnable = s.active || s.starting
	stop := p.agenda.Milestone(r, "stop", !s.stopping, true)
	stopped := p.agenda.Milestone(r, "stopped", !s.stopping, true)
	stopped.Priority = cib.Infinity
	stop.MigrateRunnable = !s.restarting // what migrates may do without an instance that only leaves
	if r.Kind == model.Clone {
		p.notifier.announce(r, "start", start, started)
		p.notifier.announce(r, "stop", stop, stopped)
	}
}

func (p *Maker) promoteMilestones(r *model.Resource, s instState) {
	promote := p.agenda.Milestone(r, "promote", !s.promoting, true)
	promoted := p.agenda.Milestone(r, "promoted", !s.promoting, true)
	promoted.Priority = cib.Infinity
	p.notifier.announce(r, "promote", promote, promoted)
	demote := p.agenda.Milestone(r, "demote", !s.demoting, true)
	demoted := p.agenda.Milestone(r, "demoted", !s.demoting, true)
	demoted.Priority = cib.Infinity
	p.notifier.announce(r, "demote", demote, demoted)
}
