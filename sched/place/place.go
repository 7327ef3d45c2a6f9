// Package place gives every resource a node and every promotable instance a role, by the
// score tables and by what must be together or apart.
package place

import (
	"slices"
	"sort"

	"mainstay/sched/model"
	"mainstay/sched/preference"
	"mainstay/sched/report"
	"mainstay/sched/state"
)

// Placer gives every resource a node, and every instance of a promotable clone a role.
type Placer struct {
	*model.World
	prefs *preference.Preferences
	judge *state.Judge

	turn      int                     // how often something was given a node, or lost it
	colocated map[*model.Resource]int // results of colocatedScore while instances are sorted
	tables    [][]model.Candidate     // score tables that nobody uses any more
	nodeList  []int                   // memory for affected
	away      []int                   // result of unavailable; nil: not known
	shared    sharedPulls
	shiftList []shift // memory for shiftsOf
	merger    merger
}

// New places the resources of a world.
func New(w *model.World, prefs *preference.Preferences, j *state.Judge) *Placer {
	return &Placer{World: w, prefs: prefs, judge: j}
}

// Prepare puts the resources in the order in which they are placed, by priority or
// need of capacity, and places the connections of remote nodes, since other
// resources may run there.
func (p *Placer) Prepare() {
	p.ShowCapacities("Original")
	if p.Options.Placement != "default" {
		order := slices.Clone(p.Top)
		sort.SliceStable(order, func(i, j int) bool { return order[i].Priority > order[j].Priority })
		p.sortByNeed(order)
		p.Top = order
	}
	if !p.HaveRemote {
		return
	}
	for _, r := range p.Top {
		if r.RemoteNode != nil && r.Kind == model.Primitive {
			p.Place(r, r.PartialTo, true)
		}
	}
}

// Place gives a resource a node, and what is inside of it; prefer is tried
// first. stopIfFail: without a node, its next role is stopped.
func (p *Placer) Place(r *model.Resource, prefer *model.Node, stopIfFail bool) *model.Node {
	if !r.Unassigned {
		if r.Kind == model.Bundle && !r.Assigning {
			p.showScores(r, "pcmk__bundle_assign") // it is looked at again
		}
		return r.AssignedTo
	}
	p.Checkpoint()
	if r.CloneAround() != p.shared.clone {
		p.shared = sharedPulls{}
	}
	switch r.Kind {
	case model.Group:
		return p.placeGroup(r, prefer, stopIfFail)
	case model.Clone:
		return p.placeClone(r, stopIfFail)
	case model.Bundle:
		return p.placeBundle(r, stopIfFail)
	}
	return p.placePrimitive(r, prefer, stopIfFail)
}

func (p *Placer) placePrimitive(r *model.Resource, prefer *model.Node, stopIfFail bool) *model.Node {
	if up := r.Parent; up != nil && up.Unassigned && !up.Assigning {
		p.Place(up, prefer, stopIfFail)
		if !r.Unassigned {
			return r.AssignedTo
		}
	}
	if r.Assigning {
		return nil // a loop of colocations: it is broken here
	}
	r.Assigning = true
	p.heedColocations(r, stopIfFail)
	if r.NextRole == model.RoleStopped {
		p.prefs.BanNow(r, report.CauseTarget, "target-role")
	} else if r.NextRole > r.Role && !p.Quorate && p.Options.NoQuorum == "freeze" {
		r.NextRole = r.Role
	}
	p.showScores(r, "pcmk__primitive_assign")
	p.tellClosed(r)
	r.Assigning = false
	if p.Options.Fencing && !p.HaveFencing {
		// Nothing may start that could turn out to run elsewhere, too, with no means
		// to end it there ("Pacemaker Explained", stonith-enabled).
		p.Reason(r, nil, report.CauseFenceless, "", 0, "")
		r.Managed = false
	}
	switch {
	case !r.Managed:
		var stay *model.Node
		r.NextRole = r.Role
		if len(r.RunningOn) > 0 {
			stay = r.RunningOn[0]
		}
		p.Assign(r, stay, true, stopIfFail)
	case p.Options.StopAll:
		p.Reason(r, nil, report.CauseStopAll, "stop-all-resources", 0, "")
		p.Assign(r, nil, true, stopIfFail)
	default:
		p.Assign(r, p.choose(r, prefer), false, stopIfFail)
	}
	if r.RemoteNode != nil {
		connectionPlaced(r)
		p.away, p.shared = nil, sharedPulls{}
	}
	return r.AssignedTo
}

// connectionPlaced: whether a remote node will be up follows from its connection.
func connectionPlaced(r *model.Resource) {
	n := r.RemoteNode
	if r.AssignedTo != nil && r.NextRole != model.RoleStopped {
		n.Online = true
		if n.Unseen {
			n.Unclean = false // a connection will be tried: no need to fence
		}
		return
	}
	n.Shutdown = true
}

// placeGroup places the members one after the other.
func (p *Placer) placeGroup(r *model.Resource, prefer *model.Node, stopIfFail bool) *model.Node {
	if r.Assigning {
		return nil
	}
	if len(r.Kids) == 0 {
		r.Unassigned = false
		return nil
	}
	r.Assigning = true
	first := r.Kids[0]
	r.Role = first.Role
	p.showScores(r, "pcmk__group_assign")
	var where *model.Node
	for _, m := range r.Kids {
		n := p.Place(m, prefer, stopIfFail)
		if where == nil {
			where = n
		}
	}
	r.NextRole = first.NextRole
	r.Assigning, r.Unassigned = false, false
	if !r.Group.Colocated {
		return nil
	}
	r.AssignedTo = where
	return where
}
