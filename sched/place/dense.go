package place

import (
	"encoding/binary"
	"math"
	"slices"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/preference"
)

// Pacemaker adds a resource's preferences once for every path of colocations that leads to it,
// and a set of n anti-colocated resources has 2^(n-1) paths. A merge that turns out to be long
// is therefore repeated with memoization, which gives the same scores. Beyond the sizes that
// Pacemaker can plan, only the strongest paths count.
const (
	plainVisits = 256     // of a merge, before its colocation graph is analyzed
	exactVisits = 1 << 24 // of all long merges for one resource
	exactPaths  = 1 << 27 // a set of 28
	memoPaths   = 8       // behind a resource, for its result to be worth storing
	memoRows    = 1 << 18 // bounds the memory of stored results
)

// pathCounter analyzes the colocations that a merge can reach.
type pathCounter struct {
	forward bool
	paths   map[*model.Resource]int // that begin at a resource; 0 while they are being counted
	cyclic  bool                    // if so, the counts are lower bounds
}

func (g *pathCounter) count(r *model.Resource) int {
	if n, seen := g.paths[r]; seen {
		g.cyclic = g.cyclic || n == 0
		return n
	}
	g.paths[r] = 0
	n := 1
	if g.forward {
		for _, c := range preference.ThisWith(r) {
			n = min(n+g.count(speaker(c.Prim, c)), exactPaths+1)
		}
	} else {
		for _, c := range preference.WithThis(r) {
			if c.Influences(nil) {
				n = min(n+g.count(speaker(c.Dep, c)), exactPaths+1)
			}
		}
	}
	g.paths[r] = n
	return n
}

// mergeLong repeats a merge that has exceeded plainVisits.
func (m *merger) mergeLong(table []model.Candidate, source *model.Resource, c *model.Colocation) {
	if m.spent == nil {
		m.spent, m.dense = map[*model.Resource]int{}, map[*model.Resource]bool{}
	}
	if !m.dense[speaker(source, c)] && m.mergeExact(table, source, c) {
		return
	}
	m.begin(table)
	m.visitsLeft, m.strongest, m.tracing = math.MaxInt, map[*model.Resource]float64{}, false
	m.add(source, c, 1, m.flags.active)
	m.strongest = nil
}

// mergeExact follows all paths. If they are too many, it marks their resources as dense and fails.
func (m *merger) mergeExact(table []model.Candidate, source *model.Resource, c *model.Colocation) bool {
	g := pathCounter{forward: m.flags.forward, paths: map[*model.Resource]int{}}
	paths := g.count(speaker(source, c))
	// In a cycle, what a resource adds depends on the path to it. In a tree, nothing repeats.
	repeats := !g.cyclic && paths > 2*len(g.paths)
	if max(paths, g.count(m.target)) <= exactPaths {
		if repeats {
			m.paths, m.memo, m.tracing = g.paths, map[memoKey][]model.Candidate{}, false
		}
		m.begin(table)
		m.visitsLeft = exactVisits - m.spent[m.target]
		m.add(source, c, 1, m.flags.active)
		m.spent[m.target], m.paths, m.memo = exactVisits-m.visitsLeft, nil, nil
		if m.visitsLeft >= 0 {
			return true
		}
	}
	for r := range g.paths {
		m.dense[r] = true
	}
	return false
}

// visit reports whether a path to a resource counts. In an approximate merge it must be able to
// contribute a whole point, and be mandatory or twice as strong as the paths before it.
func (m *merger) visit(source *model.Resource, factor float64) bool {
	if m.visitsLeft--; m.visitsLeft%1024 == 0 {
		m.placer.Checkpoint()
	}
	if m.strongest == nil {
		return m.visitsLeft >= 0
	}
	weight := math.Abs(factor)
	if before := m.strongest[source]; weight*cib.Infinity < 1 || weight <= before || weight < min(1, 2*before) {
		return false
	}
	m.strongest[source] = weight
	return true
}

// memoKey is all that the result of addOnward depends on within one merge.
type memoKey struct {
	source *model.Resource
	factor float64
	scores string
}

// addOnwardMemoized is addOnward followed by restoreSpared.
func (m *merger) addOnwardMemoized(source *model.Resource, factor float64) {
	scores := make([]byte, 0, 64)
	for _, row := range m.table {
		scores = binary.AppendVarint(scores, int64(row.Score))
	}
	key := memoKey{source, factor, string(scores)}
	if result, known := m.memo[key]; known {
		copy(m.table, result)
		return
	}
	m.addOnward(source, factor)
	m.restoreSpared()
	if len(m.memo)*len(m.table) >= memoRows {
		m.paths = nil // the scores do not repeat, so lookups only cost time
		return
	}
	m.memo[key] = slices.Clone(m.table)
}
