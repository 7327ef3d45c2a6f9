package plan

import (
	"context"

	"mainstay/cib"
	"mainstay/internal/api/client"
	"mainstay/ops"
)

// withReplicaFacts adds the results of the readiness checks to a state, if there is a node to ask and
// a clone that could be a replicated database.
func withReplicaFacts(ctx context.Context, node *client.Client, root *cib.Elem, state *ops.State) *ops.State {
	resources := root.Path("configuration", "resources")
	if node == nil || resources.Child("clone") == nil && resources.Child("master") == nil {
		return state
	}
	return node.WithFacts(ctx, state)
}

func listReplicas(state *ops.State) []ops.Replica {
	if state == nil || state.Facts == nil {
		return nil
	}
	return state.Facts.Replicas
}
