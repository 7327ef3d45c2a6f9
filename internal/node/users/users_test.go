package users

import (
	"context"
	"encoding/json"
	"testing"
	"testing/synctest"

	"mainstay/engine"
	"mainstay/internal/api/apiserver"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/protocol"
)

func TestFindUser(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		state := &engine.State{Synced: true, Capabilities: protocol.For(9, protocol.Ring), View: member.View{Members: []member.NodeID{1, 2}}}
		var nodes []*Finder
		send := func(m message) {
			text, _ := json.Marshal(m) // strings only
			for _, n := range nodes {
				n.Deliver(append([]byte(queryMark), text...))
			}
		}
		for _, users := range []map[string][]string{nil, {"ann": {"haclient"}}} {
			nodes = append(nodes, &Finder{send: send, state: func() *engine.State { return state },
				lookup: func(_ context.Context, user string) ([]string, error) { return users[user], nil }})
		}
		if groups, err := nodes[0].Find(t.Context(), "ann"); err != nil || len(groups) != 1 {
			t.Errorf("user of another node: %v, %v", groups, err)
		}
		if _, err := nodes[0].Find(t.Context(), "bob"); apiserver.AsProblem(err).Kind != ops.Denied {
			t.Errorf("user of no node: %v", err)
		}
		state.View.Members = append(state.View.Members, 3)
		if _, err := nodes[0].Find(t.Context(), "bob"); apiserver.AsProblem(err).Kind != ops.Unavailable {
			t.Errorf("with a silent member: %v", err)
		}
		state.Capabilities = protocol.For(8, protocol.Ring)
		if _, err := nodes[0].Find(t.Context(), "ann"); err != nil {
			t.Errorf("with an older member: %v", err)
		}
	})
}
