package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"mainstay/replica"
)

// eachUpgrade runs a subtest for every release and fencing method.
func eachUpgrade(t *testing.T, test func(t *testing.T, version int, fencing FenceMethod)) {
	for _, version := range Releases() {
		for _, fencing := range []FenceMethod{ByDevices, ByWatchdogs, BySBD} {
			t.Run(fmt.Sprintf("from %d with %s", version, fencing), func(t *testing.T) { test(t, version, fencing) })
		}
	}
}

// TestSimUpgrade upgrades random clusters node by node, under random faults.
func TestSimUpgrade(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		play(t, seed, Usual(8*seed+7)) // every eighth usual profile is an upgrade
	})
}

// The usual seeds upgrade from every release with every fencing method, with and without a stall
// tolerance, and always lose a node while the versions are mixed.
func TestUsualSeedsCoverEveryUpgrade(t *testing.T) {
	type kind struct {
		version  int
		fencing  FenceMethod
		tolerant bool
	}
	seen := map[kind]bool{}
	for seed := range uint64(1000) {
		if Usual(seed).UpgradeFrom == 0 {
			continue
		}
		s := Draw(seed, Usual(seed))
		k := kind{s.Options.Features, ByDevices, s.Options.Tolerance > 0}
		if slices.Contains(s.shapes(), "watchdogs") {
			k.fencing = ByWatchdogs
			if len(s.Options.SBDTimeouts) == s.Options.Nodes {
				k.fencing = BySBD
			}
		}
		seen[k] = true
		if !slices.Contains(Releases(), k.version) {
			t.Errorf("seed %d begins with message version %d, which no release has", seed, k.version)
		}
		if upgraded, outages := mixedPhase(s); upgraded != s.Options.Nodes || outages == 0 {
			t.Errorf("seed %d upgrades %d of %d nodes, with %d outages in between:\n%s", seed, upgraded, s.Options.Nodes, outages, s.List())
		}
	}
	eachUpgrade(t, func(t *testing.T, version int, fencing FenceMethod) {
		for _, tolerant := range []bool{false, true} {
			if !seen[kind{version, fencing, tolerant}] {
				t.Errorf("no seed generates this (stall tolerance: %t)", tolerant)
			}
		}
	})
}

// mixedPhase counts the nodes that a scenario upgrades, and the outages after the first upgrade
// and before the last.
func mixedPhase(s Scenario) (nodes, outages int) {
	upgraded := map[string]bool{}
	for _, step := range s.Steps {
		if step.Wish.Kind == Upgrade {
			upgraded[step.Wish.Node] = true
		}
		if len(upgraded) > 0 && len(upgraded) < s.Options.Nodes && slices.Contains([]Kind{PowerLoss, Freeze, Pause, LinkCut}, step.Fault.Kind) {
			outages++
		}
	}
	return len(upgraded), outages
}

// In the middle of an upgrade from each release, n2 is lost twice: before its own upgrade and
// after it. Its resources are recovered both times, and no upgrade disturbs a resource.
func TestSimUpgradeFromEachRelease(t *testing.T) {
	eachUpgrade(t, func(t *testing.T, version int, fencing FenceMethod) {
		o := Options{Token: time.Second, Tolerance: 3 * time.Second, Features: version}
		wait, devices, sbd := "10", "", time.Duration(0)
		switch fencing {
		case ByDevices:
			wait, devices = "0", device("switch", "n1 n2 n3")
		case BySBD:
			sbd = 15
		}
		c := disklessSBD(t, 1, o, wait, devices, sbd, sbd, sbd)
		for _, x := range []struct {
			upgrade string
			outage  Fault
		}{{"n1", Fault{Kind: Freeze, Node: "n2"}}, {"n2", Fault{Kind: LinkCut, Node: "n2", Link: AllLinks}}} {
			c.upgradeUnnoticed(t, x.upgrade, version)
			c.recovery(t, x.outage)
			c.Mend()
			if !c.Settle(10 * time.Minute) {
				t.Fatalf("n2 does not rejoin: %v", c.Broken())
			}
		}
		c.upgradeUnnoticed(t, "n3", replica.Features)
		for _, m := range c.Machines {
			if got := c.State(m.Name).Tolerance; got != o.Tolerance || m.dog.timeout < m.sbdTime {
				t.Errorf("%s ends with a stall tolerance of %v and a watchdog timeout of %v", m.Name, got, m.dog.timeout)
			}
		}
		c.afterwards(t)
	})
}

// With a token timeout of 3 s, a stonith-watchdog-timeout of 10 s leaves the watchdog too little
// time for a stall of the full tolerance. The stall that "mainstay status" promises is harmless.
func TestSimTightWatchdogSurvivesShorterStalls(t *testing.T) {
	c := disklessSBD(t, 1, Options{Token: 3 * time.Second, Tolerance: 8030 * time.Millisecond}, "10", "", 0, 0, 0)
	if got := c.harmlessStall(); got != 6500*time.Millisecond {
		t.Errorf("stalls of up to %v are harmless, want 6.5 s", got)
	}
	for range 30 {
		if problem := c.checkStall(); problem != "" {
			t.Fatal(problem)
		}
	}
}

// upgradeUnnoticed upgrades a node. No resource may notice, and the members must then agree on a
// message version.
func (c *Cluster) upgradeUnnoticed(t *testing.T, node string, want int) {
	t.Helper()
	began := c.Now
	c.wish(Wish{Kind: Upgrade, Node: node})
	c.Run(c.Now + 30*time.Second)
	if changes, fencings := c.Changes(began), c.Fencings(began); len(changes)+len(fencings) > 0 {
		t.Errorf("the upgrade of %s caused %v %v", node, changes, fencings)
	}
	for _, m := range c.Machines {
		if got := c.State(m.Name).Features; got != want {
			t.Errorf("after the upgrade of %s, %s uses message version %d, want %d", node, m.Name, got, want)
		}
	}
}
