package sim

import (
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

const testTolerance = 8030 * time.Millisecond

// tolerant boots a cluster with the default stall tolerance of three nodes.
func tolerant(t *testing.T, seed uint64, nodes int, root *cib.Elem) *Cluster {
	t.Helper()
	c := newTest(t, seed, Options{Nodes: nodes, Tolerance: testTolerance, CIB: root, Log: *logs})
	c.Boot()
	awaitQuiet(t, c)
	c.Run(c.Now + time.Duration(c.rng.Int64N(int64(time.Second))))
	return c
}

func awaitQuiet(t *testing.T, c *Cluster) {
	t.Helper()
	if !c.Settle(2*time.Minute) || len(c.Broken()) > 0 {
		t.Fatalf("the cluster does not settle: %v\n%s", c.Broken(), c.Timeline())
	}
}

// timeToFence injects faults and returns how long it takes until the first fencing.
func timeToFence(c *Cluster, faults ...Fault) time.Duration {
	began := c.Now
	for _, f := range faults {
		c.Inject(f)
	}
	c.RunWhile(func() bool { return len(c.Fencings(began)) == 0 }, began+time.Minute)
	if list := c.Fencings(began); len(list) > 0 {
		return list[0].At - began
	}
	return time.Minute
}

func TestStallIsHarmless(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, size := range []struct{ nodes, down int }{{2, 0}, {3, 0}, {3, 1}, {5, 0}} {
			c := tolerant(t, seed, size.nodes, Sample(size.nodes))
			if size.down > 0 {
				timeToFence(c, Fault{Kind: Dead, Node: "n1"})
				awaitQuiet(t, c)
			}
			for range 5 {
				if violation := c.checkStall(); violation != "" {
					t.Fatalf("seed %d, %+v: %s\n%s", seed, size, violation, c.Timeline())
				}
			}
		}
	})
}

// The stall hits while a membership forms, after a daemon's restart.
func TestStallDuringMembershipChange(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := tolerant(t, seed, 3, Sample(3))
		began := c.Now
		for range 6 {
			restart := Fault{Kind: DaemonKill, Node: c.Machines[c.rng.IntN(3)].Name}
			c.Inject(restart)
			c.Repair(restart)
			c.RunWhile(func() bool { return len(c.Running()) < 3 }, c.Now+time.Second)
			c.Run(c.Now + 2*time.Millisecond + time.Duration(c.rng.Int64N(int64(15*time.Millisecond))))
			what := c.stall()
			awaitQuiet(t, c)
			if len(c.Fencings(began))+len(c.Changes(began)) > 0 {
				t.Fatalf("seed %d: %s led to %v %v\n%s", seed, what, c.Fencings(began), c.Changes(began), c.Timeline())
			}
		}
	})
}

// A node that returns from its fencing is as busy as any that boots, and may stall while it joins.
func TestSimStallsOfReturningNodesAreHarmless(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, size := range []struct{ nodes, lost int }{{3, 1}, {5, 2}} {
			c := tolerant(t, seed, size.nodes, Sample(size.nodes))
			returning, survivor := c.Machines[:size.lost], c.Machines[size.lost].Name
			var losses []Fault
			for _, m := range returning {
				losses = append(losses, Fault{Kind: PowerLoss, Node: m.Name})
			}
			timeToFence(c, losses...)
			for limit := c.Now + time.Minute; len(c.Running()) <= size.nodes-size.lost && c.Now < limit; {
				c.Run(c.Now + 200*time.Microsecond) // the steps of RunWhile are longer than a join
			}
			began, view := c.Now, c.state[survivor].View.Ring
			if len(c.state[survivor].View.Members) != size.nodes-size.lost {
				t.Fatalf("seed %d, %+v: the nodes are not about to join\n%s", seed, size, c.Timeline())
			}
			for i := 0; i < 40 && len(c.state[survivor].View.Members) < size.nodes; i++ {
				c.Run(c.Now + time.Duration(c.rng.Int64N(int64(2*time.Millisecond))))
				stall := Fault{Kind: Freeze, Node: returning[c.rng.IntN(size.lost)].Name}
				c.Inject(stall)
				c.Run(c.Now + time.Second)
				c.Repair(stall)
				if now := c.state[survivor].View; now.Ring != view && len(now.Members) <= size.nodes-size.lost {
					t.Fatalf("seed %d, %+v: %s was given up: %v\n%s", seed, size, stall.Node, now, c.Timeline())
				}
			}
			awaitQuiet(t, c)
			if fencings := c.Fencings(began); len(fencings) > 0 {
				t.Fatalf("seed %d, %+v: %v\n%s", seed, size, fencings, c.Timeline())
			}
		}
	})
}

