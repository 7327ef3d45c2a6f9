package linux

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/internal/host"
)

func TestUnreadableProgramTimesOut(t *testing.T) {
	stuck, release := stuckProgram(t)
	defer release()
	stuck.Timeout = 20 * time.Millisecond
	m := newMachine(t)
	for tag := range host.Tag(4) {
		m.Start(tag, stuck)
		runtime.GC() // it would wait for a vfork
		if e := next[host.Exited](t, m); !e.TimedOut {
			t.Errorf("ended as %+v", e)
		}
	}
}

func TestHungLookupKeepsItsLastAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c pathCalls
		calls, resume := make(chan string, 10), make(chan struct{})
		defer close(resume)
		hang := func(path string) bool { calls <- path; <-resume; return false }
		c.call("missing", time.Second, func(string) bool { return false })
		for range 3 {
			for path, want := range map[string]bool{"missing": false, "unknown": true} {
				if got, fresh := c.call(path, time.Second, hang); got != want || fresh {
					t.Errorf("%s: got %v, fresh %v", path, got, fresh)
				}
			}
		}
		if len(calls) != 2 {
			t.Errorf("%d calls hang for two paths", len(calls))
		}
	})
}
