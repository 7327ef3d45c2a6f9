package sim

import (
	"strings"
	"testing"
	"time"

	"mainstay/engine"
	"mainstay/ops"
)

// A new membership makes the DC plan again, while a device is still at work on n5. A second command
// would reset that node after it has booted, and perhaps rejoined.
func TestJoinDuringFencingOfAnotherNode(t *testing.T) {
	slow := DeviceFault{Times: -1, Slow: 20 * time.Second}
	for _, tc := range []struct {
		name, level string
		fault       DeviceFault
		byOperator  bool
		actions     string
	}{
		{"plain", "a", slow, false, "reboot"},
		{"two power supplies", "a,b", slow, false, "off off on on"},
		{"requested by an operator", "a", slow, true, "reboot"},
		{"longer than cluster-delay", "a", DeviceFault{Times: -1, Slow: 130 * time.Second}, false, "reboot"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			eachSeed(t, func(t *testing.T, seed uint64) {
				c := slowFencing(t, seed, "300s", tc.level)
				c.Agents.BreakDevice("a", tc.fault)
				if tc.byOperator {
					c.Ask("n1", ops.Fence{Node: "n5", Action: "reboot"}, func(engine.Reply) {})
					c.Run(c.Now + time.Second)
				}
				cut := Fault{Kind: LinkCut, Node: "n5", Link: AllLinks}
				c.Inject(cut)
				restartBystander(t, c)
				if !c.RunWhile(func() bool { return !runsOnSurvivor(c) }, c.Now+2*tc.fault.Slow) {
					t.Fatalf("db is not recovered:\n%s", c.Story())
				}
				c.Repair(cut)
				c.Run(c.Now + 3*tc.fault.Slow)
				var actions []string
				for _, f := range c.Fencings(0) {
					actions = append(actions, f.Action)
				}
				got := strings.Join(actions, " ")
				if got != tc.actions || c.Agents.Role("db", "n5") != Started || len(c.Broken()) > 0 {
					t.Errorf("the devices did %q, want %q; broken: %v\n%s", got, tc.actions, c.Broken(), c.Story())
				}
			})
		})
	}
}

// The DC has not repeated its request in the new membership, so the failure of the old one must reach it.
func TestFencingFailsAfterAnotherNodeHasJoined(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := slowFencing(t, seed, "300s", "a")
		c.Agents.BreakDevice("a", DeviceFault{Times: -1, Slow: 5 * time.Second, Fail: true})
		c.Machine("n5").PowerOff("test")
		restartBystander(t, c)
		hasFailed := func() bool { return strings.Contains(c.Story(), "fencing of n5 failed") }
		for end := c.Now + 50*time.Second; !hasFailed() && c.Now < end; {
			c.Run(c.Now + time.Second)
		}
		if runsOnSurvivor(c) || !hasFailed() {
			t.Fatalf("the DC has not learned of the failure:\n%s", c.Story())
		}
		c.Agents.MendDevice("a")
		if c.Run(c.Now + 5*time.Second); !runsOnSurvivor(c) || len(c.Broken()) > 0 {
			t.Errorf("db is not recovered; broken: %v\n%s", c.Broken(), c.Story())
		}
	})
}

func TestSlowFencingIsNotReportedAsFailed(t *testing.T) {
	c := slowFencing(t, 1, "300s", "a")
	c.Agents.BreakDevice("a", DeviceFault{Times: -1, Slow: 130 * time.Second})
	c.Machine("n5").PowerOff("test")
	c.Run(c.Now + 135*time.Second)
	if !runsOnSurvivor(c) || len(c.Fencings(0)) != 1 {
		t.Fatalf("db runs on %v after %+v", c.Agents.Owners("db"), c.Fencings(0))
	}
	if story := c.Story(); strings.Contains(story, "failed: stonith") || strings.Contains(story, "returned no result") {
		t.Error(story)
	}
	if history := c.state["n3"].Fencing; len(history) != 1 {
		t.Errorf("one reset is recorded as %+v", history)
	}
}

// restartBystander waits until the fencing of n5 has begun, and restarts a daemon that has no part in it.
func restartBystander(t *testing.T, c *Cluster) {
	t.Helper()
	c.Run(c.Now + 3*time.Second)
	state := c.state["n3"]
	if len(state.Fencing) == 0 || state.Fencing[0].State != "pending" {
		t.Fatalf("n5 is not being fenced:\n%s", c.Story())
	}
	for _, m := range []*Machine{c.Machine("n4"), c.Machine("n3"), c.Machine("n2")} {
		if m != c.byID(state.Coordinator) && c.Agents.Role("a", m.Name) != Started &&
			(len(c.commands) == 0 || c.commands[0].executor != m) {
			m.KillDaemon()
			m.StartDaemon()
			return
		}
	}
	t.Fatal("every node has a part in the fencing")
}

func runsOnSurvivor(c *Cluster) bool {
	at := c.Agents.Owners("db")
	return len(at) == 1 && at[0] != "n5"
}
