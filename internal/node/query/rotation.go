package query

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"mainstay/internal/node/platform"
	"mainstay/member"
	"mainstay/ops"
)

const (
	claimAttempts = 5
	claimPause    = 100 * time.Millisecond
)

// ClaimRotation makes the caller the only one that rotates the key, until it calls release. Two
// rotations at once could drop the only key that some node has stored.
//
// A member announces its claim before it asks for those of the others, so at least one of two rivals
// sees the other. A claim ends with its daemon.
func (s *Service) ClaimRotation(ctx context.Context) (release func(), err error) {
	if !s.rotating.CompareAndSwap(false, true) {
		return nil, s.refuseRotation(s.cfg.Bus.Self)
	}
	if err := s.awaitSoleClaim(ctx); err != nil {
		s.rotating.Store(false)
		return nil, err
	}
	return func() { s.rotating.Store(false) }, nil
}

// awaitSoleClaim gives rivals with higher IDs time to withdraw, so that one of the claims succeeds.
func (s *Service) awaitSoleClaim(ctx context.Context) error {
	for attempt := 1; ; attempt++ {
		states, err := s.ListKeys(ctx)
		if err != nil {
			return &ops.Problem{Kind: ops.TimedOut, Remedy: "repeat the command",
				Msg: "cannot reach all nodes, so the key is unchanged: " + err.Error()}
		}
		rivals := slices.DeleteFunc(slices.Sorted(maps.Keys(states)), func(id member.NodeID) bool {
			return id == s.cfg.Bus.Self || states[id] == nil || !states[id].Rotating
		})
		if len(rivals) == 0 {
			return nil
		}
		if rivals[0] < s.cfg.Bus.Self || attempt == claimAttempts {
			return s.refuseRotation(rivals[0])
		}
		if !platform.Sleep(ctx, s.cfg.Bus, claimPause, nil) {
			return ctx.Err()
		}
	}
}

func (s *Service) refuseRotation(rival member.NodeID) error {
	return &ops.Problem{Kind: ops.Failed, Msg: fmt.Sprintf("another key rotation is in progress on %s", s.cfg.Name(rival)),
		Remedy: "wait for its result, and repeat the command if it fails"}
}
