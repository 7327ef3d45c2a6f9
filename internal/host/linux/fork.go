package linux

import (
	"context"
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// forks limits how many programs start at once. Go starts them by vfork(2), and holds one of its
// GOMAXPROCS processors until the child has reached exec(2). The child has no realtime priority,
// so on a busy machine a few starts would leave the loop no processor for its heartbeats.
type forks struct {
	slots    chan struct{}
	patience time.Duration // for a slot: a program on a hung file system must not block all others
}

func newForks() *forks {
	return &forks{slots: make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2)), patience: time.Second}
}

func (f *forks) do(start func() error) error {
	select {
	case f.slots <- struct{}{}:
		defer func() { <-f.slots }()
	case <-time.After(f.patience):
	}
	return start()
}

// Fork calls a function that starts a program, in turn with the starts of agents.
func (m *Machine) Fork(start func() error) error { return m.procs.forks.do(start) }

// awaitEnd waits until a child has ended, and does not reap it. It prefers Go's poller: a thread
// that waits in a system call holds its processor for up to 20 ms.
func awaitEnd(pid int) {
	if ended(context.Background(), pid) {
		return
	}
	for unix.Waitid(unix.P_PID, pid, nil, unix.WEXITED|unix.WNOWAIT, nil) == unix.EINTR {
	}
}
