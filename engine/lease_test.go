package engine

import (
	"testing"
	"time"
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
