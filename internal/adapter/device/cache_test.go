package device

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestFailedIdentityIsReloaded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		loads, results := 0, make(chan error, 1)
		get := CacheIdentity(func() (*Identity, error) {
			loads++
			return &Identity{}, <-results
		})
		check := func(after time.Duration, wantLoads int, want error) {
			t.Helper()
			<-time.After(after)
			_, err := get()
			if synctest.Wait(); loads != wantLoads || err != want {
				t.Fatalf("got %v after %d loads, want %v after %d", err, loads, want, wantLoads)
			}
		}
		check(reloadInterval, 1, errLoading)
		results <- context.DeadlineExceeded
		check(time.Second, 1, context.DeadlineExceeded)
		check(reloadInterval, 2, context.DeadlineExceeded)
		check(reloadInterval, 2, context.DeadlineExceeded) // the second load hangs
		results <- nil
		check(time.Second, 2, nil)
		check(reloadInterval, 2, nil)
	})
}
