package process

import (
	"fmt"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// Confine restricts a helper process of the console: it cannot gain privileges or be traced,
// and it yields CPU and memory to the resources and the node daemon.
func Confine() error {
	if err := os.WriteFile("/proc/self/oom_score_adj", []byte("500"), 0); err != nil {
		return fmt.Errorf("cannot set the console's OOM score: %w", err)
	}
	if err := unix.Setpriority(unix.PRIO_PGRP, 0, 10); err != nil {
		return fmt.Errorf("cannot lower the console's CPU priority: %w", err)
	}
	if err := unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0); err != nil {
		return fmt.Errorf("cannot protect the console's memory from tracing: %w", err)
	}
	_, _, errno := syscall.AllThreadsSyscall6(unix.SYS_PRCTL, unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0, 0)
	if errno != 0 && errno != syscall.ENOTSUP { // which a build with C libraries says, as for the race detector
		return fmt.Errorf("cannot set no_new_privs: %w", errno)
	}
	return nil
}
