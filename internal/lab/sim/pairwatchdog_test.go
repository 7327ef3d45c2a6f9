package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// pairWithWatchdogs has a power device besides its watchdogs, and its service on n2.
func pairWithWatchdogs(t *testing.T, seed uint64, version int) *Cluster {
	t.Helper()
	root := adding(watchdogCIB("n2"), "resources", device("switch", "n1 n2"))
	return bootQuiet(t, seed,
		Options{Nodes: 2, Tolerance: 8 * time.Second, CIB: root, Features: version, RebootTime: 2 * time.Minute})
}

func wantOnlySurvivor(t *testing.T, c *Cluster, node string) {
	t.Helper()
	var powered []string
	for _, m := range c.Machines {
		if m.powered {
			powered = append(powered, m.Name)
		}
	}
	want := []string{node}
	if !slices.Equal(powered, want) || !slices.Equal(c.Agents.Owners("app"), want) || len(c.Broken()) > 0 {
		t.Fatalf("powered: %v, want %v; the service runs on %v; %v\n%s",
			powered, want, c.Agents.Owners("app"), c.Broken(), c.Timeline())
	}
}

// Both nodes starve their watchdogs from the loss of the peer until it is fenced.
func TestSimPairWithWatchdogsHasOneSurvivor(t *testing.T) {
	faults := []struct {
		fault    Fault
		survivor string
	}{
		{Fault{Kind: LinkCut, Node: "n1", Link: AllLinks}, "n1"},
		{Fault{Kind: Unplug, Node: "n1", Link: AllLinks}, "n2"},
		{Fault{Kind: Freeze, Node: "n1"}, "n2"},
		{Fault{Kind: Freeze, Node: "n2"}, "n1"},
	}
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, x := range faults {
			c := pairWithWatchdogs(t, seed, []int{0, 12}[seed%2])
			slow := Fault{Kind: DeviceSlow, Times: -1, By: time.Duration(2+c.rng.IntN(8)) * time.Second}
			for range 2 { // again after the loser has returned
				c.Inject(slow)
				c.Inject(x.fault)
				c.Run(c.Now + 100*time.Second)
				wantOnlySurvivor(t, c, x.survivor)
				c.Mend()
				c.Run(c.Now + time.Minute)
				awaitQuiet(t, c)
			}
		}
	})
}

func TestSimPairWithWatchdogsOutlastsAVerySlowDevice(t *testing.T) {
	c := pairWithWatchdogs(t, 1, 0)
	c.Inject(Fault{Kind: DeviceSlow, Times: -1, By: 55 * time.Second})
	c.Inject(Fault{Kind: Freeze, Node: "n1"})
	c.Run(c.Now + 100*time.Second)
	wantOnlySurvivor(t, c, "n2")
}

// Only a daemon that runs puts the reset off, so a service does not outlive its daemon for long.
func TestSimPairWithWatchdogsResetsSoonWithoutDaemons(t *testing.T) {
	c := pairWithWatchdogs(t, 1, 0)
	c.Machine("n1").KillDaemon()
	c.Machine("n2").KillDaemon()
	if c.Run(c.Now + 12*time.Second); len(c.Agents.Owners("app")) > 0 {
		t.Errorf("the service still runs:\n%s", c.Timeline())
	}
}

// Each node waits for the other's watchdog as it was armed before the split.
func TestSimPairWithWatchdogsResetsDespiteANewTimeout(t *testing.T) {
	for _, value := range []string{"0", "20s", "600s"} {
		for _, after := range []time.Duration{0, time.Second, 5 * time.Second, 9 * time.Second, time.Minute} {
			c := pairWithWatchdogs(t, 1, 0)
			c.Inject(Fault{Kind: DeviceFails, Times: -1})
			c.Inject(Fault{Kind: LinkCut, Node: "n1", Link: AllLinks})
			end := c.Now + 100*time.Second
			c.Run(c.Now + after)
			for _, m := range c.Machines {
				c.Edit(m.Name, func(error) {}, propertyEdit("stonith-watchdog-timeout", value))
			}
			if c.Run(end); c.Machine("n1").powered || c.Machine("n2").powered || len(c.Broken()) > 0 {
				t.Fatalf("%s after %v: a node outlived its watchdog: %v\n%s", value, after, c.Broken(), c.Timeline())
			}
		}
	}
}

