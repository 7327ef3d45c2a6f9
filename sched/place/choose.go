package place

import (
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/sched/model"
)

// choose picks the best node for a primitive, or nil.
func (p *Placer) choose(r *model.Resource, prefer *model.Node) *model.Node {
	if n := p.heedRoom(r); prefer == nil {
		prefer = n
	}
	best := p.bestNode(r)
	if prefer != nil {
		c := r.Allowed.At(prefer.Idx)
		if c.OK && c.Score >= 0 && best != nil && c.Score >= r.Allowed.At(best.Idx).Score && prefer.Available() {
			return prefer
		}
	}
	if best == nil {
		return nil
	}
	bestScore := r.Allowed.At(best.Idx).Score
	if up := r.Parent; up != nil && up.Kind == model.Clone && up.Unique || bestScore <= 0 || !best.Available() {
		return best
	}
	if cur := r.Current(); cur != nil && canRun(r, cur, true, false) && r.Allowed.At(cur.Idx).Score == bestScore {
		return cur
	}
	return best
}

// canRun tells whether a resource may be placed on a node.
func canRun(r *model.Resource, n *model.Node, withScore, withGuest bool) bool {
	if !n.Available() {
		return false
	}
	if withScore {
		if c := r.Allowed.At(n.Idx); !c.OK || c.Score < 0 {
			return false
		}
	}
	return !withGuest || guestCanRun(n)
}

// guestCanRun tells whether the host that a guest node will run on is there.
func guestCanRun(n *model.Node) bool {
	if !n.IsGuest() || n.RemoteRsc == nil || n.RemoteRsc.Container == nil {
		return true
	}
	c := n.RemoteRsc.Container
	if c.Unassigned {
		return true
	}
	return c.AssignedTo != nil && c.AssignedTo.Available()
}

// bestNode is the first of sortNodes. Free capacity, of which there are several
// kinds, does not put nodes into one order: there the way of sorting counts.
func (p *Placer) bestNode(r *model.Resource) *model.Node {
	active := r.Current()
	if p.Options.Placement == "balanced" {
		if order := p.sortNodes(r, active); len(order) > 0 {
			return order[0]
		}
		return nil
	}
	if named := r.Allowed.Named(p.Nodes); len(named) < len(p.Nodes) {
		if best := p.bestOf(named, r, active); canRun(r, best, true, false) {
			return best
		}
	}
	return p.bestOf(p.Nodes, r, active)
}

func (p *Placer) bestOf(nodes []*model.Node, r *model.Resource, active *model.Node) *model.Node {
	var best *model.Node
	top := 0
	for _, n := range nodes {
		c := r.Allowed.At(n.Idx)
		if score := worth(c, n); c.OK && (best == nil || score > top || score == top && p.betterOfEqual(n, best, active) < 0) {
			best, top = n, score
		}
	}
	return best
}

// sortNodes lists the nodes of a resource's table, best first.
func (p *Placer) sortNodes(r *model.Resource, active *model.Node) []*model.Node {
	out := make([]*model.Node, 0, len(p.Nodes))
	for _, n := range p.Nodes {
		if r.Allowed.At(n.Idx).OK {
			out = append(out, n)
		}
	}
	slices.SortStableFunc(out, func(a, b *model.Node) int { return p.betterNode(r, a, b, active) })
	return out
}

// betterNode compares two nodes for a resource: score, free capacity, load, name.
func (p *Placer) betterNode(r *model.Resource, a, b, active *model.Node) int {
	if d := worth(r.Allowed.At(b.Idx), b) - worth(r.Allowed.At(a.Idx), a); d != 0 {
		return d
	}
	return p.betterOfEqual(a, b, active)
}

// worth is a node's score, if it can run anything.
func worth(c model.Candidate, n *model.Node) int {
	if !n.Available() {
		return -cib.Infinity
	}
	return c.Score
}

// betterOfEqual compares two nodes that have the same score.
func (p *Placer) betterOfEqual(a, b, active *model.Node) int {
	if p.Options.Placement == "minimal" {
		return strings.Compare(a.Name, b.Name)
	}
	if p.Options.Placement == "balanced" {
		if c := compareCapacity(a, b); c != 0 {
			return c
		}
	}
	if a.Load != b.Load {
		return a.Load - b.Load
	}
	if active != nil && a != b {
		if a == active {
			return -1
		}
		if b == active {
			return 1
		}
	}
	return strings.Compare(a.Name, b.Name)
}
