package daemon

import (
	"bytes"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"testing"

	"mainstay/internal/api/client"
	"mainstay/ops"
)

// Without the key in its file a cluster has no console, and says what to do.
func TestNoConsole(t *testing.T) {
	c := newTestCluster(t, 1)
	d := c.start(1)
	d.member(t, 1)
	node := client.New(d.socket, "test")
	for _, q := range []ops.Request{ops.InviteUser{}, ops.ReadAuthority{}} {
		_, err := client.Do[struct{}](t.Context(), node, q)
		var p *ops.Problem
		if !errors.As(err, &p) || p.Kind != ops.Unavailable || p.Remedy == "" {
			t.Errorf("%T: %v", q, err)
		}
	}
	d.stop()
	if err := <-d.ended; err != nil {
		t.Error(err)
	}
}

func TestLonelyKey(t *testing.T) {
	dir := t.TempDir()
	first, err := lonelyKey(dir)
	if err != nil || len(first) < minKey {
		t.Fatalf("%d bytes, %v", len(first), err)
	}
	if again, err := lonelyKey(dir); err != nil || !bytes.Equal(again, first) {
		t.Errorf("the next time it is another one: %v", err)
	}
	if err := os.Chmod(filepath.Join(dir, "console.key"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "console.key"), []byte("short"), 0o600); err != nil {
		t.Fatal(err)
	}
	if next, err := lonelyKey(dir); err != nil || len(next) < minKey {
		t.Errorf("a damaged one is taken: %d bytes, %v", len(next), err)
	}
	if keys := (&Cluster{}).sessionKeysOf(nil); keys != nil {
		t.Error("an empty key signs sessions")
	}
}

// Somebody who waits at the port is noticed, and nobody before.
func TestAwait(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	port, err := l.(*net.TCPListener).File()
	if err != nil {
		t.Fatal(err)
	}
	defer port.Close()
	came := make(chan error, 1)
	go func() { came <- await(port) }()
	c, err := net.Dial("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(l.Addr().(*net.TCPAddr).Port)))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := <-came; err != nil {
		t.Error(err)
	}
}
