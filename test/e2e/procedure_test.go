//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
	"mainstay/status"
)

const procedureLimit = 6 * time.Minute

const shopAddress = "10.107.2.241"

const shopGroup = `
primitive shop-ip ocf:heartbeat:IPaddr2 params ip=` + shopAddress + ` cidr_netmask=24 nic=br-mgmt op monitor interval=10 timeout=60
primitive shop systemd:shop op monitor interval=5 timeout=60 op start interval=0 timeout=60 op stop interval=0 timeout=60
group front shop-ip shop
rsc_defaults resource-stickiness=10
`

func prepareShop(t *testing.T, g *rig, node string) {
	g.put(t, node, "/etc/shop.conf", "pid /run/shop.pid; events {} http { access_log off; server { listen 8080; return 200; } }\n")
	g.put(t, node, "/etc/systemd/system/shop.service", "[Service]\nType=forking\nExecStart=/usr/sbin/nginx -c /etc/shop.conf\n")
	g.run(t, node, "systemctl", "daemon-reload")
}

// awaitProcedure waits until the latest procedure of a kind meets a condition. It asks any node that responds.
func (g *rig) awaitProcedure(t *testing.T, kind, what string, ok func(ops.Procedure) bool) (p ops.Procedure) {
	t.Helper()
	last := ""
	g.eventually(t, procedureLimit, what, func() bool {
		return slices.ContainsFunc(g.Nodes()[:3], func(n string) bool {
			ctx, cancel := context.WithTimeout(g.ctx, 10*time.Second)
			defer cancel()
			out, _ := g.Exec(ctx, n, "sh", "-c", "mainstay "+kind+" status -o json 2>/dev/null; true")
			if p = (ops.Procedure{}); json.Unmarshal(out, &p) != nil {
				return false
			}
			if p.Summary != last {
				last = p.Summary
				t.Log(last)
			}
			return ok(p) || p.State != ops.ProgressRunning
		})
	})
	if !ok(p) {
		t.Fatalf("waiting for %s, it ended with %s: %s", what, p.State, p.Summary)
	}
	return p
}

func hasPassed(p ops.Procedure) bool { return p.State == ops.ProgressPassed }

// expectCommand runs a command that must exit with a code and print some texts.
func (g *rig) expectCommand(t *testing.T, node, command string, code int, texts ...string) {
	t.Helper()
	out := legacyCluster{g, procedureLimit}.expect(t, node, code, command)
	for _, text := range texts {
		if !strings.Contains(out, text) {
			t.Fatalf("the output lacks %q", text)
		}
	}
}

// TestDrill switches nginx around a healthy cluster, fences a node, and then finds a standby that has drifted.
func TestDrill(t *testing.T) {
	t.Parallel()
	shop := site{prepare: prepareShop, crm: shopGroup + "location home front 1: node1\n", limit: procedureLimit, systemd: true,
		ready: func(s *ops.Status) bool { return place(s, "shop") == "node1" }}
	g := shop.open(t)
	g.expectCommand(t, "node2", "mainstay drill </dev/null", 107, "switch front from node1 to node2", "use --yes")
	g.expectCommand(t, "node2", "mainstay drill --yes", 0, "node3 tested "+shopAddress, shopAddress+":8080", "PASSED")
	g.expectCommand(t, "node2", "su hacluster -s /bin/sh -c 'mainstay drill probe front -c id'", 4, "only root")
	g.expectCommand(t, "node2", "mainstay drill probe front -c true", 0)
	g.expectCommand(t, "node1", "mainstay drill -n --force && mainstay drill probe front --delete", 0,
		"tests the probe of front")
	g.expectCommand(t, "node2", "mainstay drill --yes --fence --node node3 --probe 'shop=curl -fsm 5 http://"+shopAddress+":8080/'", 0,
		"tested the probe of shop", "passed   fence node3 with power")
	shop.whole(t, g)

	g.sh(t, "node2", "sed -i 's/listen 8080/listen 127.0.0.1:8080/' /etc/shop.conf")
	g.expectCommand(t, "node3", "mainstay drill --yes --force --timeout 15s", 1, ":8080 fails from node3: connection refused; the service runs on node1")
	g.says(t, procedureLimit, "node1", "", "mainstay doctor | grep -q 'the latest drill failed on node2'")
	g.sh(t, "node2", "echo nonsense >/etc/shop.conf")
	g.expectCommand(t, "node3", "mainstay drill --yes --force", 1, "the start operation of shop failed on node2", "the service runs on node1")
	g.expectCommand(t, "node1", "mainstay status", 0, "the start operation of shop failed on node2")
}

