package qb

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

type testClient struct {
	*net.UnixConn
	requests, responses, events *Buffer
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func connect(t *testing.T, budget *Budget) (*Conn, testClient) {
	t.Helper()
	dir := t.TempDir()
	l, err := Listen(dir, "s")
	must(t, err)
	defer l.Close()
	var client testClient
	client.UnixConn, err = net.DialUnix("unix", nil, Address(dir, "s"))
	must(t, err)
	must(t, client.SetDeadline(time.Now().Add(time.Minute)))
	_, err = client.Write(newWelcome(0)[:helloSize])
	must(t, err)
	socket, err := l.AcceptUnix()
	must(t, err)
	server, err := Accept(socket, dir+"/qb-", os.Getuid(), budget)
	must(t, err)
	welcome := make([]byte, welcomeSize)
	_, err = io.ReadFull(client, welcome)
	must(t, err)
	for i, b := range []**Buffer{&client.requests, &client.responses, &client.events} {
		*b, err = OpenBuffer(string(bytes.TrimRight(welcome[atPaths+i*pathMax:][:pathMax], "\x00")))
		must(t, err)
		t.Cleanup((*b).Close)
	}
	t.Cleanup(func() {
		server.Close()
		client.Close()
		if left, _ := os.ReadDir(dir); len(left) > 0 || server.charged != 0 {
			t.Errorf("the connection left %v and %d queued bytes", left, server.charged)
		}
	})
	return server, client
}

func ample() *Budget { return &Budget{PerClient: 64 << 20, Total: 64 << 20} }

func TestRequestsOutliveTheClient(t *testing.T) {
	server, client := connect(t, ample())
	must(t, client.requests.Write([]byte("last")))
	client.Close()
	if p, err := server.Receive(); string(p) != "last" || err != nil {
		t.Errorf("got %q, %v", p, err)
	}
	if _, err := server.Receive(); err != io.EOF {
		t.Errorf("got %v, want EOF", err)
	}
}

func TestSlowClientMissesNothing(t *testing.T) {
	server, client := connect(t, ample())
	const count = 5000
	for i := range uint32(count) {
		server.Notify(binary.BigEndian.AppendUint32(make([]byte, 997), i))
		server.flush() // fills the socket as well as the buffer
	}
	for i := range uint32(count) {
		_, err := client.Read(make([]byte, 1))
		must(t, err)
		if p, err := client.events.Read(); len(p) != 1001 || binary.BigEndian.Uint32(p[997:]) != i {
			t.Fatalf("event %d is wrong: %d bytes, %v", i, len(p), err)
		}
	}
}

func TestBudget(t *testing.T) {
	budget := &Budget{PerClient: 8 << 20, Total: 10 << 20, Reserve: 1 << 20}
	queue := func(blocks int) error {
		server, _ := connect(t, budget)
		server.flushing.Lock() // nothing is written
		t.Cleanup(server.flushing.Unlock)
		for range blocks {
			server.Notify(make([]byte, 256<<10))
		}
		return server.err()
	}
	for _, c := range []struct {
		name   string
		blocks int
		want   error
	}{{"above its own limit", 32, ErrBacklog}, {"below it", 31, nil}, {"above the total", 9, ErrBacklog}, {"below that", 8, nil}, {"within its reserve", 3, nil}} {
		if err := queue(c.blocks); !errors.Is(err, c.want) {
			t.Errorf("a client %s: %v", c.name, err)
		}
	}
}

func TestTruncatedFiles(t *testing.T) {
	for _, name := range []string{"request", "response", "event"} {
		for _, suffix := range []string{headerSuffix, dataSuffix} {
			server, client := connect(t, ample())
			must(t, client.requests.Write([]byte("request")))
			must(t, os.Truncate(filepath.Join(server.dir, name+suffix), 0))
			server.Throttle(true)
			server.Notify([]byte("event"))
			server.Respond([]byte("response"))
			if _, err := server.Receive(); err == nil {
				t.Errorf("the connection survives without %s%s", name, suffix)
			}
		}
	}
}

func TestListenOnFile(t *testing.T) {
	dir := t.TempDir()
	first, err := Listen(dir, "s")
	must(t, err)
	if _, err := Listen(dir, "s"); !errors.Is(err, syscall.EADDRINUSE) {
		t.Errorf("beside a running server: %v", err)
	}
	first.SetUnlinkOnClose(false)
	first.Close()
	second, err := Listen(dir, "s")
	must(t, err)
	second.Close()
}

func TestHeldEvents(t *testing.T) {
	first, firstClient := connect(t, ample())
	second, secondClient := connect(t, ample())
	second.HoldEventsWhile(first.HasUnreadEvents)
	first.Notify([]byte("first"))
	second.Notify([]byte("second"))
	if progress, done := second.flush(); progress || done {
		t.Fatal("the second event has overtaken the first")
	}
	for _, client := range []testClient{firstClient, secondClient} {
		_, err := client.Read(make([]byte, 1))
		must(t, err)
		if p, err := client.events.Read(); p == nil {
			t.Fatalf("no event: %v", err)
		}
	}
}
