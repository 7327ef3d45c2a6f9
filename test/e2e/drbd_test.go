//go:build e2e && machines

package e2e

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/drbd"
	"mainstay/internal/lab/playground"
	"mainstay/ops"
	"mainstay/status"
)

var cuts = flag.Int("cuts", 6, "how often TestDRBDPowerCuts cuts the power")

// openDRBD brings the guide's database up, with a client that writes rows.
func openDRBD(t *testing.T) *rig {
	t.Helper()
	g := openMachines(t, playground.Options{Scenario: playground.ScenarioDRBD})
	var err error
	if g.writer, err = g.StartWriter(netip.AddrPortFrom(netip.MustParseAddr(playground.DRBDAddress), 3306), 250*time.Millisecond); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(g.writer.Stop)
	g.keepsRows(t, time.Now())
	return g
}

// keepsRows waits until the database takes a row after a moment, and checks that it has
// all that it ever acknowledged. It returns how long after the moment that row came.
func (g *rig) keepsRows(t *testing.T, after time.Time) time.Duration {
	t.Helper()
	ctx, cancel := context.WithTimeout(g.ctx, emulated)
	defer cancel()
	ack, err := g.writer.WaitAck(ctx, after)
	if err != nil {
		t.Fatalf("%v\n%s", err, g.describe())
	}
	var lost []playground.Ack
	g.eventually(t, emulated, "the rows to be read back", func() bool {
		lost, err = g.writer.Lost(ctx)
		return err == nil
	})
	if len(lost) > 0 {
		t.Fatalf("%d acknowledged rows are lost, first %+v\n%s", len(lost), lost[0], g.describe())
	}
	return ack.At.Sub(after).Round(time.Second)
}

// mirrored waits until either node could take over, and returns the one with the database
// and the other.
func (g *rig) mirrored(t *testing.T) (primary, secondary string) {
	t.Helper()
	s := g.reaches(t, "both nodes to have the data", func(s *ops.Status) bool {
		if !calm(s) || !allOnline(s) || place(s, "p_mysql") == "" || len(in(s, "p_drbd_mysql", status.Unpromoted)) != 1 {
			return false
		}
		root := g.document(place(s, "p_mysql"))
		return drbd.Find(root, "mysql").Whole() && !strings.Contains(root.Path("configuration", "constraints").String(), drbd.BanPrefix)
	})
	primary = place(s, "p_mysql")
	return primary, g.others(primary)[0]
}

// document is the CIB of a node, nil if it does not answer.
func (g *rig) document(node string) *cib.Elem {
	c, err := g.Client(node)
	if err != nil {
		return nil
	}
	defer c.Close()
	root, _ := c.CIB(g.ctx)
	return root
}

// TestDRBDPowerCuts cuts the power while a client writes: of the primary, of the secondary,
// or of both. No row that was acknowledged is missing afterwards.
func TestDRBDPowerCuts(t *testing.T) {
	g := openDRBD(t)
	for cut := 1; cut <= *cuts; cut++ {
		primary, secondary := g.mirrored(t)
		// A cut right after some row's answer finds the next one anywhere on its way.
		if _, err := g.writer.WaitAck(g.ctx, time.Now().Add(rand.N(time.Second))); err != nil {
			t.Fatal(err)
		}
		who, nodes := "the primary", []string{primary}
		switch cut % 6 {
		case 3:
			who, nodes = "the secondary", []string{secondary}
		case 0:
			who, nodes = "both", g.Nodes()
		}
		before := g.Cuts()
		g.cutPower(t, nodes...)
		at := time.Now()
		if len(nodes) == 1 {
			g.eventually(t, emulated, "the other node to fence it", func() bool { return g.Cuts() > before })
		}
		if who == "the primary" { // the rows must be on the survivor by itself
			g.reaches(t, "the other node to be promoted", func(s *ops.Status) bool {
				return slices.Equal(in(s, "p_drbd_mysql", status.Promoted), []string{secondary})
			})
		}
		g.restorePower(t, nodes...)
		away := g.keepsRows(t, at)
		acks, _, _ := g.writer.Acked()
		t.Logf("cut %d of %d, %s: rows again after %v; %d acknowledged, 0 lost", cut, *cuts, who, away, len(acks))
	}
}

