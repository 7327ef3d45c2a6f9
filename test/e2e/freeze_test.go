//go:build e2e

package e2e

import (
	"context"
	"runtime"
	"sync"
	"testing"

	"mainstay/internal/lab/playground"
)

// TestPlaygroundFreeze freezes a node while commands start in it. A command that is frozen before its
// exec would block the garbage collection below for ever.
func TestPlaygroundFreeze(t *testing.T) {
	b := newBare(t, playground.Options{Nodes: 2})
	ctx, stop := context.WithCancel(t.Context())
	var commands sync.WaitGroup
	defer commands.Wait()
	defer stop()
	commands.Go(func() {
		for ctx.Err() == nil {
			_, _ = b.Exec(ctx, "node1", "true") // a frozen node refuses it
		}
	})
	for range 50 {
		checkFaults(t, b.Freeze("node1"))
		runtime.GC()
		checkFaults(t, b.Thaw("node1"))
		b.run("node1", "", "true")
	}
}
