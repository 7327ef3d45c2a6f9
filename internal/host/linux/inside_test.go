package linux

import (
	"context"
	"strings"
	"testing"
	"time"

	"mainstay/internal/host"
)

// TestInside: what the daemon does itself ends with its own code, or is left to the program,
// which gets the rest of the time.
func TestInside(t *testing.T) {
	m := newMachine(t)
	for _, c := range []struct {
		name   string
		inside func(context.Context) (int, string)
		path   bool
		code   int
		said   string
		late   bool
	}{
		{"done", func(context.Context) (int, string) { return 7, "not running" }, true, 7, "not running", false},
		{"left", func(context.Context) (int, string) { return host.Left, "" }, true, 3, "program", false},
		{"left to nobody", func(context.Context) (int, string) { return host.Left, "no program" }, false, -1, "no program", false},
		{"late", func(ctx context.Context) (int, string) { <-ctx.Done(); return host.Left, "" }, true, -1, "", true},
	} {
		cmd := host.Cmd{}
		if c.path {
			cmd = sh("echo program >&2; exit 3")
		}
		cmd.Inside, cmd.Timeout = c.inside, time.Minute
		if c.late {
			cmd.Timeout = 10 * time.Millisecond
		}
		m.Start(1, cmd)
		x := next[host.Exited](t, m)
		if x.Code != c.code || strings.TrimSpace(string(x.Stderr)) != c.said || x.TimedOut != c.late {
			t.Errorf("%s: %+v %s", c.name, x, x.Stderr)
		}
	}
}

func TestStuckBuiltInTimesOut(t *testing.T) {
	m := newMachine(t)
	m.procs.grace = time.Millisecond
	calls, resume := make(chan bool, 4), make(chan struct{})
	c := host.Cmd{About: "fs", Timeout: 10 * time.Millisecond, Inside: func(context.Context) (int, string) {
		calls <- true
		<-resume
		return 0, ""
	}}
	for tag := range host.Tag(3) {
		m.Start(tag, c)
		if e := next[host.Exited](t, m); !e.TimedOut {
			t.Errorf("ended as %+v", e)
		}
	}
	close(resume)
	c.Timeout = time.Minute
	m.Start(3, c)
	if e := next[host.Exited](t, m); e.Code != 0 || len(calls) != 2 {
		t.Errorf("ended as %+v after %d calls", e, len(calls))
	}
}
