package sim

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"
)

// disklessSBD starts a cluster that fences by watchdog only. Its nodes have these values of
// SBD_WATCHDOG_TIMEOUT, in seconds.
func disklessSBD(t *testing.T, seed uint64, o Options, wait, devices string, timeouts ...time.Duration) *Cluster {
	t.Helper()
	doc := `<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config>` +
		pairs("cluster_property_set", "o", "stonith-watchdog-timeout", wait) + `</crm_config><nodes/><resources>` + devices
	for _, id := range []string{"a", "b", "c", "d"} {
		doc += primitive(id, 5, "")
	}
	o.Nodes, o.CIB, o.Log, o.BootTime = len(timeouts), parse(doc+`</resources><constraints/></configuration><status/></cib>`), *logs, 3*time.Second
	o.RebootTime = cmp.Or(o.RebootTime, 5*time.Minute) // a node that is back at once keeps its resources
	c := newTest(t, seed, o)
	for i, m := range c.Machines {
		m.sbdTime = timeouts[i] * time.Second
	}
	c.Boot()
	if !c.Settle(3 * time.Minute) {
		t.Fatalf("the cluster does not come up: %v", c.Broken())
	}
	c.Run(c.Now + 5*time.Second)
	return c
}

// recovery injects a fault on n2, and returns how long it takes until another node runs one of
// its resources. The invariants check that n2 has been reset by then.
func (c *Cluster) recovery(t *testing.T, f Fault) time.Duration {
	t.Helper()
	held, begin := c.Agents.On("n2"), c.Now
	held = slices.DeleteFunc(held, func(id string) bool { return id == "watchdog" })
	if len(held) == 0 {
		t.Fatal("n2 runs nothing")
	}
	f.Node = "n2"
	c.Inject(f)
	elsewhere := func(node string) bool { return node != "n2" }
	if !c.RunWhile(func() bool { return !slices.ContainsFunc(c.Agents.Owners(held[0]), elsewhere) }, begin+10*time.Minute) {
		t.Fatalf("%s is not recovered:\n%s", held[0], c.Timeline())
	}
	if m := c.Machine("n2"); m.powered && m.boots == 1 {
		t.Errorf("%s was recovered before n2 was reset", held[0])
	}
	return c.Now - begin
}

// The settings of vendors' guides, also where only the failing node has a long timeout.
func TestSimSBDTimeout(t *testing.T) {
	for _, x := range []struct {
		name, wait       string
		token, tolerance time.Duration
		timeouts         []time.Duration
		least            time.Duration // until the recovery
	}{
		{"automatic", "-1", 5, 11, []time.Duration{15, 15, 15}, 30},
		{"automatic with a long token", "-1", 30, 36, []time.Duration{60, 60, 60}, 120},
		{"shorter than the token allows", "10", 5, 11, []time.Duration{5, 5, 5}, 21},
		{"only the target is slow", "-1", 1, 8, []time.Duration{5, 90, 0}, 180},
		{"without a tolerance", "10", 1, 0, []time.Duration{0, 60, 5}, 60},
	} {
		for _, f := range []Fault{{Kind: Freeze}, {Kind: LinkCut, Link: AllLinks}} {
			t.Run(x.name, func(t *testing.T) {
				c := disklessSBD(t, 1, Options{Token: x.token * time.Second, Tolerance: x.tolerance * time.Second}, x.wait, "", x.timeouts...)
				for _, m := range c.Machines {
					if m.dog.timeout < m.sbdTime {
						t.Errorf("%s has a watchdog timeout of %v, want %v", m.Name, m.dog.timeout, m.sbdTime)
					}
				}
				if took := c.recovery(t, f); took < x.least*time.Second {
					t.Errorf("recovered after %v", took)
				}
				c.afterwards(t)
			})
		}
	}
}

// An older member knows nothing of SBD_WATCHDOG_TIMEOUT, so it applies only after the upgrade.
func TestSimSBDTimeoutDuringUpgrade(t *testing.T) {
	c := disklessSBD(t, 1, Options{Token: time.Second, Features: 9}, "-1", "", 60, 60, 60)
	restart := func(m *Machine, features int) {
		m.features = features
		m.KillDaemon()
		m.StartDaemon()
		c.Run(c.Now + 20*time.Second)
	}
	expect := func(when string, want time.Duration) {
		if got := c.Machine("n2").dog.timeout; got != want {
			t.Errorf("%s: the watchdog timeout is %v, want %v", when, got, want)
		}
	}
	restart(c.Machine("n2"), 0)
	restart(c.Machine("n3"), 0)
	expect("with an older member", 3*time.Second)
	restart(c.Machine("n1"), 0)
	expect("after the upgrade", time.Minute)
	restart(c.Machine("n1"), 9)
	expect("after a downgrade", 3*time.Second)
	c.recovery(t, Fault{Kind: Freeze})
	c.afterwards(t)
}

