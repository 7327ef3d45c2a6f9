package sim

import (
	"fmt"
	"strings"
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

// TestSimFencingOutlivesItsTarget has the DC drop out of the membership before the device that it
// asked to fence it has reported. The request must go on, so that the next DC can wait for it.
func TestSimFencingOutlivesItsTarget(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := newTest(t, seed, Options{Nodes: 3, CIB: Sample(3), Log: *logs})
		c.Boot()
		if !c.Settle(time.Minute) {
			t.Fatalf("the cluster does not start: %v", c.Broken())
		}
		c.Agents.BreakDevice("switch", DeviceFault{Times: 1, Slow: 15 * time.Second})
		c.Agents.Break("clone-agent", "stop", "n1", OpFault{Times: 1, Code: ocfError})
		c.Inject(Fault{Kind: Crash, Resource: "clone-agent", Node: "n1"})
		for limit := c.Now + time.Minute; len(c.commands) == 0 && c.Now < limit; {
			c.Run(c.Now + 100*time.Millisecond)
		}
		c.Inject(Fault{Kind: PowerLoss, Node: "n1"})
		c.Run(c.Now + time.Minute)
		if !c.Settle(quietLimit) {
			t.Fatalf("the cluster does not settle: %v", c.Broken())
		}
		if got := c.Fencings(0); len(got) != 1 || got[0].Target != "n1" {
			t.Errorf("want one fencing of n1, got %+v", got)
		}
		if strings.Contains(c.Timeline(), "fencing (reboot) of n1 FAILED") {
			t.Error("the request was given up, so a result that crosses the membership change would be lost")
		}
		for _, p := range c.Verify() {
			t.Error(p)
		}
	})
}
