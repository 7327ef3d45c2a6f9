package shipped_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/blueprint"
	"mainstay/internal/check/need"
	"mainstay/internal/ra/shipped"
)

// serveAPI is an API that, like uWSGI, drops its open requests when it is terminated. A request
// takes as long as its parameter "take" says.
func serveAPI(address string) {
	err := http.ListenAndServe(address, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		take, _ := time.ParseDuration(r.URL.Query().Get("take"))
		_ = http.NewResponseController(w).Flush()
		<-time.After(take)
		fmt.Fprint(w, address)
	}))
	fmt.Fprintln(os.Stderr, err)
}

// controller is a node with Glance's agent, which runs serveAPI.
type controller struct {
	t            *testing.T
	dir, address string
	timeout      time.Duration
}

func (c *controller) socket() string { return filepath.Join(c.dir, "admin") }

// run requires an operation to succeed, and returns its output and duration.
func (c *controller) run(op string) (string, time.Duration) {
	c.t.Helper()
	a, _ := shipped.Lookup("/usr/lib/ocf/resource.d/openstack/glance-api")
	program, _ := os.Executable()
	env := map[string]string{"HA_RSCTMP": c.dir, "OCF_RESKEY_binary": program, "OCF_RESKEY_config": program, "OCF_RESKEY_user": "root",
		"OCF_RESKEY_additional_parameters": "serve-api " + c.address + ":9292", "OCF_RESKEY_CRM_meta_timeout": fmt.Sprint(c.timeout.Milliseconds())}
	var out bytes.Buffer
	began := time.Now()
	if code := a.Run(context.Background(), shipped.Call{Env: func(name string) string { return env[name] }, Out: &out, Err: &out, AdminSocket: c.socket()}, op); code != agent.OK {
		c.t.Fatalf("%s on %s: exit code %d: %s", op, c.address, code, &out)
	}
	return out.String(), time.Since(began)
}

func startController(t *testing.T, address string) *controller {
	c := &controller{t: t, dir: t.TempDir(), address: address, timeout: time.Minute}
	c.run("start")
	t.Cleanup(func() {
		_ = os.Remove(c.socket())
		c.run("stop")
	})
	return c
}

// isolate repeats the test in a network namespace, and reports whether this is that repetition.
func isolate(t *testing.T) bool {
	need.Root(t)
	need.Programs(t, "ip")
	if os.Getenv("ISOLATED") != "" {
		if out, err := exec.Command("sh", "-ec", "ip link set lo up; ip address add 10.0.0.1/24 dev lo").CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return true
	}
	c := exec.Command(os.Args[0], "-test.v", "-test.run=^"+t.Name()+"$")
	c.Env, c.SysProcAttr = append(os.Environ(), "ISOLATED=1"), &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	out, err := c.CombinedOutput()
	if t.Logf("%s", out); err != nil {
		t.Error(err)
	}
	return false
}

// startBalancer runs HAProxy with a node's generated sections. All nodes share the network
// namespace, so the kernel spreads the clients over their balancers.
func startBalancer(t *testing.T, cloud *blueprint.Cloud, node blueprint.Node, c *controller) {
	files := cloud.Files(node, blueprint.Secrets{Seed: []byte("x")}, blueprint.Machine{})
	text := files[slices.IndexFunc(files, func(f blueprint.File) bool { return f.Path == blueprint.Balancer })].Text("global\n  maxconn 200\n")
	config := filepath.Join(c.dir, "haproxy.cfg")
	if err := os.WriteFile(config, []byte(strings.ReplaceAll(text, blueprint.AdminSocket, c.socket())), 0o600); err != nil {
		t.Fatal(err)
	}
	haproxy := exec.CommandContext(t.Context(), "haproxy", "-db", "-f", config)
	var log bytes.Buffer
	haproxy.Stderr = &log
	if err := haproxy.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if _ = haproxy.Wait(); t.Failed() {
			t.Log(&log)
		}
	})
	// Another node's balancer may already serve the virtual address, but a stop drains through this one.
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(30 * time.Second); time.Now().Before(end); <-tick.C {
		if _, err := post("http://" + c.address + ":1025/9292"); err == nil {
			return
		}
	}
	t.Fatalf("the balancer of %s did not start", c.address)
}

