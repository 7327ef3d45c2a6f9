//go:build e2e && machines

package e2e

import (
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mainstay/blueprint"
	"mainstay/drbd"
	"mainstay/internal/lab/playground"
	"mainstay/ops"
	"mainstay/status"
)

const drbdCloud = `mode: active/passive
address: 10.107.2.100/24
services: keystone
database_disk: drbd /dev/data/mysql
queue_disk: drbd /dev/data/rabbitmq
nodes {
  node1: 10.107.2.11
  node2: 10.107.2.12
}
`

// loadStorage replaces the guide's configuration with that of a generated active/passive cloud. It
// leaves out the resources that need systemd, and extends the timeouts for emulated processors.
func loadStorage(t *testing.T, g *rig) {
	cloud, problems := blueprint.Parse([]byte(drbdCloud), "cloud.conf")
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	g.does(t, "node1", "mainstay resource stop ms_drbd_mysql")
	g.reaches(t, "DRBD to stop", func(s *ops.Status) bool { return calm(s) && roles("p_drbd_mysql", 0, 0)(s) })
	g.does(t, "node1", "cibadmin --replace -o constraints -X '<constraints/>' && cibadmin --replace -o resources -X '<resources/>'")
	if err := g.MakeDRBD(g.ctx, "rabbitmq", "true"); err != nil {
		t.Fatal(err)
	}
	for _, n := range cloud.Nodes {
		// The playground's own file would supply the fencing that is to be tested.
		g.put(t, n.Name, "/etc/drbd.d/global_common.conf", "global { usage-count no; }\ncommon { net { connect-int 2; ping-int 2; ping-timeout 30; } }\n")
		for _, f := range cloud.Files(n, blueprint.Secrets{}, blueprint.Machine{}) {
			if strings.HasPrefix(f.Path, "/etc/drbd.d/") || strings.HasPrefix(f.Path, "/etc/mysql/") {
				g.put(t, n.Name, f.Path, f.Text(""))
			}
		}
		g.does(t, n.Name, "sync")
	}
	text := regexp.MustCompile(`(?m)^(primitive (keys|health|rabbitmq|memcached|keystone)|clone (keys|health)-clone|order controller-after-keys) .*\n`).ReplaceAllString(cloud.Cluster(false), "")
	text = strings.NewReplacer(" rabbitmq memcached keystone", "", "keys-clone ", "", "health-clone ", "").Replace(text)
	g.load(t, regexp.MustCompile(`timeout=\d+s`).ReplaceAllString(text, "timeout=600s")+"primitive power stonith:fence_playground\n")
}

// TestDRBDGenerated runs the DRBD files and resources of an active/passive cloud. The fencing
// handler bans a node that misses writes, and two power cuts lose no row.
func TestDRBDGenerated(t *testing.T) {
	g := openMachines(t, playground.Options{Scenario: playground.ScenarioDRBD})
	loadStorage(t, g)
	countBans := func(node string) (n int) {
		for c := range g.document(node).Path("configuration", "constraints").Named("rsc_location") {
			if strings.HasPrefix(c.ID(), drbd.BanPrefix) {
				n++
			}
		}
		return n
	}
	awaitMirror := func() (primary string) {
		g.reaches(t, "both nodes to have both disks", func(s *ops.Status) bool {
			primary = place(s, "queue-disk")
			if !calm(s) || !allOnline(s) || primary == "" || len(in(s, "drbd-mysql", status.Unpromoted)) != 1 {
				return false
			}
			root := g.document(primary)
			return drbd.Find(root, "mysql").Whole() && drbd.Find(root, "rabbitmq").Whole() && countBans(primary) == 0
		})
		return primary
	}
	primary := awaitMirror()
	var err error
	if g.writer, err = g.StartWriter(netip.MustParseAddrPort("10.107.2.100:3306"), 250*time.Millisecond); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.writer.Stop)
	g.keepsRows(t, time.Now())

	if err := g.Cut(g.others(primary)[0], 0); err != nil {
		t.Fatal(err)
	}
	g.reaches(t, "both handlers to ban the secondary", func(*ops.Status) bool { return countBans(primary) == 2 })
	g.keepsRows(t, time.Now())
	if err := g.Heal(""); err != nil {
		t.Fatal(err)
	}
	for cut := 1; cut <= 2; cut++ {
		if now := awaitMirror(); now != primary {
			t.Fatalf("the services moved from %s to %s without a fault", primary, now)
		}
		g.does(t, primary, "echo "+primary+" >/var/lib/rabbitmq/owner; sync")
		g.cutPower(t, primary)
		lost := primary
		primary = g.others(lost)[0]
		away := g.keepsRows(t, time.Now().Add(time.Second))
		g.shows(t, primary, "cat /var/lib/rabbitmq/owner", lost)
		acks, _, _ := g.writer.Acked()
		t.Logf("cut %d: rows again after %v; %d acknowledged, 0 lost", cut, away+time.Second, len(acks))
		if cut == 1 {
			g.restorePower(t, lost)
		}
	}
}

// TestDRBDGeneratedFiles has drbdadm parse the resource files for both versions of the module.
func TestDRBDGeneratedFiles(t *testing.T) {
	cloud, problems := blueprint.Parse([]byte(drbdCloud), "cloud.conf")
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	for version, machine := range map[string]blueprint.Machine{"8.4.11": {}, "9.2.0": {DRBD9: true}} {
		text := "global { usage-count no; }\n"
		for _, f := range cloud.Files(cloud.Nodes[0], blueprint.Secrets{}, machine) {
			if strings.HasSuffix(f.Path, ".res") {
				text += f.Text("")
			}
		}
		file := filepath.Join(t.TempDir(), "drbd.conf")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		c := exec.Command("drbdadm", "--config-file", file, "--dry-run", "up", "all")
		c.Env = append(os.Environ(), "DRBD_DRIVER_VERSION_OVERRIDE="+version, "__DRBD_NODE__=node1")
		if out, err := c.CombinedOutput(); err != nil || strings.Count(string(out), "--fencing=resource-and-stonith") != 2 {
			t.Errorf("DRBD %s: %v\n%s", version, err, out)
		}
		if hook := map[bool]string{true: " unfence-peer ", false: " after-resync-target "}[machine.DRBD9]; strings.Count(text, hook) != 2 {
			t.Errorf("DRBD %s needs the handler%s:\n%s", version, hook, text)
		}
	}
}
