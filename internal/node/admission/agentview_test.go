package admission

import (
	"testing"
	"time"

	"mainstay/engine"
	"mainstay/ops"
	"mainstay/quorum"
)

func TestHoldsAgent(t *testing.T) {
	pending := engine.State{Quorum: quorum.State{Pending: true}}
	for name, c := range map[string]struct {
		state   engine.State
		request ops.Request
		held    bool
	}{
		"query after a restart":       {engine.State{Rejoining: true}, ops.ReadNode{}, true},
		"constraint without quorum":   {engine.State{}, ops.Edit{}, false},
		"constraint before the vote":  {pending, ops.Edit{}, true},
		"own record before the vote":  {pending, ops.Edit{Record: true}, false},
		"peer record before the vote": {pending, ops.Edit{Record: true, About: "n2"}, true},
		"query before the vote":       {pending, ops.ReadNode{}, false},
	} {
		if holdsAgent(&c.state, c.request, 0, 0) != c.held {
			t.Errorf("%s: want held=%v", name, c.held)
		}
		if holdsAgent(&c.state, c.request, 3*time.Second, agentHoldLimit) {
			t.Errorf("%s: held beyond the limit", name)
		}
	}
}
