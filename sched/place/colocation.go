package place

import (
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/sched/model"
	"mainstay/sched/preference"
	"mainstay/sched/report"
)

// heedColocations lets r's colocations count: those that must be kept first,
// so that the others cannot stand in their way.
func (p *Placer) heedColocations(r *model.Resource, stopIfFail bool) {
	this, with := preference.ThisWith(r), preference.WithThis(r)
	for _, mandatory := range []bool{true, false} {
		for _, c := range this {
			if c.Mandatory() == mandatory {
				p.followPrimary(r, c, stopIfFail)
			}
		}
		for _, c := range with {
			if c.Mandatory() == mandatory {
				p.addDependent(r, c, false)
			}
		}
	}
}

// followPrimary lets what r must be with (or apart from) be placed first, and
// its place count for r.
func (p *Placer) followPrimary(r *model.Resource, c *model.Colocation, stopIfFail bool) {
	var saved []model.Candidate
	if c.DepRole >= model.RolePromoted || c.Score < 0 && c.Score > -cib.Infinity {
		saved = p.takeTable(r.Allowed.Rows())
	}
	if c.Explicit && c.Prim.Assigning && c.Prim.Kind == model.Primitive {
		p.Warn(c.ID, "the colocation of "+c.Dep.ID+" with "+c.Prim.ID+" creates a loop; the scheduler breaks the loop at this constraint", "remove one of the colocation constraints in the loop")
	}
	if c.Prim.Unassigned {
		p.Place(c.Prim, nil, stopIfFail)
	}
	p.applyColoc(r, c.Prim, c, true)
	if saved != nil && !p.anyNode(r.Allowed.Rows()) {
		saved = r.Allowed.Swap(saved)
	}
	if saved != nil {
		p.giveTable(saved)
	}
}

// addDependent adds the scores of one dependent to r's table. nonNeg: what is
// forbidden to the dependent is not forbidden to r.
func (p *Placer) addDependent(r *model.Resource, c *model.Colocation, nonNeg bool) {
	if !c.Influences(nil) {
		return
	}
	p.merge(r.Allowed.Rows(), c.Dep, r, c, mergeFlags{active: true, nonNeg: nonNeg})
}

// applyColoc lets the place of a primary count for a dependent.
func (p *Placer) applyColoc(dep, prim *model.Resource, c *model.Colocation, forDep bool) {
	if forDep {
		switch dep.Kind {
		case model.Group:
			p.groupFollows(dep, prim, c)
			return
		case model.Clone, model.Bundle:
			return // instances follow one by one
		}
		p.applyColoc(dep, prim, c, false)
		return
	}
	switch prim.Kind {
	case model.Group:
		p.followGroup(dep, prim, c)
	case model.Clone:
		p.followClone(dep, prim, c)
	case model.Bundle:
		p.followBundle(dep, prim, c)
	default:
		switch affects(dep, prim, c) {
		case affectsRole:
			colocPriority(dep, prim, c)
		case affectsPlace:
			p.colocScores(dep, prim, c)
		}
	}
}

type effect int

const (
	affectsNothing effect = iota
	affectsPlace
	affectsRole
)

// affects tells what a colocation still can change for its dependent.
func affects(dep, prim *model.Resource, c *model.Colocation) effect {
	if prim.Unassigned {
		return affectsNothing
	}
	dr, pr := dep.Inner(), prim.Inner()
	if c.DepRole >= model.RoleUnpromoted && dr.Parent != nil && dr.Parent.Promotable && !dr.Unassigned {
		return affectsRole
	}
	if !dep.Unassigned || !inRoles(c, dr, pr) {
		return affectsNothing
	}
	return affectsPlace
}

// inRoles tells whether two resources will have the roles that a colocation is for.
func inRoles(c *model.Colocation, dep, prim *model.Resource) bool {
	return (c.DepRole == model.RoleUnknown || c.DepRole == dep.NextRole) && (c.PrimRole == model.RoleUnknown || c.PrimRole == prim.NextRole)
}

// colocAttr is the node attribute by which a colocation compares nodes.
func colocAttr(n *model.Node, c *model.Colocation, r *model.Resource) string {
	if n == nil {
		return ""
	}
	n = hostFor(r, n)
	if c.Attr == "#uname" {
		return n.Name
	}
	if h, ok := attrHost(r, n); ok {
		if h == nil {
			return ""
		}
		n = h
	}
	return n.Attrs[c.Attr]
}

// attrHost tells whether the attributes of a guest node's host count for a
// resource there, and which host that is: nil if the guest has or will have none.
func attrHost(r *model.Resource, n *model.Node) (*model.Node, bool) {
	if r == nil || !n.IsGuest() || option.ContainerAttributeTarget.Get(r.Meta) != "host" || n.RemoteRsc == nil || n.RemoteRsc.Container == nil {
		return nil, false
	}
	c := n.RemoteRsc.Container
	if !r.Unassigned {
		return c.AssignedTo, true
	}
	if len(c.RunningOn) > 0 {
		return c.RunningOn[0], true
	}
	return nil, true
}

