package fake

import (
	"context"
	"slices"

	"mainstay/ops"
)

// ping never answers for a suspect.
func (c *Cluster) ping(ctx context.Context, node string) (ops.Pong, error) {
	s := c.State()
	switch {
	case !slices.ContainsFunc(s.Peers, func(p ops.Node) bool { return p.Name == node && p.Member }):
		return ops.Pong{}, ops.Problemf(ops.NotFound, "%s is not a member of this partition", node)
	case slices.Contains(s.Suspects, node):
		<-ctx.Done()
		return ops.Pong{}, ctx.Err()
	}
	return ops.Pong{Node: node}, nil
}

func (c *Cluster) listActivations() ([]ops.Activations, error) {
	if c.Activations == nil {
		return []ops.Activations{}, nil
	}
	return c.Activations()
}
