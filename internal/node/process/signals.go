// Package process prepares a long-running process: signal handling, logging, the
// single-instance lock, and readiness.
package process

import (
	"context"
	"os"
	"os/signal"
	"runtime/pprof"
	"syscall"
)

// SignalContext ends with SIGTERM or SIGINT, and keeps a daemon alive through the other signals
// that administrators and their tools send: SIGHUP after log rotation, SIGPIPE when the reader of
// its standard error restarts, SIGQUIT and Pacemaker's SIGTRAP for a dump. They are caught and not
// ignored, because agents would inherit that.
func SignalContext(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
	caught := make(chan os.Signal, 1)
	signal.Notify(caught, syscall.SIGHUP, syscall.SIGUSR1, syscall.SIGUSR2, syscall.SIGPIPE, syscall.SIGQUIT, syscall.SIGTRAP)
	go func() {
		for s := range caught {
			if s == syscall.SIGQUIT || s == syscall.SIGTRAP {
				_ = pprof.Lookup("goroutine").WriteTo(os.Stderr, 1) // best effort
			}
		}
	}()
	return ctx, func() {
		stop()
		signal.Stop(caught)
		close(caught)
	}
}