func post(url string) (string, error) {
	client := http.Client{Timeout: time.Minute, Transport: &http.Transport{DisableKeepAlives: true}}
	a, err := client.Post(url, "text/plain", strings.NewReader("data"))
	if err != nil {
		return "", err
	}
	defer a.Body.Close()
	body, err := io.ReadAll(a.Body)
	if err == nil && a.StatusCode != http.StatusOK {
		err = fmt.Errorf("status %s", a.Status)
	}
	return string(body), err
}

// awaitServer waits until the virtual address leads to a controller.
func awaitServer(t *testing.T, c *controller) {
	t.Helper()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(30 * time.Second); time.Now().Before(end); <-tick.C {
		if by, _ := post("http://10.0.0.100:9292/"); strings.HasPrefix(by, c.address) {
			return
		}
	}
	t.Fatalf("%s gets no requests", c.address)
}

// HAProxy never repeats a POST, so each one that a stop interrupts would fail.
func TestDrainLosesNoRequest(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short")
	}
	need.Programs(t, "haproxy")
	if !isolate(t) {
		return
	}
	cloud, _ := blueprint.Parse([]byte("address: 10.0.0.100/24\nservices: keystone glance\nnodes {\n a: 10.0.0.11\n b: 10.0.0.12\n c: 10.0.0.13\n}\n"), "cloud")
	var all []*controller
	for _, node := range cloud.Nodes {
		all = append(all, startController(t, node.Address.String()))
	}
	for i, c := range all {
		startBalancer(t, cloud, cloud.Nodes[i], c)
	}
	for _, c := range all {
		awaitServer(t, c)
	}
	load, stop := context.WithCancel(t.Context())
	var clients sync.WaitGroup
	var served atomic.Int64
	defer clients.Wait()
	defer stop()
	for _, take := range []string{"20ms", "20ms", "50ms", "50ms", "300ms", "1s", "5s", "6s"} {
		clients.Go(func() {
			for ; load.Err() == nil; served.Add(1) {
				if _, err := post("http://10.0.0.100:9292/v2/images?take=" + take); err != nil {
					t.Errorf("request of %s: %v", take, err)
					return
				}
			}
		})
	}
	for _, c := range all {
		out, took := c.run("stop")
		if t.Logf("stop on %s took %v", c.address, took); out != "" {
			t.Errorf("stop: %s", out)
		}
		c.run("start")
	}
	for _, c := range all {
		awaitServer(t, c)
	}
	t.Logf("%d requests", served.Load())
}

// serveAdmin answers HAProxy commands with a reply, or never if it is "hang".
func serveAdmin(t *testing.T, c *controller, reply string) (commands chan string) {
	_ = os.Remove(c.socket())
	l, err := net.Listen("unix", c.socket())
	if err != nil {
		t.Fatal(err)
	}
	l.(*net.UnixListener).SetUnlinkOnClose(false)
	context.AfterFunc(t.Context(), func() { l.Close() })
	commands = make(chan string, 10)
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			line := make([]byte, 100)
			n, _ := conn.Read(line)
			commands <- string(line[:n])
			if reply == "hang" {
				_, _ = io.Copy(io.Discard, conn)
			}
			fmt.Fprint(conn, reply)
			conn.Close()
		}
	}()
	return commands
}

func TestDrainNeverFailsAStop(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short")
	}
	if !isolate(t) {
		return
	}
	c := startController(t, "10.0.0.11")
	c.timeout = 10 * time.Second
	for reply, want := range map[string]string{"hang": "without draining", "No such table\n": "No such table", "\n": "with 1 open connections"} {
		serveAdmin(t, c, reply)
		c.run("start")
		idle, err := net.Dial("tcp", "10.0.0.11:9292")
		if err != nil {
			t.Fatal(err)
		}
		if out, _ := c.run("stop"); !strings.Contains(out, want) {
			t.Errorf("reply %q: %s", reply, out)
		}
		idle.Close()
	}
	commands := serveAdmin(t, c, "\n")
	c.run("stop")
	if first := <-commands; first != "clear table openstack-drain key 9292\n" {
		t.Errorf("a stopped service was drained: %s", first)
	}
}
