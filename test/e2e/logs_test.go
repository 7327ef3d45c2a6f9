//go:build e2e

package e2e

import (
	"os"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// corosyncRotation rotates the log as Debian's rule for Corosync does.
const corosyncRotation = `/var/log/mainstay/mainstay.log {
	rotate 2
	compress
	nocreate
	postrotate
		/run/mainstay/tools/corosync-cfgtool -L
	endscript
}
`

// TestLogs: logrotate loses no line and leaves no deleted file open, and the journal shows fencing.
func TestLogs(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-"+t.Name(), playground.Options{Plain: true, Systemd: true}), ctx: t.Context()}
	g.load(t, "primitive power stonith:fence_playground")
	g.cluster(t, 2*time.Minute, "the fence device", func(s *ops.Status) bool { return allOnline(s) && calm(s) && place(s, "power") != "" })
	shipped, err := os.ReadFile("../../packaging/logrotate")
	if err != nil {
		t.Fatal(err)
	}
	const log, logrotate = "/var/log/mainstay/mainstay.log", "chmod 644 /run/rule; logrotate -f -s /run/rotated /run/rule"
	for _, rule := range []string{string(shipped), log + " {\nrotate 2\ncopytruncate\n}\n", corosyncRotation} {
		g.put(t, "node1", "/run/rule", rule)
		g.sh(t, "node1", "rm -f %s.*; %s", log, logrotate)
		if rule != corosyncRotation { // any line makes the daemon follow
			g.sh(t, "node1", "/run/mainstay/tools/corosync-cfgtool -L")
		}
		g.says(t, time.Minute, "node1", "{", "head -c1 %s", log)
		g.says(t, time.Minute, "node1", log, "readlink /proc/$(systemctl show -P MainPID mainstay)/fd/* | grep %s", log)
		g.sh(t, "node1", `zcat -f %s.1* | grep -q '"msg"'`, log)
	}

	if err := g.PowerOff("node3"); err != nil {
		t.Fatal(err)
	}
	for priority, line := range map[string]string{"warning": "LOST: node3", "notice": "of node3 succeeded"} {
		g.says(t, 2*time.Minute, "node1", "found", "journalctl -u mainstay -p %s | grep -q '%s' && echo found", priority, line)
	}
}

// TestSbdDelayStart: the delay outlasts the unit's start timeout, can be interrupted, and does
// not hold up a daemon that replaces one that died.
func TestSbdDelayStart(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-"+t.Name(), playground.Options{Nodes: 1, Plain: true, Systemd: true}), ctx: t.Context()}
	g.sh(t, "node1", "truncate -s 4M /srv/san/d; mainstay sbd -d /srv/san/d -1 60 -4 120 create")
	g.put(t, "node1", "/etc/default/sbd", "SBD_DEVICE=/srv/san/d\nSBD_WATCHDOG_DEV=/dev/null\nSBD_DELAY_START=yes\n")
	const delays = "grep -c 'waiting 2m0s before joining' /var/log/mainstay/mainstay.log"
	g.systemctl(t, "node1", "restart --no-block mainstay")
	g.says(t, time.Minute, "node1", "1", delays)
	g.sh(t, "node1", "test ! -e /run/sbd.pid && systemctl stop mainstay")
	if got := g.unit(t, "node1", "mainstay", "ActiveState"); got != "inactive" {
		t.Errorf("after a stop during the delay, the unit is %s", got)
	}

	begin := time.Now()
	g.systemctl(t, "node1", "start --no-block mainstay")
	g.says(t, 5*time.Minute, "node1", "active", "systemctl is-active mainstay")
	if took, restarts := time.Since(begin), g.unit(t, "node1", "mainstay", "NRestarts"); took < 2*time.Minute || restarts != "0" {
		t.Errorf("started after %v and %s restarts", took, restarts)
	}

	g.sh(t, "node1", "kill -9 $(cat /run/sbd.pid) $(systemctl show -P MainPID mainstay)")
	g.says(t, time.Minute, "node1", "1 active", "echo $(systemctl show -P NRestarts mainstay) $(systemctl is-active mainstay)")
	if got := g.sh(t, "node1", delays); strings.TrimSpace(got) != "2" {
		t.Errorf("%s delays, want 2", got)
	}
}
