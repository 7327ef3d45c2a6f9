package settle

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"mainstay/internal/api/failure"
	"mainstay/internal/workflow"
	"mainstay/ops"
)

// FencingWatch finds the nodes that are fenced during an operation. The status cannot show that a
// stop has failed there, because fencing erases a node's failures.
type FencingWatch struct {
	env    workflow.Env
	before []ops.Fencing
}

// WatchFencing must be called before the operation is submitted.
func WatchFencing(ctx context.Context, env workflow.Env) (FencingWatch, error) {
	before, err := listFencings(ctx, env)
	return FencingWatch{env, before}, err
}

// Check fails if a node has been fenced since.
func (w FencingWatch) Check(ctx context.Context, operation string) error {
	after, err := listFencings(ctx, w.env)
	for _, f := range after {
		isSame := func(old ops.Fencing) bool { return old.ID == f.ID }
		if f.OK && f.Action != "on" && !slices.ContainsFunc(w.before, isSame) {
			return failure.Newf(failure.Failed, "%s was fenced during the %s", f.Node, operation).
				WithRemedy(`look for a failed stop in "mainstay history"; "mainstay status" shows what runs now`)
		}
	}
	return err
}

func listFencings(ctx context.Context, env workflow.Env) ([]ops.Fencing, error) {
	if env.Offline {
		return nil, nil
	}
	state, err := env.Client().Node(ctx)
	var p *ops.Problem
	switch {
	case errors.As(err, &p) && p.Kind == ops.Denied: // the right to restart does not include this one
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("cannot read the fencing history: %w", err)
	}
	return state.Fencing, nil
}
