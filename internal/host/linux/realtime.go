package linux

import (
	"errors"
	"fmt"
	"os"
	"strconv"

	"golang.org/x/sys/unix"
)

// Limits of nice(1).
const (
	niceMost  = -20
	niceLeast = 19
	realtime  = 1 // enough to come before all that is not realtime, and after the kernel

	highestRealtime = 99
)

// ErrNoRealtime says that the kernel refused real-time scheduling.
var ErrNoRealtime = errors.New("cannot enable realtime scheduling")

// Hasten asks the kernel to run this process before others: with realtime
// round-robin scheduling if roundRobin is set, else with a priority as nice(1)
// has it ("max", "min", a number, or "" for none). Where realtime scheduling is refused,
// as in most containers, the highest priority of nice serves instead. It applies to the
// threads that there are; children, so agents and what they start, get the usual
// scheduling. Memory is kept from being swapped out. The error names what was refused,
// the rest is done.
func Hasten(roundRobin bool, priority string) error { return HastenAbove(0, roundRobin, priority) }

// HastenAbove is Hasten with a real-time priority above rival, or the highest one.
func HastenAbove(rival uint32, roundRobin bool, priority string) error {
	lockErr := lockMemory()
	attr, err := scheduling(roundRobin, priority)
	if roundRobin {
		attr.Priority = min(attr.Priority+rival, highestRealtime)
	}
	if attr != nil {
		err = schedule(attr, unix.SchedSetAttr)
	}
	return errors.Join(lockErr, err)
}

func lockMemory() error {
	if err := unix.Mlockall(unix.MCL_CURRENT | unix.MCL_FUTURE | unix.MCL_ONFAULT); err != nil {
		return fmt.Errorf("cannot lock memory: %w", err)
	}
	return nil
}

// schedule gives all threads of this process a scheduling by means of the system call.
func schedule(attr *unix.SchedAttr, set func(thread int, attr *unix.SchedAttr, flags uint) error) error {
	tasks, err := os.ReadDir("/proc/self/task")
	if err != nil {
		return err
	}
	for _, t := range tasks {
		id, err := strconv.Atoi(t.Name())
		if err != nil {
			continue
		}
		err = set(id, attr, 0)
		switch {
		case err == nil, errors.Is(err, unix.ESRCH):
		case attr.Policy == unix.SCHED_RR:
			nice := &unix.SchedAttr{Size: unix.SizeofSchedAttr, Flags: attr.Flags, Nice: niceMost}
			err = fmt.Errorf("%w (%w); using the highest nice priority instead", ErrNoRealtime, err)
			return errors.Join(err, schedule(nice, set))
		default:
			return fmt.Errorf("cannot change the scheduling policy: %w", err)
		}
	}
	return nil
}

// scheduling is what is asked for; nil: nothing.
func scheduling(roundRobin bool, priority string) (*unix.SchedAttr, error) {
	a := &unix.SchedAttr{Size: unix.SizeofSchedAttr, Flags: unix.SCHED_FLAG_RESET_ON_FORK}
	if roundRobin {
		a.Policy, a.Priority = unix.SCHED_RR, realtime
		return a, nil
	}
	switch priority {
	case "":
		return nil, nil
	case "max":
		a.Nice = niceMost
	case "min":
		a.Nice = niceLeast
	default:
		n, err := strconv.Atoi(priority)
		if err != nil || n < niceMost || n > niceLeast {
			return nil, fmt.Errorf("invalid priority %q: expected max, min, or a number from %d to %d", priority, niceMost, niceLeast)
		}
		a.Nice = int32(n)
	}
	return a, nil
}

// Priority is a thread's scheduling policy and priority. The zero value stands for an unknown one.
type Priority struct{ attr *unix.SchedAttr }

// ProcessPriority returns the priority of the process's main thread.
func ProcessPriority() Priority {
	attr, err := unix.SchedGetAttr(os.Getpid(), 0)
	if err != nil {
		return Priority{}
	}
	return Priority{&unix.SchedAttr{Policy: attr.Policy, Flags: attr.Flags, Nice: attr.Nice, Priority: attr.Priority}}
}

// Ordinary returns p without any advantage over other processes.
func (p Priority) Ordinary() Priority {
	if p.attr == nil {
		return p
	}
	return Priority{&unix.SchedAttr{Flags: p.attr.Flags, Nice: max(p.attr.Nice, 0)}}
}

// Apply gives a thread the priority, if that is known.
func (p Priority) Apply(thread int) error {
	if p.attr == nil {
		return nil
	}
	return os.NewSyscallError("sched_setattr", unix.SchedSetAttr(thread, p.attr, 0))
}
