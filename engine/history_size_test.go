package engine

import (
	"runtime"
	"testing"

	"mainstay/cib"
	"mainstay/graph"
)

// The loop writes a transition down, and is silent meanwhile. The work must grow no faster than the actions.
func TestKeepIsLinear(t *testing.T) {
	const actions = 10000
	g := &graph.Graph{}
	for range actions {
		g.Actions = append(g.Actions, &graph.Action{Kind: graph.Resource, Key: "db_start_0", Node: "n1"})
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	new(Engine).keep(&Transition{Input: cib.Empty(), Graph: g})
	runtime.ReadMemStats(&after)
	if each := (after.TotalAlloc - before.TotalAlloc) / actions; each > 4096 {
		t.Errorf("%d bytes are allocated for each action", each)
	}
}
