//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
	"mainstay/status"
)

// olderBuild is a released build before previousBuild.
type olderBuild struct {
	commit   string
	packaged bool // otherwise its program was copied to unpackagedProgram, and wrote its own unit
	// needsMaintenance is set for a build that may fence a node whose daemon restarts.
	needsMaintenance bool
}

const unpackagedProgram = "/usr/local/bin/mainstay"

// olderConfig has a resource on each node. Only roaming may stop or start during the upgrade.
const olderConfig = `
primitive home1 ocf:test:owner op monitor interval=2
primitive home2 ocf:test:owner op monitor interval=2
primitive home3 ocf:test:owner op monitor interval=2
primitive follower ocf:test:owner op monitor interval=2
primitive roaming ocf:test:owner op monitor interval=2
primitive db ocf:test:owner op monitor interval=2 role=Promoted op monitor interval=3 role=Unpromoted
group pair home1 follower
clone dbs db meta promotable=true
location pair-home pair 1000: node1
location home2-home home2 1000: node2
location home3-home home3 1000: node3
property stonith-action=off
rsc_defaults resource-stickiness=100
op_defaults timeout=300
`

// TestUpgradeFromOlderBuilds follows docs/upgrades.md on clusters that older builds have created,
// and then requires them to survive two power cuts.
func TestUpgradeFromOlderBuilds(t *testing.T) {
	for _, b := range []olderBuild{
		{commit: "83e0ed4", needsMaintenance: true}, {commit: "7658b07d", packaged: true},
		{commit: "0ea84470", packaged: true},
	} {
		t.Run(b.commit, func(t *testing.T) {
			g := openOlderBuild(t, b)
			g.upgradeAll(t, b)
			first := g.promoted[0]
			g.cutAndReturn(t, first)
			g.cutAndReturn(t, g.others(first)[0])
		})
	}
}

// openOlderBuild forms a cluster with a build's own commands, so that all files are that build's.
func openOlderBuild(t *testing.T, b olderBuild) *upgradeRig {
	tree, old := buildCommit(t, b.commit)
	g := &upgradeRig{rig: &rig{ctx: context.Background(), Room: openIn(t, *dir+"-"+b.commit,
		playground.Options{Binary: old, Nodes: 3, Plain: true, Systemd: true, Payload: []string{"/bin/sleep", "infinity"}})}}
	g.buildNewPackage(t)
	install := "cp /usr/sbin/mainstay " + unpackagedProgram
	if b.packaged {
		g.buildPackage(t, "old", b.commit, tree, old, old)
		install = g.install("old")
	}
	command := "init"
	for i, node := range g.Nodes() {
		g.says(t, upgradeLimit, node, "active", "systemctl is-active multi-user.target")
		g.sh(t, node, "rm -rf /etc/mainstay /etc/corosync/corosync.conf; %s", install)
		g.installOwnerAgent(t, node)
		if i > 0 {
			command = "join " + regexp.MustCompile(`mainstay1-\S+`).FindString(g.sh(t, "node1", "mainstay invite"))
		}
		g.sh(t, node, "mainstay %s --addr %s", command, playground.Networks()[0].Address(i+1))
		g.cluster(t, upgradeLimit, node+" to join", func(s *ops.Status) bool { return len(s.Cluster.Nodes) == i+1 && allOnline(s) && calm(s) })
	}
	g.load(t, switchboard+olderConfig)
	g.awaitHome(t)
	g.promoted = in(g.look(t), "db", status.Promoted)
	return g
}

// awaitHome waits until all nodes are online, and run the resources that prefer them.
func (g *upgradeRig) awaitHome(t *testing.T) {
	t.Helper()
	g.cluster(t, upgradeLimit, "all resources to run on their preferred nodes", func(s *ops.Status) bool {
		return calm(s) && allOnline(s) && roles("db", 1, 2)(s) && place(s, "roaming") != "" &&
			place(s, "follower") == "node1" && place(s, "home2") == "node2" && place(s, "home3") == "node3"
	})
}

