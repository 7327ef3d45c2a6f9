//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// chattyAgent starts a worker that leads a process group and writes to the start's output. Its stop
// is verbose, and notes whether app is still running, as the order constraint requires.
const chattyAgent = `#!/bin/bash -e
case $1 in
meta-data) echo '<resource-agent name="chatty"><version>1.0</version><parameters/><actions/></resource-agent>' ;;
start) set -m; (while seq 50000; do touch /run/wrote; sleep 0.2; done) & echo $! >/run/worker ;;
stop)
	head -c 8M /dev/zero
	sleep 1
	systemctl is-active app >/srv/san/app-during-stop || true
	kill "$(cat /run/worker)"; rm /run/worker ;;
monitor) kill -0 "$(cat /run/worker)" || exit 7 ;;
esac
`

// reloadingUnit reloads for as long as /run/reloading exists.
const reloadingUnit = `[Service]
ExecStart=/bin/sleep infinity
ExecReload=/bin/sh -c 'while [ -e /run/reloading ]; do sleep 0.1; done'
TimeoutStartSec=infinity
`

// duringReload calls f while a reloadingUnit has a job.
func (g *rig) duringReload(t *testing.T, node, unit string, f func()) {
	t.Helper()
	g.sh(t, node, "touch /run/reloading; systemctl --no-block reload %s", unit)
	f()
	if state := g.unit(t, node, unit, "ActiveState"); state != "reloading" {
		t.Fatalf("%s is %s on %s, want reloading", unit, state, node)
	}
	g.sh(t, node, "rm /run/reloading")
	g.says(t, time.Minute, node, "active", "systemctl is-active %s", unit)
}

// awaitIndirectOrdering waits until a unit is ordered before the daemon only through a target.
func (g *rig) awaitIndirectOrdering(t *testing.T, node, unit string) {
	t.Helper()
	g.eventually(t, time.Minute, "the drop-ins to be converted on "+node, func() bool {
		before := g.unit(t, node, unit, "Before")
		return strings.Contains(before, "-resources.target") && !strings.Contains(before, ".service")
	})
}

// TestDaemonReplacement kills and replaces a daemon while systemd is busy with one of its
// resources, and then reboots the node. No service is disturbed, and no node is fenced.
func TestDaemonReplacement(t *testing.T) {
	t.Parallel()
	room := openIn(t, *dir+"-replacement", playground.Options{Plain: true, Systemd: true})
	g := &upgradeRig{rig: &rig{ctx: t.Context(), Room: room}}
	for _, node := range g.Nodes() {
		g.put(t, node, "/usr/lib/ocf/resource.d/test/chatty", chattyAgent)
		g.put(t, node, "/etc/systemd/system/app.service", reloadingUnit)
		g.sh(t, node, "chmod +x /usr/lib/ocf/resource.d/test/chatty")
	}
	g.load(t, switchboard+"primitive app systemd:app\nprimitive chatty ocf:test:chatty op monitor interval=1\n"+
		"group both app chatty\nlocation home both 50: node2\n")
	awaitHome := func() {
		t.Helper()
		g.cluster(t, time.Minute, "chatty to run on node2", func(s *ops.Status) bool {
			return allOnline(s) && calm(s) && place(s, "chatty") == "node2"
		})
	}
	awaitHome()
	worker := g.sh(t, "node2", "cat /run/worker")
	restartBy := func(command string) {
		t.Helper()
		g.duringReload(t, "node2", "app", func() {
			before := g.daemon(t, "node2")
			g.sh(t, "node2", "%s", command)
			g.says(t, time.Minute, "node2", "active", "test ! -e /proc/%s && systemctl is-active mainstay", before)
			awaitHome()
		})
		g.sh(t, "node2", "rm /run/wrote")
		g.says(t, time.Minute, "node2", worker, "test -e /run/wrote && cat /run/worker")
		g.checkOwners(t)
	}
	const crash = "kill -KILL $(systemctl show --value -p MainPID mainstay)"
	restartBy(crash)

	// The drop-ins of release 0.1.0, and of Pacemaker before a migration.
	const dropIns = "/run/systemd/system/app.service.d/"
	const pacemakers = "[Unit]\nBefore=pacemaker.service pacemaker_remote.service\n"
	g.put(t, "node2", dropIns+"50-pacemaker.conf", pacemakers)
	g.sh(t, "node2", `sed -i s/mainstay-resources.target/mainstay.service/ %s50-mainstay.conf &&
		ln -sf /lib/systemd/system/mainstay.service /etc/systemd/system/pacemaker.service &&
		systemctl daemon-reload`, dropIns)
	restartBy("mainstay replace-daemon")
	g.awaitIndirectOrdering(t, "node2", "app")
	restartBy(crash)

	g.sh(t, "node2", "mount --bind -o ro /var/lib/mainstay /var/lib/mainstay")
	g.refuses(t, "node2", "! mainstay replace-daemon", "read-only file system")
	g.sh(t, "node2", "umount -l /var/lib/mainstay")

	// A rollback stops the daemon in maintenance mode.
	g.sh(t, "node2", "mainstay node maintenance node2 && systemctl stop mainstay")
	if got := g.sh(t, "node2", "cat %s50-pacemaker.conf", dropIns); got != strings.TrimSpace(pacemakers) {
		t.Errorf("Pacemaker's drop-in was left as:\n%s", got)
	}
	g.sh(t, "node2", "systemctl start mainstay")
	g.cluster(t, time.Minute, "node2 to rejoin", allOnline)
	g.sh(t, "node1", "%scrm_attribute -N node2 -n maintenance -D", tools)
	g.awaitIndirectOrdering(t, "node2", "app")
	awaitHome()

	g.sh(t, "node2", "rm -f /srv/san/app-during-stop; systemctl --no-block poweroff")
	g.cluster(t, time.Minute, "chatty to move", func(s *ops.Status) bool {
		return calm(s) && place(s, "chatty") != "" && place(s, "chatty") != "node2"
	})
	if state, s := g.sh(t, "node1", "cat /srv/san/app-during-stop"), g.look(t); state != "active" ||
		len(s.Node.Fencing) > 0 {
		t.Errorf("app was %s while its dependent stopped; fencing: %+v", state, s.Node.Fencing)
	}
}

