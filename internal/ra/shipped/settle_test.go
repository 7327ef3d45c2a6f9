package shipped

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

// systemd answers nothing while it reloads, which must not restart a healthy service.
func TestMonitorWaitsForSystemd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow := func(ctx context.Context) ([]int, error) {
			select {
			case <-ctx.Done():
				return nil, ctx.Err()
			case <-time.After(20 * time.Second):
				return []int{1}, nil
			}
		}
		r := &resource{limit: 30 * time.Second}
		if err := r.awaitHealth(t.Context(), healthCheck{slow, func(ctx context.Context, _ []int) error { return ctx.Err() }, step}); err != nil {
			t.Error(err)
		}
	})
}
