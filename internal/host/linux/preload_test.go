package linux

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/check/need"
	"mainstay/internal/host"
)

// echoing prints its process id and its input.
const echoing = "#!/usr/bin/python3\nimport os, sys\nprint(os.getpid(), sys.stdin.read())\n"

// preloading has a script loaded; the spare is nil if it was not.
func preloading(t *testing.T, text string) (*Machine, host.Cmd, *spare) {
	t.Helper()
	need.Programs(t, "/usr/bin/python3")
	c := host.Cmd{Path: filepath.Join(t.TempDir(), "agent"), Stdin: []byte("action=off")}
	if err := os.WriteFile(c.Path, []byte(text), 0o755); err != nil {
		t.Fatal(err)
	}
	m := newMachine(t)
	m.procs.preload(c, time.Hour)
	return m, c, m.procs.loaded.spare
}

// answers runs a command, and tells whether a spare took it.
func answers(t *testing.T, m *Machine, c host.Cmd, s *spare) bool {
	t.Helper()
	m.Start(1, c)
	e := next[host.Exited](t, m)
	pid, input, _ := strings.Cut(strings.TrimSpace(string(e.Stdout)), " ")
	if e.Code != 0 || input != string(c.Stdin) {
		t.Fatalf("code %d, %q, %q, %v", e.Code, e.Stdout, e.Stderr, e.Err)
	}
	return pid == fmt.Sprint(s.pid)
}

func TestPreloadedProgramTakesItsCommand(t *testing.T) {
	m, c, s := preloading(t, echoing)
	other := c
	other.Env = []string{"A=b"}
	if answers(t, m, other, s) {
		t.Error("it took a command with another environment")
	}
	other = c
	if other.Fresh = true; answers(t, m, other, s) {
		t.Error("it took a command that needs a process of its own")
	}
	c.Stdin = []byte("action=reboot")
	if !answers(t, m, c, s) {
		t.Error("the program was started anew")
	}
}

func TestPreloadedProgramThatEndedIsStartedAnew(t *testing.T) {
	m, c, s := preloading(t, echoing)
	if err := syscall.Kill(s.pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	for unix.Waitid(unix.P_PID, s.pid, nil, unix.WEXITED|unix.WNOWAIT, nil) == unix.EINTR {
	}
	if answers(t, m, c, s) {
		t.Error("the dead program answered")
	}
}

// The daemon's death closes its files. The program must not take that for the end of its input.
func TestPreloadedProgramOutwaitsTheDaemon(t *testing.T) {
	gate := filepath.Join(t.TempDir(), "gate")
	if err := unix.Mkfifo(gate, 0o600); err != nil {
		t.Fatal(err)
	}
	m, _, s := preloading(t, fmt.Sprintf("#!/usr/bin/python3\nimport select, sys\nopen(%q).read()\nsys.exit(len(select.select([0], [], [], 0)[0]))\n", gate))
	m.procs.loaded.spare = nil
	unix.Close(s.input)
	if err := os.WriteFile(gate, nil, 0); err != nil {
		t.Fatal(err)
	}
	if ws, err := reap(s.pid); err != nil || ws != 0 {
		t.Errorf("its input has ended: status %d, %v, %s", ws.ExitStatus(), err, s.errs.finish())
	}
}

func TestPreloadedProgramEndsWithTheMachine(t *testing.T) {
	m, _, s := preloading(t, echoing)
	m.procs.loaded.close()
	if err := syscall.Kill(s.pid, 0); err != syscall.ESRCH {
		t.Errorf("it is still there: %v", err)
	}
}

func TestShellScriptIsNotPreloaded(t *testing.T) {
	if _, _, s := preloading(t, "#!/bin/sh\n# no python\ncat\n"); s != nil {
		t.Error("it was started")
	}
}
