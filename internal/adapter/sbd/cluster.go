package sbd

import (
	"context"
	"slices"

	"mainstay/internal/api/client"
	"mainstay/ops"
)

// Vouch asks this machine's node whether the cluster is whole as far as it is concerned.
func Vouch(c *client.Client) func(context.Context) bool {
	return func(ctx context.Context) bool {
		s, err := c.Node(ctx)
		return err == nil && whole(s)
	}
}

// whole tells whether a node is in the part of its cluster that has quorum, and nobody is
// about to fence it. Of two nodes each has quorum on its own, so there the other must be
// seen too.
func whole(s *ops.State) bool {
	if !s.Quorum.Quorate || s.Quorum.Pending {
		return false
	}
	if slices.ContainsFunc(s.Fencing, func(f ops.Fencing) bool { return f.Node == s.Self && !f.Done && f.Action != "on" }) {
		return false
	}
	return !slices.Contains(s.Quorum.Flags, "2Node") || !slices.ContainsFunc(s.Peers, func(n ops.Node) bool { return !n.Member })
}
