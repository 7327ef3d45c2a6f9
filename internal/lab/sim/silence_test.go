package sim

import (
	"testing"
	"time"
)

// measuring makes a cluster of three whose members have measured for long enough to
// give a silent node up early.
func measuring(t *testing.T, seed uint64) *Cluster {
	t.Helper()
	c := newTest(t, seed, Options{Nodes: 3, Measured: true, CIB: Sample(3), Log: *logs})
	c.Boot()
	if !c.Settle(time.Minute) {
		t.Fatalf("the cluster does not come up: %v", c.Broken())
	}
	c.Run(c.Now + learning)
	return c
}

// Machines that stand still for up to 300 ms, with their clocks or without, are not
// missed: no view changes, nobody is fenced. The members remember a pause for 16 days at most, so
// a seed stands for 16 calm days, of which it plays the end, and a spell of pauses.
func TestShortPausesAreNotMissed(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := measuring(t, seed)
		view := c.state["n1"].View.Ring
		for range 20 {
			f := Fault{Kind: []Kind{Freeze, Pause}[c.rng.IntN(2)], Node: c.Machines[c.rng.IntN(3)].Name}
			c.Inject(f)
			c.Run(c.Now + time.Duration(c.rng.Int64N(int64(300*time.Millisecond))))
			c.Repair(f)
			c.Run(c.Now + time.Duration(c.rng.ExpFloat64()*float64(2*time.Second)))
		}
		if now := c.state["n1"].View.Ring; now != view || len(c.Fencings(0)) > 0 || len(c.Broken()) > 0 {
			t.Errorf("seed %d: view %s became %s, fencings %v, broken %v", seed, view, now, c.Fencings(0), c.Broken())
		}
	})
}

// Whatever befalls a cluster that gives silent nodes up early, the laws hold, and it
// comes to rest.
func TestMeasuringInTrouble(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := measuring(t, seed)
		for range 8 {
			f := Fault{Kind: []Kind{Freeze, Pause, DaemonKill, PowerLoss, LinkCut}[c.rng.IntN(5)], Node: c.Machines[c.rng.IntN(3)].Name, Link: AllLinks, OneWay: c.rng.IntN(2) == 0}
			c.Inject(f)
			c.Run(c.Now + time.Duration(c.rng.Int64N(int64(time.Second))))
			c.Repair(f)
			c.Run(c.Now + time.Duration(c.rng.ExpFloat64()*float64(5*time.Second)))
		}
		if !c.Settle(5*time.Minute) || len(c.Broken()) > 0 {
			t.Errorf("seed %d: broken %v", seed, c.Broken())
		}
	})
}

// A machine that loses its power is fenced long before the token time is over.
func TestDeathIsNoticedSoon(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := measuring(t, seed)
		c.Run(c.Now + time.Duration(c.rng.Int64N(int64(time.Second))))
		died := c.Now
		c.Inject(Fault{Kind: PowerLoss, Node: "n3"})
		for c.Now < died+10*time.Second && (c.state["n1"].View.Has(3) || c.state["n2"].View.Has(3)) {
			c.Run(c.Now + time.Millisecond)
		}
		took := c.Now - died
		t.Logf("seed %d: the view without it came after %v", seed, took)
		if took > 500*time.Millisecond {
			t.Error("that is too late")
		}
		if !c.Settle(time.Minute) || len(c.Broken()) > 0 {
			t.Errorf("seed %d: broken %v", seed, c.Broken())
		}
	})
}
