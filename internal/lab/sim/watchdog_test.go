package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
)

// patience is stonith-watchdog-timeout in these tests.
const patience = 10 * time.Second

// guarded is a cluster that has watchdogs and no fence device.
func guarded(t *testing.T, seed uint64, nodes int) *Cluster {
	t.Helper()
	doc := `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config>` +
		pairs("cluster_property_set", "o", "stonith-watchdog-timeout", "10s") + `</crm_config><nodes/><resources>`
	for _, id := range []string{"a", "b", "c", "d"} {
		doc += primitive(id, 5, "")
	}
	doc += `</resources><constraints/></configuration><status/></cib>`
	c := newTest(t, seed, Options{Nodes: nodes, Token: time.Second, CIB: parse(doc), Log: *logs, BootTime: 3 * time.Second})
	c.Boot()
	if !c.Settle(time.Minute) {
		t.Fatalf("seed %d: the cluster does not come up: %v", seed, c.Broken())
	}
	if n := len(c.Agents.On("n1")) + len(c.Agents.On("n2")) + len(c.Agents.On("n3")); nodes == 3 && n != 4 {
		t.Fatalf("seed %d: %d services run, want 4: a watchdog is a way to fence", seed, n)
	}
	return c
}

// afterwards mends everything and looks at the laws; it returns who was reset.
func (c *Cluster) afterwards(t *testing.T) []string {
	t.Helper()
	c.Mend()
	if !c.Settle(quietLimit) {
		t.Error("the cluster does not become quiet")
	}
	for _, p := range c.Verify() {
		t.Error(p)
	}
	var out []string
	for _, m := range c.Machines {
		if m.boots > 1 {
			out = append(out, fmt.Sprintf("%s %d", m.Name, m.boots-1))
		}
	}
	return out
}

// TestSimWatchdog: who loses quorum or stands still is reset before the others take
// over; who leaves in order, or whose daemon is back at once, is not.
func TestSimWatchdog(t *testing.T) {
	for _, x := range []struct {
		name string
		do   func(c *Cluster)
		long time.Duration
		want []string
	}{
		{"cut off", func(c *Cluster) { c.Inject(Fault{Kind: LinkCut, Node: "n2", Link: AllLinks}) }, 0, []string{"n2 1"}},
		{"unplugged", func(c *Cluster) {
			c.Inject(Fault{Kind: Unplug, Node: "n2", Link: 0})
			c.Inject(Fault{Kind: Unplug, Node: "n2", Link: 1})
		}, 0, []string{"n2 1"}},
		{"frozen", func(c *Cluster) { c.Inject(Fault{Kind: Freeze, Node: "n2"}) }, 0, []string{"n2 1"}},
		{"frozen for a moment", func(c *Cluster) { c.Inject(Fault{Kind: Freeze, Node: "n2"}) }, 700 * time.Millisecond, nil},
		{"daemon killed for good", func(c *Cluster) { c.Machine("n2").KillDaemon() }, 0, []string{"n2 1"}},
		{"daemon killed", func(c *Cluster) {
			c.Machine("n2").KillDaemon()
			c.after(100*time.Millisecond, c.Machine("n2").StartDaemon)
		}, 0, nil},
		{"leaves", func(c *Cluster) { c.Inject(Fault{Kind: Leave, Node: "n2"}) }, 0, nil},
		{"daemon dies again and again, cut off", func(c *Cluster) {
			c.Inject(Fault{Kind: LinkCut, Node: "n2", Link: AllLinks})
			var again func()
			again = func() {
				c.Machine("n2").KillDaemon()
				c.Machine("n2").StartDaemon()
				c.after(time.Second, again)
			}
			c.after(time.Second, again)
			c.after(patience, func() { again = func() {} })
		}, 0, []string{"n2 1"}},
	} {
		t.Run(x.name, func(t *testing.T) {
			c := guarded(t, 1, 3)
			begin := c.Now
			x.do(c)
			if x.long > 0 {
				c.Run(c.Now + x.long)
				c.Mend()
			}
			moved := c.RunWhile(func() bool { return c.Machine("n2").boots == 1 }, begin+patience+c.conf.Totem.Token+rebootTime)
			if moved != (x.want != nil) {
				t.Errorf("reset within stonith-watchdog-timeout: %v", moved)
			}
			c.Run(c.Now + 30*time.Second)
			if got := c.afterwards(t); !slices.Equal(got, x.want) {
				t.Errorf("resets: %v, want %v", got, x.want)
			}
		})
	}
}

// TestSimWatchdogAll: when all are cut off from each other all are reset, and none of
// them again while it waits for the others.
func TestSimWatchdogAll(t *testing.T) {
	c := guarded(t, 1, 3)
	for _, n := range []string{"n1", "n2", "n3"} {
		c.Inject(Fault{Kind: LinkCut, Node: n, Link: AllLinks})
	}
	c.Run(c.Now + 2*time.Minute)
	if got := c.afterwards(t); !slices.Equal(got, []string{"n1 1", "n2 1", "n3 1"}) {
		t.Errorf("resets: %v", got)
	}
}

// TestSimWatchdogChaos has faults happen to a cluster that has nothing but watchdogs;
// the laws are looked at all the time.
func TestSimWatchdogChaos(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := guarded(t, seed, 3+2*int(seed%2))
		for range 6 {
			m := c.Machines[c.rng.IntN(len(c.Machines))]
			switch c.rng.IntN(6) {
			case 0, 1:
				c.Inject(Fault{Kind: LinkCut, Node: m.Name, Link: AllLinks})
			case 2:
				c.Inject(Fault{Kind: LinkCut, Node: m.Name, Link: AllLinks, OneWay: true})
			case 3:
				c.Inject(Fault{Kind: Freeze, Node: m.Name})
			case 4:
				m.KillDaemon()
			case 5:
				m.KillDaemon()
				m.StartDaemon()
			}
			c.Run(c.Now + time.Duration(c.rng.Int64N(int64(8*time.Second))))
			if c.rng.IntN(2) == 0 {
				c.Mend()
				c.Run(c.Now + time.Duration(c.rng.Int64N(int64(8*time.Second))))
			}
		}
		c.Run(c.Now + patience)
		c.afterwards(t)
	})
}

