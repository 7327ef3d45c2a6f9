//go:build e2e

package e2e

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

const ownedStack = `
primitive disk ocf:test:owner op monitor interval=1
primitive db ocf:test:owner op monitor interval=1
primitive web ocf:test:owner op monitor interval=1
group data disk db
order data-first Mandatory: data web
location data-home data 50: node2
location web-home web 50: node1
rsc_defaults resource-stickiness=100
property dc-deadtime=3s
`

func (g *upgradeRig) startOwnedStack(t *testing.T) {
	for _, node := range g.Nodes() {
		g.installOwnerAgent(t, node)
	}
	g.cluster(t, upgradeLimit, "all nodes to be online", allOnline)
	g.load(t, switchboard+ownedStack)
	g.awaitStack(t, "node2")
}

func (g *upgradeRig) awaitStack(t *testing.T, node string) {
	t.Helper()
	g.cluster(t, upgradeLimit, "db to run on "+node, func(s *ops.Status) bool {
		return calm(s) && place(s, "db") == node && place(s, "web") != ""
	})
}

func (g *upgradeRig) stopCleanly(t *testing.T, node string) {
	t.Helper()
	if err := g.StopDaemon(node); err != nil {
		t.Fatal(err)
	}
}

// wantHarmless runs a command on node1, after which nothing may start, stop or be fenced.
func (g *upgradeRig) wantHarmless(t *testing.T, command string) {
	t.Helper()
	before, fencing := g.operations(t), g.sh(t, "node1", "mainstay fence history")
	g.sh(t, "node1", "%s", command)
	g.during(t, 6*time.Second, "no operation after "+command, func() bool { return slices.Equal(g.operations(t), before) })
	if now := g.sh(t, "node1", "mainstay fence history"); now != fencing {
		t.Fatalf("fencing after %s:\n%s", command, now)
	}
}

// wantRecovery makes web fail on node1.
func (g *upgradeRig) wantRecovery(t *testing.T) {
	t.Helper()
	starts := func() int { return strings.Count(g.read(t, "log"), "web node1 start end") }
	before := starts()
	g.sh(t, "node1", "rm /run/owner.web")
	g.eventually(t, upgradeLimit, "web to be restarted", func() bool { return starts() > before })
}

// TestAbsentNodes shrinks a cluster from three nodes to one with routine commands.
func TestAbsentNodes(t *testing.T) {
	t.Parallel()
	room := openIn(t, *dir+"-absent", playground.Options{Plain: true})
	g := &upgradeRig{rig: &rig{ctx: context.Background(), Room: room}}
	g.startOwnedStack(t)
	g.wantHarmless(t, "crm_resource --refresh -r data")

	g.stopCleanly(t, "node3")
	g.expectCommand(t, "node1", "mainstay node remove node3", 0)
	g.sh(t, "node1", "crm_attribute -n maintenance-mode -v true")
	g.stopCleanly(t, "node2")
	g.wantHarmless(t, "crm_resource --refresh")
	const restart = `kill -KILL $(pgrep -f "^/usr/sbin/mainstay run")`
	g.wantHarmless(t, restart)
	for _, command := range []string{"mainstay node remove node2", `cibadmin -D --xpath "//nodes/node[@uname='node2']"`} {
		if said := g.refused(t, "node1", "sh", "-c", command); !strings.Contains(said, "may still be active there") {
			t.Errorf("%s: %s", command, said)
		}
	}

	if err := g.PowerOff("node2"); err != nil {
		t.Fatal(err)
	}
	g.sh(t, "node1", "rm %[1]s/disk.owner %[1]s/db.owner", ownerDir)
	g.expectCommand(t, "node1", "mainstay node remove --yes node2 && crm_attribute -n maintenance-mode -v false", 0)
	g.awaitStack(t, "node1")
	g.wantRecovery(t)
	if conflicts := g.read(t, "conflicts"); conflicts != "" {
		t.Error(conflicts)
	}
}

// TestUpgradeWithPeerDown upgrades the survivor of a pair of the previous release, and then its peer.
func TestUpgradeWithPeerDown(t *testing.T) {
	t.Parallel()
	tree, old := buildCommit(t, previousBuild)
	g := &upgradeRig{rig: &rig{ctx: context.Background(),
		Room: openIn(t, *dir+"-survivor", playground.Options{Binary: old, Nodes: 2, Plain: true, Systemd: true})}}
	g.buildPackage(t, "old", previousBuild, tree, old, old)
	g.buildNewPackage(t)
	for _, node := range g.Nodes() {
		g.sh(t, node, "%s", g.install("old"))
	}
	g.startOwnedStack(t)
	g.stopCleanly(t, "node2")
	g.awaitStack(t, "node1")

	for _, command := range []string{g.install("new"), "mainstay replace-daemon"} {
		before := g.daemon(t, "node1")
		if g.wantHarmless(t, command); g.daemon(t, "node1") == before {
			t.Fatalf("%s did not replace the daemon", command)
		}
		g.wantRecovery(t)
	}

	before := g.operations(t)
	for _, command := range []string{"systemctl start mainstay", g.install("new")} {
		g.sh(t, "node2", "%s", command)
		g.cluster(t, upgradeLimit, "node2 to join", func(s *ops.Status) bool { return allOnline(s) && calm(s) })
	}
	if now := g.operations(t); !slices.Equal(now, before) {
		t.Errorf("operations after the peer's return: %q", now[len(before):])
	}
	if history := g.sh(t, "node1", "mainstay fence history"); strings.Contains(history, " of node") {
		t.Errorf("a node was fenced:\n%s", history)
	}
}