// hostFor is the node that counts when something is colocated with what runs
// inside of a bundle's container: nothing else can be there, so it is the host.
func hostFor(r *model.Resource, n *model.Node) *model.Node {
	if r != nil && n.Bundled && n.RemoteRsc != nil && r.Bundled() && !r.ReplicaPart() {
		if h := n.RemoteRsc.Container.AssignedTo; h != nil {
			return h
		}
	}
	return n
}

// colocPriority lets a colocation of roles count for the dependent's promotion.
func colocPriority(dep, prim *model.Resource, c *model.Colocation) {
	dn := dep.PlacedOn()
	if dn == nil {
		return
	}
	sign := 1
	if prim.AssignedTo == nil || colocAttr(dn, c, dep) != colocAttr(prim.AssignedTo, c, prim) {
		if c.Score >= cib.Infinity && c.DepRole == model.RolePromoted {
			dep.Priority = -cib.Infinity
		}
		return
	}
	if c.PrimRole != model.RoleUnknown && c.PrimRole != prim.Inner().NextRole {
		return
	}
	if c.DepRole == model.RoleUnpromoted {
		sign = -1
	}
	dep.Priority = cib.AddScores(sign*c.Score, dep.Priority)
}

// colocScores changes the dependent's table by where the primary is.
func (p *Placer) colocScores(dep, prim *model.Resource, c *model.Colocation) {
	at := prim.AssignedTo
	if at == nil && c.Score < 0 {
		return
	}
	value := colocAttr(at, c, prim)
	work := p.takeTable(dep.Allowed.Rows())
	for i, n := range p.Nodes {
		if !work[i].OK {
			continue
		}
		switch {
		case at == nil:
			work[i].Score = cib.AddScores(-c.Score, work[i].Score)
		case colocAttr(n, c, dep) == value:
			if c.Score < cib.Infinity {
				work[i].Score = cib.AddScores(c.Score, work[i].Score)
			}
		case c.Score >= cib.Infinity:
			work[i].Score = cib.AddScores(-c.Score, work[i].Score)
		}
	}
	if c.Score <= -cib.Infinity || c.Score >= cib.Infinity || p.anyNode(work) {
		p.colocReasons(dep, work, c)
		work = dep.Allowed.Swap(work)
	}
	p.giveTable(work)
}

func (p *Placer) colocReasons(dep *model.Resource, work []model.Candidate, c *model.Colocation) {
	if !p.Asked.Reasons {
		return
	}
	for i := range work {
		if d := work[i].Score - dep.Allowed.At(i).Score; d != 0 {
			if work[i].Score <= -cib.Infinity {
				d = -cib.Infinity
			}
			p.Reason(dep, p.Nodes[i], colocCause(c), c.ID, d, c.Prim.ID)
		}
	}
}

// colocCause is what kind of tie a colocation is.
func colocCause(c *model.Colocation) report.Cause {
	switch {
	case c.Score >= cib.Infinity:
		return report.CauseTogether
	case c.Score <= -cib.Infinity:
		return report.CauseApart
	}
	return report.CauseColocation
}

// groupFollows lets a primary's place count for a group: for its first member.
func (p *Placer) groupFollows(dep, prim *model.Resource, c *model.Colocation) {
	if len(dep.Kids) == 0 {
		return
	}
	if dep.Group.Colocated {
		p.applyColoc(dep.Kids[0], prim, c, true)
		return
	}
	if c.Score >= cib.Infinity {
		p.Warn(c.ID, "a non-colocated group cannot have a mandatory (INFINITY) colocation with another resource", "use a finite score")
		return
	}
	for _, m := range dep.Kids {
		p.applyColoc(m, prim, c, true)
	}
}

// followGroup lets a group's place count: with INFINITY that of its last member, else of its first.
func (p *Placer) followGroup(dep, prim *model.Resource, c *model.Colocation) {
	if prim.Unassigned || len(prim.Kids) == 0 {
		return
	}
	if prim.Group.Colocated {
		m := prim.Kids[0]
		if c.Score >= cib.Infinity {
			m = prim.Kids[len(prim.Kids)-1]
		}
		p.applyColoc(dep, m, c, false)
		return
	}
	if c.Score >= cib.Infinity {
		p.Warn(c.ID, "a resource cannot have a mandatory (INFINITY) colocation with a non-colocated group", "use a finite score")
		return
	}
	for _, m := range prim.Kids {
		p.applyColoc(dep, m, c, false)
	}
}