// openPatchedCluster runs PostgreSQL on node1, nginx on node2, and a client that writes.
func openPatchedCluster(t *testing.T) (*rig, *pgClient) {
	both := paf
	both.systemd, both.crm = true, paf.crm+shopGroup+"location home front 1: node2\n"
	both.prepare = func(t *testing.T, g *rig, node string) {
		paf.prepare(t, g, node)
		prepareShop(t, g, node)
	}
	g := both.open(t)
	pafHealthy(t, g, "node1")
	g.sh(t, "node1", "%s", psql("create table orders (n int primary key)"))
	client := startPGClient(t, g)
	client.verify(t, g, "node1", "the start")
	return g, client
}

func (g *rig) verifyRows(t *testing.T, client *pgClient, step string) {
	t.Helper()
	primary := in(g.look(t), "pg", status.Promoted)
	if len(primary) != 1 {
		t.Fatalf("promoted on %v", primary)
	}
	pafHealthy(t, g, primary[0])
	client.verify(t, g, primary[0], step)
}

// TestPatch patches and reboots all nodes, and restarts each daemon as an upgrade does.
func TestPatch(t *testing.T) {
	t.Parallel()
	g, client := openPatchedCluster(t)
	g.expectCommand(t, "node2", "su hacluster -s /bin/sh -c 'mainstay patch -y -c id'", 4, "only root")
	g.expectCommand(t, "node2", `su hacluster -s /bin/sh -c "curl -s --unix-socket /run/mainstay/api.sock http://node/v1/secrets -d '{\"secrets\":[{\"resource\":\"mainstay-procedure\",\"parameter\":\"commands\",\"value\":\"x\"}]}'"`, 0, "only root")
	g.expectCommand(t, "node2", "mainstay patch -y -c 'echo no space left; exit 100'", 1, "exited with code 100; node3 remains in standby", "| no space left")
	g.expectCommand(t, "node2", "mainstay node online node3 --wait", 0)
	pafHealthy(t, g, "node1")

	g.expectCommand(t, "node3", "mainstay patch -y --wait=false --reboot -c 'touch /run/before-reboot; mainstay replace-daemon; echo $MAINSTAY_NODE >>/srv/san/patched'", 0)
	p := g.awaitProcedure(t, "patch", "the end of the maintenance", hasPassed)
	g.expectCommand(t, "node1", "mainstay patch status", 0, "PASSED")
	if got := g.sh(t, "node1", "xargs </srv/san/patched"); got != "node3 node2 node1" {
		t.Errorf("the command ran on %s", got)
	}
	if got := fmt.Sprint(p.Steps[0].Services, p.Steps[1].Services, p.Steps[2].Services); got != "[] [front] [pg-clone pg-ip]" || place(g.look(t), "shop") != "node3" {
		t.Errorf("the steps moved %s", got)
	}
	for _, n := range g.Nodes() {
		g.sh(t, n, "test ! -e /run/before-reboot")
	}
	g.verifyRows(t, client, "the maintenance")
	if g.Cuts() != 0 {
		t.Error("a node was fenced")
	}
}

// TestPatchFinalMove has a slow resource return to its preferred node when the maintenance ends.
func TestPatchFinalMove(t *testing.T) {
	t.Parallel()
	g, _ := openPatchedCluster(t)
	g.put(t, "node1", "/root/slow.crm", "primitive slow ocf:heartbeat:Delay params startdelay=4 stopdelay=0 mondelay=0\nlocation home slow 100: node3\n")
	g.expectCommand(t, "node1", "mainstay crm --wait configure load update /root/slow.crm", 0)
	g.expectCommand(t, "node1", "mainstay patch -y -c true --node node3", 0, "move again at the end",
		"COMPLETED: no step failed; slow then moved", "not tested: slow")
	g.expectCommand(t, "node1", "crm_mon -1 | grep slow", 0, "Started node3")
}

