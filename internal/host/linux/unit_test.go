package linux

import (
	"bufio"
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/coreos/go-systemd/v22/dbus"
	godbus "github.com/godbus/dbus/v5"

	"mainstay/internal/check/need"
	"mainstay/internal/host"
)

// fakeSystemd answers on a private system bus as systemd's manager does
// (org.freedesktop.systemd1(5)): jobs that end with a signal, units with states.
type fakeSystemd struct {
	t     *testing.T
	conn  *godbus.Conn
	mu    sync.Mutex
	units map[string]string   // name → active state
	hang  map[string]bool     // jobs of the unit stay in the queue
	fail  map[string]string   // result of a unit's jobs
	soon  map[string][]listed // what a unit goes through, one state each time it is asked for
	gone  map[string]bool     // units whose file was removed
	jobs  map[uint32]string
	last  uint32
	tasks uint64 // left in the control group of every unit
	calls []string
	heard chan string
}

// jobTimeout is long enough for a call over the bus.
const jobTimeout = time.Second

const managerPath = "/org/freedesktop/systemd1"

// newFakeSystemd starts a bus and the manager on it.
func newFakeSystemd(t *testing.T) *fakeSystemd {
	t.Helper()
	need.Programs(t, "dbus-daemon")
	c := exec.Command("dbus-daemon", "--session", "--nofork", "--nopidfile", "--print-address", "--address=unix:path="+t.TempDir()+"/bus")
	out, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = c.Process.Kill()
		_ = c.Wait()
	})
	address, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("DBUS_SYSTEM_BUS_ADDRESS", strings.TrimSpace(address))
	s := &fakeSystemd{t: t, units: map[string]string{}, hang: map[string]bool{}, fail: map[string]string{}, soon: map[string][]listed{}, gone: map[string]bool{}, jobs: map[uint32]string{}, heard: make(chan string, 100)}
	s.units["mainstay-resources.target"] = "active"
	if s.conn, err = godbus.ConnectSystemBus(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.conn.Close() })
	if err := s.conn.Export(s, managerPath, "org.freedesktop.systemd1.Manager"); err != nil {
		t.Fatal(err)
	}
	if err := s.conn.ExportSubtree(s, managerPath+"/unit", "org.freedesktop.DBus.Properties"); err != nil {
		t.Fatal(err)
	}
	if r, err := s.conn.RequestName("org.freedesktop.systemd1", godbus.NameFlagDoNotQueue); err != nil || r != godbus.RequestNameReplyPrimaryOwner {
		t.Fatal(r, err)
	}
	return s
}

func (s *fakeSystemd) job(action, unit, state string) (godbus.ObjectPath, *godbus.Error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls = append(s.calls, action+" "+unit)
	s.heard <- action + " " + unit
	if _, there := s.units[unit]; !there {
		return "", godbus.NewError("org.freedesktop.systemd1.NoSuchUnit", []any{"Unit " + unit + " not found."})
	}
	s.last++
	id, path := s.last, godbus.ObjectPath(fmt.Sprintf("%s/job/%d", managerPath, s.last))
	s.jobs[id] = unit
	if s.hang[unit] {
		return path, nil
	}
	result := s.fail[unit]
	if result == "" {
		result, s.units[unit] = "done", state
	}
	go s.end(id, result)
	return path, nil
}

// end takes a job out of the queue and says so.
func (s *fakeSystemd) end(id uint32, result string) {
	s.mu.Lock()
	unit := s.jobs[id]
	delete(s.jobs, id)
	s.mu.Unlock()
	path := godbus.ObjectPath(fmt.Sprintf("%s/job/%d", managerPath, id))
	_ = s.conn.Emit(managerPath, "org.freedesktop.systemd1.Manager.JobRemoved", id, path, unit, result)
}

func (s *fakeSystemd) StartUnit(unit, _ string) (godbus.ObjectPath, *godbus.Error) {
	return s.job("start", unit, "active")
}

func (s *fakeSystemd) StopUnit(unit, _ string) (godbus.ObjectPath, *godbus.Error) {
	return s.job("stop", unit, "inactive")
}