// upgradeAll upgrades the DC second, so that an old DC leads a new node, and is replaced while an
// old node remains.
func (g *upgradeRig) upgradeAll(t *testing.T, b olderBuild) {
	untouched, dc := g.operations(t, "roaming"), g.look(t).Cluster.DC
	g.sh(t, dc, "mainstay configure show -o xml >/root/saved.xml") // the oldest builds lack "mainstay backup"
	if b.needsMaintenance {
		g.load(t, "property maintenance-mode=true\n")
	}
	for _, node := range slices.Insert(g.others(dc), 1, dc) {
		before := g.configurationOn(t, node)
		if out := g.sh(t, node, "{ %s; } 2>&1", g.install("new")); strings.Contains(out, "remedy: ") {
			t.Errorf("the installation on %s reported a problem:\n%s", node, out)
		}
		if !b.packaged {
			g.run(t, node, "ln", "-sf", "/usr/sbin/mainstay", unpackagedProgram)
		}
		g.sh(t, node, "mainstay replace-daemon --if-outdated && mainstay wait")
		g.sh(t, node, "cmp /proc/%s/exe /srv/san/mainstay", g.daemon(t, node))
		g.awaitHome(t)
		g.checkConfiguration(t, before)
		g.changeFromEachNode(t, "after-"+node, !b.needsMaintenance)
		g.checkOwners(t)
	}
	if b.needsMaintenance {
		g.load(t, "property maintenance-mode=false\n")
		g.changeFromEachNode(t, "managed", true)
	}
	g.run(t, "node1", "mainstay", "wait")
	g.checkOwners(t)
	if now := g.operations(t, "roaming"); !slices.Equal(now, untouched) {
		t.Fatalf("operations on resources that nobody moved: %q", now[len(untouched):])
	}
}

// configurationOn returns a node's configuration, without the properties that depend on the release.
func (g *upgradeRig) configurationOn(t *testing.T, node string) string {
	return g.sh(t, node, `/run/mainstay/tools/cibadmin --query --scope configuration |
grep -vE 'name="(dc-version|cluster-infrastructure)"'`)
}

func (g *upgradeRig) checkConfiguration(t *testing.T, want string) {
	t.Helper()
	for _, node := range g.Nodes() {
		if got := g.configurationOn(t, node); got != want {
			t.Fatalf("the configuration on %s is:\n%s\nwant:\n%s", node, got, want)
		}
	}
}

// changeFromEachNode has each node ask for roaming. All nodes must see the change, and carry it out
// if the cluster manages its resources.
func (g *upgradeRig) changeFromEachNode(t *testing.T, label string, managed bool) {
	t.Helper()
	for _, node := range g.Nodes() {
		mark := fmt.Sprintf("%s-from-%s", label, node)
		g.sh(t, node, `printf 'location roaming-now roaming 1000: %[1]s\nlocation %[2]s roaming 1: %[1]s\n' | mainstay configure load -`, node, mark)
		for _, other := range g.Nodes() {
			g.eventually(t, upgradeLimit, other+" to see "+mark, func() bool { return strings.Contains(g.configurationOn(t, other), mark) })
		}
		if managed {
			g.cluster(t, upgradeLimit, "roaming to move to "+node, func(s *ops.Status) bool { return calm(s) && place(s, "roaming") == node })
		}
	}
}

// cutAndReturn cuts a node's power, awaits its fencing and the recovery, and boots it again.
func (g *upgradeRig) cutAndReturn(t *testing.T, victim string) {
	t.Helper()
	exclusive := []string{"home1", "home2", "home3", "follower", "roaming"}
	before := g.configurationOn(t, victim)
	// A dead node cannot release its claims, and the recovery may begin before PowerOff returns.
	for _, rsc := range append(exclusive, "db") {
		if owner, _ := os.Readlink(g.shared(rsc + ".owner")); owner == victim {
			g.setFlag(t, rsc+".owner", false)
		}
	}
	if err := g.PowerOff(victim); err != nil {
		t.Fatal(err)
	}
	g.cluster(t, upgradeLimit, "the fencing of "+victim+" and the recovery", func(s *ops.Status) bool {
		return calm(s) && roles("db", 1, 1)(s) &&
			slices.ContainsFunc(s.Node.Fencing, func(f ops.Fencing) bool { return f.Node == victim && f.OK }) &&
			!slices.ContainsFunc(exclusive, func(rsc string) bool { return place(s, rsc) == "" || place(s, rsc) == victim })
	})
	if err := g.PowerOn(victim); err != nil {
		t.Fatal(err)
	}
	g.awaitHome(t)
	g.run(t, victim, "mainstay", "wait")
	g.sh(t, victim, "cmp /proc/%s/exe /srv/san/mainstay", g.daemon(t, victim))
	g.checkConfiguration(t, before)
	if conflicts, failures := g.read(t, "conflicts"), g.look(t).Cluster.Failures; conflicts != "" || len(failures) > 0 {
		t.Fatalf("conflicts: %q\nfailures: %+v", conflicts, failures)
	}
}
