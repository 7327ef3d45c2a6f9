package background

import (
	"errors"
	"runtime"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/conf"
	"mainstay/internal/host/linux"
)

// threadStarted is after how long a thread that Go has counted is known to the kernel.
const threadStarted = 100 * time.Millisecond

// RaisePriority applies system.sched_rr and system.priority to this process, so that a busy node is
// not declared lost. Go starts threads on demand; the loop calls check, which does not block, to
// give new ones the same priority. A timer for that would wake several threads of an idle node.
func (b *Runner) RaisePriority(c *conf.Config) (check func()) {
	roundRobin := c.System.SchedRR != "no"
	var refused atomic.Value
	prefer := func() {
		var err error
		if roundRobin && c.System.RootCgroup != "no" {
			err = linux.ObtainRealtimeBudget()
		}
		err = errors.Join(err, linux.HastenAbove(b.rival, roundRobin, c.System.Priority))
		b.lacksRealtime.Store(errors.Is(err, linux.ErrNoRealtime))
		if err != nil && refused.Swap(err.Error()) != err.Error() {
			b.log.Warn("cannot set the configured process priority", "error", err)
		}
	}
	b.reprioritize(func() {
		b.applyPriority = prefer
		prefer()
	})
	known := 0
	return func() {
		if threads, _ := runtime.ThreadCreateProfile(nil); threads != known {
			known = threads
			time.AfterFunc(threadStarted, func() { b.reprioritize(prefer) })
		}
	}
}

// LacksRealtime reports whether RaisePriority has asked for real-time priority in vain.
func (b *Runner) LacksRealtime() bool { return b.lacksRealtime.Load() }

// Outrank raises the daemon's real-time priority above that of a client, or to the highest one, for
// the rest of its life. libqb spins while its socket is full, so a client of higher priority could
// keep the daemon from ever emptying it. dlm_controld has the highest priority.
func (b *Runner) Outrank(pid int) {
	client, err := unix.SchedGetAttr(pid, 0)
	if pid == 0 || err != nil || client.Priority == 0 { // 0 is a process outside this PID namespace
		return
	}
	b.reprioritize(func() {
		if b.rival = max(b.rival, client.Priority); b.applyPriority != nil {
			b.applyPriority()
		}
	})
}
