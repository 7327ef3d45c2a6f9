package linux

import (
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/host"
)

// stuckProgram makes a program whose exec(2) waits until release is called, as it would for a
// slow disk or a busy processor. Two processors run Go code meanwhile, and no collection does.
func stuckProgram(t *testing.T) (c host.Cmd, release func()) {
	t.Helper()
	procs, percent := runtime.GOMAXPROCS(2), debug.SetGCPercent(-1)
	t.Cleanup(func() { runtime.GOMAXPROCS(procs); debug.SetGCPercent(percent) })
	c.Path = filepath.Join(t.TempDir(), "agent")
	if err := os.WriteFile(c.Path, []byte("#!/bin/sh\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	f, err := os.Open(c.Path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	lease := func(kind int) {
		if _, err := unix.FcntlInt(f.Fd(), unix.F_SETLEASE, kind); err != nil {
			t.Fatalf("the lease cannot be had, or the test stood still until it expired: %v", err)
		}
	}
	lease(unix.F_WRLCK)
	return c, func() { lease(unix.F_UNLCK) }
}

func TestLoopRunsWhileProgramsStart(t *testing.T) {
	stuck, release := stuckProgram(t)
	m := newMachine(t)
	m.procs.forks.patience = time.Hour
	for tag := range host.Tag(4) {
		m.Start(tag, stuck)
	}
	for range 20 {
		if c := m.Next(m.Now() + time.Millisecond); c != (host.Timeout{}) {
			t.Fatalf("the loop stood still until %+v", c)
		}
	}
	release()
	for range 4 {
		if e := next[host.Exited](t, m); e.Code != 0 {
			t.Errorf("ended as %+v", e)
		}
	}
}

func TestStuckStartDoesNotBlockOthers(t *testing.T) {
	f := &forks{slots: make(chan struct{}, 1), patience: time.Millisecond}
	second := func() error { return os.ErrNotExist }
	if err := f.do(func() error { return f.do(second) }); err != os.ErrNotExist || len(f.slots) != 0 {
		t.Errorf("got %v, and %d slots stay taken", err, len(f.slots))
	}
}
