package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/fence"
)

// slowFencing is a cluster whose db prefers n5. Device a takes 20 s, once.
func slowFencing(t *testing.T, seed uint64, timeout, level string) *Cluster {
	const all = "n1 n2 n3 n4 n5"
	root := parse(`<cib validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>` +
		pairs("cluster_property_set", "o", "stonith-timeout", timeout) + `</crm_config><nodes/><resources>` +
		device("a", all) + device("b", all) + primitive("db", 5, "") + `</resources><constraints>` +
		`<rsc_location id="home" rsc="db" node="n5" score="1000"/></constraints><fencing-topology>` +
		`<fencing-level id="l" target="n5" index="1" devices="` + level + `"/></fencing-topology></configuration><status/></cib>`)
	c := newTest(t, seed, Options{Nodes: 5, Token: time.Second, CIB: root, Log: *logs})
	c.Boot()
	if !c.Settle(time.Minute) {
		t.Fatalf("the cluster does not come up: %v", c.Broken())
	}
	c.Agents.BreakDevice("a", DeviceFault{Times: 1, Slow: 20 * time.Second})
	return c
}

// A node that rejoins after a device got the command receives no resources until the device has
// acted, whatever happens to the request meanwhile. checkPendingFencing is the judge.
func TestRejoinDuringFencing(t *testing.T) {
	restart := func(m *Machine) { m.KillDaemon(); m.StartDaemon() }
	dc := func(c *Cluster) *Machine { return c.byID(c.state["n3"].Coordinator) }
	for _, tc := range []struct {
		name, timeout, level string
		meanwhile            func(c *Cluster, executor *Machine)
		actions              string
		recorded             bool
	}{
		{"plain", "60s", "a", nil, "reboot", true},
		{"two power supplies", "60s", "a,b", nil, "off off on on", true},
		{"agent times out", "15s", "a", nil, "reboot", false},
		{"DC restarts", "60s", "a", func(c *Cluster, _ *Machine) { restart(dc(c)) }, "reboot", false},
		{"executor restarts", "60s", "a", func(_ *Cluster, m *Machine) { restart(m) }, "reboot", false},
		{"executor dies", "60s", "a", func(_ *Cluster, m *Machine) { m.PowerOff("test") }, "reboot", false},
		{"target reboots", "60s", "a", func(c *Cluster, _ *Machine) { c.Machine("n5").PowerOff("test"); c.Machine("n5").PowerOn() }, "reboot", true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			eachSeed(t, func(t *testing.T, seed uint64) {
				c := slowFencing(t, seed, tc.timeout, tc.level)
				cut := Fault{Kind: LinkCut, Node: "n5", Link: AllLinks}
				c.Inject(cut)
				if !c.RunWhile(func() bool { return len(c.commands) == 0 }, c.Now+time.Minute) {
					t.Fatal("n5 is not fenced")
				}
				executor := c.commands[0].executor
				c.Run(c.Now + 2*time.Second)
				c.Repair(cut)
				if c.Run(c.Now + 6*time.Second); tc.meanwhile != nil {
					tc.meanwhile(c, executor)
				}
				c.Run(c.Now + 10*time.Second)
				if at := c.Agents.Owners("db"); len(at) != 1 || at[0] == "n5" {
					t.Errorf("while the device works, db runs on %v", at)
				}
				c.Run(c.Now + 2*time.Minute)
				if c.Agents.Role("db", "n5") != Started || len(c.Broken()) > 0 {
					t.Errorf("afterwards db runs on %v; broken: %v", c.Agents.Owners("db"), c.Broken())
				}
				var actions []string
				for _, f := range c.Fencings(0) {
					if f.Target == "n5" {
						actions = append(actions, f.Action)
					}
				}
				if got := strings.Join(actions, " "); !strings.HasPrefix(got, tc.actions) {
					t.Errorf("the devices did %q, want %q", got, tc.actions)
				}
				history := c.state["n3"].Fencing
				if tc.recorded && history[0].State != "success" || slices.ContainsFunc(history, func(e fence.Event) bool { return e.State == "pending" }) {
					t.Errorf("history: %+v", history)
				}
			})
		})
	}
}
