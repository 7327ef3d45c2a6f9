package ovsdb

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/ovndb"
)

func testDatabase(t *testing.T) Database {
	t.Helper()
	db, err := FindDatabase("nb")
	db.root = t.TempDir()
	if err := errors.Join(err, os.MkdirAll(filepath.Dir(db.file()), 0o755)); err != nil {
		t.Fatal(err)
	}
	return db
}

// loneNode is a cluster in which only n1 is up, and asked to shut down so that starts do not wait.
type loneNode struct {
	report string
	err    error
}

func (c *loneNode) Node(context.Context) (string, error) { return "n1", nil }

func (c *loneNode) Say(_ context.Context, _, value string) error {
	c.report = value
	return c.err
}

func (c *loneNode) Said(_ context.Context, name string) (map[string]string, error) {
	if name == "shutdown" {
		return map[string]string{"n1": "1"}, nil
	}
	return map[string]string{"n1": c.report}, c.err
}

func (c *loneNode) Note(context.Context, string, string, string) error { return c.err }

func (c *loneNode) Noted(context.Context, string) (map[string]string, error) { return nil, c.err }

func TestWaitingMemberIsStartedAndDegraded(t *testing.T) {
	members, _ := ovndb.ParseMembers("n1=127.0.0.1 n2=127.0.0.2")
	cluster, ctx := &loneNode{}, t.Context()
	m := NewMember(testDatabase(t), Config{Members: members}, cluster, io.Discard)
	expectStopped := func() {
		t.Helper()
		if probe, monitor := m.Probe(ctx), m.Monitor(ctx); !errors.Is(probe, ErrNotRunning) || !errors.Is(monitor, ErrNotRunning) || cluster.report != "" {
			t.Errorf("probe: %v; monitor: %v; report: %q", probe, monitor, cluster.report)
		}
	}
	expectStopped()
	for _, err := range []error{m.Start(ctx), m.Monitor(ctx)} {
		if problem, _ := errors.AsType[Degraded](err); !strings.Contains(string(problem), "waiting for n2") {
			t.Errorf("got %v", err)
		}
	}
	if err := m.Probe(ctx); err != nil || cluster.report != "empty" {
		t.Errorf("probe: %v; report: %q", err, cluster.report)
	}
	cluster.err = errors.New("the cluster manager is restarting")
	if err := m.Stop(ctx); err != nil {
		t.Errorf("stop: %v", err)
	}
	expectStopped()
}

func TestParseConfig(t *testing.T) {
	for _, bad := range []string{"", "members=n1", "election_timer=99", "election_timer=4s", "inactivity_probe=60", "inactivity_probe=-1"} {
		params := map[string]string{"members": "n1=127.0.0.1", "election_timer": "4000", "inactivity_probe": "0"}
		name, value, _ := strings.Cut(bad, "=")
		params[name] = value
		_, err := ParseConfig(func(name string) string { return params[name] })
		if (err == nil) != (bad == "") || err != nil && !strings.Contains(err.Error(), name) {
			t.Errorf("with %q: %v", bad, err)
		}
	}
}
