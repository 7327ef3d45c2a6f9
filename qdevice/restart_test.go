package qdevice

import (
	"slices"
	"testing"
	"time"

	"mainstay/member"
)

// corosync-qdevice has no grace period, so every moment without the vote stops resources.
func TestHolderGetsTheVoteBackAfterARestart(t *testing.T) {
	for _, algo := range []Algorithm{FFSplit, LMS} {
		r := newSplitRig(t, algo)
		for range 2 {
			r.restart()
			r.run(1450 * time.Millisecond) // they reconnect after a heartbeat; others would wait for 1.5
			if q := r.quorate(); !slices.Equal(q, []member.NodeID{1}) {
				t.Fatalf("%s: %v have quorum after the restart:\n%s", algo, q, r.show())
			}
		}
	}
}

func TestOthersWaitAfterARestart(t *testing.T) {
	for _, algo := range []Algorithm{FFSplit, LMS} {
		r := newSplitRig(t, algo)
		r.nodes[0].reaches = false // so it does not notice the restart, and counts its vote until that expires
		r.restart()
		r.run(1450 * time.Millisecond)
		if slices.Contains(r.quorate(), 2) {
			t.Fatalf("%s: the vote moved before the old one had expired:\n%s", algo, r.show())
		}
		r.run(time.Second)
		if q := r.quorate(); !slices.Equal(q, []member.NodeID{2}) {
			t.Fatalf("%s: %v have quorum in the end:\n%s", algo, q, r.show())
		}
	}
}

func TestOutdatedGrantIsNotRenewedEarly(t *testing.T) {
	r := newSplitRig(t, FFSplit)
	r.restart()
	r.arbiter = NewArbiter(ArbiterConfig{Granted: r.kept, Outdated: true}, r.now)
	if r.run(1450 * time.Millisecond); len(r.quorate()) != 0 {
		t.Fatalf("a vote was granted while another may count:\n%s", r.show())
	}
	if r.run(time.Second); len(r.quorate()) != 1 {
		t.Fatalf("no vote was granted in the end:\n%s", r.show())
	}
}

// newSplitRig makes two nodes that do not see each other, of which node 1 has the vote.
func newSplitRig(t *testing.T, algo Algorithm) *rig {
	r := newRig(t, 1, 2, algo, true)
	for _, n := range r.nodes {
		n.lag = time.Millisecond
	}
	r.run(3 * time.Second)
	r.partition([]int{0, 1})
	r.run(3 * time.Second)
	return r
}

// A node that may be a duplicate leaves the arbiter to the others, and returns when it is admitted.
func TestSuspendedClientStaysAway(t *testing.T) {
	r := newSplitRig(t, FFSplit)
	r.client(r.nodes[0], Suspend{true})
	r.run(10 * time.Second)
	if q := r.quorate(); len(r.arbiter.Seats()) != 1 || !slices.Equal(q, []member.NodeID{2}) {
		t.Fatalf("%v have quorum while node 1 is suspended:\n%s", q, r.show())
	}
	r.client(r.nodes[0], Suspend{false})
	if r.run(time.Second / 2); len(r.arbiter.Seats()) != 2 {
		t.Fatalf("node 1 has not reconnected:\n%s", r.show())
	}
}