func TestPowerLossIsFencedOnEvidence(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, nodes := range []int{2, 3, 5} {
			c := tolerant(t, seed, nodes, Sample(nodes))
			for _, m := range c.Machines { // each one returns before the next fails
				if took := timeToFence(c, Fault{Kind: PowerLoss, Node: m.Name}); took > 500*time.Millisecond+2*pressTime {
					t.Fatalf("seed %d: %s of %d was fenced after %v\n%s", seed, m.Name, nodes, took, c.Timeline())
				}
				c.Run(c.Now + 2*rebootTime)
				awaitQuiet(t, c)
			}
		}
	})
}

// The member that would have asked the device loses its power, too.
func TestPowerLossOfTwo(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := tolerant(t, seed, 5, Sample(5))
		if took := timeToFence(c, Fault{Kind: PowerLoss, Node: "n1"}, Fault{Kind: PowerLoss, Node: "n2"}); took > time.Second {
			t.Errorf("seed %d: fenced after %v\n%s", seed, took, c.Timeline())
		}
	})
}

func TestWithoutEvidenceTheToleranceCounts(t *testing.T) {
	fabric := parse(strings.ReplaceAll(string(Sample(3).AppendXML(nil, false)), "fence_sim", bareAgent))
	eachSeed(t, func(t *testing.T, seed uint64) {
		for kind, root := range map[Kind]*cib.Elem{Freeze: Sample(3), LinkCut: Sample(3), DaemonKill: Sample(3), PowerLoss: fabric} {
			c := tolerant(t, seed, 3, root)
			took := timeToFence(c, Fault{Kind: kind, Node: c.Machines[seed%3].Name, Link: AllLinks}) - pressTime
			if took < testTolerance || took > testTolerance+300*time.Millisecond {
				t.Errorf("seed %d, %s: fencing began after %v\n%s", seed, kind, took, c.Timeline())
			}
		}
	})
}

// A member that is rebooted has power again before anybody can ask.
func TestFencedMemberIsNotWaitedFor(t *testing.T) {
	c := newTest(t, 1, Options{Nodes: 3, Tolerance: testTolerance, CIB: Sample(3), RebootTime: time.Millisecond, BootTime: 20 * time.Second})
	c.Boot()
	awaitQuiet(t, c)
	var reply *engine.Reply
	c.Ask("n1", ops.Fence{Node: "n3", Action: "reboot"}, func(r engine.Reply) { reply = &r })
	c.Run(c.Now + time.Second)
	if reply == nil || reply.Err != nil || c.state["n1"].View.Has(3) {
		t.Errorf("after a second: reply %+v, members %v", reply, c.state["n1"].View.Members)
	}
}

func TestPairDoesNotFenceEachOther(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := tolerant(t, seed, 2, Sample(2))
		c.Inject(Fault{Kind: DeviceSlow, By: 3 * time.Second})
		c.Inject(Fault{Kind: LinkCut, Node: "n1", Link: AllLinks})
		c.Run(c.Now + time.Minute)
		if list := c.Fencings(0); len(list) != 1 || list[0].Target != "n2" || len(c.Broken()) > 0 {
			t.Errorf("seed %d: fencings %v, violations %v", seed, list, c.Broken())
		}
	})
}

func TestUnpluggedNodeLosesTheRace(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		// The nodes of a pair with direct cables lose their carriers together.
		for unplugged, loser := range map[string]string{"n1": "n1", "n2": "n2", "n1 n2": "n1"} {
			c := tolerant(t, seed, 2, Sample(2))
			c.Inject(Fault{Kind: DeviceSlow, By: 3 * time.Second})
			for node := range strings.FieldsSeq(unplugged) {
				c.Inject(Fault{Kind: Unplug, Node: node, Link: AllLinks})
			}
			c.Run(c.Now + time.Minute)
			if list := c.Fencings(0); len(list) != 1 || list[0].Target != loser || len(c.Broken()) > 0 {
				t.Errorf("seed %d, %s unplugged: fencings %v, violations %v", seed, unplugged, list, c.Broken())
			}
		}
	})
}
