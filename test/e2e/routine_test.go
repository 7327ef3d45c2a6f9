//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// TestPlaygroundClusterStop: as under systemd, a daemon that was stopped stays stopped.
func TestPlaygroundClusterStop(t *testing.T) {
	b := newBare(t, playground.Options{Engine: "ring"})
	b.await("node1", "all members", members(3, true))
	if out := b.run("node1", "", "mainstay", "cluster", "stop", "--all"); strings.Count(out, ": stopped") != 3 || strings.Contains(out, "warning") {
		t.Errorf("cluster stop --all:\n%s", out)
	}
	for _, n := range []string{"node1", "node2"} {
		if err := b.StartDaemon(n); err != nil {
			t.Fatal(err)
		}
	}
	b.await("node1", "node2, but not node3", members(2, true))
	if out, err := b.try("node3", "", "mainstay", "status"); err == nil {
		t.Errorf("the daemon of node3 runs again:\n%s", out)
	}
}

// TestInterfaceRestart takes the network away from a built-in address that has no other node to go to.
func TestInterfaceRestart(t *testing.T) {
	g := &rig{Room: open(t, playground.Options{Plain: true, Token: 5 * time.Second}), ctx: t.Context()}
	g.members(t, "node1", "node2", "node3")
	g.load(t, "primitive power stonith:fence_playground\n"+
		"primitive vip IPaddr2 params ip=172.18.94.100 cidr_netmask=24 op monitor interval=60s op start timeout=3s meta built-in=true\n"+
		"location not-2 vip -inf: node2\nlocation not-3 vip -inf: node3\n")
	const ifdown, ifup = "ip addr flush dev br-ex; ip link set br-ex down", "ip link set br-ex up; ip addr add 172.18.94.11/24 dev br-ex"
	await := func(command, want string) {
		t.Helper()
		g.eventually(t, time.Minute, fmt.Sprintf("%q from %s", want, command), func() bool {
			out, _ := g.Exec(g.ctx, "node1", "sh", "-c", command) // only the output matters
			return strings.Contains(string(out), want)
		})
	}
	awaitAddress := func() {
		t.Helper()
		await("mainstay wait && ip -o addr show dev br-ex", "172.18.94.100/24")
	}
	awaitAddress()

	g.sh(t, "node1", "%s; sleep 0.3; %s", ifdown, ifup)
	awaitAddress()
	if failures := g.run(t, "node1", "crm_mon", "-1f"); !strings.Contains(failures, "fail-count=1 ") {
		t.Errorf("want only the monitor to have failed:\n%s", failures)
	}

	for _, restartDaemon := range []bool{false, true} {
		g.sh(t, "node1", "%s", ifdown)
		await("mainstay status", "node1: network unavailable: no interface is connected")
		if restartDaemon {
			g.sh(t, "node1", `kill -KILL $(pgrep -f "^/usr/sbin/mainstay run")`)
		}
		g.sh(t, "node1", "%s", ifup)
		awaitAddress()
	}
}
