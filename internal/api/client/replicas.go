package client

import (
	"context"
	"slices"

	"mainstay/ops"
)

// ListReplicas returns the nodes' latest results, without a lag or failed check that may be transient.
// An older daemon, or a user who may not read them, gets none.
func (c *Client) ListReplicas(ctx context.Context) []ops.Replica {
	facts, err := Do[ops.Facts](ctx, c, ops.ReadFacts{})
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(facts.Replicas, func(r ops.Replica) bool {
		return r.Settling && r.State != ops.ReplicaBroken
	})
}
