package linux

import (
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/internal/host"
)

// A unit that is ordered before the daemon holds the daemon's restart back during any job.
func TestUnitOrdering(t *testing.T) {
	for name, c := range map[string]struct {
		target       string // its state; "" if systemd refuses it
		started      bool
		before, told string
	}{
		"starting":   {"active", false, "", "daemon-reload"},
		"started":    {"active", true, "mainstay-resources.target", "daemon-reload"},
		"first unit": {"inactive", true, "mainstay-resources.target", "start mainstay-resources.target, daemon-reload"},
		"no target": {"", true, "mainstay.service",
			"start mainstay-resources.target, daemon-reload, start mainstay-resources.target, daemon-reload"},
	} {
		s, m := newFakeSystemd(t), &manager{life: t.Context()}
		u := &units{dir: t.TempDir(), own: daemonUnit, log: slog.New(slog.DiscardHandler)}
		s.be(func() {
			if s.units[u.target()] = c.target; c.target == "" {
				delete(s.units, u.target())
			}
		})
		for range 2 {
			u.adopt(t.Context(), m, "db.service", c.started)
		}
		m.close()
		text, _ := os.ReadFile(u.dropInFile("db.service"))
		_, rest, _ := strings.Cut(string(text), "Before=")
		before, _, _ := strings.Cut(rest, "\n")
		if told := s.told(); before != c.before || told != c.told || !strings.Contains(string(text), "Restart=no") {
			t.Errorf("%s: systemd heard %q, and the drop-in is:\n%s", name, told, text)
		}
	}
}

// A unit that Pacemaker started is ordered before pacemaker.service, which is the daemon after
// a migration. systemd would hold its stop back until the daemon has ended, so the stop would
// time out and a node that shuts down would be fenced.
func TestStopRemovesPacemakersDropIn(t *testing.T) {
	s, dir := newFakeSystemd(t), t.TempDir()
	m, err := New(Config{StateDir: t.TempDir(), Units: dir, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	s.be(func() { s.units["web.service"] = "active" })
	theirs := filepath.Join(dir, "web.service.d", "50-pacemaker.conf")
	if err := os.Mkdir(filepath.Dir(theirs), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(theirs, []byte("[Unit]\nBefore=pacemaker.service\n"), 0o644); err != nil {
		t.Fatal(err)
	}

	m.Start(1, host.Cmd{Unit: "web", UnitAction: "stop"})
	if e := next[host.Exited](t, m); e.Code != 0 {
		t.Errorf("stop: %+v", e)
	}
	if told, want := s.told(), "daemon-reload, stop web.service"; told != want {
		t.Errorf("systemd heard %q, want %q", told, want)
	}
	if _, err := os.Stat(theirs); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("Pacemaker's drop-in remains after the stop: %v", err)
	}
}
