package cluster_test

import (
	"cmp"
	"testing"

	"mainstay/cib"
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

func TestOtherPartitionMayAct(t *testing.T) {
	for _, c := range []struct {
		quorate, twoNode bool
		expected, policy string
		want             bool
	}{
		{quorate: true, expected: "member"},
		{expected: "member", want: true},
		{want: true},
		{quorate: true, policy: "ignore", expected: "member", want: true},
		{quorate: true, policy: "ignore", expected: "down"},
		{expected: "down"},
		{quorate: true, twoNode: true, expected: "member", want: true},
		{quorate: true, twoNode: true, expected: "down"},
	} {
		f := clustertest.Facts(2)
		clustertest.Remove(&f, 2)
		clustertest.SetState(&f, "2", "expected", c.expected)
		policy := cib.New("nvpair").With("name", "no-quorum-policy").With("value", cmp.Or(c.policy, "stop"))
		f.CIB = f.CIB.Put(f.CIB.Child("configuration").Put(cib.New("crm_config").Append(cib.New("cluster_property_set").Append(policy))))
		f.Votes.Quorate, f.Conf.Quorum.TwoNode = c.quorate, c.twoNode
		if got := f.OtherPartitionMayAct(); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
