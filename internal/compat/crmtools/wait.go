package crmtools

import (
	"context"
	"strconv"
	"time"

	"mainstay/internal/face"
	"mainstay/internal/workflow/settle"
)

// waitLimit is how long crm_resource --wait waits, unless told.
const waitLimit = time.Hour

// awaitIdle waits until the cluster is idle.
func awaitIdle(ctx context.Context, env *face.Env, limit time.Duration) error {
	_, err := settle.Await(ctx, env.Workflow(), limit)
	return err
}

// atoi reads a number; what is none counts as 0.
func atoi(s string) int {
	n, _ := strconv.Atoi(s)
	return n
}
