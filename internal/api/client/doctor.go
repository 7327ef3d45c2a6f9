package client

import (
	"context"

	"mainstay/ops"
)

// WithFacts returns a copy of a node's state with the results of the readiness checks. If they are
// not available, as from an older daemon or to a restricted user, nothing counts as checked.
func (c *Client) WithFacts(ctx context.Context, state *ops.State) *ops.State {
	if state == nil {
		return nil
	}
	out := *state
	var err error
	if out.Facts, err = Do[*ops.Facts](ctx, c, ops.ReadFacts{}); err != nil {
		out.Facts = &ops.Facts{}
	}
	return &out
}
