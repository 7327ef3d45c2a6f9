package place

import (
	"testing"

	"mainstay/sched/model"

	"pgregory.net/rapid"
)

// The quick way to the best node ends where sorting all of them does.
func TestTheBestNodeIsTheFirstOfAllSorted(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		w := &model.World{}
		for i := range 5 {
			w.Nodes = append(w.Nodes, &model.Node{Idx: i, Name: string(rune('a' + i))})
		}
		p, r, nodes := New(w, nil, nil), &model.Resource{}, w.Nodes
		p.Options.Placement = rapid.SampledFrom([]string{"default", "utilization", "minimal", "balanced"}).Draw(t, "placement")
		small := rapid.IntRange(-1, 1)
		for _, n := range nodes {
			n.Online, n.Load = rapid.Bool().Draw(t, "online"), small.Draw(t, "load")
			n.Util = map[string]int{"cpu": small.Draw(t, "cpu"), "memory": small.Draw(t, "memory")}
			r.Allowed.Swap(append(r.Allowed.Rows(), model.Candidate{OK: rapid.Bool().Draw(t, "known"), Score: small.Draw(t, "score")}))
		}
		if rapid.Bool().Draw(t, "active") {
			r.RunningOn = nodes[2:3]
		}
		var want *model.Node
		if l := p.sortNodes(r, r.Current()); len(l) > 0 {
			want = l[0]
		}
		if got := p.bestNode(r); got != want {
			t.Fatalf("%s, want %s", model.NodeName(got), model.NodeName(want))
		}
	})
}
