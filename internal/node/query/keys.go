package query

import (
	"context"

	"mainstay/engine"
	"mainstay/member"
)

// KeyState describes a member's authentication keys.
type KeyState struct {
	Newest   string `json:"newest,omitempty"`   // a digest of the newest key in use
	Previous bool   `json:"previous,omitempty"` // an older key is on the disk too
	// Problem says why the member, or a remote node connected to it, would lack the newest key after a restart.
	Problem string `json:"problem,omitempty"`
	// Rotating says that the member runs a key rotation, or is about to.
	Rotating bool `json:"rotating,omitempty"`
}

// ListKeys returns an entry for each member. It is nil if that member's release cannot tell.
func (s *Service) ListKeys(ctx context.Context) (map[member.NodeID]*KeyState, error) {
	states := map[member.NodeID]*KeyState{}
	return states, s.ask(ctx, func(ctx context.Context, state *engine.State) (err error) {
		var replies map[member.NodeID]message
		if state.Capabilities.Queries {
			replies, err = s.collect(ctx, message{To: state.View.Members, Keys: true})
		}
		clear(states)
		for _, id := range state.View.Members {
			states[id] = replies[id].KeyState
		}
		return err
	})
}
