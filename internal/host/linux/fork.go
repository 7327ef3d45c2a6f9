package linux

import (
	"os"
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
	if pollEnd(pid) == nil {
		return
	}
	for unix.Waitid(unix.P_PID, pid, nil, unix.WEXITED|unix.WNOWAIT, nil) == unix.EINTR {
	}
}

// pollEnd fails before Linux 5.10, and in containers that forbid pidfd_open(2).
func pollEnd(pid int) error {
	fd, err := unix.PidfdOpen(pid, unix.PIDFD_NONBLOCK)
	if err != nil {
		return err
	}
	f := os.NewFile(uintptr(fd), "child")
	defer f.Close()
	raw, err := f.SyscallConn()
	if err != nil {
		return err
	}
	// Unlike waitid(2), poll(2) tells of the end also while a tracer holds the child.
	return raw.Read(func(fd uintptr) bool {
		n, _ := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}, 0) // it is interrupted only if the child lives
		return n > 0
	})
}
