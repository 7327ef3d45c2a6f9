package linux

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"mainstay/internal/check/need"
)

func endOrphansIn(dir string) int {
	return EndOrphans(filepath.Join(dir, "runs"), filepath.Join(dir, "state"))
}

func startGroup(t *testing.T, args ...string) int {
	c := exec.Command(args[0], args[1:]...)
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = c.Process.Kill(), c.Wait() })
	return c.Process.Pid
}

func TestEndOrphansKillsOnlyAgents(t *testing.T) {
	for _, brokenRunDir := range []bool{false, true} {
		dir := t.TempDir()
		err := os.Mkdir(dir+"/state", 0o700)
		if brokenRunDir {
			err = errors.Join(err, os.WriteFile(dir+"/runs", nil, 0o600), os.WriteFile(dir+"/runs.pids", nil, 0o600))
		}
		if err != nil {
			t.Fatal(err)
		}
		r := newRunner(dir)
		// One worker stays in the agent's process group. The other leads its own, as under supervisord.
		r.result(script("cd " + dir + `; sleep 100 & echo $! >plain; bash -c 'set -m; sleep 100 & echo $! >leader'`))
		for _, records := range r.agents {
			if left, _ := os.ReadDir(records); len(left) > 0 {
				t.Errorf("a finished agent is still recorded: %v", left)
			}
		}
		monitor := script("sleep 100 & echo $! >" + dir + "/helper; wait")
		monitor.RunID = ""
		r.start(1, monitor)
		helper := readPID(t, dir+"/helper")
		awaitCondition(t, "the monitor's record", func() bool { return len(r.agents.listRunning()) == 1 })

		if n := endOrphansIn(dir); n != 1 || (<-r.exits).Signal != int(syscall.SIGKILL) {
			t.Errorf("%d agents were killed, want the monitor", n)
		}
		awaitCondition(t, "the monitor's child to exit", func() bool { return !readProcessStat(helper).alive })
		for _, worker := range []string{"plain", "leader"} {
			pid := readPID(t, dir+"/"+worker)
			if !readProcessStat(pid).alive || syscall.Kill(pid, syscall.SIGKILL) != nil {
				t.Errorf("the worker %q was killed", worker)
			}
		}
	}
}

func TestEndOrphansIgnoresReusedID(t *testing.T) {
	dir, pid := t.TempDir(), startGroup(t, "sleep", "100")
	for _, name := range []string{fmt.Sprintf("%d.1.%s", pid, readBootID()), identifyProcess(pid) + "-other-boot"} {
		if err := os.MkdirAll(filepath.Join(dir, "runs.pids", name), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if n := endOrphansIn(dir); n != 0 {
		t.Errorf("%d processes were killed", n)
	}
}

func TestEndOrphansAfterSupervisorDied(t *testing.T) {
	unknown := func(int) string { return "" }
	for name, c := range map[string]struct {
		identify func(int) string
		age      time.Duration
		killed   int
	}{
		"running":          {identifyProcess, time.Hour, 1},
		"ID reused":        {func(pid int) string { return fmt.Sprint(pid, ".1.", readBootID()) }, 0, 0},
		"0.1.0, running":   {unknown, 0, 1},
		"0.1.0, ID reused": {unknown, time.Minute, 0},
	} {
		dir, written, pid := t.TempDir(), time.Now().Add(-c.age), startGroup(t, "sleep", "100")
		text, err := json.Marshal(runEvent{Begun: true, PID: pid, Process: c.identify(pid)})
		if err = errors.Join(err, os.Mkdir(dir+"/runs", 0o700), os.WriteFile(dir+"/runs/db", text, 0o600),
			os.Chtimes(dir+"/runs/db", written, written)); err != nil {
			t.Fatal(err)
		}
		if n := endOrphansIn(dir); n != c.killed {
			t.Errorf("%s: %d processes were killed, want %d", name, n, c.killed)
		}
	}
}

func TestEndOrphansIgnoresContainers(t *testing.T) {
	need.Root(t)
	need.Programs(t, "unshare", "mount")
	dir, ready := t.TempDir(), t.TempDir()+"/pid"
	startGroup(t, "unshare", "--mount", "bash", "-emc", `mount -t tmpfs none "$0"; mkdir "$0/runs"; exec 3>"$0/runs/db"
		sleep 100 & echo "{\"PID\":$!}" >&3; rm "$0/runs/db"; echo $! >"$1"; wait`, dir, ready)
	agent := readPID(t, ready)
	if n := endOrphansIn(dir); n != 0 || syscall.Kill(agent, syscall.SIGKILL) != nil {
		t.Errorf("%d agents of another daemon were killed", n)
	}
}

func awaitCondition(t *testing.T, what string, holds func() bool) {
	t.Helper()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for began := time.Now(); !holds(); <-tick.C {
		if time.Since(began) > time.Minute {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}

func readPID(t *testing.T, path string) (pid int) {
	t.Helper()
	awaitCondition(t, path, func() bool {
		text, _ := os.ReadFile(path)
		_, err := fmt.Sscan(string(text), &pid)
		return err == nil
	})
	return pid
}
