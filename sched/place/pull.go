package place

import (
	"cmp"
	"math"
	"slices"

	"mainstay/cib"
	"mainstay/sched/model"
)

// pull is what one resource adds to the scores of another by a colocation.
type pull struct {
	source *model.Resource
	by     *model.Colocation
	factor float64 // each colocation on the way has weighted it by its score
}

// shift is what is added to the score of a node.
type shift struct{ node, by int }

// sharedPulls are the pulls on the instances of a clone, the first by each colocation: all
// instances ask for the same. They hold until something else is placed.
type sharedPulls struct {
	clone  *model.Resource
	known  map[*model.Colocation]knownPull
	trails map[route][][]shift // all that a merge adds, in order
}

// route is where a merge begins, and which way it follows colocations.
type route struct {
	source  *model.Resource
	by      *model.Colocation
	forward bool
}

type knownPull struct {
	pull
	shifts []shift
}

// speaker is whose scores count for a resource. In a colocation a group's first member speaks for
// it, since the others follow that one; without one, its last.
func speaker(r *model.Resource, c *model.Colocation) *model.Resource {
	switch {
	case r.Kind != model.Group || len(r.Kids) == 0:
		return r
	case c == nil:
		return r.Kids[len(r.Kids)-1]
	}
	return r.Kids[0]
}

// shiftsOf lists, for at least count nodes from first on, the best score that a pull's source gives
// to a node with the same value of the colocation's attribute. Unless they are shared by the
// instances of a clone, the next call overwrites them.
func (p *Placer) shiftsOf(x pull, target *model.Resource, first, count int) (list []shift, shared bool) {
	kept, taken := p.shared.known[x.by]
	if kept.pull == x || x.by == nil {
		return kept.shifts, true
	}
	c, table := x.by, tableWithGroup(x.source, x.by)
	byName := c.Attr == "#uname" && !target.Bundled()
	// The tables of the clone's own instances change while they are placed.
	clone := p.shared.clone
	keep := clone != nil && !taken && byName && x.source.CloneAround() != clone && c.Dep.CloneAround() != clone
	if keep && table.Sparse() { // the other nodes cost little, and further instances will ask
		first, count = 0, len(p.Nodes)
	}
	p.shiftList = p.shiftList[:0]
	for _, at := range p.affected(table, byName, first, count) {
		score := p.bestMatching(x.source, table, target, p.Nodes[at], c)
		if score > 0 || score < 0 && (x.factor >= 0 || p.makesRoom(c, score)) {
			p.shiftList = append(p.shiftList, shift{at, weighted(score, x.factor)})
		}
	}
	if keep && count == len(p.Nodes) {
		list = slices.Clone(p.shiftList)
		p.shared.known[c] = knownPull{x, list}
		return list, true
	}
	return p.shiftList, false
}

// weighted is a score times a factor, rounded. A score that would vanish counts one point.
func weighted(score int, factor float64) int {
	// The conversion keeps the compiler from fusing this product with the sum below, which would
	// round differently on arm64.
	f := float64(factor * float64(score))
	if n := int(f + math.Copysign(0.5, f)); n != 0 {
		return max(-cib.Infinity, min(cib.Infinity, n))
	}
	return cmp.Compare(factor, 0)
}

// affected lists those of count nodes, from first on, to whose scores a table may add something. If
// nodes match by name they are few. The next call overwrites the list.
func (p *Placer) affected(table *model.Table, byName bool, first, count int) []int {
	list := p.nodeList[:0]
	if byName && count > 1 {
		list = append(table.Marked(list), p.unavailable()...)
		slices.Sort(list)
		list = slices.Compact(list)
	} else {
		for i := range count {
			list = append(list, first+i)
		}
	}
	p.nodeList = list
	return list
}

// unavailable lists the nodes that can run nothing.
func (p *Placer) unavailable() []int {
	if p.away == nil {
		p.away = []int{}
		for i, n := range p.Nodes {
			if !n.Available() {
				p.away = append(p.away, i)
			}
		}
	}
	return p.away
}

// makesRoom tells whether a primary should go where the dependent that must be
// apart from it cannot be: only if the dependent is allowed on one node only, and the
// primary does not insist on its own. Otherwise it would move for nothing.
func (p *Placer) makesRoom(c *model.Colocation, score int) bool {
	if c.Prim.Stickiness >= -score || !c.Influences(nil) {
		return false
	}
	places := 0
	for i := range p.Nodes {
		if cd := c.Dep.Allowed.At(i); cd.OK && cd.Score >= 0 {
			places++
		}
	}
	return places == 1
}

// tableWithGroup is a resource's score table. If it is itself configured to be
// with others, and a later member of a group, then the group's own preferences
// are added, which only the first member's table has.
func tableWithGroup(r *model.Resource, c *model.Colocation) *model.Table {
	g := r.Parent
	if !c.Explicit || c.Dep != r || g == nil || g.Kind != model.Group || g.Kids[0] == r || len(g.Locs) == 0 {
		return &r.Allowed
	}
	t := r.Allowed.Clone()
	for _, l := range g.Locs {
		if l.Role > model.RoleStarted {
			continue
		}
		for _, a := range l.At {
			*t.Row(a.Node.Idx) = model.Candidate{OK: true, Score: cib.AddScores(t.At(a.Node.Idx).Score, a.Score)}
		}
	}
	return &t
}

// bestMatching is the best score in source's table among the nodes that are like n to the
// colocation. A bundle's own colocations were heeded when its containers were placed: for
// the instances inside they say nothing.
func (p *Placer) bestMatching(source *model.Resource, table *model.Table, target *model.Resource, n *model.Node, c *model.Colocation) int {
	if c.Attr == "#uname" {
		if source.IsWithin(c.Dep) || c.DepRole >= model.RolePromoted {
			n = hostFor(target, n)
		}
		if cd := table.At(n.Idx); cd.OK && n.Available() {
			return cd.Score
		}
		return -cib.Infinity
	}
	want := colocAttr(n, c, target)
	best := -cib.Infinity
	for i, m := range p.Nodes {
		if cd := table.At(i); cd.OK && cd.Score > best && m.Available() && colocAttr(m, c, source) == want {
			best = cd.Score
		}
	}
	return best
}