// TestDRBDFaults: the database is killed, its disk fills up, and the nodes lose each other.
func TestDRBDFaults(t *testing.T) {
	g := openDRBD(t)
	primary, secondary := g.mirrored(t)
	g.shows(t, secondary, "mainstay status | grep DRBD", primary+" Primary UpToDate", secondary+" Secondary UpToDate", "; connected")
	g.shows(t, primary, "curl -s --unix-socket /run/mainstay/api.sock http://node/metrics | grep ^ha_cluster.*drbd", `ha_cluster_scrape_success{collector="drbd"} 1`,
		`ha_cluster_drbd_resources{disk_state="uptodate",resource="mysql",role="Primary",volume="0"} 1`,
		`ha_cluster_drbd_connections_sync{peer_node_id="0",resource="mysql",volume="0"} 100`)

	g.does(t, primary, "kill -KILL $(cat /run/mysqld/mysqld.pid)")
	t.Logf("the database is killed: rows again after %v", g.keepsRows(t, time.Now()))

	primary, _ = g.mirrored(t)
	g.does(t, primary, `cd /var/lib/mysql; fallocate -l $(($(df --output=avail . | tail -n1) - 512))K ballast; cat /dev/zero >>ballast || true`)
	g.shows(t, primary, `mariadb rehearsal -e "create table if not exists big (b longblob); insert into big values (repeat('x', 8000000))"`, "No space left on device")
	g.does(t, primary, "rm /var/lib/mysql/ballast")
	t.Logf("the disk was full: rows again after %v", g.keepsRows(t, time.Now()))

	primary, secondary = g.mirrored(t)
	l, loser := g.lifeOf(t, primary), g.lifeOf(t, secondary)
	g.isolate(t, secondary)
	g.eventually(t, emulated, "one node to fence the other", func() bool { return !l.lasts() || !loser.lasts() })
	t.Logf("the nodes lost each other: rows again after %v", g.keepsRows(t, time.Now()))
	if !l.lasts() {
		t.Error("the node with the database lost the duel")
	}
	if err := g.Heal(""); err != nil {
		t.Fatal(err)
	}
	g.restorePower(t, secondary)
	g.mirrored(t)
	g.keepsRows(t, time.Now())
}

// TestDRBDPrimaryLoses: the nodes lose each other, and the secondary fences the primary after a
// delay. Until then the primary must acknowledge nothing, although its peer is still a member
// when DRBD calls the fence-peer handler.
func TestDRBDPrimaryLoses(t *testing.T) {
	g := openDRBD(t)
	primary, secondary := g.mirrored(t)
	g.does(t, primary, fmt.Sprintf(`set -e; mainstay cluster tolerance 20s; crm_attribute -n priority-fencing-delay -v 0
crm_resource -r power -p pcmk_delay_base -v '%s:15s;%s:80s'; mainstay wait`, primary, secondary))
	g.mirrored(t)
	l, winner := g.lifeOf(t, primary), g.lifeOf(t, secondary)
	g.isolate(t, secondary)
	g.eventually(t, emulated, "one node to fence the other", func() bool { return !l.lasts() || !winner.lasts() })
	if l.lasts() {
		t.Fatal("the primary won")
	}
	if err := g.Heal(""); err != nil {
		t.Fatal(err)
	}
	g.keepsRows(t, time.Now())
	g.restorePower(t, primary)
	g.mirrored(t)
	g.keepsRows(t, time.Now())
}

