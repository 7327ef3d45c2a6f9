//go:build e2e

package e2e

import (
	"testing"
	"time"

	"mainstay/ops"
)

// No periodic monitor runs during the test, so only the watch can find a crash.
const watchedSite = `
primitive node3 ocf:pacemaker:remote op monitor interval=30
primitive cache ocf:heartbeat:redis params config=/etc/redis/redis.conf op monitor interval=1h
location first cache 50: node1
location second cache 20: node3
rsc_defaults resource-stickiness=100 move-after-failures=3 retry-start-after=2s
`

func TestServerCrashes(t *testing.T) {
	r := openRemote(t, "primitive power stonith:fence_playground\n", remoteRig.serve)
	g := &rig{Room: r.Room, ctx: t.Context()}
	g.load(t, watchedSite)
	awaitOn := func(node string) {
		t.Helper()
		g.eventually(t, time.Minute, "Redis on "+node, func() bool { return g.hasProcess(node, "redis-server") })
		g.sh(t, "node2", "mainstay wait")
		r.wait("its monitor", func(s *ops.Status) bool { return calm(s) && place(s, "cache") == node })
	}
	crash := func(node string) {
		g.sh(t, node, "p=$(cat /run/redis/redis-server.pid); kill -9 $p; while [ -d /proc/$p ]; do sleep 0.05; done")
	}
	awaitOn("node1")
	crash("node1")
	awaitOn("node1")
	g.kill(t, "node1", "mainstay")
	g.says(t, time.Minute, "node1", "", "mainstay wait >/dev/null 2>&1")
	awaitOn("node1")
	crash("node1")
	awaitOn("node1")
	crash("node1")
	awaitOn("node3")
	g.says(t, time.Minute, "node1", "", "mainstay doctor | grep -q restart-loop:cache:node1")
	g.prints(t, "mainstay explain cache", "keeps failing on node1", "move-after-failures")
	g.prints(t, "mainstay resource move cache node1 --wait", "mainstay explain cache node1", "exit 1")
	g.prints(t, "mainstay explain cache node1", "it avoids the node", "mainstay resource cleanup cache")
	crash("node3")
	awaitOn("node3")

	g.sh(t, "node1", "crm_attribute -n maintenance-mode -v true && mainstay wait")
	crash("node3")
	g.during(t, 2*time.Second, "no monitor to run", func() bool { return place(g.look(t), "cache") == "node3" })
	g.sh(t, "node1", "crm_attribute -n maintenance-mode -D")
	awaitOn("node3")

	// The start fails on every node until the directory exists.
	g.load(t, "primitive late ocf:heartbeat:Dummy params state=/run/late/state\n")
	g.says(t, time.Minute, "node1", "3", "mainstay status -f | grep -c 'late: .*fail-count'")
	g.sh(t, "node2", "mkdir /run/late")
	r.wait("the retry", func(s *ops.Status) bool { return calm(s) && place(s, "late") == "node2" })
}