// TestSimWatchdogDisarmed: a node that leaves in maintenance keeps its services and disarms
// its watchdog. When the maintenance ends without it, no wait makes it safe to take them over.
func TestSimWatchdogDisarmed(t *testing.T) {
	c := guarded(t, 1, 3)
	kept := c.Agents.On("n2")
	c.wish(Wish{Kind: Maintenance, By: "n1", Value: "true"})
	c.Run(c.Now + time.Second)
	c.Inject(Fault{Kind: Leave, Node: "n2"})
	c.Run(c.Now + time.Second)
	c.wish(Wish{Kind: Maintenance, By: "n1", Value: "false"})
	c.Run(c.Now + 6*patience)
	if len(kept) == 0 || !slices.Equal(c.Agents.Owners(kept[0]), []string{"n2"}) || !strings.Contains(c.Timeline(), "disarmed its watchdog") {
		t.Fatalf("n2 kept %v:\n%s", kept, c.Timeline())
	}
	if got := c.afterwards(t); got != nil {
		t.Errorf("resets: %v", got)
	}
}

// DLM has a node fenced that leaves with lockspaces, even if it runs no resource. The wait for its
// watchdog must then be true.
func TestSimWatchdogStaysArmedForLockspaces(t *testing.T) {
	for _, maintenance := range []string{"false", "true"} {
		for _, holds := range []bool{false, true} {
			c := guarded(t, 1, 3)
			c.wish(Wish{Kind: Maintenance, By: "n1", Value: maintenance})
			c.Run(c.Now + time.Second)
			c.Machine("n2").holdsLocks = holds
			c.Inject(Fault{Kind: Leave, Node: "n2"})
			c.Run(c.Now + 2*patience)
			c.wish(Wish{Kind: Maintenance, By: "n1", Value: "false"})
			if resets := c.afterwards(t); (len(resets) > 0) != holds {
				t.Errorf("maintenance %s, lockspaces %t: resets %v", maintenance, holds, resets)
			}
		}
	}
}

// A change of stonith-watchdog-timeout does not reach a lost node, so waiting for the new value
// proves nothing. The others still know that after all of them have rebooted.
func TestSimWatchdogChangedWhileLost(t *testing.T) {
	for before, want := range map[string]string{"0": "n2 has not armed a watchdog", "600s": "n2 armed its watchdog for"} {
		c := guarded(t, 1, 3)
		set := func(value string) {
			c.Edit("n1", func(error) {}, cib.Edit{Op: cib.OpModify, Scope: "crm_config",
				Elem: parse("<crm_config>" + pairs("cluster_property_set", "o", "stonith-watchdog-timeout", value) + "</crm_config>")})
			c.Run(c.Now + 5*time.Second)
		}
		kept := c.Agents.On("n2")
		set(before)
		c.Inject(Fault{Kind: Freeze, Node: "n2"})
		c.Run(c.Now + 5*time.Second)
		set("10s")
		c.Run(c.Now + time.Minute)
		for _, do := range []func(*Machine){func(m *Machine) { m.PowerOff("test") }, (*Machine).PowerOn} {
			do(c.Machine("n1"))
			do(c.Machine("n3"))
		}
		c.Run(c.Now + time.Minute)
		if history := fmt.Sprint(c.state["n1"].Fencing); !slices.Equal(c.Agents.Owners(kept[0]), []string{"n2"}) || !strings.Contains(history, want) {
			t.Errorf("from %s: %s runs on %v; fencing history: %s", before, kept[0], c.Agents.Owners(kept[0]), history)
		}
	}
}

// The node that has the token delivers its own change, although it has just been partitioned.
func TestSimWatchdogChangedAtThePartition(t *testing.T) {
	for _, x := range []struct {
		value   string
		restart bool
	}{{"0", false}, {"600s", false}, {"0", true}, {"600s", true}} {
		for _, node := range []string{"n1", "n2", "n3"} {
			c := bootQuiet(t, 1, Options{Nodes: 3, Tolerance: testTolerance, CIB: watchdogCIB(node)})
			c.Inject(Fault{Kind: LinkCut, Node: node, Link: AllLinks})
			c.Edit(node, func(error) {}, propertyEdit("stonith-watchdog-timeout", x.value))
			if c.Run(c.Now + 9*time.Second); x.restart {
				c.Machine(node).KillDaemon()
				c.Machine(node).StartDaemon()
			}
			c.Run(c.Now + time.Minute)
			wantResets(t, c, node)
		}
	}
}

// A cluster of one node has no token to receive, and must keep feeding its watchdog while idle.
func TestSimSingleNodeFeedsItsWatchdog(t *testing.T) {
	for _, tolerance := range []time.Duration{0, 8 * time.Second} {
		c := disklessSBD(t, 1, Options{Token: time.Second, Tolerance: tolerance, RebootTime: rebootTime}, "10", "", 0)
		c.Edit("n1", func(error) {}, propertyEdit("stop-all-resources", "true")) // no monitor wakes the daemon
		c.Run(c.Now + 5*time.Minute)
		if m := c.Machine("n1"); m.boots != 1 || m.dog.timeout == 0 {
			t.Errorf("with a stall tolerance of %v, the node booted %d times, and has a watchdog timeout of %v", tolerance, m.boots, m.dog.timeout)
		}
	}
}
