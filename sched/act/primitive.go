package act

import "mainstay/sched/model"

func (p *Maker) createPrimitive(r *model.Resource) {
	if r.NextRole == model.RoleUnknown {
		r.NextRole = model.RoleStopped
		if r.AssignedTo != nil {
			r.NextRole = model.RoleStarted
		}
	}
	n, cur := r.AssignedTo, r.Current()
	for _, d := range r.Dangling {
		p.agenda.Stop(r, d, false).LeftOver = true
	}
	moving := cur != nil && n != nil && cur != n && r.NextRole >= model.RoleStarted
	needStop, migrate := p.activeTwice(r, cur, moving)
	if r.StartPending && n != nil {
		p.agenda.Start(r, n, true).PrintAlways = true
	}
	needPromote := false
	switch {
	case moving:
		needStop = true
	case r.Failed && r.StopIfFailed:
		needStop = true
	case r.Failed:
		needPromote = r.NextRole == model.RolePromoted
	case r.Block:
		needStop = true
	case r.Role > model.RoleStarted && cur != nil && n != nil && !p.agenda.Start(r, n, true).Optional:
		needStop = true // what was promoted recovers
	}
	r.Restarting = true
	p.restartActions(r, cur, needStop, needPromote)
	r.Restarting = false
	rl := r.Role
	for rl != r.NextRole {
		next := nextStep(rl, r.NextRole)
		p.step(r, rl, next, n, false)
		if next == rl {
			break
		}
		rl = next
	}
	p.recurring(r)
	if migrate {
		p.createMigration(r, cur)
	}
}

// activeTwice decides what becomes of a resource that is active on more than
// one node, or on its way between two: whether it must stop, and whether it
// moves by live migration.
func (p *Maker) activeTwice(r *model.Resource, cur *model.Node, moving bool) (needStop, migrate bool) {
	migrate = moving && p.canMigrate(r, cur)
	clean := 0
	for _, n := range r.RunningOn {
		if n.Online && !n.Unclean {
			clean++
		}
	}
	many := clean > 1 // what needs no fencing is not counted where it is lost
	if r.NeedsFencing {
		many = len(r.RunningOn) > 1
	}
	switch {
	case migrate && r.PartialFrom != nil && r.PartialTo != nil && len(r.RunningOn) == 2 && cur == r.PartialFrom && r.AssignedTo == r.PartialTo:
		return false, true // goes on
	case r.PartialFrom != nil || r.PartialTo != nil:
		r.PartialFrom, r.PartialTo = nil, nil
		return true, false
	}
	r.StopUnexpected = many && (r.MultipleUnexpected || p.TakenOverBy(r) != nil)
	return many && !r.StopOnMultiple && !r.BlockOnMultiple, migrate
}

// expectedOn tells whether, of a resource active more than once, a node is the
// one where it stays (multiple-active=stop_unexpected).
func expectedOn(r *model.Resource, n *model.Node) bool {
	return r.StopUnexpected && r.Restarting && r.NextRole > model.RoleStopped && r.AssignedTo == n
}

// restartActions makes what brings an active resource down and up again.
func (p *Maker) restartActions(r *model.Resource, cur *model.Node, needStop, needPromote bool) {
	rl := r.Role
	for rl != model.RoleStopped && rl != model.RoleUnknown {
		next := nextStep(rl, model.RoleStopped)
		p.step(r, rl, next, cur, !needStop)
		rl = next
	}
	for r.Role <= r.NextRole && rl != r.Role && !r.Block {
		next := nextStep(rl, r.Role)
		required := needStop || next == model.RolePromoted && needPromote
		p.step(r, rl, next, r.AssignedTo, !required)
		if next == rl {
			break
		}
		rl = next
	}
}

func (p *Maker) doStop(r *model.Resource, optional bool) {
	for _, n := range r.RunningOn {
		if expectedOn(r, n) {
			continue
		}
		if r.PartialTo != nil {
			if n == r.PartialTo && n == r.AssignedTo {
				continue // the migration goes on
			}
			optional = false
		}
		a := p.agenda.Stop(r, n, optional)
		switch {
		case r.AssignedTo == nil:
			a.Reason = "node availability"
		case r.StopUnexpected && r.Restarting:
			a.Reason = "being multiply active"
		}
		if !r.Managed {
			a.Runnable = false
		}
		if r.NeedsUnfencing {
			p.agenda.UnfenceAfter(n, a)
		}
	}
}

func (p *Maker) doStart(r *model.Resource, n *model.Node, optional bool) {
	if n == nil {
		return
	}
	a := p.agenda.Start(r, n, true)
	p.agenda.UnfenceBefore(r, n, a, model.OrdImpliesThen)
	if a.Runnable && !optional {
		a.Optional = false
	}
	a.Pseudo = a.Pseudo || expectedOn(r, n)
}

func (p *Maker) doPromote(r *model.Resource, n *model.Node, optional bool) {
	if n == nil {
		return
	}
	ok := true
	for _, a := range r.Named("start", 0).Listed() {
		ok = ok && (a.Node != n || a.Runnable)
	}
	if ok {
		a := p.agenda.Promote(r, n, optional)
		a.Pseudo = a.Pseudo || expectedOn(r, n)
		return
	}
	for _, a := range r.Named("promote", 0).Listed() {
		if a.Node == n {
			a.Runnable = false
		}
	}
}

func (p *Maker) doDemote(r *model.Resource, optional bool) {
	for _, n := range r.RunningOn {
		if !expectedOn(r, n) {
			p.agenda.Demote(r, n, optional)
		}
	}
}