// TestDRBDSplitBrain: DRBD loses its link while the cluster has another, and the primary
// goes on alone. The cluster refuses to promote the old data, also when the primary dies
// and an earlier configuration is loaded.
// An operator forces that, and so makes a split brain, which one command mends.
func TestDRBDSplitBrain(t *testing.T) {
	g := openDRBD(t)
	primary, stale := g.mirrored(t)
	g.does(t, stale, saveConfigurations)
	if err := g.Cut(stale, 0); err != nil {
		t.Fatal(err)
	}
	g.shows(t, stale, "mainstay explain ms_drbd_mysql "+stale, "DRBD bans the promoted role", "missed writes")
	g.keepsRows(t, time.Now())
	g.shows(t, stale, "mainstay status | grep DRBD", "not replicating")
	g.cutPower(t, primary)
	g.reaches(t, "the primary to be fenced", func(s *ops.Status) bool { return g.Cuts() > 0 && calm(s) && place(s, "p_mysql") == "" })
	t.Log(g.does(t, stale, bringBackConfigurations))
	g.shows(t, stale, "mainstay explain p_mysql", "p_mysql is not running", "DRBD bans the promoted role")
	if role := g.does(t, stale, "drbdadm role mysql"); role != "Secondary/Unknown" {
		t.Fatalf("the node with old data is %s", role)
	}

	g.does(t, stale, `mainstay resource unmanage ms_drbd_mysql; drbdsetup disk-options 0 --fencing=dont-care; drbdadm primary --force mysql
dd if=/dev/urandom of=/dev/drbd0 bs=1M count=8 conv=fsync; udevadm settle; drbdadm secondary mysql; drbdadm adjust mysql; mainstay resource manage ms_drbd_mysql`)
	if err := g.Heal(""); err != nil {
		t.Fatal(err)
	}
	g.restorePower(t, primary)
	g.shows(t, stale, "mainstay status | grep DRBD", "split brain: mainstay drbd mend mysql")
	g.shows(t, stale, "dmesg | grep -i split-brain", "Split-Brain detected")
	g.shows(t, stale, "mainstay explain ms_drbd_mysql "+stale, "split brain")
	g.shows(t, stale, "mainstay drbd mend mysql", stale+" is Secondary and has changed up to 8.0 MiB")
	t.Log(g.does(t, primary, "mainstay drbd mend mysql --yes --discard "+stale))

	// The forced write destroyed the file system there, so the rows are found only if it was overwritten.
	g.mirrored(t)
	g.cutPower(t, primary)
	g.keepsRows(t, time.Now())
}

// TestDRBDRabbitMQ: a message that the broker confirmed survives the power cut of its node.
func TestDRBDRabbitMQ(t *testing.T) {
	g := openMachines(t, playground.Options{Scenario: playground.ScenarioDRBD})
	g.does(t, "node1", "mainstay resource stop g_mysql")
	const cookie = `echo GUIDE >$d/.erlang.cookie; chmod 400 $d/.erlang.cookie; chown -R rabbitmq: $d`
	for _, n := range g.Nodes() {
		g.put(t, n, "/usr/local/sbin/patient-ctl", patientCtl)
		g.does(t, n, "chmod +x /usr/local/sbin/patient-ctl; d=/var/lib/rabbitmq; "+cookie+"; sync")
	}
	if err := g.MakeDRBD(g.ctx, "rabbitmq", "d=/mnt; "+cookie); err != nil {
		t.Fatal(err)
	}
	g.load(t, strings.Replace(playground.GuideResources("rabbitmq"), "mnesia_base=", "ctl=/usr/local/sbin/patient-ctl mnesia_base=", 1))
	broker := func(not string) string {
		s := g.reaches(t, "the broker", func(s *ops.Status) bool { return started("p_rabbitmq", 1)(s) && place(s, "p_rabbitmq") != not })
		return place(s, "p_rabbitmq")
	}
	first := broker("")
	// RabbitMQ does not flush the tables that its first start creates. The queue and messages come later.
	g.does(t, first, "sync")
	const client = `/usr/bin/python3 -c 'import pika; c = pika.BlockingConnection(pika.ConnectionParameters("localhost", socket_timeout=300, stack_timeout=300)).channel(); %s'`
	g.does(t, first, fmt.Sprintf(client, `c.confirm_delivery(); c.queue_declare("orders", durable=True)
for n in range(20): c.basic_publish("", "orders", str(n), pika.BasicProperties(delivery_mode=2))`))
	g.cutPower(t, first)
	got := g.does(t, broker(first), fmt.Sprintf(client, `print([int(c.basic_get("orders")[2]) for n in range(20)] == list(range(20)))`))
	if got != "True" {
		t.Errorf("all 20 messages in their order: %s", got)
	}
}