func (s *fakeSystemd) ReloadUnit(unit, _ string) (godbus.ObjectPath, *godbus.Error) {
	return s.job("reload", unit, "active")
}

func (s *fakeSystemd) GetAll(string) (map[string]any, *godbus.Error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return map[string]any{"KillMode": "control-group", "ControlGroup": "/unit", "TasksCurrent": s.tasks}, nil
}

func (s *fakeSystemd) Subscribe() *godbus.Error { return nil }

func (s *fakeSystemd) Reload() *godbus.Error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.calls = append(s.calls, "daemon-reload")
	return nil
}

func (s *fakeSystemd) CancelJob(id uint32) *godbus.Error {
	s.mu.Lock()
	unit, there := s.jobs[id]
	s.calls = append(s.calls, fmt.Sprintf("cancel %s", unit))
	s.mu.Unlock()
	if !there {
		return godbus.NewError("org.freedesktop.systemd1.NoSuchJob", []any{"no such job"})
	}
	s.end(id, "canceled")
	return nil
}

// listed is a unit as ListUnitsByNames tells it.
type listed struct {
	Name, Description, LoadState, ActiveState, SubState, Followed string
	Path                                                          godbus.ObjectPath
	JobID                                                         uint32
	JobType                                                       string
	JobPath                                                       godbus.ObjectPath
}

func (s *fakeSystemd) ListUnitsByNames(names []string) ([]listed, *godbus.Error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []listed
	for _, n := range names {
		if strings.HasSuffix(n, "@.service") {
			return nil, godbus.NewError("org.freedesktop.DBus.Error.InvalidArgs", []any{"Unit name " + n + " is missing the instance name."})
		}
		if strings.Contains(n, " ") { // systemd omits an invalid name
			continue
		}
		u := listed{Name: n, LoadState: "loaded", ActiveState: s.units[n], Path: "/x", JobPath: "/"}
		if u.ActiveState == "" {
			u.LoadState, u.ActiveState = "not-found", "inactive"
		}
		if s.gone[n] {
			u.LoadState = "not-found"
		}
		if now := s.soon[n]; len(now) > 0 {
			u.ActiveState, u.JobID, u.JobType = now[0].ActiveState, now[0].JobID, now[0].JobType
			s.soon[n] = now[1:]
		}
		out = append(out, u)
	}
	return out, nil
}

// be looks at the manager, or makes it what the test needs, between two calls.
func (s *fakeSystemd) be(so func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	so()
}

func (s *fakeSystemd) told() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := strings.Join(s.calls, ", ")
	s.calls = nil
	return out
}

