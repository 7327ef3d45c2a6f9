package node

import (
	"log/slog"
	"runtime"
	"sync/atomic"
	"time"

	"mainstay/conf"
	"mainstay/internal/host/linux"
)

// threadStarted is after how long a thread that Go has counted is known to the kernel.
const threadStarted = 100 * time.Millisecond

// hasten has the kernel run this process before others, so that a busy machine
// is not taken for a dead one (system.sched_rr, system.priority). Go starts
// threads as it needs them; the loop calls check to have new ones get their priority.
// A timer for that would wake several threads of an idle node.
func hasten(c *conf.Config, log *slog.Logger, bg *background) (check func()) {
	roundRobin := c.System.SchedRR != "no"
	var refused atomic.Value
	prefer := func() {
		if err := linux.Hasten(roundRobin, c.System.Priority); err != nil && refused.Swap(err.Error()) != err.Error() {
			log.Warn("the daemon could not get the priority that it asked for", "error", err)
		}
	}
	bg.reprioritize(prefer)
	known := 0
	return func() {
		if threads, _ := runtime.ThreadCreateProfile(nil); threads != known {
			known = threads
			time.AfterFunc(threadStarted, func() { bg.reprioritize(prefer) })
		}
	}
}
