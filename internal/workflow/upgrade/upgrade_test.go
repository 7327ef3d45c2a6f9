package upgrade

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

func TestHandsOverExactHistory(t *testing.T) {
	failed := history("stop", "4")
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"idle":                               {nil, history("start", "0")},
		"a transition without notifications": {busyDC("start"), history("start", "0")},
		"no quorum":                          {map[string]string{"node.json": `{"self_id":1}`}, history("start", "0")},
		"fencing has ended":                  {map[string]string{"node.json": state(`,"fencing":[{"node":"two","done":true}]`)}, history("start", "0")},
		"a monitor is running":               {map[string]string{"agent": "sleep 30; :\nagent\nmonitor"}, history("start", "0")},
		"a stop ends after the snapshot":     {map[string]string{"after-read": "printf %s '" + failed + "' >lrm.xml"}, failed},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFakeService(t)
			s.write(c.files)
			if err := Replace(t.Context(), s.options(20*time.Second)); err != nil || s.starts != 1 {
				t.Fatalf("%d starts: %v", s.starts, err)
			}
			got, _ := os.ReadFile(s.path(handoverFile))
			if info, err := os.Stat(s.path(handoverFile)); err != nil || info.Mode() != 0o600 || string(got) != c.want {
				t.Errorf("got %s (%v), want %s", got, err, c.want)
			}
			if hosts, err := os.ReadFile(s.path("hosts.json")); !strings.Contains(string(hosts), "192.0.2.1") {
				t.Errorf("addresses: %s %v", hosts, err)
			}
		})
	}
}

// Up to release 0.1.0, a daemon did not record its agents.
func TestRunningMonitorIsRecorded(t *testing.T) {
	s := newFakeService(t)
	s.write(map[string]string{"agent": "sleep 30; :\nagent\nmonitor"})
	err := Replace(t.Context(), s.options(20*time.Second))
	if records, _ := os.ReadDir(s.path("runs.pids")); err != nil || len(records) != 1 {
		t.Errorf("records %v: %v", records, err)
	}
}

func TestDaemonWithJournalGetsNoHandover(t *testing.T) {
	s := newFakeService(t)
	s.write(map[string]string{handoverFile: "left by a command that was killed"})
	if err := errors.Join(os.Remove(s.path("booted")), os.Symlink("id", s.path("booted"))); err != nil {
		t.Fatal(err)
	}
	err := Replace(t.Context(), s.options(20*time.Second))
	if _, missing := os.Stat(s.path(handoverFile)); err != nil || s.starts != 1 || missing == nil {
		t.Errorf("%d starts: %v; handover file: %v", s.starts, err, missing)
	}
}

func TestBusyNodeKeepsItsDaemon(t *testing.T) {
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"pending stop":                      {map[string]string{"lrm.xml": history("stop", "-1")}, "the stop operation of db"},
		"fencing":                           {map[string]string{"node.json": state(`,"fencing":[{"node":"two"}]`)}, "the fencing of two"},
		"notifications":                     {busyDC("notify"), "clone notifications"},
		"suspect":                           {map[string]string{"node.json": state(`,"suspects":["two"]`)}, "two to respond"},
		"shutdown":                          {map[string]string{"node.json": state(`,"attributes":[{"node":"one","name":"shutdown","value":"17"}]`)}, "shut down"},
		"no answer":                         {map[string]string{"lrm.xml": ""}, "to report its state"},
		"a stop begins after the snapshot":  {map[string]string{"agent": "sleep 30; :\nagent\nstop"}, "/bin/sh"},
		"fencing begins after the snapshot": {map[string]string{"agent": "sleep 30; :"}, "/bin/sh"},
		"remote start":                      {map[string]string{remoteState: `{"LRM":{"Begun":[{"Rsc":"db","Op":"start"}]}}`}, "the start operation of db"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newFakeService(t)
			s.write(c.files)
			o := s.options(time.Second)
			o.Remote = c.files[remoteState] != ""
			if err := Replace(t.Context(), o); !errors.Is(err, ErrBusy) || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want a timeout that names %s", err, c.want)
			}
			s.checkUntouched()
		})
	}
}

