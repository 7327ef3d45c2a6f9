package model

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"mainstay/cib"
)

// Tables of one pattern behave as if each had all its rows by itself.
func TestTablesShareAPattern(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const size = maxFew + 3
		var nodes []*Node
		for i := range size {
			nodes = append(nodes, &Node{Idx: i})
		}
		rows := slices.Repeat([]Candidate{{OK: rapid.Bool().Draw(t, "symmetric")}}, size)
		plain := [][]Candidate{slices.Clone(rows), slices.Clone(rows)}
		p := NewPattern(rows, new(Scratch))
		tables := []Table{p.Table(), p.Table()}
		unloved := func(_ int, c Candidate) bool { return c.Score <= 0 }
		for range 30 {
			k, node := rapid.IntRange(0, 1).Draw(t, "table"), rapid.IntRange(-1, size-1).Draw(t, "node")
			if node >= 0 {
				plain[k][node] = Candidate{OK: true, Score: rapid.IntRange(-1, 2).Draw(t, "score")}
				*tables[k].Row(node) = plain[k][node]
			} else {
				tables[k].Ban("unloved", unloved)
				(&Table{rows: plain[k]}).Ban("unloved", unloved)
			}
			for i, want := range plain[k] {
				if got := tables[k].At(i); got != want {
					t.Fatalf("row %d is %+v, want %+v", i, got, want)
				}
				if want.OK && want.Score > -cib.Infinity && !slices.Contains(tables[k].Named(nodes), nodes[i]) {
					t.Fatalf("node %d is allowed and not named", i)
				}
			}
		}
		if !slices.Equal(tables[0].Rows(), plain[0]) || !slices.Equal(tables[1].Rows(), plain[1]) {
			t.Fatal("the rows differ")
		}
	})
}
