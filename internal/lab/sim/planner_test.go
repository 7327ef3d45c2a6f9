package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/insight"
	"mainstay/internal/host"
	"mainstay/sched"
)

// withOneResource is a quiet cluster of three nodes that runs r0, on the node that is returned.
func withOneResource(t *testing.T) (*Cluster, string) {
	t.Helper()
	c := newTest(t, 1, Options{Nodes: 3, Token: time.Second, CIB: many(3, 1), PlanTime: 5 * time.Millisecond, Log: *logs})
	if c.Boot(); !c.Settle(time.Minute) {
		t.Fatalf("the cluster does not come up: %v", c.Broken())
	}
	return c, c.Agents.Owners("r0")[0]
}

// failR0 crashes r0 and has its monitor notice at once.
func failR0(c *Cluster, node string) {
	c.Inject(Fault{Kind: Crash, Resource: "r0"})
	c.Machine(node).Inject(host.Stirred{About: "r0"})
}

func mustEdit(t *testing.T, c *Cluster, edits ...cib.Edit) {
	c.Edit("n1", func(err error) {
		if err != nil {
			t.Error(err)
		}
	}, edits...)
}

// Plans take longer than the token timeout, and the configuration changes ten times during each.
func TestSlowPlannerUnderSteadyChanges(t *testing.T) {
	c, owner := withOneResource(t)
	view := c.State("n1").View.Ring
	c.Inject(Fault{Kind: PlannerSlow, Node: c.planner().Name, By: 5 * time.Second})
	failR0(c, owner)
	for i := range 50 {
		mustEdit(t, c, edit(cib.OpCreate, "resources", primitive(fmt.Sprint("new", i), 10, "")))
		c.Run(c.Now + 500*time.Millisecond)
	}
	if on := c.Agents.Owners("r0"); len(on) != 1 || c.State("n1").View.Ring != view || c.struck[PlannerSlow] == 0 {
		t.Errorf("r0 runs on %v, in membership %v after %v", on, c.State("n1").View.Ring, view)
	}
}

const slowStarts = 20

// queueSlowStarts adds resources that take 15 s to start on a node.
func queueSlowStarts(t *testing.T, c *Cluster, node string) {
	var edits []cib.Edit
	for i := range slowStarts {
		id := fmt.Sprint("slow", i)
		c.Inject(Fault{Kind: OpSlow, Resource: id, Op: "start", Node: node, By: 15 * time.Second})
		edits = append(edits, edit(cib.OpCreate, "resources", primitive(id, 10, "")), preferEdit(id, node, 1000))
	}
	mustEdit(t, c, edits...)
	c.Run(c.Now + 3*time.Second)
}

func preferEdit(rsc, node string, score int) cib.Edit {
	return edit(cib.OpCreate, "constraints", fmt.Sprintf(`<rsc_location id="%[1]s-%[2]s" rsc="%[1]s" node="%[2]s" score="%[3]d"/>`, rsc, node, score))
}

func TestRecoveryPassesQueuedStarts(t *testing.T) {
	for _, busy := range []string{"n1", "n2", "n3"} {
		c, owner := withOneResource(t)
		mustEdit(t, c, preferEdit("r0", owner, 1000))
		queueSlowStarts(t, c, busy)
		began := c.Now
		for range 3 {
			failR0(c, owner)
			if c.Run(c.Now + time.Second); len(c.Agents.Owners("r0")) != 1 {
				t.Fatalf("r0 is still down while %s is busy", busy)
			}
			c.Run(c.Now + 2*time.Second)
		}
		if !c.Settle(quietLimit) || len(c.Broken()) > 0 {
			t.Fatalf("the cluster does not become quiet: %v", c.Broken())
		}
		if n := len(slices.DeleteFunc(c.Changes(began), func(x Change) bool { return !strings.HasPrefix(x.Service, "slow") })); n != slowStarts {
			t.Errorf("the slow resources changed state %d times", n)
		}
	}
}

func TestFailoverPassesQueuedStarts(t *testing.T) {
	c, _ := withOneResource(t)
	mustEdit(t, c, preferEdit("r0", "n1", 2000), preferEdit("r0", "n2", 1000))
	c.Settle(time.Minute)
	queueSlowStarts(t, c, "n2")
	c.Inject(Fault{Kind: Dead, Node: "n1"})
	if c.Run(c.Now + 5*time.Second); !slices.Equal(c.Agents.Owners("r0"), []string{"n2"}) {
		t.Errorf("r0 runs on %v", c.Agents.Owners("r0"))
	}
}

// The plan that overtakes a queued start wants that resource on another node.
func TestQueuedStartIsNotDuplicated(t *testing.T) {
	c, owner := withOneResource(t)
	mustEdit(t, c, preferEdit("r0", owner, 1000))
	queueSlowStarts(t, c, "n2")
	mustEdit(t, c, preferEdit("slow19", "n3", 5000))
	failR0(c, owner)
	if !c.Settle(quietLimit) || len(c.Broken()) > 0 || !slices.Equal(c.Agents.Owners("slow19"), []string{"n3"}) {
		t.Errorf("slow19 runs on %v: %v", c.Agents.Owners("slow19"), c.Broken())
	}
}

func TestActionLimitIsAppliedAndExplained(t *testing.T) {
	c, _ := withOneResource(t)
	mustEdit(t, c, propertyEdit("node-action-limit", "1"))
	queueSlowStarts(t, c, "n2")
	c.Run(c.Now + 3*time.Second)
	waits := func() string {
		x, err := insight.Explain(sched.Input{CIB: c.State("n1").CIB, Now: c.planner().Wall()}, "slow1", "", insight.Live{})
		if err != nil {
			t.Fatal(err)
		}
		return strings.Join(x.Waits, "\n")
	}
	if got := waits(); !strings.Contains(got, "queued on n2, which is busy with slow0 (limit on concurrent operations: node-action-limit=1)") {
		t.Errorf("slow1 waits for %q", got)
	}
	mustEdit(t, c, propertyEdit("node-action-limit", "30"))
	if c.Run(c.Now + time.Second); waits() != "" || len(c.Machine("n2").running) < slowStarts {
		t.Errorf("%d agents run, and slow1 waits for %q", len(c.Machine("n2").running), waits())
	}
}
