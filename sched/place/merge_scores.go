package place

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/preference"
)

// mergeFlags say how scores are merged.
type mergeFlags struct {
	active  bool // undo if no node is left
	nonNeg  bool // never make a node impossible
	forward bool // follow the colocations of this with others
	first   int  // the node of the table's first row: a table may be of one node only
}

// merge adds what source (and what is colocated with it, and so on) thinks of the nodes to a
// table of target, weighted by the colocation's score. Without a colocation, source itself adds nothing.
func (p *Placer) merge(table []model.Candidate, source, target *model.Resource, c *model.Colocation, f mergeFlags) {
	m := &p.merger
	m.placer, m.target, m.flags = p, target, f
	way := route{source, c, f.forward}
	trail, known := p.shared.trails[way]
	if m.begin(table); !known || !m.replay(trail) {
		m.begin(table)
		m.trail, m.tracing = nil, !known && p.shared.clone != nil
		m.visitsLeft = plainVisits
		if m.add(source, c, 1, f.active); m.visitsLeft < 0 {
			m.trail, m.tracing = nil, !known && p.shared.clone != nil
			m.mergeLong(table, source, c)
		}
		if m.tracing {
			p.shared.trails[way] = m.trail
		}
	}
	copy(table, m.table)
}

func (m *merger) begin(table []model.Candidate) {
	m.table, m.nodes, m.spared = append(m.table[:0], table...), m.placer.Nodes[m.flags.first:], m.spared[:0]
}

// replay adds the pulls that a merge for another instance has met. It fails where it matters
// which of them come by way of which: if one leaves no node, or spares one.
func (m *merger) replay(trail [][]shift) bool {
	for _, shifts := range trail {
		if !m.anyOpen() {
			return false
		}
		m.shift(shifts)
	}
	return m.anyOpen() && len(m.spared) == 0
}

// merger adds pulls to a table.
type merger struct {
	placer *Placer
	target *model.Resource
	table  []model.Candidate // a copy: in a loop of colocations, target pulls too
	nodes  []*model.Node     // of its rows
	flags  mergeFlags

	open   int        // the row that was found to allow its node last
	before []rowScore // what the last pull changed
	spared []int      // rows that may have sparedScore

	trail   [][]shift // of the pulls so far
	tracing bool      // none was left out, and all hold for further instances

	// See dense.go.
	visitsLeft int                         // negative: the merge was abandoned
	spent      map[*model.Resource]int     // visits of long merges, by target
	dense      map[*model.Resource]bool    // long merges from these are approximated
	strongest  map[*model.Resource]float64 // weights so far; nil unless the merge is approximate
	paths      map[*model.Resource]int     // nil unless the merge is memoized
	memo       map[memoKey][]model.Candidate
}

// maxTrail bounds a trail: the paths through a web of colocations may be exponentially many.
const maxTrail = 256

type rowScore struct{ row, score int }

// sparedScore marks, while merging, a node that would have become negative.
const sparedScore = cib.Infinity * -666

// add adds the pull of source, and those that come by way of it. Behind one that leaves no node
// nothing more counts; with undo, nor does it.
func (m *merger) add(source *model.Resource, c *model.Colocation, factor float64, undo bool) {
	if source.Merging {
		return
	}
	source.Merging = true
	defer func() { source.Merging = false }()
	if source.Kind == model.Group {
		m.add(speaker(source, c), c, factor, undo)
		return
	}
	if c != nil {
		factor = factor * float64(c.Score) / cib.Infinity
	}
	if float32(factor) == 0 { // Pacemaker's single-precision weight underflows on long paths
		factor = 0
	}
	if !m.visit(source, factor) {
		return
	}
	shifts, shared := m.placer.shiftsOf(pull{source, c, factor}, m.target, m.flags.first, len(m.table))
	m.shift(shifts)
	open := m.anyOpen()
	if m.tracing = m.tracing && shared && open && len(m.trail) < maxTrail; m.tracing && len(shifts) > 0 {
		m.trail = append(m.trail, shifts)
	}
	switch {
	case open && m.paths[source] >= memoPaths:
		m.addOnwardMemoized(source, factor)
	case open:
		m.addOnward(source, factor)
	case undo:
		for _, b := range m.before {
			m.table[b.row].Score = b.score
		}
		return
	}
	m.restoreSpared()
}

// restoreSpared gives the spared nodes the lowest positive score.
func (m *merger) restoreSpared() {
	for _, i := range m.spared {
		if m.table[i].Score == sparedScore {
			m.table[i].Score = 1
		}
	}
	m.spared = m.spared[:0]
}

func (m *merger) addOnward(source *model.Resource, factor float64) {
	if m.flags.forward {
		for _, c := range preference.ThisWith(source) {
			m.add(c.Prim, c, factor, true)
		}
		return
	}
	for _, c := range preference.WithThis(source) {
		if c.Influences(nil) {
			m.add(c.Dep, c, factor, true)
		}
	}
}

func (m *merger) shift(shifts []shift) {
	m.before = m.before[:0]
	for _, s := range shifts {
		i := s.node - m.flags.first
		if i < 0 || i >= len(m.table) {
			continue
		}
		c := &m.table[i]
		if !c.OK || c.Score == -cib.Infinity || c.Score == sparedScore {
			continue
		}
		m.before = append(m.before, rowScore{i, c.Score})
		switch sum := cib.AddScores(s.by, c.Score); {
		case !m.flags.nonNeg || sum >= 0 || c.Score < 0:
			c.Score = sum
		case c.Score > 0:
			c.Score, m.spared = sparedScore, append(m.spared, i)
		}
	}
}

// anyOpen tells whether the table has a node that can run something.
func (m *merger) anyOpen() bool {
	if m.open < 0 || m.open >= len(m.table) || !isOpen(m.table[m.open], m.nodes[m.open]) {
		m.open = firstOpen(m.table, m.nodes)
	}
	return m.open >= 0
}
