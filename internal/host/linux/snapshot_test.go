package linux

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"mainstay/internal/host"
)

func requireLines(t *testing.T, lines []string, wants ...string) {
	t.Helper()
	for _, want := range wants {
		if text := strings.Join(lines, "\n"); !strings.Contains(text, want) {
			t.Errorf("%q is missing from:\n%s", want, text)
		}
	}
}

func TestTimeoutComesWithEvidence(t *testing.T) {
	for _, runID := range []string{"", "supervised"} {
		dir := t.TempDir()
		c := script(fmt.Sprintf("(sleep 77 &); flock %[1]s/lock flock %[1]s/lock true; exit 1", dir))
		c.Env, c.RunID, c.Timeout, c.Examine = []string{"PATH=/usr/bin:/bin"}, runID, 2*time.Second, true
		e := newRunner(dir).result(c)
		if c.Collect = runID != ""; c.Collect { // as the next daemon
			e = newRunner(dir).result(c)
		}
		if !e.TimedOut || e.Canceled || e.Evidence == nil {
			t.Fatalf("%q: %+v", runID, e)
		}
		requireLines(t, e.Evidence.Processes, "] sleep 77", "\n    ", " on "+dir+"/lock] flock")
		requireLines(t, e.Evidence.Pressure, "MiB available")
	}
}

func TestKilledCommandIsCanceled(t *testing.T) {
	r := newRunner(t.TempDir())
	r.start(1, sh("exec sleep 100"))
	r.kill(1)
	if e := <-r.exits; !e.Canceled {
		t.Errorf("%+v", e)
	}
}

// fakeProc returns a snapshotter whose procfs has processes 1 to 30, and one file that hangs.
func fakeProc(t *testing.T, hanging string) (*snapshotter, func() []int) {
	s := newSnapshotter()
	s.proc = t.TempDir()
	var pids []int
	var err error
	for pid := 1; pid <= 30; pid++ {
		dir := fmt.Sprint(s.proc, "/", pid, "/")
		pids, err = append(pids, pid), errors.Join(err, os.Mkdir(dir, 0o700))
		for name, text := range map[string]string{"status": "Name:\tdb\nState:\tD (disk sleep)\nPPid:\t0\n",
			"wchan": "nfs_wait", "cmdline": "db\x00--pw=a b\x00c=d e\x00",
			"stack": "[<0>] a+0x1/0x2\n[<0>] b+0x1/0x2 [nfs]\n"} {
			err = errors.Join(err, os.WriteFile(dir+name, []byte(text), 0o600))
		}
	}
	fifo := s.proc + "/" + hanging
	err = errors.Join(err, os.RemoveAll(fifo), syscall.Mkfifo(fifo, 0o600))
	writer, unopened := os.OpenFile(fifo, os.O_RDWR, 0)
	if err = errors.Join(err, unopened); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { writer.Close() })
	return s, func() []int { return pids }
}

func TestHangingProcessDoesNotHideTheOthers(t *testing.T) {
	s, list := fakeProc(t, "1/cmdline")
	s.timeout = 2 * time.Second
	e := s.take(t.Context(), 0, list)
	requireLines(t, e.Processes, "1 [disk sleep in nfs_wait] db\n  kernel stack: a < b\n2 [",
		"] db --pw='a b' 'c=d e'")
	requireLines(t, e.Missing, "6 more processes", "/proc was not read")
}

func TestAgentIsKilledWhileProcHangs(t *testing.T) {
	r, c := newRunner(t.TempDir()), sh("exec sleep 100")
	r.snapshots, _ = fakeProc(t, "loadavg")
	r.snapshots.timeout, c.Timeout, c.Examine = 20*time.Millisecond, 200*time.Millisecond, true
	for range maxSnapshots + 2 {
		e := r.result(c)
		if !e.TimedOut || e.Took > killWait {
			t.Fatalf("%+v", e)
		}
		requireLines(t, e.Evidence.Missing, "/proc was not read")
	}
}

func TestStoredEvidenceFits(t *testing.T) {
	e := host.Evidence{Processes: slices.Repeat([]string{strings.Repeat("<", maxCommandLine)}, maxProcesses)}
	if text, _ := json.Marshal(fitEvidence(e)); len(text) > storedEvidence || len(text) < storedEvidence/2 {
		t.Errorf("%d bytes", len(text))
	}
}

func TestHangingJournalIsAbandoned(t *testing.T) {
	l := newUnitLog(newForks())
	l.program = t.TempDir() + "/journalctl"
	if _, err := l.read(t.Context(), journalQuery{}); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("without journalctl: %v", err)
	}
	if err := os.WriteFile(l.program, []byte("#!/bin/sh\nexec /bin/sleep 4\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := l.read(ctx, journalQuery{}); err == nil {
		t.Error("the reader waited for journalctl")
	}
}

func TestJournalOfOneRun(t *testing.T) {
	lines := journalQuery{since: time.UnixMicro(2), failed: time.UnixMicro(5)}.selectLines([]byte(`
{"__REALTIME_TIMESTAMP":"1","MESSAGE":"earlier run"}
{"__REALTIME_TIMESTAMP":"2","MESSAGE":[104,105,27]}
{"__REALTIME_TIMESTAMP":"3","MESSAGE":null}
{"__REALTIME_TIMESTAMP":"6","_SOURCE_REALTIME_TIMESTAMP":"4","JOB_TYPE":"start","MESSAGE":"Failed"}
{"__REALTIME_TIMESTAMP":"7","MESSAGE":"received late"}
{"__REALTIME_TIMESTAMP":"8","JOB_TYPE":"start","MESSAGE":"Starting"}
{"__REALTIME_TIMESTAMP":"9","MESSAGE":"next run"}`))
	if requireLines(t, lines, "hi\x1b", "too long", "Failed", "received late"); len(lines) != 4 {
		t.Errorf("%q", lines)
	}
}