// TestUnits has systemd start, watch and stop units.
func TestUnits(t *testing.T) {
	s := newFakeSystemd(t)
	dir, jobs := t.TempDir(), filepath.Join(t.TempDir(), "jobs")
	m, err := New(Config{StateDir: t.TempDir(), Units: dir, Jobs: jobs, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	s.be(func() {
		s.units["web.service"], s.units["bad.service"], s.units["sick.service"] = "inactive", "inactive", "failed"
		s.fail["bad.service"] = "failed"
		s.units["gone.service"], s.gone["gone.service"] = "active", true
	})
	tag := host.Tag(0)
	for _, x := range []struct {
		unit, action string
		code         int
		said, log    string
		told         string
	}{
		{"web.service", "status", 3, "inactive", "", ""},
		{"web.service", "start", 0, "done", "", "daemon-reload, start web.service, daemon-reload"},
		{"web.service", "status", 0, "active", "", ""},
		{"web", "start", 0, "done", "", "start web.service"},
		{"web.service", "reload", 0, "done", "", "reload web.service"},
		{"web.service", "stop", 0, "done", "", "daemon-reload, stop web.service"},
		{"web.service", "status", 3, "inactive", "", ""},
		{"bad.service", "start", 1, "failed", "start of bad.service: failed", "daemon-reload, start bad.service"},
		{"sick.service", "status", 3, "failed", "", ""},
		{"none.service", "status", 4, "not-found", "", ""},
		{"template@.service", "status", 4, "not-found", "", ""},
		{"two words.service", "status", 4, "not-found", "", ""},
		{"none.service", "start", 1, "", "Unit none.service not found.", "daemon-reload, start none.service, daemon-reload"},
		{"none.service", "stop", 0, "done", "", "stop none.service"}, // what is unknown does not run
		{"gone.service", "status", 0, "active", "", ""},
		{"gone.service", "stop", 0, "done", "", "stop gone.service"},
		{"gone.service", "status", 4, "not-found", "", ""},
		{"web.service", "promote", 3, "", "unsupported action \"promote\"", ""},
	} {
		tag++
		m.Start(tag, host.Cmd{Unit: x.unit, UnitAction: x.action})
		e := next[host.Exited](t, m)
		if told := s.told(); e.Code != x.code || string(e.Stdout) != x.said || !strings.Contains(string(e.Stderr), x.log) || told != x.told {
			t.Errorf("%s of %s: code %d, %q, %q; systemd heard %q, want %q", x.action, x.unit, e.Code, e.Stdout, e.Stderr, told, x.told)
		}
		if x.action == "start" && x.code == 0 {
			text, err := os.ReadFile(filepath.Join(dir, "web.service.d", "50-mainstay.conf"))
			if err != nil || !strings.Contains(string(text), "Before=mainstay-resources.target") {
				t.Errorf("%s %v", text, err)
			}
		}
	}
	if left, _ := os.ReadDir(jobs); len(left) > 0 {
		t.Errorf("noted after their end: %v", left)
	}
}

// TestUnitsChange: who looks at a unit that is on its way waits for where it gets to.
func TestUnitsChange(t *testing.T) {
	s := newFakeSystemd(t)
	m, err := New(Config{StateDir: t.TempDir(), Units: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	restart := []listed{{ActiveState: "deactivating", JobID: 7, JobType: "restart"}, {ActiveState: "inactive", JobID: 7, JobType: "start"}, {ActiveState: "activating", JobID: 7, JobType: "start"}}
	s.be(func() {
		s.units["web.service"], s.units["dies.service"], s.units["stays.service"] = "active", "failed", "active"
		s.soon["web.service"] = restart
		s.soon["dies.service"] = restart[2:]
		s.soon["stays.service"] = []listed{{ActiveState: "active", JobID: 8, JobType: "stop"}} // it waits for the daemon
	})
	for i, x := range []struct {
		unit string
		said string
		code int
	}{{"web.service", "active", 0}, {"dies.service", "failed", 3}, {"stays.service", "active", 0}} {
		m.Start(host.Tag(i+1), host.Cmd{Unit: x.unit, UnitAction: "status"})
		if e := next[host.Exited](t, m); e.Code != x.code || string(e.Stdout) != x.said {
			t.Errorf("%s: code %d, %q, %q", x.unit, e.Code, e.Stdout, e.Stderr)
		}
	}
	s.be(func() { s.soon["web.service"] = slices.Repeat(restart[2:], 1000) })
	m.Start(9, host.Cmd{Unit: "web.service", UnitAction: "status", Timeout: jobTimeout})
	if e := next[host.Exited](t, m); !e.TimedOut {
		t.Errorf("one that never gets anywhere: %+v", e)
	}
}

// TestUnitsOfALeavingDaemon: systemd would hold the start of a unit that is ordered
// before the daemon back while the daemon is being stopped.
func TestUnitsOfALeavingDaemon(t *testing.T) {
	s, dir := newFakeSystemd(t), t.TempDir()
	m, err := New(Config{StateDir: t.TempDir(), Units: dir, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	s.be(func() { s.units["web.service"], s.units[daemonUnit] = "inactive", "deactivating" })
	for tag, want := range []string{"start web.service", "daemon-reload"} {
		action := []string{"start", "monitor"}[tag]
		m.Start(host.Tag(tag+1), host.Cmd{Unit: "web.service", UnitAction: action})
		if e := next[host.Exited](t, m); e.Code != 0 {
			t.Errorf("%s: %+v", action, e)
		}
		if told := s.told(); told != want {
			t.Errorf("%s: systemd heard %q, want %q", action, told, want)
		}
		s.be(func() { s.units[daemonUnit] = "active" })
	}
	text, err := os.ReadFile(filepath.Join(dir, "web.service.d", "50-mainstay.conf"))
	if err != nil || !strings.Contains(string(text), "Restart=no") {
		t.Errorf("a unit that runs is the cluster's when it is watched: %q %v", text, err)
	}
}

// TestUnitJobsDoNotOutlive: a job that is given up, by a timeout or because it is to be
// killed, leaves systemd's queue; and so does that of a daemon that died meanwhile.
func TestUnitJobsDoNotOutlive(t *testing.T) {
	s := newFakeSystemd(t)
	jobs := filepath.Join(t.TempDir(), "jobs")
	log := slog.New(slog.DiscardHandler)
	m, err := New(Config{StateDir: t.TempDir(), Units: t.TempDir() + "/none", Jobs: jobs, Log: log})
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	s.be(func() { s.units["slow.service"], s.hang["slow.service"] = "inactive", true })

	m.Start(1, host.Cmd{Unit: "slow.service", UnitAction: "start", Timeout: jobTimeout})
	if e := next[host.Exited](t, m); !e.TimedOut || e.Code == 0 {
		t.Errorf("%+v", e)
	}
	if told := s.told(); told != "start slow.service, cancel slow.service" {
		t.Errorf("after the timeout systemd heard %q", told)
	}
	<-s.heard

	m.Start(2, host.Cmd{Unit: "slow.service", UnitAction: "start"})
	<-s.heard
	m.Kill(2)
	if e := next[host.Exited](t, m); e.Code == 0 {
		t.Errorf("%+v", e)
	}
	if told := s.told(); told != "start slow.service, cancel slow.service" {
		t.Errorf("after the kill systemd heard %q", told)
	}

	// what a daemon leaves that dies now
	if err := os.MkdirAll(jobs, 0o700); err != nil {
		t.Fatal(err)
	}
	path, _ := s.StartUnit("slow.service", "replace")
	id := filepath.Base(string(path))
	for _, n := range []string{id, strconv.Itoa(1 << 20)} { // and one that ended without it
		if err := os.WriteFile(filepath.Join(jobs, n), []byte("slow.service\n"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s.told()
	if n := EndJobs(jobs, log); n != 2 {
		t.Errorf("%d jobs", n)
	}
	left := 0
	s.be(func() { left = len(s.jobs) })
	if told := s.told(); strings.Count(told, "cancel slow.service") != 1 || left != 0 {
		t.Errorf("systemd heard %q, %d jobs are left", told, left)
	}
	if n := EndJobs(jobs, log); n != 0 {
		t.Errorf("%d jobs once more", n)
	}
}

// A job that ends as "done" does not prove that the unit is in the requested state.
func TestUnitJobsAreVerified(t *testing.T) {
	s := newFakeSystemd(t)
	m, err := New(Config{StateDir: t.TempDir(), Units: t.TempDir(), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	for i, c := range [][2]string{{"start", "inactive"}, {"stop", "active"}, {"stop", "failed"}, {"status", "failed"}} {
		s.be(func() { s.units["db.service"], s.fail["db.service"], s.tasks = c[1], "done", 1 })
		m.Start(host.Tag(i+1), host.Cmd{Unit: "db.service", UnitAction: c[0], Timeout: jobTimeout})
		if e := next[host.Exited](t, m); e.Code != 1 || len(e.Stdout) > 0 {
			t.Errorf("%s of a unit that stays %s: code %d, %q", c[0], c[1], e.Code, e.Stdout)
		}
	}
}

func TestSystemdHasTheWholeTimeoutToAnswer(t *testing.T) {
	newFakeSystemd(t)
	ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
	defer cancel()
	want, _ := ctx.Deadline()
	m := &manager{life: ctx}
	defer m.close()
	if err := m.ask(ctx, func(ctx context.Context, _ *dbus.Conn) error {
		if got, _ := ctx.Deadline(); !got.Equal(want) {
			t.Errorf("the call ends %v before the operation", want.Sub(got))
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
}