// The peer takes over after the node's reset, so it would lose whatever relied on an acknowledged change.
func TestSimPairAcknowledgesNothingBeforeItsReset(t *testing.T) {
	c := disklessSBD(t, 1, Options{Tolerance: 8 * time.Second}, "10s", "", 60, 300)
	c.Inject(Fault{Kind: LinkCut, Node: "n1", Link: AllLinks})
	c.Run(c.Now + 10*time.Second)
	c.Ask("n1", ops.Edit{Edits: []cib.Edit{propertyEdit("standby-outdated", "true")}}, func(r engine.Reply) {
		if r.Err == nil {
			t.Error("n1 acknowledged a change while it starved its watchdog")
		}
	})
	c.Run(c.Now + 3*time.Minute)
	if c.Machine("n1").powered || len(c.Agents.On("n2")) != 4 || len(c.Broken()) > 0 {
		t.Errorf("n2 did not take over: %v\n%s", c.Broken(), c.Timeline())
	}
}

func TestSimPairWithoutAWorkingDeviceResets(t *testing.T) {
	c := pairWithWatchdogs(t, 1, 0)
	c.Inject(Fault{Kind: DeviceFails, Times: -1})
	c.Inject(Fault{Kind: LinkCut, Node: "n1", Link: AllLinks})
	c.Run(c.Now + 100*time.Second)
	if c.Machine("n1").powered || c.Machine("n2").powered || len(c.Broken()) > 0 {
		t.Errorf("a node outlived its watchdog: %v\n%s", c.Broken(), c.Timeline())
	}
}

// Faults, restarts and changes of the timeout overlap with races, which the devices may or may not decide.
func TestSimPairWithWatchdogsChaos(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		// With unequal timeouts, one node can outlive its wait for the other.
		o := Options{Tolerance: time.Duration(seed%2) * 8 * time.Second, RebootTime: rebootTime}
		c := disklessSBD(t, seed, o, "10s", device("switch", "n1 n2"), 0, time.Duration(seed/2%3)*30)
		for range 8 {
			m := c.Machines[c.rng.IntN(2)]
			switch c.rng.IntN(7) {
			case 0:
				c.Inject(Fault{Kind: DeviceFails, Times: -1})
				fallthrough
			case 1, 2:
				c.Inject(Fault{Kind: LinkCut, Node: m.Name, Link: AllLinks, OneWay: c.rng.IntN(3) == 0})
			case 3:
				c.Inject(Fault{Kind: Freeze, Node: m.Name})
			case 4:
				m.KillDaemon()
				m.StartDaemon()
			case 5:
				c.Edit(m.Name, func(error) {}, propertyEdit("stonith-watchdog-timeout", fmt.Sprint(10+c.rng.IntN(60))))
			case 6:
				c.Mend()
			}
			c.Run(c.Now + time.Duration(c.rng.Int64N(int64(2*time.Minute)))>>c.rng.IntN(6))
		}
		c.Run(c.Now + 3*time.Minute)
		c.afterwards(t)
	})
}

// The peer still waits for the watchdog of a node whose new daemon has never seen it.
func TestSimPairWithWatchdogsRestartsDuringASplit(t *testing.T) {
	onlyN1 := `<primitive id="dog" class="stonith" type="fence_watchdog">` +
		pairs("instance_attributes", "dog-p", "pcmk_host_list", "n1") + `</primitive>`
	for _, x := range []struct {
		devices string
		timeout time.Duration // of n2
	}{{"", 0}, {"", 120}, {onlyN1, 0}, {device("switch", "n1 n2"), 0}, {device("switch", "n1 n2"), 200}} {
		for _, restarted := range [][]string{{"n1"}, {"n2"}, {"n1", "n2"}, {"n1", "n1"}} {
			c := disklessSBD(t, 1, Options{Tolerance: 8 * time.Second}, "10s", x.devices, 0, x.timeout)
			c.Inject(Fault{Kind: DeviceFails, Times: -1})
			c.Inject(Fault{Kind: LinkCut, Node: "n1", Link: AllLinks})
			for _, name := range restarted {
				c.Run(c.Now + 2*time.Second)
				c.Machine(name).KillDaemon()
				c.Machine(name).StartDaemon()
			}
			if c.Run(c.Now + 4*time.Minute); len(c.Broken()) > 0 {
				t.Errorf("%+v, restart of %v: %v\n%s", x, restarted, c.Broken(), c.Timeline())
			}
		}
	}
}

