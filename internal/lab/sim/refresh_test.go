package sim

import (
	"slices"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

func settledMany(t *testing.T, seed uint64, resources int) *Cluster {
	t.Helper()
	c := newTest(t, seed, Options{Nodes: 3, Token: time.Second, CIB: many(3, resources)})
	if c.Boot(); !c.Settle(quietLimit) {
		t.Fatalf("seed %d: no rest: %v", seed, c.Broken())
	}
	return c
}

// A node dies while all are probing, which takes them 15 s. A service of it starts as soon as
// its own probes are answered, although others have found services running by then.
func TestFailoverDoesNotWaitForOtherProbes(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := settledMany(t, seed, 60)
		for _, m := range c.Machines {
			for _, rsc := range c.Agents.On(m.Name) {
				c.Inject(Fault{Kind: OpSlow, Resource: rsc, Op: "monitor", By: time.Second})
			}
		}
		home := c.Agents.Owners("r9")[0]
		c.Ask(home, ops.Refresh{}, func(engine.Reply) {})
		c.Run(c.Now + 100*time.Millisecond)
		c.Inject(Fault{Kind: Dead, Node: home})
		if c.Run(c.Now + 8*time.Second); len(c.Agents.Owners("r9")) != 1 {
			t.Errorf("seed %d: r9 runs on %v", seed, c.Agents.Owners("r9"))
		}
		c.Run(c.Now + time.Minute)
		clear(c.Agents.faults) // the slow monitors overlap, so one of them would always be running
		if !c.Settle(quietLimit) || len(c.Broken()) > 0 {
			t.Errorf("seed %d: no rest, or broken: %v", seed, c.Broken())
		}
	})
}

// A cleanup that is asked for while a member is silent reaches the others before their new view
// has agreed on a CIB.
func TestCleanupSurvivesLossOfMember(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, asker := range []string{"n1", "n2"} {
			c := settledMany(t, seed, 6)
			on := c.Agents.On("n1")
			rsc := on[slices.IndexFunc(on, func(id string) bool { return id != "switch" })]
			counted := func() bool {
				_, ok := cib.Transient(cib.NodeState(c.State("n1").CIB, "n1"), "", "fail-count-"+rsc+"#monitor_10000")
				return ok
			}
			c.Inject(Fault{Kind: Crash, Resource: rsc, Node: "n1"})
			if !c.RunWhile(func() bool { return !counted() }, c.Now+time.Minute) || !c.Settle(quietLimit) {
				t.Fatalf("seed %d: the crash of %s is not counted", seed, rsc)
			}
			c.Inject(Fault{Kind: Dead, Node: "n3"})
			c.Run(c.Now + 500*time.Millisecond)
			c.Ask(asker, ops.Cleanup{Resource: rsc}, func(engine.Reply) {})
			if c.Run(c.Now + 3*time.Second); counted() {
				t.Errorf("seed %d: the cleanup on %s was lost", seed, asker)
			}
		}
	})
}

// The probe of a fence device ends in the step in which the refresh erases its history.
// The result must outlive the erasure, or the plan is aborted and waits for the slowest probe.
func TestRefreshRestartsWithoutWaitingForOtherProbes(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, asker := range []string{"n1", "n2", "n3"} {
			c := settledMany(t, seed, 3)
			c.Inject(Fault{Kind: OpSlow, Resource: "r1", Op: "monitor", By: 5 * time.Second})
			c.Inject(Fault{Kind: Crash, Resource: "r2", Node: c.Agents.Owners("r2")[0]})
			c.Ask(asker, ops.Refresh{}, func(engine.Reply) {})
			if c.Run(c.Now + 3*time.Second); len(c.Agents.Owners("r2")) != 1 {
				t.Errorf("seed %d, asked on %s: r2 runs on %v", seed, asker, c.Agents.Owners("r2"))
			}
		}
	})
}
