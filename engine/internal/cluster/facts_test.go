package cluster_test

import (
	"testing"

	"mainstay/engine/internal/cluster/clustertest"
	"mainstay/member"
)

func TestLostAndDown(t *testing.T) {
	f := clustertest.Facts(3)
	clustertest.Remove(&f, 2)
	clustertest.Remove(&f, 3)
	clustertest.SetState(&f, "3", "expected", "down")
	for id, want := range map[member.NodeID][3]bool{1: {true, false, false}, 2: {false, true, false}, 3: {false, false, true}, 4: {}} {
		if got := [3]bool{f.IsMember(f.NameOf(id)), f.IsLost(id), f.IsDown(id)}; got != want {
			t.Errorf("%s: member, lost, down are %v, want %v", f.NameOf(id), got, want)
		}
	}
}
