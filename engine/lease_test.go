package engine

import (
	"testing"
	"time"

	"mainstay/fence"
)

// A node without its SBD disks may live while it waits for one peer, but not while it hears nobody.
func TestQuorumInDoubt(t *testing.T) {
	r := newRig(t)
	r.step(1, ToleranceChanged{8 * time.Second})
	for _, x := range []struct {
		in   Input
		want bool
	}{{Suspect{Node: 2}, false}, {Suspect{Node: 3}, true}, {Cleared{Node: 2}, false}} {
		if r.step(1, x.in); r.nodes[1].e.QuorumInDoubt(r.now) != x.want {
			t.Errorf("after %#v: want %v", x.in, x.want)
		}
	}
}

// An absent node's extension outlasts the tolerance, and an older member must not cut it short.
func TestExtensionOfAbsentNode(t *testing.T) {
	for _, features := range []int{9 - 1, 9} {
		e := newMixedRig(t, "", features).nodes[1].e
		e.lifeline.cluster, e.lifeline.patience = 10*time.Second, 10*time.Second
		e.arming.last["far"] = ArmingRecord{Arming: fence.Arming{Extension: time.Minute}}
		if got := e.armingForFencer("far").Extension; got != time.Minute {
			t.Errorf("the fencer waits %v longer", got)
		}
		if wait := e.planningDelay(); (wait > 50*time.Second) != (features < 9) {
			t.Errorf("message version %d: planning waits %v", features, wait)
		}
	}
}
