package linux

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// flood writes far more than a pipe holds to both outputs, and exits if a write fails.
const flood = "for fd in 1 2; do dd if=/dev/zero bs=1M count=4 status=none >&$fd || exit 1; done"

func TestVerboseAgentSucceeds(t *testing.T) {
	for _, runID := range []string{"", "stop 1"} {
		c := script(flood + "; echo end")
		c.RunID = runID
		if e := newRunner(t.TempDir()).result(c); e.Code != 0 || !strings.HasSuffix(string(e.Stdout), "end\n") {
			t.Errorf("run %q: exit code %d, error %v", runID, e.Code, e.Err)
		}
	}
}

func TestServiceWritesToInheritedOutput(t *testing.T) {
	for _, runID := range []string{"", "start 1"} {
		dir := t.TempDir()
		// The first flood spans the agent's exit. The last one reopens the pipes, as a log file setting does.
		c := script(fmt.Sprintf(`cd %s; mkfifo go
			(%[2]s; cat go; %[2]s; exec >/dev/stdout 2>/dev/stderr; %[2]s; touch done) & echo $! >pid`, dir, flood))
		c.RunID = runID
		if e := newRunner(dir).result(c); e.Code != 0 {
			t.Fatalf("run %q: exit code %d, error %v", runID, e.Code, e.Err)
		}
		pipe, err := os.Readlink(fmt.Sprintf("/proc/%d/fd/2", readPID(t, dir+"/pid")))
		if err != nil {
			t.Fatalf("run %q: the service has exited: %v", runID, err)
		}
		hasReader := func() bool {
			for _, pid := range listProcesses() {
				if input, _ := os.Readlink(procFile(pid, "fd/0")); input == pipe {
					return true
				}
			}
			return false
		}
		awaitCondition(t, "a reader that outlives the daemon", hasReader)
		awaitCondition(t, "the service to reach its FIFO", func() bool {
			f, err := os.OpenFile(dir+"/go", os.O_WRONLY|unix.O_NONBLOCK, 0)
			return err == nil && f.Close() == nil
		})
		awaitCondition(t, "the service to finish", func() bool { return unix.Access(dir+"/done", unix.F_OK) == nil })
		awaitCondition(t, "the reader to exit", func() bool { return !hasReader() })
	}
}

func TestAgentWritesWhileTheDaemonIsDead(t *testing.T) {
	c, err := newRunner(t.TempDir()).newCapture()
	if err != nil {
		t.Fatal(err)
	}
	defer c.abandon()
	c.pipe.Close()
	if _, err := unix.Write(c.child, []byte("powered off\n")); err != nil {
		t.Error(err)
	}
}