// TestRekeyReadOnly rotates the key while a member, and then a remote node, cannot store it.
func TestRekeyReadOnly(t *testing.T) {
	t.Parallel()
	o := someRemote(3)
	o.Token = 0
	g := &rig{Room: openIn(t, *dir+"-rekey", o), ctx: t.Context()}
	g.cluster(t, time.Minute, "all nodes to be online", allOnline)
	g.makeRemote(t, "node3")
	g.load(t, switchboard+fmt.Sprintf("primitive node3 ocf:pacemaker:remote params server=%s op monitor interval=30\n",
		playground.Networks()[0].Address(3)))
	isWhole := func(s *ops.Status) bool { return allOnline(s) && calm(s) && place(s, "node3") != "" }
	g.cluster(t, time.Minute, "node3 to connect", isWhole)
	cuts := g.Cuts()
	for _, node := range []string{"node2", "node3"} {
		g.sh(t, node, "mount --bind -o ro /etc/mainstay /etc/mainstay")
		for range 2 {
			if out := g.sh(t, "node1", "! mainstay cluster rekey 2>&1"); !strings.Contains(out, node) {
				t.Errorf("the error does not name %s: %s", node, out)
			}
		}
		before := g.eldest(node, "mainstay")
		g.kill(t, node, "mainstay")
		g.eventually(t, time.Minute, "a new daemon", func() bool {
			p := g.eldest(node, "mainstay")
			return p > 0 && p != before
		})
		g.says(t, time.Minute, node, "ok", "%scrm_attribute -n rejoined -v %s && echo ok", tools, node)
		g.cluster(t, time.Minute, node+" to rejoin", isWhole)
		g.sh(t, node, "umount -l /etc/mainstay")
		g.sh(t, "node1", "mainstay cluster rekey")
		const keys = "sha256sum /etc/mainstay/authkey*"
		if got, want := g.sh(t, node, keys), g.sh(t, "node1", keys); got != want || strings.Contains(got, ".old") {
			t.Errorf("%s has\n%s\nand node1 has\n%s", node, got, want)
		}
	}
	if g.Cuts() != cuts {
		t.Error("a node was fenced")
	}
}
