package clouddrain

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/vishvananda/netns"

	"mainstay/internal/check/need"
	"mainstay/procedure"
)

const heldAddress = "192.0.2.1"

func run(t *testing.T, script string) {
	t.Helper()
	if out, err := exec.Command("sh", "-ec", script).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
}

// enterNamespace moves the test's goroutine into a new network namespace. Its thread ends with it.
func enterNamespace(t *testing.T) netns.NsHandle {
	t.Helper()
	need.Root(t)
	need.Programs(t, "ip", "haproxy")
	runtime.LockOSThread()
	ns, err := netns.New()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ns.Close() })
	run(t, "ip link set lo up")
	return ns
}

func start(t *testing.T, program string, args ...string) {
	t.Helper()
	cmd := exec.Command(program, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_ = cmd.Wait()
	})
}

func await(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !ok(); <-time.After(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("waited in vain for " + what)
		}
	}
}

func startBalancer(t *testing.T, proxies string) balancer {
	t.Helper()
	dir := t.TempDir()
	b, file := balancer{admin: filepath.Join(dir, "a"), master: filepath.Join(dir, "m")}, filepath.Join(dir, "haproxy.cfg")
	text := fmt.Sprintf("global\n maxconn 100\n stats socket %s level admin\ndefaults\n timeout client 5m\n timeout server 5m\n timeout connect 5s\n%s", b.admin, proxies)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	start(t, "haproxy", "-W", "-f", file, "-S", b.master)
	await(t, "HAProxy", func() bool { _, err := b.listClients(t.Context()); return err == nil })
	return b
}

// send completes a request, and reports whether the connection stays open.
func send(conn net.Conn, text string) (bool, error) {
	if _, err := io.WriteString(conn, text); err != nil {
		return false, err
	}
	response, err := http.ReadResponse(bufio.NewReader(conn), nil)
	return err == nil && !response.Close, err
}

func TestDrainAddresses(t *testing.T) {
	clients := enterNamespace(t)
	holder := enterNamespace(t)
	in := func(ns netns.NsHandle, do func()) {
		if err := netns.Set(ns); err != nil {
			t.Fatal(err)
		}
		defer netns.Set(holder)
		do()
	}
	run(t, fmt.Sprintf("ip link add name eth0 type veth peer name eth1 netns /proc/%d/fd/%d; ip addr add %s/24 dev eth0; ip link set eth0 up", os.Getpid(), clients, heldAddress))
	in(clients, func() { run(t, "ip addr add 192.0.2.2/24 dev eth1; ip link set eth1 up") })
	w := &Worker{balancer: startBalancer(t, "listen api\n bind "+heldAddress+":5000\n mode http\n option idle-close-on-response\n option http-buffer-request\n http-request return status 200\n")}
	dial := func(ns netns.NsHandle, limit time.Duration) (conn net.Conn, err error) {
		in(ns, func() { conn, err = net.DialTimeout("tcp", heldAddress+":5000", limit) })
		if err == nil {
			t.Cleanup(func() { conn.Close() })
		}
		return conn, err
	}
	connect := func(ns netns.NsHandle) net.Conn {
		conn, err := dial(ns, time.Minute)
		if err != nil {
			t.Fatal(err)
		}
		return conn
	}
	drain := func() string {
		return describe(w.Perform(t.Context(), procedure.Task{Kind: procedure.Prepare,
			Work: &procedure.Work{Name: addresses, Nodes: []string{"n1"}, Args: map[string]string{"addresses": heldAddress + " 203.0.113.1"}}}))
	}
	const get = "GET / HTTP/1.1\r\nHost: api\r\n\r\n"

	upload := connect(clients)
	fmt.Fprint(upload, "PUT / HTTP/1.1\r\nHost: api\r\nContent-Length: 2\r\n\r\n1")
	if got := drain(); !strings.HasPrefix(got, "waiting: requests are in progress from 192.0.2.2 to port 5000") {
		t.Errorf("during an upload: %s", got)
	}
	if _, err := send(upload, "2"); err != nil {
		t.Errorf("the upload: %v", err)
	}

	busy, ended := connect(clients), make(chan error)
	go func() {
		open, err := true, error(nil)
		for ; open; <-time.After(5 * time.Millisecond) {
			open, err = send(busy, get)
		}
		ended <- err
	}()
	await(t, "the drain", func() bool { return drain() == "done" })
	if err := <-ended; err != nil {
		t.Errorf("a client that kept using its connection: %v", err)
	}
	if _, err := upload.Read(make([]byte, 1)); err == nil {
		t.Error("an idle connection has data")
	}

	if err := closeGate([]netip.Addr{netip.MustParseAddr(heldAddress)}, time.Hour); err != nil {
		t.Fatal(err)
	}
	if _, err := dial(clients, 200*time.Millisecond); !os.IsTimeout(err) {
		t.Errorf("a new client is not held back: %v", err)
	}
	connect(holder)
	if err := closeGate([]netip.Addr{netip.MustParseAddr(heldAddress)}, 100*time.Millisecond); err != nil {
		t.Fatal(err)
	}
	connect(clients) // nobody has opened the gate
	if err := openGate(); err != nil {
		t.Error(err)
	}
}
