package sim

import (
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

// A daemon that starts during the race has armed its watchdog only for the base timeout.
func TestSimPairWithWatchdogsKeepsItsDelayAfterARestart(t *testing.T) {
	c := pairWithWatchdogs(t, 1, 0)
	c.Inject(Fault{Kind: DeviceSlow, Times: -1, By: 8 * time.Second})
	c.Inject(Fault{Kind: LinkCut, Node: "n1", Link: AllLinks})
	c.Run(c.Now + 7*time.Second)
	c.Machine("n2").KillDaemon()
	c.Machine("n2").StartDaemon()
	c.Run(c.Now + 100*time.Second)
	wantOnlySurvivor(t, c, "n1")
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
