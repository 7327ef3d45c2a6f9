package linux

import (
	"context"
	"errors"
	"time"

	"mainstay/internal/host"
)

// insideTimeout is for what the daemon does itself if no timeout is set.
const insideTimeout = time.Minute

// inside carries out what needs no program, or leaves it to one.
func (p *procs) inside(tag host.Tag, x *process, c host.Cmd) {
	limit := c.Timeout
	if limit <= 0 {
		limit = insideTimeout
	}
	left := false
	e := p.within(x, limit, func(ctx context.Context) host.Exited {
		code, said := p.callBuiltIn(ctx, c)
		left = code == host.Left && ctx.Err() == nil && c.Path != ""
		return host.Exited{Code: code, Stderr: []byte(said), TimedOut: code != 0 && errors.Is(ctx.Err(), context.DeadlineExceeded)}
	})
	if left {
		if c.Timeout > 0 {
			c.Timeout = max(c.Timeout-e.Took, time.Millisecond)
		}
		p.command(tag, x, c)
		return
	}
	if e.TimedOut {
		e.Evidence = p.examineHost(c)
	}
	e.Tag = tag
	p.finish(tag, e)
}

// callBuiltIn returns soon after the context has ended, even if the built-in agent is stuck in a
// system call. That call may still take effect, so further operations on the resource wait for it
// and time out too. This also limits the stuck threads to one per resource.
func (p *procs) callBuiltIn(ctx context.Context, c host.Cmd) (code int, said string) {
	const stuckReason = "ocf-exit-reason:the built-in agent is stuck in I/O\n"
	if earlier, stuck := p.stuck.Load(c.About); stuck {
		select {
		case <-earlier.(chan struct{}):
			p.stuck.Delete(c.About)
		case <-ctx.Done():
			return 1, stuckReason
		}
	}
	var result struct {
		code int
		said string
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		result.code, result.said = c.Inside(ctx)
	}()
	select {
	case <-done:
	case <-ctx.Done():
		select {
		case <-done:
		case <-time.After(p.grace):
			p.stuck.Store(c.About, done)
			return 1, stuckReason
		}
	}
	return result.code, result.said
}

// within does something that has no process, for a time at most or until it is killed.
func (p *procs) within(x *process, limit time.Duration, do func(context.Context) host.Exited) host.Exited {
	began := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	p.mu.Lock()
	x.cancel = cancel
	if x.killed {
		cancel()
	}
	p.mu.Unlock()
	e := do(ctx)
	e.Took = time.Since(began)
	p.mu.Lock()
	x.cancel = nil
	p.mu.Unlock()
	return e
}
