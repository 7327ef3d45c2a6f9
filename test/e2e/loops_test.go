//go:build e2e

package e2e

import (
	"strings"
	"testing"
	"time"

	"mainstay/ops"
)

// TestFormerPrimaryIsHeld lets a PostgreSQL primary boot after a power cut, and repairs it as the manual says.
func TestFormerPrimaryIsHeld(t *testing.T) {
	t.Parallel()
	g := paf.open(t)
	pafHealthy(t, g, "node1")
	g.sh(t, "node1", "%s", psql("create table orders (n int primary key)"))
	client := startPGClient(t, g)
	client.verify(t, g, "node1", "the start")

	g.cutPower(t, "node1")
	primary := ""
	g.cluster(t, paf.limit, "a failover", func(s *ops.Status) bool {
		primary = place(s, "pg-ip")
		return primary != "" && primary != "node1"
	})
	startTime := psql("select pg_postmaster_start_time()")
	started := g.sh(t, primary, "%s", startTime)
	g.restorePower(t, "node1")
	g.says(t, paf.limit, primary, "", "cibadmin -Q | grep -q pg_monitor_10007")
	held := func(s *ops.Status) bool { return alarm("fence loop", true)(s) && allOnline(s) && calm(s) }
	g.cluster(t, paf.limit, "node1 to be held", held)

	const remedy = "mainstay resource refresh pg --node node1"
	for _, command := range []string{"status", "doctor --refresh", "explain pg-clone"} {
		if out := g.sh(t, primary, "mainstay %s || true", command); !strings.Contains(out, remedy) {
			t.Errorf("%s does not name the remedy:\n%s", command, out)
		}
	}
	g.sh(t, primary, "mainstay resource cleanup; mainstay wait || true") // without a repair
	g.cluster(t, paf.limit, "node1 to stay held", held)
	client.verify(t, g, primary, "the hold")

	g.sh(t, "node1", `set -e; cd /; mv %[1]s %[1]s.old; runuser -u postgres -- pg_basebackup -c fast -h %[2]s -D %[1]s
runuser -u postgres -- touch %[1]s/standby.signal; %[3]s`, pafData, pafAddress, remedy)
	pafHealthy(t, g, primary)
	g.cluster(t, paf.limit, "the alarm to end", alarm("fence loop", false))
	client.verify(t, g, primary, "the repair")
	if history := g.sh(t, primary, "mainstay fence history"); strings.Count(history, "reboot of") != 2 {
		t.Errorf("want two fencings:\n%s", history)
	}
	if now := g.sh(t, primary, "%s", startTime); now != started {
		t.Errorf("the healthy primary was restarted at %s", now)
	}
}

// TestCrashLoop has the DC's daemon crash in every probe, while a resource fails on another node.
func TestCrashLoop(t *testing.T) {
	t.Parallel()
	const agent, kill = "/usr/lib/ocf/resource.d/test/fatal", `kill -KILL $(pgrep -f "^/usr/sbin/mainstay run")`
	cluster := site{
		prepare: func(t *testing.T, g *rig, node string) {
			g.put(t, node, agent, "#!/bin/sh\n[ ! -e /tmp/crash ] || "+kill+"\nexec $OCF_ROOT/resource.d/heartbeat/Dummy $1\n")
			g.sh(t, node, "chmod +x %s", agent)
		},
		crm:   "primitive db ocf:test:fatal params state=/tmp/db op monitor interval=1\n",
		ready: func(s *ops.Status) bool { return place(s, "db") != "" },
		limit: 90 * time.Second,
	}
	g := cluster.open(t)
	dc := g.sh(t, "node1", "crmadmin -D -q")
	healthy := g.others(dc)[0]
	g.load(t, "location home db inf: "+healthy)
	g.says(t, cluster.limit, healthy, "", "test -e /tmp/db")
	g.sh(t, dc, "touch /tmp/crash; %s", kill)
	g.sh(t, healthy, "rm /tmp/db")
	g.says(t, cluster.limit, healthy, "", "test -e /tmp/db && mainstay fence history | grep -q 'done.* of %s'", dc)
	cluster.whole(t, g)
	if history := g.sh(t, healthy, "mainstay fence history"); strings.Count(history, "reboot of") != 1 {
		t.Errorf("want one fencing:\n%s", history)
	}
}