// A systemd job has no process, and its record is all that shows.
func TestSystemdJobIsAwaited(t *testing.T) {
	s := newFakeService(t)
	if err := os.Mkdir(s.path("jobs"), 0o700); err != nil {
		t.Fatal(err)
	}
	s.write(map[string]string{"jobs/17": "db.service\n"})
	if err := Replace(t.Context(), s.options(time.Second)); !errors.Is(err, ErrBusy) || !strings.Contains(err.Error(), "db.service") {
		t.Errorf("got %v", err)
	}
	s.checkUntouched()
}

func TestRefusals(t *testing.T) {
	for name, c := range map[string]struct {
		prepare func(*fakeService, *Options, context.CancelFunc) error
		want    string
	}{
		"failed proof": {func(s *fakeService, _ *Options, _ context.CancelFunc) error {
			s.proofErr = errors.New("no key")
			return nil
		}, "no key"},
		"other socket":        {func(s *fakeService, _ *Options, _ context.CancelFunc) error { return os.Remove(s.path("s")) }, "does not listen"},
		"other run directory": {func(s *fakeService, _ *Options, _ context.CancelFunc) error { return os.Remove(s.path("booted")) }, "not the run directory"},
		"history cannot be saved": {func(s *fakeService, _ *Options, _ context.CancelFunc) error {
			return os.Mkdir(s.path(handoverFile+".new"), 0o700)
		}, "cannot save the operation history"},
		"second command": {func(s *fakeService, _ *Options, _ context.CancelFunc) error {
			unlock, err := lock(s.dir)
			s.t.Cleanup(unlock)
			return err
		}, "already replacing"},
		"interrupted": {func(_ *fakeService, o *Options, cancel context.CancelFunc) error {
			o.Progress = func(string, ...any) { cancel() }
			return nil
		}, "canceled"},
		"interrupted on a remote node": {func(_ *fakeService, o *Options, cancel context.CancelFunc) error {
			o.Remote, o.Progress = true, func(string, ...any) { cancel() }
			return nil
		}, "canceled"},
		"up to date": {func(_ *fakeService, o *Options, _ context.CancelFunc) error { o.IfOutdated = true; return nil }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			s := newFakeService(t)
			o := s.options(20 * time.Second)
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			if err := c.prepare(s, &o, cancel); err != nil {
				t.Fatal(err)
			}
			if err := Replace(ctx, o); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
			s.checkUntouched()
		})
	}
}

func TestFailedStartIsReported(t *testing.T) {
	s := newFakeService(t)
	s.startErr = errors.New("job failed")
	if err := Replace(t.Context(), s.options(20*time.Second)); !errors.Is(err, ErrNotBack) {
		t.Errorf("got %v", err)
	}
}

func TestDaemonContinuesIfCommandIsKilled(t *testing.T) {
	s := newFakeService(t)
	freezer := &exec.Cmd{Path: "/proc/self/exe", Args: []string{"fake-freezer", strconv.Itoa(s.daemon.Process.Pid)}}
	if err := freezer.Run(); err == nil || err.Error() != "signal: killed" {
		t.Fatalf("the command ended with %v", err)
	}
	s.awaitRunning()
}

func TestDaemonContinuesIfCommandHangs(t *testing.T) {
	s := newFakeService(t)
	for prepared := false; !prepared; { // a busy machine may not stop the daemon in time
		undone := false
		busy, err := killFrozen(s.daemon.Process, func() string { return "" }, func() (func(), error) {
			prepared = true
			s.awaitRunning()
			return func() { undone = true }, nil
		})
		if busy == "" || err != nil || undone != prepared {
			t.Fatalf("busy %q, error %v, undone %v", busy, err, undone)
		}
	}
	s.awaitRunning()
}

