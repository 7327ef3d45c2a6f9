package linux

import (
	"errors"
	"fmt"

	"golang.org/x/sys/unix"
)

// Arguments of ioprio_set(2).
const (
	ioprioWhoThread = 1
	ioprioRealtime  = 1<<13 | 1 // the real-time class at level 1, which sbd uses
)

// TakeTopPriority locks the process's memory, and gives it the highest real-time priority and
// real-time I/O. Unlike with Hasten, new threads inherit this, but so would child processes.
// The error names what was refused; the rest is done.
func TakeTopPriority(keepCgroup bool) error {
	var groupErr, ioErr, cpuErr error
	if !keepCgroup {
		groupErr = ObtainRealtimeBudget()
	}
	raised := map[int]bool{}
	raise := func(thread int, attr *unix.SchedAttr, flags uint) error {
		raised[thread] = true
		if _, _, errno := unix.Syscall(unix.SYS_IOPRIO_SET, ioprioWhoThread, uintptr(thread), ioprioRealtime); errno != 0 && errno != unix.ESRCH {
			ioErr = fmt.Errorf("cannot set the I/O priority: %w", errno)
		}
		return unix.SchedSetAttr(thread, attr, flags)
	}
	// A thread can create another before its own turn comes.
	for known := -1; known != len(raised); {
		known = len(raised)
		cpuErr = schedule(&unix.SchedAttr{Size: unix.SizeofSchedAttr, Policy: unix.SCHED_RR, Priority: highestRealtime}, raise)
	}
	return errors.Join(lockMemory(), groupErr, cpuErr, ioErr)
}
