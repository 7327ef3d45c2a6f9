package remote

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/internal/host/linux"
	"mainstay/lrm"
)

func TestMain(m *testing.M) {
	if os.Args[0] == linux.SupervisorName {
		os.Exit(linux.Supervise(os.Stderr))
	}
	os.Exit(m.Run())
}

// lasting is a free address that nobody else gets while nobody listens there: the kernel
// chooses ports above.
func lasting(t *testing.T) string {
	t.Helper()
	for port := 20000 + os.Getpid()%10000; port < 32000; port++ {
		addr := fmt.Sprintf("127.0.0.1:%d", port)
		if l, err := net.Listen("tcp", addr); err == nil {
			l.Close()
			return addr
		}
	}
	t.Fatal("no port is free")
	return ""
}

// slow is an agent whose start ends when it may.
const slow = `#!/bin/sh
echo "$1" >> "$OCF_ROOT/log"
[ "$1" != start ] || mkdir "$OCF_ROOT/$OCF_RESOURCE_INSTANCE.begun" || exit 1 # it is started once
[ "$1" != start ] || while [ -e "$OCF_ROOT/log" ] && [ ! -e "$OCF_ROOT/go" ]; do sleep 0.02; done
`

// The process of a remote node ends while a service starts. The next one collects the result and
// tells the member, for which nothing else has happened; another member learns that the start is pending.
func TestRestart(t *testing.T) {
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "resource.d/x"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "resource.d/x/y"), []byte(slow), 0o755); err != nil {
		t.Fatal(err)
	}
	addr, _, stop := serveIn(t, dir, lasting(t))
	a := newMember("a")
	a.start(addr, 5, "a")
	await[Ended](t, a)
	order := func(rsc, op, key string) lrm.Order {
		return lrm.Order{Key: key, Rsc: rsc, Agent: agent.Name{Class: "ocf", Provider: "x", Type: "y"}, Op: op, Timeout: time.Minute}
	}
	result := func(m *member, key string) {
		t.Helper()
		for {
			if r, ok := await[Told](t, m).What.(lrm.Record); ok && !r.Pending && r.Key == key {
				if r.Elem.Get("rc-code") != "0" {
					t.Errorf("%s", r.Elem)
				}
				return
			}
		}
	}
	a.Pass("far", order("old", "monitor", "1:1:0:x"))
	result(a, "1:1:0:x")
	begin := func(rsc, key string) {
		t.Helper()
		a.Pass("far", order(rsc, "start", key))
		for !await[Told](t, a).What.(lrm.Record).Pending {
		}
		tick := time.NewTicker(5 * time.Millisecond)
		defer tick.Stop()
		for began := time.Now(); time.Since(began) < time.Minute; <-tick.C {
			if _, err := os.Stat(filepath.Join(dir, rsc+".begun")); err == nil {
				return
			}
		}
		t.Fatalf("the start of %s does not begin", rsc)
	}
	begin("db", "2:1:0:x")

	stop()
	_, _, stop = serveIn(t, dir, addr)
	if err := os.WriteFile(filepath.Join(dir, "go"), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	result(a, "2:1:0:x")
	select {
	case x := <-a.heard:
		t.Errorf("the member learned of the restart: %+v", x)
	default:
	}

	if err := os.Remove(filepath.Join(dir, "go")); err != nil {
		t.Fatal(err)
	}
	begin("web", "3:1:0:x")
	stop()
	a.Run(2, agent.Call{Rsc: "far", Op: "stop"}, 6, "")
	_, _, stop = serveIn(t, dir, addr)
	b := newMember("a")
	b.start(addr, 6, "b")
	up := await[Up](t, b).LRM.Child("lrm_resources")
	if up.ChildID("lrm_resource", "old") == nil || up.ChildID("lrm_resource", "db") == nil || up.ChildID("lrm_resource", "web").Child("lrm_rsc_op").Get("op-status") != "-1" {
		t.Errorf("the next member hears %s", up)
	}
	b.Run(2, agent.Call{Rsc: "far", Op: "stop"}, 6, "")

	stop()
	serveIn(t, dir, addr, func(c *ServerConfig) { c.Boot = "another" })
	b.start(addr, 7, "c")
	if up := await[Up](t, b).LRM.Child("lrm_resources"); len(up.Kids()) > 0 {
		t.Errorf("after a boot it tells of the time before: %s", up)
	}
	b.Run(2, agent.Call{Rsc: "far", Op: "stop"}, 6, "")
}
