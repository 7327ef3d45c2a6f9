package model

import (
	"slices"

	"mainstay/cib"
)

// Table is what a resource makes of each node, by Node.Idx. Most resources differ from all the
// others on a few nodes only, and a thousand nodes times thousands of resources would fill
// the memory: a table has the rows of a Pattern, and those few, until more of it changes.
type Table struct {
	rows    []Candidate
	pattern *Pattern // whose the rows are; nil: the table's own
	few     []row    // that differ from the pattern, by node
}

type row struct {
	node int
	Candidate
}

// maxFew is how many rows may differ from a pattern.
const maxFew = 6

// Pattern is rows that tables share.
type Pattern struct {
	rows    []Candidate
	banned  map[string]*Pattern // what Ban made of it, by rule
	closed  bool                // it allows no node
	marked  []int               // as Table.Marked lists them
	scratch *Scratch            // for tables that get rows of their own
}

// NewPattern takes rows over.
func NewPattern(rows []Candidate, s *Scratch) *Pattern {
	open := slices.ContainsFunc(rows, func(c Candidate) bool { return c.OK && c.Score > -cib.Infinity })
	return &Pattern{rows: rows, banned: map[string]*Pattern{}, closed: !open, marked: marked(nil, rows), scratch: s}
}

// Len is the number of its nodes.
func (p *Pattern) Len() int { return len(p.rows) }

// Table makes a table like the pattern.
func (p *Pattern) Table() Table { return Table{rows: p.rows, pattern: p} }

// At is the row of a node.
func (t *Table) At(node int) Candidate {
	for i := range t.few {
		if t.few[i].node == node {
			return t.few[i].Candidate
		}
	}
	return t.rows[node]
}

// Row is the row of a node, to be changed before anything else of the table is.
func (t *Table) Row(node int) *Candidate {
	if t.pattern == nil {
		return &t.rows[node]
	}
	i, found := slices.BinarySearchFunc(t.few, node, func(r row, node int) int { return r.node - node })
	if !found {
		if len(t.few) == maxFew {
			return &t.Rows()[node]
		}
		t.few = slices.Insert(t.few, i, row{node, t.rows[node]})
	}
	return &t.few[i].Candidate
}

// Rows are all rows, which are the table's own from now on and may be changed.
func (t *Table) Rows() []Candidate {
	if t.pattern != nil {
		*t = t.cloneInto(t.pattern.scratch.Rows.List(len(t.rows)))
	}
	return t.rows
}

// Clone makes a table with rows of its own.
func (t *Table) Clone() Table { return t.cloneInto(nil) }

func (t *Table) cloneInto(rows []Candidate) Table {
	rows = append(rows, t.rows...)
	for _, r := range t.few {
		rows[r.node] = r.Candidate
	}
	return Table{rows: rows}
}

// Swap takes other rows over, and returns those from before.
func (t *Table) Swap(rows []Candidate) []Candidate {
	before := t.Rows()
	t.rows = rows
	return before
}

// Ban gives -INFINITY to the rows that a rule selects. Its name stands for the same selection
// in all tables, so a pattern is gone through once.
func (t *Table) Ban(rule string, selects func(node int, c Candidate) bool) {
	ban := func(rows []Candidate) []Candidate {
		for i, c := range rows {
			if selects(i, c) {
				rows[i].Score = -cib.Infinity
			}
		}
		return rows
	}
	if t.pattern == nil {
		ban(t.rows)
		return
	}
	if t.pattern.banned[rule] == nil {
		t.pattern.banned[rule] = NewPattern(ban(slices.Clone(t.rows)), t.pattern.scratch)
	}
	t.pattern = t.pattern.banned[rule]
	t.rows = t.pattern.rows
	for i, r := range t.few {
		if selects(r.node, r.Candidate) {
			t.few[i].Score = -cib.Infinity
		}
	}
}

// Named lists, of all nodes and in their order, at least those that are allowed or that a
// constraint names.
func (t *Table) Named(all []*Node) []*Node {
	if t.pattern == nil || !t.pattern.closed {
		return all
	}
	out := make([]*Node, len(t.few))
	for i, r := range t.few {
		out[i] = all[r.node]
	}
	return out
}

// Sparse tells whether Marked lists only a few nodes.
func (t *Table) Sparse() bool { return t.pattern != nil && len(t.pattern.marked) == 0 }

// Marked appends at least the nodes to which the table gives a score, or which it does not know.
// A node may come twice.
func (t *Table) Marked(list []int) []int {
	if t.pattern == nil {
		return marked(list, t.rows)
	}
	for i := range t.few {
		list = append(list, t.few[i].node)
	}
	return append(list, t.pattern.marked...)
}

func marked(list []int, rows []Candidate) []int {
	for i, c := range rows {
		if !c.OK || c.Score != 0 {
			list = append(list, i)
		}
	}
	return list
}
