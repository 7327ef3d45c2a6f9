// Package platform gives the daemon's services their clock, goroutines and files. A service that
// blocks only in Wait, and holds no lock meanwhile, runs deterministically in the simulator.
package platform

import (
	"context"
	"io"
	"time"
)

// Platform is Real in a daemon.
type Platform interface {
	Runtime
	Files
}

// Runtime replaces the time package, and the go and select statements.
type Runtime interface {
	Now() time.Time
	Go(work func())
	AfterFunc(d time.Duration, work func())
	WithTimeout(ctx context.Context, d time.Duration) (context.Context, context.CancelFunc)
	// Wait receives from signal, which may be nil. It returns false if ctx ends first.
	Wait(ctx context.Context, signal Signal) bool
	// NewID returns a text that no daemon has used before.
	NewID() string
}

// Files are private to root. Writes replace a file atomically.
type Files interface {
	Open(path string) (io.ReadCloser, error)
	ReadFile(path string) ([]byte, error)
	WriteFile(path string, data []byte) error
	// WriteUnsynced also creates the directory. A power failure can damage the file.
	WriteUnsynced(path string, data []byte) error
	// ListFiles returns the names in a directory, and none if that does not exist.
	ListFiles(dir string) ([]string, error)
	FileSize(path string) (int64, error)
	RemoveFile(path string) error
}

// Signal wakes one waiter when it is notified, and all when it is closed.
type Signal chan struct{}

// NewSignal returns a Signal that remembers one notification.
func NewSignal() Signal { return make(Signal, 1) }

// Notify does not block.
func (s Signal) Notify() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// Sleep returns after d, or earlier if wake is notified. It returns false if ctx has ended.
func Sleep(ctx context.Context, r Runtime, d time.Duration, wake Signal) bool {
	limited, cancel := r.WithTimeout(ctx, d)
	defer cancel()
	r.Wait(limited, wake)
	return ctx.Err() == nil
}

// Group replaces sync.WaitGroup. Only one goroutine may call its methods.
type Group struct {
	Runtime Runtime
	running []Signal
}

// Go starts work.
func (g *Group) Go(work func()) {
	done := NewSignal()
	g.running = append(g.running, done)
	g.Runtime.Go(func() {
		work()
		close(done)
	})
}

// Wait returns when all work has ended.
func (g *Group) Wait() {
	for _, done := range g.running {
		g.Runtime.Wait(context.Background(), done)
	}
}

// ForEach calls work for all items concurrently, and returns when all calls have.
func ForEach[T any](r Runtime, items []T, work func(T)) {
	calls := Group{Runtime: r}
	for _, item := range items {
		calls.Go(func() { work(item) })
	}
	calls.Wait()
}

// Await calls start, and waits for the value that it delivers later. deliver may be called once.
func Await[T any](ctx context.Context, r Runtime, start func(deliver func(T))) (T, error) {
	var value, none T
	done := NewSignal()
	start(func(v T) {
		value = v
		done.Notify()
	})
	if !r.Wait(ctx, done) {
		return none, ctx.Err()
	}
	return value, nil
}
