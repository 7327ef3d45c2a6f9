package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/engine"
	"mainstay/ops"
)

// Nodes are added to a cluster at work and taken out of it; what they run goes
// where it should, and one that joined is fenced like others.
func TestSimNodesComeAndGo(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := newTest(t, seed, Options{Nodes: 3, Token: time.Second, CIB: Sample(3), Log: *logs})
		c.Boot()
		c.whole = true
		rest := func(what string) {
			t.Helper()
			c.Run(c.Now + 3*time.Second)
			if !c.Settle(time.Minute) {
				t.Fatalf("seed %d, %s: not at rest: %v", seed, what, c.Broken())
			}
			for _, p := range c.Verify() {
				t.Fatalf("seed %d, %s: %s", seed, what, p)
			}
		}
		rest("start")
		c.Join("n1", "n4")
		rest("n4 joined")
		c.Join("n4", "n5")
		rest("n5 joined")
		if n := len(c.Agents.Owners("clone-agent")); n != 5 || len(c.Machines) != 5 {
			t.Fatalf("seed %d: the clone is on %d of %d machines", seed, n, len(c.Machines))
		}
		victim := c.Machines[c.rng.IntN(5)].Name
		began := c.Now
		c.Inject(Fault{Kind: PowerLoss, Node: victim})
		rest(victim + " died")
		if f := c.Fencings(began); len(f) != 1 || f[0].Target != victim {
			t.Errorf("seed %d: %s lost its power; fencings: %v", seed, victim, f)
		}
		c.Expel("n4", "n1")
		rest("n1 was taken out")
		c.Machine("n5").KillDaemon()
		c.Machine("n5").StartDaemon()
		c.Expel("n4", "n2")
		rest("n2 was taken out")
		for _, m := range c.Machines {
			m.PowerOff("blackout")
		}
		for _, m := range c.Machines {
			m.PowerOn()
		}
		rest("all began anew")
		if slices.ContainsFunc(c.Machines, func(m *Machine) bool { return m.Name == "n1" || m.Name == "n2" }) || len(c.State("n3").View.Members) != 3 {
			t.Errorf("seed %d: the view is %v", seed, c.State("n3").View)
		}
	})
}

// A node that leaves is not let go before it was asked again for a service whose
// history was cleaned up while it still ran there.
func TestSimCleanupWhileLeaving(t *testing.T) {
	c := settledRich(t, Options{})
	from := c.Agents.Promoted("db")[0]
	c.Inject(Fault{Kind: OpSlow, Resource: "www", Op: "stop", By: 3 * time.Second})
	m := c.Machine(from)
	m.stop()
	c.Run(c.Now + time.Second)
	if !slices.Contains(c.Agents.On(from), "www") {
		t.Fatalf("%s has stopped www, which waits for nothing else", from)
	}
	c.Ask(from, ops.Refresh{Resource: "db"}, func(engine.Reply) {})
	c.Run(c.Now + 20*time.Second)
	if len(c.Broken()) > 0 || m.daemon != nil || len(c.Agents.On(from)) > 0 {
		t.Errorf("%s: broken %v, left %v, runs %v", from, c.Broken(), m.daemon == nil, c.Agents.On(from))
	}
}

// A node that was off while another was taken out comes back with the old list. The members
// say so, and go on counting by the new one, until the file is given to all again.
func TestSimOldNodeList(t *testing.T) {
	c := newTest(t, 1, Options{Nodes: 5, Token: time.Second, CIB: Sample(5)})
	rest := func() {
		t.Helper()
		if c.Run(c.Now + 10*time.Second); !c.Settle(time.Minute) {
			t.Fatalf("no rest: %v", c.Broken())
		}
	}
	c.Boot()
	rest()
	c.Machine("n4").disk.files[confFile] = c.confText
	c.Machine("n4").stop()
	rest()
	c.Expel("n1", "n5")
	rest()
	if c.hasAlarm(engine.NodeListAlarm) {
		t.Error("an alarm while all members have the new list")
	}
	c.Machine("n4").StartDaemon()
	if rest(); !c.hasAlarm(engine.NodeListAlarm) || c.state["n1"].Quorum.Expected != 4 {
		t.Errorf("n4 is back with the old list: alarms %v, votes %+v", c.state["n1"].Alarms, c.state["n1"].Quorum)
	}
	c.reconfigure("n1", c.confText, func() {})
	if rest(); c.hasAlarm(engine.NodeListAlarm) || c.state["n4"].Quorum.Expected != 4 {
		t.Errorf("after a reload: alarms %v, votes %+v", c.state["n4"].Alarms, c.state["n4"].Quorum)
	}
}

// A change of the configuration file that is asked of a member whose links have just been cut
// is refused, and not made by that member alone.
func TestReconfigureWhileCutOff(t *testing.T) {
	c := newTest(t, 1, Options{Nodes: 3, Token: time.Second, CIB: Sample(3)})
	if c.Boot(); !c.Settle(upLimit) {
		t.Fatalf("no rest: %v", c.Broken())
	}
	c.Inject(Fault{Kind: LinkCut, Node: "n2", Link: AllLinks})
	c.Run(c.Now + 500*time.Millisecond) // it has passed the token on, if it had it
	var answer error
	c.Ask("n2", engine.Reconfigure{Text: string(c.confText) + "# changed\n"}, func(r engine.Reply) { answer = r.Err })
	c.Run(c.Now + time.Second)
	if answer == nil || !strings.Contains(answer.Error(), "lost contact with n1 n3") || strings.Contains(string(c.Machine("n2").disk.files[confFile]), "# changed") {
		t.Errorf("the answer is %v, the file\n%s", answer, c.Machine("n2").disk.files[confFile])
	}
}
