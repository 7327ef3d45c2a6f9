// Package act makes the actions that lead from where things are to where they will be:
// probes, starts and stops, migrations, fencings, notifications.
package act

import (
	"mainstay/sched/agenda"
	"mainstay/sched/model"
	"mainstay/sched/setting"
	"mainstay/sched/state"
)

// Maker makes the actions that lead from where things are to where they will be.
type Maker struct {
	*model.World
	settings *setting.Reader
	agenda   *agenda.Agenda
	judge    *state.Judge
	notifier *Notifier

	Stay map[string]bool // resources that do not migrate live, because that would wait for itself
	// AtOnce has what moves to a remote node leave its old place before that node can be reached,
	// a connection move before anything is stopped through it, and a guest probed before its connection moves.
	AtOnce bool
}

// New makes the actions of a world whose resources have their places.
func New(w *model.World, settings *setting.Reader, a *agenda.Agenda, j *state.Judge, n *Notifier) *Maker {
	return &Maker{World: w, settings: settings, agenda: a, judge: j, notifier: n}
}

// Create makes the actions of a resource and of what is inside of it.
func (p *Maker) Create(r *model.Resource) {
	switch r.Kind {
	case model.Group:
		p.createGroup(r)
	case model.Clone:
		p.createClone(r)
	case model.Bundle:
		p.createBundle(r)
	default:
		p.createPrimitive(r)
	}
}

// nextStep is the next role on the way from one role to another.
func nextStep(from, to model.Role) model.Role {
	switch {
	case from == to:
		return from
	case from == model.RoleUnknown:
		return model.RoleStopped
	case from == model.RoleStopped:
		if to >= model.RoleUnpromoted {
			return model.RoleUnpromoted
		}
		return to
	case from == model.RoleStarted:
		if to == model.RoleUnknown {
			return model.RoleStopped
		}
		return to
	case from == model.RoleUnpromoted:
		if to == model.RolePromoted {
			return model.RolePromoted
		}
		return model.RoleStopped
	}
	if to == model.RoleUnknown {
		return model.RoleStopped
	}
	return model.RoleUnpromoted
}

// step makes the action that leads from one role to the next.
func (p *Maker) step(r *model.Resource, from, to model.Role, n *model.Node, optional bool) {
	switch {
	case from == model.RoleStopped && to >= model.RoleStarted:
		p.doStart(r, n, optional)
	case to == model.RoleStopped && from != model.RoleStopped && from != model.RoleUnknown:
		p.doStop(r, optional)
	case to == model.RolePromoted:
		p.doPromote(r, n, optional)
	case from == model.RolePromoted:
		p.doDemote(r, optional)
	}
}