// TestPatchPowerCuts cuts a standby's power in each phase of rolling maintenance, and then runs a drill.
func TestPatchPowerCuts(t *testing.T) {
	t.Parallel()
	g, client := openPatchedCluster(t)
	g.sh(t, "node2", "mkdir /etc/systemd/system/shop.service.d; printf '[Service]\\nExecStop=/bin/sleep 5\\n' >/etc/systemd/system/shop.service.d/slow.conf; systemctl daemon-reload")
	g.expectCommand(t, "node3", "mainstay patch -y --wait=false --reboot -c 'sleep 8; echo $MAINSTAY_NODE >>/srv/san/patched'", 0)
	for _, cut := range []struct{ during, victim string }{
		{"patch node3: waiting: the command is running", "node3"},
		{"patch node3: waiting: the cluster is busy|patch node3: waiting: pg-clone|patch node3: waiting: the replica", "node3"},
		{"patch node2: waiting: resources are active", "node2"},
		{"patch node2: waiting: the command is running", "node3"},
		{"patch node2: waiting: node2 is shutting down|patch node2: rebooting", "node2"},
	} {
		g.awaitProcedure(t, "patch", cut.during, func(p ops.Procedure) bool {
			return slices.ContainsFunc(strings.Split(cut.during, "|"), func(text string) bool { return strings.Contains(p.Summary, text) })
		})
		t.Logf("cutting the power of %s", cut.victim)
		g.cutPower(t, cut.victim)
		g.awaitProcedure(t, "patch", "the loss", func(p ops.Procedure) bool { return strings.Contains(p.Summary, cut.victim+" is offline") })
		g.restorePower(t, cut.victim)
		g.cluster(t, procedureLimit, cut.victim+" to rejoin", allOnline)
	}
	g.awaitProcedure(t, "patch", "the end of the maintenance", hasPassed)
	if got := g.sh(t, "node1", "xargs </srv/san/patched"); got != "node3 node2 node1" {
		t.Errorf("the command was completed on %s", got)
	}
	g.verifyRows(t, client, "the maintenance")
	g.expectCommand(t, "node1", "mainstay drill --yes --resource pg", 0, pafAddress+":5432")
	g.verifyRows(t, client, "the drill")
}

// TestPatchRemoteNode patches, reboots and fences a remote node that runs a service.
func TestPatchRemoteNode(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-patch-remote", playground.Options{Nodes: 4, Plain: true, Systemd: true}), ctx: context.Background()}
	unit, err := os.ReadFile("../../packaging/mainstay-remote.service")
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range g.Nodes() {
		prepareShop(t, g, n)
	}
	g.put(t, "node4", "/etc/systemd/system/mainstay-remote.service", string(unit))
	g.expectCommand(t, "node4", "systemctl disable --now mainstay && systemctl enable --now mainstay-remote", 0)
	g.expectCommand(t, "node1", "mainstay node remove node4", 0)
	g.load(t, switchboard+shopGroup+"primitive node4 ocf:pacemaker:remote params server=10.107.2.14 op monitor interval=10\nlocation home front 100: node4\n")
	runsRemotely := func(s *ops.Status) bool { return calm(s) && place(s, "shop") == "node4" }
	g.cluster(t, procedureLimit, "nginx on the remote node", runsRemotely)

	g.expectCommand(t, "node1", "mainstay doctor --refresh | grep node4:", 1)
	g.sh(t, "node4", "echo 'nonsense on;' >>/etc/shop.conf")
	g.expectCommand(t, "node1", "mainstay doctor --refresh | grep node4:", 0, "node4: the configuration test of shop fails")
	g.sh(t, "node4", "sed -i /nonsense/d /etc/shop.conf")
	g.expectCommand(t, "node1", "mainstay doctor --refresh | grep node4:", 1)

	g.expectCommand(t, "node1", "mainstay patch -y --node node4 --reboot -c 'touch /run/before-reboot /root/patched; ! pgrep nginx'", 0, "moved front")
	g.sh(t, "node4", "test -e /root/patched -a ! -e /run/before-reboot")
	if g.Cuts() != 0 {
		t.Error("a node was fenced")
	}
	g.cluster(t, procedureLimit, "nginx to return", runsRemotely)
	g.expectCommand(t, "node1", "mainstay drill -y --fence --node node2,node4", 0, "passed   switch front from node2 to node4", "passed   fence node4 with power")
	g.cluster(t, procedureLimit, "nginx to return", runsRemotely)
}
