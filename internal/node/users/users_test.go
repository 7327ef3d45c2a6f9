package users

import (
	"context"
	"testing"
	"testing/synctest"

	"mainstay/internal/api/apiserver"
	"mainstay/internal/check/bustest"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/protocol"
)

func TestFindUser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := bustest.NewNetwork(9, 1, 2)
		var nodes []*Finder
		for i, users := range []map[string][]string{nil, {"ann": {"haclient"}}} {
			nodes = append(nodes, NewFinder(n.Buses[member.NodeID(i+1)],
				func(_ context.Context, user string) ([]string, error) { return users[user], nil }))
		}
		if groups, err := nodes[0].Find(t.Context(), "ann"); err != nil || len(groups) != 1 {
			t.Errorf("user of another node: %v, %v", groups, err)
		}
		if _, err := nodes[0].Find(t.Context(), "bob"); apiserver.AsProblem(err).Kind != ops.Denied {
			t.Errorf("user of no node: %v", err)
		}
		n.Install(1, 2, 3)
		if groups, err := nodes[0].Find(t.Context(), "ann"); err != nil || len(groups) != 1 {
			t.Errorf("known user, with a silent member: %v, %v", groups, err)
		}
		if _, err := nodes[0].Find(t.Context(), "bob"); apiserver.AsProblem(err).Kind != ops.Unavailable {
			t.Errorf("with a silent member: %v", err)
		}
		n.State.Capabilities = protocol.For(8, protocol.Ring)
		n.Install(1, 2, 3)
		if _, err := nodes[0].Find(t.Context(), "ann"); err != nil {
			t.Errorf("with an older member: %v", err)
		}
	})
}
