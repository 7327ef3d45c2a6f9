package client

import (
	"context"
	"errors"
	"slices"

	"mainstay/ops"
)

// Ping returns once a round trip to a member has succeeded. The error is a problem of kind
// NotFound if the node is not a member, or leaves. Ping waits for a silent member until ctx ends.
func (c *Client) Ping(ctx context.Context, node string) (ops.Pong, error) {
	pong, err := Do[ops.Pong](ctx, c, ops.Ping{Node: node})
	if IsTooOld(err) {
		return ops.Pong{Node: node}, c.circulateToken(ctx, node)
	}
	return pong, err
}

// IsTooOld reports whether ops.Ping or ops.ListActivations failed because this node's daemon or
// another member runs an older release.
func IsTooOld(err error) bool {
	var p *ops.Problem
	return errors.Is(err, ErrNoRoute) || errors.As(err, &p) && p.Kind == ops.Failed
}

// circulateToken proves that all members are alive without their daemons' help. On the built-in
// ring, a linearizable read returns once every member has received it. Corosync only promises
// the order, but sends the second read only after its token has visited every member.
func (c *Client) circulateToken(ctx context.Context, node string) error {
	before, err := c.Node(ctx)
	for err == nil {
		if !slices.ContainsFunc(before.Peers, func(p ops.Node) bool { return p.Name == node && p.Member }) {
			return ops.Problemf(ops.NotFound, "%s is not a member of this partition", node)
		}
		if node == before.Self {
			return nil
		}
		for range 2 {
			if _, err := c.Agreed(ctx, "nodes", ""); err != nil {
				return err
			}
		}
		var after *ops.State
		if after, err = c.Node(ctx); err == nil && after.View.Ring == before.View.Ring {
			return nil
		}
		before = after
	}
	return err
}
