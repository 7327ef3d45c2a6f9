// Package preference keeps what draws resources to nodes and to each other: locations,
// colocations, and the score tables that follow.
package preference

import (
	"slices"

	"mainstay/cib"
	"mainstay/sched/agenda"
	"mainstay/sched/model"
	"mainstay/sched/report"
)

// Preferences are what draws resources to nodes and to each other, and the score
// tables that come of it.
type Preferences struct {
	*model.World
	agenda *agenda.Agenda

	locations       []*model.Location
	passing         model.Location // that of ScoreNow
	anyNode, noNode *model.Pattern // score tables before any constraint
	bundled         []*model.Node  // those inside of containers
}

// New is for a world in which nothing is preferred yet.
func New(w *model.World, a *agenda.Agenda) *Preferences { return &Preferences{World: w, agenda: a} }

// AllowTable gives a resource its score table before any constraint: in a
// symmetric cluster every node with the score that it has for all resources,
// else none; what comes and goes with a container goes where that goes.
func (p *Preferences) AllowTable(r *model.Resource) {
	if p.anyNode == nil || p.anyNode.Len() != len(p.Nodes) { // the status may name further nodes
		rows := make([]model.Candidate, len(p.Nodes))
		for i, n := range p.Nodes {
			rows[i] = model.Candidate{OK: true, Score: n.Base}
		}
		p.bundled = slices.DeleteFunc(slices.Clone(p.Nodes), func(n *model.Node) bool { return !n.Bundled })
		p.anyNode, p.noNode = model.NewPattern(rows, p.Scratch), model.NewPattern(make([]model.Candidate, len(rows)), p.Scratch)
	}
	r.Allowed = p.noNode.Table()
	if p.Options.Symmetric || r.RemoteNode != nil && r.Container != nil {
		r.Allowed = p.anyNode.Table()
	}
	p.bundleTable(r)
}

// ApplyLocations adds every preference to the score tables.
func (p *Preferences) ApplyLocations() {
	for _, l := range p.locations {
		p.applyLocation(l.Rsc, l, false)
	}
}

// applyLocation adds a preference to a resource and what is inside of it. In a
// colocated group the first member bears the configured scores, and the others follow it;
// a ban for a failure holds for each.
func (p *Preferences) applyLocation(r *model.Resource, l *model.Location, zero bool) {
	if l.Role > model.RoleStarted {
		return
	}
	for _, a := range l.At {
		c := r.Allowed.Row(a.Node.Idx)
		amount := a.Score
		if zero {
			amount = 0
		}
		if !c.OK {
			*c = model.Candidate{OK: true, Score: amount}
		} else {
			c.Score = cib.AddScores(c.Score, amount)
		}
		if l.Discover > c.Discover {
			c.Discover = l.Discover
			if l.Discover == model.DiscoverExclusive {
				r.Exclusive = true
			}
		}
		if amount != 0 {
			p.Reason(r, a.Node, l.Cause, l.ID, amount, "")
		}
	}
	if r.Kind == model.Bundle {
		p.locateBundle(r, l, zero)
		return
	}
	if l.Cause == report.CauseFailStop { // a clone's instances heed its table when they are placed
		return
	}
	firstBears := r.Kind == model.Group && r.Group.Colocated && (l.Cause == report.CauseLocation || l.Cause == report.CauseHealth)
	for i, k := range r.Kids {
		p.applyLocation(k, l, zero || firstBears && i > 0)
	}
}

// ScoreNow changes a score table at once.
func (p *Preferences) ScoreNow(r *model.Resource, n *model.Node, amount int, cause report.Cause, id string) {
	l := &p.passing
	*l = model.Location{ID: id, Rsc: r, Cause: cause, At: append(l.At[:0], model.NodeScore{Node: n, Score: amount})}
	p.applyLocation(r, l, false)
}

// BanNow bans a resource from every node at once.
func (p *Preferences) BanNow(r *model.Resource, cause report.Cause, id string) {
	for _, n := range p.Nodes {
		p.ScoreNow(r, n, -cib.Infinity, cause, id)
	}
}
