package remote

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/adapter/runner"
	"mainstay/internal/host/linux"
	"mainstay/jsonread"
	"mainstay/lrm"
)

func keys(k string) Keys {
	return func() ([][]byte, error) { return [][]byte{[]byte(strings.Repeat(k, 128))}, nil }
}

// serve starts a remote node with the key "a"; it returns its address.
func serve(t *testing.T) string {
	t.Helper()
	addr, _, _ := serveIn(t, t.TempDir(), "127.0.0.1:0")
	return addr
}

// serveIn starts one that keeps its things in a directory, with OCF agents in it.
func serveIn(t *testing.T, dir, addr string, change ...func(*ServerConfig)) (string, *Server, func()) {
	t.Helper()
	log := slog.New(slog.NewTextHandler(io.Discard, nil))
	m, err := linux.New(linux.Config{StateDir: dir, Runs: filepath.Join(dir, "runs"), Log: log, Watchdog: "off"})
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", addr)
	for end := time.Now().Add(time.Minute); errors.Is(err, syscall.EADDRINUSE) && time.Now().Before(end); {
		l, err = net.Listen("tcp", addr) // an agent that is being started has the port of the server before until its program runs
	}
	if err != nil {
		t.Fatal(err)
	}
	ctx, end := context.WithCancel(context.Background())
	ended := make(chan struct{})
	cfg := ServerConfig{Keys: keys("a"), Host: m, Runner: runner.Config{Exists: m.Exists, OCFRoot: dir}, Log: log,
		Records: File(filepath.Join(dir, "records"))}
	for _, f := range change {
		f(&cfg)
	}
	s := NewServer(cfg)
	go func() {
		s.Run(ctx, l)
		close(ended)
	}()
	stop := sync.OnceFunc(func() { end(); <-ended; m.Close() })
	t.Cleanup(stop)
	return l.Addr().String(), s, stop
}

// member is a member's end of connections.
type member struct {
	*Links
	heard chan any
}

func newMember(key string) *member {
	m := &member{heard: make(chan any, 100)}
	m.Links = &Links{Keys: keys(key), Tell: func(x any) { m.heard <- x }, Log: slog.New(slog.NewTextHandler(io.Discard, nil))}
	return m
}

func (m *member) start(addr string, term uint64, id string) {
	host, port, _ := strings.Cut(addr, ":")
	m.Run(1, agent.Call{Rsc: "far", Op: "start", Timeout: time.Second,
		Params: []cib.Attr{{Name: "port", Value: port}, {Name: "server", Value: host}}}, term, id)
}

// await waits for something of a kind.
func await[T any](t *testing.T, m *member) T {
	t.Helper()
	for {
		select {
		case x := <-m.heard:
			if v, ok := x.(T); ok {
				return v
			}
		case <-time.After(10 * time.Second):
			t.Fatalf("no %T came", *new(T))
		}
	}
}

// An operation on a remote node is told to the member that holds the connection, and its
// record to the one that takes the connection over; the first cannot take it back.
func TestConnectionMoves(t *testing.T) {
	addr := serve(t)
	a, b := newMember("a"), newMember("a")
	a.start(addr, 5, "a")
	if up := await[Up](t, a); up.Node != "far" || len(up.LRM.Child("lrm_resources").Kids()) != 0 {
		t.Errorf("it came up as %s with %s", up.Node, up.LRM)
	}
	if e := await[Ended](t, a); e.Result.RC != agent.OK {
		t.Fatalf("start: %+v", e.Result)
	}
	a.Pass("far", lrm.Order{Key: "1:2:7:x", Rsc: "db", Agent: agent.Name{Class: "ocf", Provider: "x", Type: "y"}, Op: "monitor"})
	for {
		if r, ok := await[Told](t, a).What.(lrm.Record); ok && !r.Pending {
			if r.Rsc != "db" || r.Elem.Get("rc-code") != "5" || r.Elem.Get("on_node") != "far" {
				t.Errorf("record %s", r.Elem)
			}
			break
		}
	}
	b.start(addr, 5, "b")
	if up := await[Up](t, b); up.LRM.Child("lrm_resources").ChildID("lrm_resource", "db") == nil {
		t.Errorf("the history is lost: %s", up.LRM)
	}
	if d := await[Down](t, a); !d.Moved {
		t.Errorf("the first member: %s", d.Reason)
	}
	for _, m := range []*member{a, b} {
		m.Run(2, agent.Call{Rsc: "far", Op: "stop"}, 6, "")
	}
}

// A repeated start keeps the link, and with it the orders that are on their way.
func TestStartTwice(t *testing.T) {
	addr, m := serve(t), newMember("a")
	m.start(addr, 5, "first")
	await[Ended](t, m)
	m.start(addr, 5, "second")
	if e := await[Ended](t, m); e.Result.RC != agent.OK || m.links["far"].hello.Session != "first" {
		t.Errorf("the second start: %+v, session %s", e.Result, m.links["far"].hello.Session)
	}
	m.Run(2, agent.Call{Rsc: "far", Op: "stop"}, 5, "")
}

// Nobody without the cluster's key gets a connection.
func TestForeignKey(t *testing.T) {
	m := newMember("b")
	m.start(serve(t), 1, "m")
	if e := await[Ended](t, m); e.Result.RC == agent.OK || e.Result.Reason != "cannot connect to remote node far: the peer uses a different authentication key" {
		t.Errorf("%+v", e.Result)
	}
}

// An order that did not arrive before the view changed is never carried out.
func TestVoidOrders(t *testing.T) {
	s := newSession()
	s.say(wrap(lrm.Order{Rsc: "db", Op: "start"}))
	s.void()
	s.say(wrap(lrm.Void{}))
	frames, _ := s.after(0)
	var got []lrm.Input
	for _, f := range frames {
		o, err := jsonread.As[order](f.Body)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, o.input())
	}
	if len(got) != 2 || got[0] != nil || got[1] == nil {
		t.Errorf("the remote node gets %v", got)
	}
}

// A refused start is ordered again at once, so only its own pause keeps the cluster from spinning.
func TestRefusedStartPauses(t *testing.T) {
	addr, a, b := serve(t), newMember("a"), newMember("a")
	a.start(addr, 5, "a")
	await[Ended](t, a)
	began := time.Now()
	b.start(addr, 4, "b")
	if e := await[Ended](t, b); e.Result.Status != agent.Cancelled || time.Since(began) < retry {
		t.Errorf("after %s: %+v", time.Since(began), e.Result)
	}
	for _, m := range []*member{a, b} {
		m.Run(2, agent.Call{Rsc: "far", Op: "stop"}, 6, "")
	}
}

// A restarted daemon reconnects to its guests while the DC orders their monitors again. A monitor
// that reported "not running" meanwhile would have the guest restarted.
func TestMonitorAwaitsConnection(t *testing.T) {
	for key, want := range map[string]agent.Code{"a": agent.OK, "another": agent.NotRunning} {
		m, proceed := newMember(key), make(chan struct{})
		m.Keys = func() ([][]byte, error) { <-proceed; return keys(key)() }
		m.start(serve(t), 5, "m")
		m.Run(2, agent.Call{Rsc: "far", Op: "monitor"}, 5, "")
		close(proceed)
		e := await[Ended](t, m)
		for e.Tag != 2 {
			e = await[Ended](t, m)
		}
		if e.Result.RC != want {
			t.Errorf("key %q: the monitor returned %+v, want %v", key, e.Result, want)
		}
		m.Run(3, agent.Call{Rsc: "far", Op: "stop"}, 5, "")
	}
}
