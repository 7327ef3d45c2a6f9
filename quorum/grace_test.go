package quorum

import (
	"testing"
	"time"

	"mainstay/member"
)

// When the arbiter moves its vote, the old holder gives up before the new one acts.
func TestVoteMovesAfterGrace(t *testing.T) {
	const period, expiry = 10 * time.Second, 3 * time.Second
	ring := member.RingID{Seq: 4}
	alone := func(id member.NodeID, d Device) *Machine {
		m := New(Config{Self: id, Nodes: []Node{{ID: 1, Votes: 1}, {ID: 2, Votes: 1}}, Device: true, DeviceVotes: 1, DeviceGrace: period})
		m.Step(time.Second, View{Ring: ring, Members: []member.NodeID{id}})
		m.Step(time.Second, d)
		return m
	}
	old, next := alone(1, Device{expiry, ring, Granted}), alone(2, Device{time.Hour, ring, Denied})
	old.Step(old.Wake(), Tick{})
	next.Step(expiry, Device{time.Hour, ring, Granted})
	if !old.State().Pending || old.State().Quorate || next.State().Quorate || old.Wake() != expiry+period || next.Wake() != expiry+period {
		t.Fatalf("during the grace period: %+v, %+v", old.State(), next.State())
	}
	old.Step(old.Wake(), Tick{})
	next.Step(next.Wake(), Tick{})
	if old.State().Pending || old.State().Quorate || !next.State().Quorate {
		t.Fatalf("after it: %+v, %+v", old.State(), next.State())
	}
}
