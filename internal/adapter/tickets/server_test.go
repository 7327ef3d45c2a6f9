package tickets

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"mainstay/ticket"
	"mainstay/ticket/outlook"
)

// table is a place that is a variable.
type table struct {
	mu     sync.Mutex
	states map[string]ticket.Record
	attrs  []ticket.Change
}

func (p *table) Record(_ context.Context, r ticket.Record) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.states == nil {
		p.states = map[string]ticket.Record{}
	}
	p.states[r.Ticket] = r
	return nil
}

func (p *table) Drained(context.Context, string) error { return nil }

func (p *table) Change(_ context.Context, c ticket.Change) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.attrs = append(p.attrs, c)
	return nil
}

func (*table) Foresee(_ context.Context, name string, granted bool) (*outlook.Outlook, error) {
	return &outlook.Outlook{Steps: []outlook.Step{{Verb: map[bool]string{true: "Start", false: "Stop"}[granted], Resource: name, Node: "n1"}}, Took: time.Second}, nil
}

func (p *table) granted(name string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.states[name].Granted
}

// members starts two sites and an arbitrator on this machine; handler is for ticket
// "checked".
func members(t *testing.T, handler string) (*Conf, []*table) {
	t.Helper()
	dir := t.TempDir()
	key := filepath.Join(dir, "key")
	if err := os.WriteFile(key, []byte("not a secret at all"), 0o600); err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.7.1:0")
	if err != nil {
		t.Fatal(err)
	}
	port := l.Addr().(*net.TCPAddr).Port
	l.Close()
	path := filepath.Join(dir, "geo.conf")
	text := fmt.Sprintf("port = %d\nauthfile = %s\nsite = 127.0.7.1\nsite = 127.0.7.2\narbitrator = 127.0.7.3\nticket = db\nticket = checked\nbefore-acquire-handler = %s\n", port, key, handler)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	conf, err := Load(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	var places []*table
	for i := range conf.Members {
		p := &table{}
		s, err := Listen(context.Background(), Config{Conf: conf, Self: &conf.Members[i], Blank: true, Place: p, Now: Local,
			Log: slog.New(slog.NewTextHandler(io.Discard, nil))})
		if err != nil {
			t.Fatal(err)
		}
		go s.Serve()
		t.Cleanup(s.Close)
		places = append(places, p)
	}
	return conf, places
}

func on(ticket.Code) bool { return false }

func TestMembers(t *testing.T) {
	conf, places := members(t, "/bin/true")
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	one, two := &conf.Members[0], &conf.Members[1]
	if r, err := conf.Grant(ctx, one, "db", ticket.Wait|ticket.WaitGrant, on); r != 0 || err != nil {
		t.Fatalf("grant: %v, %v", r, err)
	}
	if !places[0].granted("db") || places[1].granted("db") {
		t.Error("the cluster was told something else than the client")
	}
	for i := range conf.Members {
		l, err := conf.List(ctx, &conf.Members[i])
		for err == nil && l["db"].Owner == "" { // a majority answered the grant; this member may hear of it later
			l, err = conf.List(ctx, &conf.Members[i])
		}
		if err != nil || l["db"].Owner != "127.0.7.1" || l["checked"].State != "NONE" {
			t.Errorf("member %d lists %+v, %v", i+1, l, err)
		}
	}
	if r, err := conf.Revoke(ctx, two, "db", ticket.Wait, on); r != 0 || err != nil || places[0].granted("db") {
		t.Errorf("revoke, asked for elsewhere: %v, %v", r, err)
	}
	if r, err := conf.Grant(ctx, two, "nonsense", 0, on); r != ticket.BadArgument || err != nil {
		t.Errorf("an unknown ticket: %v, %v", r, err)
	}
	stranger := *conf
	stranger.Key = []byte("another key")
	if _, err := stranger.List(ctx, one); !errors.Is(err, ticket.ErrDigest) {
		t.Errorf("with another key: %v", err)
	}
	set := ticket.Message{Cmd: ticket.AttrSet, Ticket: "db", Name: "repl", Value: "UP", Body: ticket.AttrBody}
	get := ticket.Message{Cmd: ticket.AttrGet, Ticket: "db", Name: "repl", Body: ticket.AttrBody}
	said := ""
	for _, m := range []ticket.Message{set, get} {
		if err := conf.Ask(ctx, one, m, func(a *ticket.Message, text string) bool { said = a.Result.String() + text; return true }); err != nil {
			t.Error(err)
		}
	}
	if said != "-UP\n" {
		t.Errorf("an attribute came back as %q", said)
	}
}

// TestHandlers runs the programs of a directory in their order, and tells which one says no.
func TestHandlers(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"10-ok": "exit 0", "20-no": "echo $BOOTH_TICKET at $BOOTH_LOCAL is not ready; exit 3", "30-never": "touch " + dir + "/.ran"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+text+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	conf, _ := members(t, dir)
	if r, err := conf.Grant(t.Context(), &conf.Members[0], "checked", ticket.Wait, on); r != ticket.BadHandler || err != nil {
		t.Errorf("grant: %v, %v", r, err)
	}
	if _, err := os.Stat(dir + "/.ran"); err == nil {
		t.Error("a program ran after one that said no")
	}
	s, err := Listen(t.Context(), Config{Conf: conf, Self: &ticket.Member{Addr: conf.Members[0].Addr, ID: conf.Members[0].ID}, Now: Local,
		Place: &table{}, Log: slog.New(slog.NewTextHandler(io.Discard, nil))})
	if err != nil {
		t.Fatal(err)
	}
	go s.Serve()
	defer s.Close()
	err = s.check(ticket.Check{Ticket: "checked", Handler: []string{dir}})
	if err == nil || !strings.Contains(err.Error(), "20-no: exit status 3: checked at 127.0.7.1 is not ready") {
		t.Errorf("the refusal says: %v", err)
	}
}

// TestForesee asks sites what they would do; the answer is signed as a whole, and an
// arbitrator has none.
func TestForesee(t *testing.T) {
	conf, _ := members(t, "/bin/true -x")
	for _, x := range []struct {
		options uint32
		verb    string
		handler string
	}{{ticket.IfGranted, "Start", "/bin/true -x"}, {0, "Stop", ""}} {
		p, err := conf.Foresee(t.Context(), &conf.Members[1], "checked", x.options)
		if err != nil || len(p.Steps) != 1 || p.Steps[0] != (outlook.Step{Verb: x.verb, Resource: "checked", Node: "n1"}) || p.Handler != x.handler || p.Took != time.Second {
			t.Errorf("%d: %+v, %v", x.options, p, err)
		}
	}
	if _, err := conf.Foresee(t.Context(), &conf.Members[2], "db", 0); !errors.Is(err, ErrNoProspect) {
		t.Errorf("an arbitrator: %v", err)
	}
	stranger := *conf
	stranger.Key = []byte("another key")
	if _, err := stranger.Foresee(t.Context(), &conf.Members[0], "db", 0); !errors.Is(err, ticket.ErrDigest) {
		t.Errorf("with another key: %v", err)
	}
}

// TestSameRules: a member notices that another one has other times.
func TestSameRules(t *testing.T) {
	conf, _ := members(t, "/bin/true")
	if same, ok := conf.SameRules(t.Context(), &conf.Members[2]); !same || !ok {
		t.Errorf("the same file: same %v, told %v", same, ok)
	}
	mine, config := *conf, *conf.Config
	mine.Config, config.Tickets = &config, append([]ticket.Settings(nil), config.Tickets...)
	config.Tickets[0].Expire++
	if same, ok := mine.SameRules(t.Context(), &conf.Members[2]); same || !ok {
		t.Errorf("another lease: same %v, told %v", same, ok)
	}
}