// Nodes restart with other timeouts and versions, and fail while their reports are under way.
func TestSimSBDTimeoutChaos(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := disklessSBD(t, seed, Options{Token: time.Second, RebootTime: rebootTime, Tolerance: time.Duration(seed%2) * 4 * time.Second}, "-1", "", 5, 20, 0)
		for range 6 {
			m := c.Machines[c.rng.IntN(len(c.Machines))]
			m.sbdTime, m.features = time.Duration(c.rng.IntN(5))*10*time.Second, 0
			if c.rng.IntN(6) == 0 {
				m.features = 9
			}
			m.KillDaemon()
			m.StartDaemon()
			c.Run(c.Now + time.Duration(c.rng.Int64N(int64(time.Second)))>>c.rng.IntN(8))
			c.Inject([]Fault{{Kind: Freeze, Node: m.Name}, {Kind: LinkCut, Node: m.Name, Link: AllLinks}, {Kind: LinkCut, Node: m.Name, Link: AllLinks, OneWay: true}}[c.rng.IntN(3)])
			c.Run(c.Now + time.Duration(c.rng.Int64N(int64(time.Minute))))
			c.Mend()
			c.Run(c.Now + time.Duration(c.rng.Int64N(int64(30*time.Second))))
		}
		c.Run(c.Now + 2*time.Minute)
		c.afterwards(t)
	})
}

// A node that the host list leaves out arms no watchdog, and is never assumed to have reset.
func TestSimWatchdogHostList(t *testing.T) {
	device := `<primitive id="watchdog" class="stonith" type="fence_watchdog">` + pairs("instance_attributes", "w", "pcmk_host_list", "n1 n2") + `</primitive>`
	c := disklessSBD(t, 1, Options{Token: time.Second}, "10", device, 5, 5, 5)
	c.recovery(t, Fault{Kind: Freeze})
	c.afterwards(t)

	c = disklessSBD(t, 1, Options{Token: time.Second}, "10", device, 5, 5, 5)
	held := slices.DeleteFunc(c.Agents.On("n3"), func(id string) bool { return id == "watchdog" })
	c.Inject(Fault{Kind: Freeze, Node: "n3"})
	c.Run(c.Now + 2*time.Minute)
	if m := c.Machine("n3"); m.dog.timeout != 0 || m.boots != 1 || strings.Join(c.Agents.Owners(held[0]), " ") != "n3" {
		t.Errorf("n3 has a timeout of %v after %d boots, and %s runs on %v", m.dog.timeout, m.boots, held[0], c.Agents.Owners(held[0]))
	}
}

// A restarted daemon proposes a high ring number. The majority must go on feeding its watchdogs while
// it waits for two nodes in turn.
func TestSimRestartDuringStallResetsNoMajority(t *testing.T) {
	c := disklessSBD(t, 1, Options{Token: time.Second, Tolerance: 8 * time.Second}, "10s", "", 0, 0, 0, 0, 0)
	c.Inject(Fault{Kind: Pause, Node: "n3"})
	c.Run(c.Now + time.Second)
	c.Machine("n2").KillDaemon()
	c.Machine("n2").StartDaemon()
	c.Run(c.Now + 6*time.Second)
	for _, name := range []string{"n1", "n4", "n5"} {
		m := c.Machine(name)
		before := m.dog.fed
		if c.Run(c.Now + 1200*time.Millisecond); m.dog.fed == before {
			t.Errorf("%s starves its watchdog", name)
		}
	}
}

// A restarted daemon has no membership while the ring waits for a third node. Its reset would also
// cost the remaining node its quorum.
func TestSimRestartDuringStallResetsNoNode(t *testing.T) {
	for _, restarted := range []string{"n1", "n2"} {
		for _, after := range []time.Duration{0, time.Second, 4 * time.Second, 8 * time.Second} {
			c := disklessSBD(t, 1, Options{Token: time.Second, Tolerance: 8 * time.Second}, "10s", "", 0, 0, 0)
			c.Inject(Fault{Kind: Pause, Node: "n3"})
			c.Run(c.Now + after)
			c.Machine(restarted).KillDaemon()
			c.Run(c.Now + 200*time.Millisecond)
			c.Machine(restarted).StartDaemon()
			c.Run(c.Now + time.Minute)
			if !c.Machine("n1").powered || !c.Machine("n2").powered || len(c.Broken()) > 0 {
				t.Fatalf("restart of %s after %v: %v\n%s", restarted, after, c.Broken(), c.Timeline())
			}
		}
	}
}