func TestFileWatch(t *testing.T) {
	dir := t.TempDir()
	w, err := watchFiles(dir, "running", "journal")
	if err != nil {
		t.Fatal(err)
	}
	defer w.close()
	for _, step := range []struct {
		path   string
		counts bool
	}{{"running/attributes", true}, {"running/attributes", false}, {"running/db.json", true}, {"watchdog", false}, {"journal", true}, {"journal", true}} {
		before, path := w.count(), filepath.Join(dir, step.path)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte("x"), 0o600)); err != nil {
			t.Fatal(err)
		}
		if counted := w.count() != before; counted != step.counts {
			t.Errorf("a write to %s counted: %v", step.path, counted)
		}
	}
}

func TestChildrenWithoutKernelSupport(t *testing.T) {
	s := newFakeService(t)
	if got := searchChildren(os.Getpid()); !slices.Contains(got, s.daemon.Process.Pid) || slices.Contains(got, os.Getpid()) {
		t.Errorf("got %v", got)
	}
}

func TestDescribeAgent(t *testing.T) {
	const ocf = "OCF_RESOURCE_INSTANCE=db "
	for _, c := range []struct{ args, env, want string }{
		{"/bin/sh /ocf/db monitor", ocf, ""},
		{"/bin/sh /etc/init.d/db status", "", ""},
		{"/usr/bin/check --deep", ocf + "OCF_RESKEY_CRM_meta_name=monitor OCF_RESKEY_CRM_meta_interval=1000", ""},
		{"/bin/sh /alerts/mail", "CRM_alert_kind=node", ""},
		{"/bin/sh /ocf/db notify", ocf, "the agent of db"},
		{"/usr/bin/dbctl --halt", ocf + "OCF_RESKEY_CRM_meta_name=stop", "the agent of db"},
		{"/usr/bin/python3 /usr/sbin/fence_ipmilan", "", "/usr/sbin/fence_ipmilan"},
		{"mainstay-supervisor status", "", "mainstay-supervisor"},
		{"", "", "an agent that is starting or exiting"},
	} {
		if got := describeAgent(strings.Fields(c.args), strings.Fields(c.env)); got != c.want {
			t.Errorf("%q: got %q, want %q", c.args, got, c.want)
		}
	}
}

func TestReadCommand(t *testing.T) {
	file := t.TempDir() + "/default"
	text := "# OPTIONS=no\n; x='\nKEY = /etc/my key  \nOPTIONS=\"--watchdog /dev/wd \\\n --group 'two words'\"\r\nEMPTY=\nno assignment\nRAW='a\\b'"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	unit := map[string]any{
		"ExecStart":        [][]any{{"/usr/sbin/mainstay", []string{"name", "remote", "$OPTIONS", "$EMPTY", "--key=${KEY}", "${OWN}$$", "${RAW}"}, false}},
		"Environment":      []string{"KEY=overridden", "OWN=own"},
		"EnvironmentFiles": [][]any{{file, false}, {file + ".missing", true}},
	}
	path, args, _, err := readCommand(unit)
	want := []string{"remote", "--watchdog", "/dev/wd", "--group", "two words", "--key=/etc/my key", "own$", `a\b`}
	if err != nil || path != "/usr/sbin/mainstay" || !slices.Equal(args, want) {
		t.Errorf("got %s %q (%v), want %q", path, args, err, want)
	}
	unit["EnvironmentFiles"] = [][]any{{file + ".missing", false}}
	if _, _, _, err := readCommand(unit); err == nil {
		t.Error("systemd does not start a unit whose required EnvironmentFile is missing")
	}
}

func TestOtherProgramIsReported(t *testing.T) {
	s := newFakeService(t)
	for invoked, want := range map[string]bool{"/proc/self/exe": false, "/bin/sh": true} {
		o, warned := s.options(time.Second), false
		o.IfOutdated, o.Invoked = true, invoked
		o.Progress = func(format string, _ ...any) { warned = warned || strings.HasPrefix(format, "warning") }
		if err := Replace(t.Context(), o); err != nil || warned != want {
			t.Errorf("%s: warned: %v; %v", invoked, warned, err)
		}
	}
}
