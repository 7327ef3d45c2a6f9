package sim

import (
	"fmt"
	"testing"
	"time"
)

// TestSimFailedStopFencesOnce fails a stop on each node in turn, the DC included. A DC that
// requests its own fencing cannot record the result, and its successor must not fence it again.
func TestSimFailedStopFencesOnce(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for i := 1; i <= 3; i++ {
			fenceAfterFailedStop(t, seed, fmt.Sprintf("n%d", i))
		}
	})
}

func fenceAfterFailedStop(t *testing.T, seed uint64, node string) {
	c := newTest(t, seed, Options{Nodes: 3, CIB: Sample(3), Log: *logs})
	c.Boot()
	if !c.Settle(time.Minute) {
		t.Fatalf("seed %d: the cluster does not start: %v", seed, c.Broken())
	}
	c.Agents.Break("clone-agent", "stop", node, OpFault{Times: 1, Code: ocfError})
	c.Inject(Fault{Kind: Crash, Resource: "clone-agent", Node: node})
	c.Run(c.Now + time.Minute)
	if !c.Settle(quietLimit) {
		t.Fatalf("seed %d: the cluster does not settle: %v", seed, c.Broken())
	}
	if got := c.Fencings(0); len(got) != 1 || got[0].Target != node {
		t.Errorf("seed %d: want one fencing of %s, got %+v", seed, node, got)
	}
	for _, p := range c.Verify() {
		t.Error(p)
	}
}