// A peer with the same terms is reset before its wait ends, so the new daemon has time to fence it.
func TestSimPairWithWatchdogsLosesItsPeerDuringARestart(t *testing.T) {
	for _, after := range []time.Duration{0, 2, 6} {
		c := pairWithWatchdogs(t, 1, 0)
		c.Inject(Fault{Kind: DeviceSlow, Times: -1, By: 8 * time.Second})
		c.Inject(Fault{Kind: Freeze, Node: "n1"})
		c.Run(c.Now + after*time.Second)
		c.Machine("n2").KillDaemon()
		c.Machine("n2").StartDaemon()
		c.Run(c.Now + 100*time.Second)
		wantOnlySurvivor(t, c, "n2")
	}
}

// A restarted daemon has no rival if its peer is up, known to be down, or back within the stall tolerance.
func TestSimPairWithWatchdogsSurvivesRestarts(t *testing.T) {
	for _, peer := range []Fault{{}, {Kind: Leave, Node: "n1"}, {Kind: Dead, Node: "n1"}, {Kind: Freeze, Node: "n1"}} {
		c := pairWithWatchdogs(t, 1, 0)
		if peer.Node != "" {
			c.Inject(peer)
		}
		if peer.Kind == Freeze {
			c.after(7*time.Second, func() { c.Repair(peer) })
		} else {
			c.Run(c.Now + time.Minute)
		}
		n2 := c.Machine("n2")
		for range 2 {
			n2.KillDaemon()
			n2.StartDaemon()
			c.Run(c.Now + time.Minute)
		}
		if !n2.powered || n2.boots != 1 || len(c.Agents.On("n2")) == 0 || len(c.Broken()) > 0 {
			t.Errorf("%+v: n2 was disturbed: %v\n%s", peer, c.Broken(), c.Timeline())
		}
	}
}

// A peer that was started alone regards this node as down, and feeds its watchdog.
func TestSimPairDoesNotAwaitTheWatchdogOfAnUnseenPeer(t *testing.T) {
	c := disklessSBD(t, 1, Options{Tolerance: 8 * time.Second}, "10s", "", 0, 0)
	for _, name := range []string{"n2", "n1"} {
		c.Inject(Fault{Kind: Leave, Node: name})
		c.Run(c.Now + 2*time.Minute)
	}
	c.Inject(Fault{Kind: LinkCut, Node: "n1", Link: AllLinks})
	c.Machine("n2").StartDaemon()
	c.Run(c.Now + 5*time.Second)
	c.Ask("n2", ops.ConfirmOff{Node: "n1"}, func(engine.Reply) {})
	c.Ask("n2", ops.ChangeVotes{Unblock: true}, func(engine.Reply) {})
	c.Run(c.Now + time.Minute)
	c.Machine("n1").StartDaemon()
	c.Run(c.Now + 3*time.Minute)
	if len(c.Agents.On("n2")) != 4 || len(c.Agents.On("n1")) != 0 || len(c.Broken()) > 0 {
		t.Errorf("n1 runs %v, and n2 %v: %v\n%s", c.Agents.On("n1"), c.Agents.On("n2"), c.Broken(), c.Timeline())
	}
}

// The wait for the peer's watchdog would outlast the node's own life, so it tries the device again.
func TestSimPairWithWatchdogsRetriesItsDevice(t *testing.T) {
	c := pairWithWatchdogs(t, 1, 0)
	busy := Fault{Kind: DeviceFails, Times: -1}
	c.Inject(busy)
	c.Inject(Fault{Kind: Freeze, Node: "n2"})
	c.Run(c.Now + 30*time.Second)
	c.Repair(busy)
	c.Run(c.Now + 80*time.Second)
	wantOnlySurvivor(t, c, "n1")
}
