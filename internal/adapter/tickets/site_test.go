package tickets

import (
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/api/client"
	"mainstay/ticket"
)

// newSite is a site in a cluster that has a ticket by a lease with so much left. No other
// member answers.
func newSite(t *testing.T, rest time.Duration) (*Site, *fake.Cluster) {
	t.Helper()
	dir := t.TempDir()
	conf := filepath.Join(dir, "geo.conf")
	if err := os.WriteFile(conf, []byte("port = 19932\nsite = 127.0.9.9\nsite = 127.0.9.10\narbitrator = 127.0.9.11\nticket = db\nexpire = 12\ntimeout = 1\nretries = 3\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	c, err := Load(t.Context(), conf)
	if err != nil {
		t.Fatal(err)
	}
	r := ticket.Record{Memory: ticket.Memory{Ticket: "db", Owner: c.Members[0].ID, Term: 3, Granted: true, Rest: rest}, Expires: time.Now().Add(rest)}
	status := cib.New("status").Append(cib.New("tickets").Append(ticket.StateElem(r, nil, time.Now())))
	cluster := fake.New(cib.Empty().Put(status), "n1")
	return &Site{Cluster: &Cluster{Client: client.New(fake.Serve(t, cluster), "test")}, Path: conf, Now: Local,
		Log: slog.New(slog.NewTextHandler(io.Discard, nil)), PidFile: filepath.Join(dir, "pid")}, cluster
}

func granted(c *fake.Cluster) string {
	return c.CIB().Path("status", "tickets").ChildID("ticket_state", "db").Get("granted")
}

// TestSpeakerGoesOn: the cluster's tickets become known only when its node begins to speak for
// the site, as after the death of all daemons. It keeps them for what is left of their leases.
func TestSpeakerGoesOn(t *testing.T) {
	s, c := newSite(t, 2*time.Second)
	began := time.Now()
	if err := s.speak(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer s.silence()
	for granted(c) == "true" {
		if time.Since(began) > 5*time.Second {
			t.Fatal("the ticket stays granted without a lease")
		}
		<-time.After(time.Millisecond)
	}
	if kept := time.Since(began); kept < 1500*time.Millisecond {
		t.Errorf("the ticket was given up after %v, with 2 s left of its lease", kept)
	}
}

// TestGuardRevokes: nobody speaks for the site, and the lease ends.
func TestGuardRevokes(t *testing.T) {
	s, c := newSite(t, 200*time.Millisecond)
	for end := time.Now().Add(10 * time.Second); granted(c) == "true"; {
		if _, err := s.watch(t.Context()); err != nil || time.Now().After(end) {
			t.Fatalf("the ticket stays granted: %v", err)
		}
		<-time.After(10 * time.Millisecond)
	}
}
