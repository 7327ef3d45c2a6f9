package remote

import (
	"log/slog"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/internal/host"
	"mainstay/lrm"
)

// dog is a machine with a clock and a watchdog, and nothing else.
type dog struct {
	host.Host
	now   time.Duration
	found host.WatchdogState
	fed   time.Duration // when it was for the last time
	reset bool
}

func (d *dog) Now() time.Duration                                    { return d.now }
func (d *dog) WatchdogState() host.WatchdogState                     { return d.found }
func (d *dog) Feed(bool)                                             { d.fed = d.now }
func (d *dog) Panic(string, bool)                                    { d.reset = true }
func (d *dog) Arm(t, _ time.Duration, _ bool) (time.Duration, error) { return t, nil }

// pass lets time pass in the loop, and tells how long ago the watchdog was fed.
func (d *dog) pass(s *Server, span time.Duration) time.Duration {
	for end := d.now + span; d.now < end; d.now += feedEvery / 3 {
		s.feedWatchdog()
	}
	return d.now - d.fed
}

// guarded is a remote node that feeds its watchdog and runs a service, or none.
func guarded(t *testing.T, d *dog, service bool) *Server {
	t.Helper()
	s := &Server{cfg: ServerConfig{Host: d, Watchdog: true, Log: slog.New(slog.DiscardHandler)}, session: newSession(), lrm: lrm.New(lrm.Config{})}
	if service {
		s.lrm.Step(d.now, lrm.Order{Key: "1:1:0:u", Rsc: "db", Agent: agent.Name{Class: "lsb", Type: "db"}, Op: "start"})
		s.lrm.Step(d.now, lrm.Done{Tag: 1})
	}
	s.left = d.now
	if err := s.guard(); err != nil {
		t.Fatal(err)
	}
	return s
}

// A machine whose members may take over its services is reset before they do.
func TestWatchdog(t *testing.T) {
	const soon = 2 * feedEvery
	d := &dog{now: time.Hour, found: host.WatchdogState{Present: true}}
	s := guarded(t, d, true)
	s.left = 0
	if ago := d.pass(s, time.Minute); ago > soon {
		t.Errorf("with a member it was fed %v ago", ago)
	}
	s.left = d.now
	if ago := d.pass(s, fedAlone/2); ago > soon {
		t.Errorf("while the connection may move it was fed %v ago", ago)
	}
	if ago := d.pass(s, fedAlone/2+resetAfter+soon); ago < resetAfter {
		t.Errorf("when the node is lost it was fed %v ago", ago)
	}
	s.left = 0
	if ago := d.pass(s, time.Second); ago > soon {
		t.Errorf("when the member is back it was fed %v ago", ago)
	}

	idle := guarded(t, d, false)
	if ago := d.pass(idle, time.Hour); ago > soon {
		t.Errorf("where nothing runs it was fed %v ago", ago)
	}
}

// A process that is started again and again does not put the reset off.
func TestWatchdogAfterRestart(t *testing.T) {
	d := &dog{now: time.Hour, found: host.WatchdogState{Present: true, Abandoned: true, Since: time.Hour}}
	if s := guarded(t, d, true); d.pass(s, time.Second) < time.Second || d.reset {
		t.Error("it was fed before a member came")
	}
	d.now += overdue
	if d.pass(guarded(t, d, true), time.Second); !d.reset {
		t.Error("the machine lives on")
	}
}

// A process that resumes after a long pause does not take its old link for a sign of the cluster.
func TestWatchdogAfterPause(t *testing.T) {
	const pause = 25 * time.Second
	d := &dog{now: time.Hour, found: host.WatchdogState{Present: true}}
	s := guarded(t, d, true)
	s.left, s.way = 0, newWay(func() {})
	s.setTolerance(30 * time.Second)
	d.pass(s, time.Second)
	d.now += pause
	s.Feed(ended{s.link})
	if ago := d.pass(s, time.Second); ago < pause {
		t.Errorf("it was fed %v ago", ago)
	}
}
