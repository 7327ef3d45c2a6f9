package process

import (
	"os"
	"syscall"

	"golang.org/x/sys/unix"

	"mainstay/internal/face"
)

// Confine restricts a helper process of the console: it cannot gain privileges or be traced,
// and it yields CPU and memory to the resources and the node daemon.
func Confine() error {
	if err := os.WriteFile("/proc/self/oom_score_adj", []byte("500"), 0); err != nil {
		return face.Failf(face.Error, "cannot set the console's OOM score: %v", err)
	}
	if err := unix.Setpriority(unix.PRIO_PGRP, 0, 10); err != nil {
		return face.Failf(face.Error, "cannot lower the console's CPU priority: %v", err)
	}
	if err := unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0); err != nil {
		return face.Failf(face.Error, "cannot protect the console's memory from tracing: %v", err)
	}
	_, _, errno := syscall.AllThreadsSyscall6(unix.SYS_PRCTL, unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0, 0)
	if errno != 0 && errno != syscall.ENOTSUP { // which a build with C libraries says, as for the race detector
		return face.Failf(face.Error, "cannot set no_new_privs: %v", errno)
	}
	return nil
}
