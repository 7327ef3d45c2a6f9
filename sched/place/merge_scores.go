package place

import (
	"slices"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/preference"
)

// merge is addScores to a table that only the caller knows, and that it gives away.
func (p *Placer) merge(t []model.Candidate, source, target *model.Resource, c *model.Colocation, factor float64, f mergeFlags) []model.Candidate {
	sum := p.addScores(source, target, t, c, factor, f)
	if len(t) > 0 && &sum[0] != &t[0] {
		p.giveTable(t)
	}
	return sum
}

// mergeFlags say how scores are merged.
type mergeFlags struct {
	active  bool // undo if no node is left
	nonNeg  bool // never make a node impossible
	forward bool // follow the colocations of this with others
	first   int  // the node of the table's first row: a table may be of one node only
}

// hackScore marks, while merging, a node that would have become negative.
const hackScore = cib.Infinity * -666

// addScores adds what source (and what is colocated with it, and so on) thinks
// of the nodes to a table of target, weighted by factor, and returns the new table.
func (p *Placer) addScores(source, target *model.Resource, table []model.Candidate, c *model.Colocation, factor float64, f mergeFlags) []model.Candidate {
	if source.Merging {
		return table
	}
	if source.Kind == model.Group {
		return p.addGroupScores(source, target, table, c, factor, f)
	}
	source.Merging = true
	defer func() { source.Merging = false }()
	var work []model.Candidate
	if table == nil {
		work = p.takeTable(source.Allowed.Rows())
	} else {
		work = p.takeTable(table)
		p.addMatching(work, source, target, c, factor, f)
	}
	if !anyOf(work, p.Nodes[f.first:]) {
		if f.active {
			p.giveTable(work)
			return table
		}
	} else {
		list := preference.WithThis(source)
		if f.forward {
			list = preference.ThisWith(source)
		}
		work = p.addOnward(target, work, list, factor, f)
	}
	return unhack(work, f.nonNeg)
}

func (p *Placer) addOnward(target *model.Resource, work []model.Candidate, list []*model.Colocation, factor float64, f mergeFlags) []model.Candidate {
	on := f
	on.active = true
	for _, x := range list {
		other := x.Dep
		if f.forward {
			other = x.Prim
		} else if !x.Influences(nil) {
			continue
		}
		work = p.merge(work, other, target, x, factor*float64(x.Score)/cib.Infinity, on)
	}
	return work
}

func unhack(work []model.Candidate, nonNeg bool) []model.Candidate {
	if nonNeg {
		for i := range work {
			if work[i].Score == hackScore {
				work[i].Score = 1
			}
		}
	}
	return work
}

// addGroupScores does the same for a group: its first member speaks for it,
// since the others follow that one; without a table, its last.
func (p *Placer) addGroupScores(source, target *model.Resource, table []model.Candidate, c *model.Colocation, factor float64, f mergeFlags) []model.Candidate {
	if len(source.Kids) == 0 {
		return table
	}
	source.Merging = true
	defer func() { source.Merging = false }()
	m := source.Kids[0]
	if table == nil {
		m = source.Kids[len(source.Kids)-1]
	}
	return p.addScores(m, target, table, c, factor, f)
}

// addMatching adds, to each node, the best score that source gives to a node
// with the same value of the colocation's attribute.
func (p *Placer) addMatching(work []model.Candidate, source, target *model.Resource, c *model.Colocation, factor float64, flags mergeFlags) {
	table := tableWithGroup(source, c)
	byName := (c == nil || c.Attr == "#uname") && (target == nil || !target.Bundled())
	for _, at := range p.affected(table, byName, flags.first, len(work)) {
		i, n := at-flags.first, p.Nodes[at]
		if !work[i].OK || work[i].Score == -cib.Infinity {
			continue
		}
		score := p.bestMatching(source, table, target, n, c)
		if factor < 0 && score < 0 && !p.makesRoom(c, score) {
			continue
		}
		if work[i].Score == hackScore {
			continue
		}
		f := factor * float64(score)
		var delta int
		if f < 0 {
			delta = int(f - 0.5)
		} else {
			delta = int(f + 0.5)
		}
		if delta == 0 && score != 0 {
			if factor > 0 {
				delta = 1
			} else if factor < 0 {
				delta = -1
			}
		}
		sum := cib.AddScores(clampScore(delta), work[i].Score)
		switch {
		case flags.nonNeg && sum < 0 && work[i].Score > 0:
			work[i].Score = hackScore
		case flags.nonNeg && sum < 0 && work[i].Score == 0:
		default:
			work[i].Score = sum
		}
	}
}

// affected lists those of count nodes, from first on, to whose scores a table may add something. If
// nodes match by name they are few, which matters: each instance of a clone asks each dependent.
// The next call overwrites the list.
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

func clampScore(n int) int { return max(-cib.Infinity, min(cib.Infinity, n)) }

// tableWithGroup is a resource's score table. If it is itself configured to be
// with others, and a later member of a group, then the group's own preferences
// are added, which only the first member's table has.
func tableWithGroup(r *model.Resource, c *model.Colocation) *model.Table {
	g := r.Parent
	if c == nil || !c.Explicit || c.Dep != r || g == nil || g.Kind != model.Group || g.Kids[0] == r || len(g.Locs) == 0 {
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
	if c == nil || c.Attr == "#uname" {
		if c == nil || source.IsWithin(c.Dep) || c.DepRole >= model.RolePromoted {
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
