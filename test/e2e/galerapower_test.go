//go:build e2e && openstack

package e2e

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"mainstay/ops"
)

// elected is the cluster of galera, run by ocf:mainstay:galera. Its nodes have the unit that answers health checks.
var elected = site{
	prepare: func(t *testing.T, g *rig, node string) {
		galera.prepare(t, g, node)
		g.run(t, node, "mainstay", "install-agents", "/usr/lib/ocf/resource.d")
		unit, err := os.ReadFile("../../packaging/mainstay-galera-health.service")
		if err != nil {
			t.Fatal(err)
		}
		g.put(t, node, "/etc/systemd/system/mainstay-galera-health.service", string(unit))
		g.sh(t, node, "systemctl enable --now mainstay-galera-health")
		if node == "node1" {
			g.sh(t, node, "galera_new_cluster; systemctl stop mariadb")
		}
	},
	crm: `
property dc-deadtime=1s
primitive db ocf:mainstay:galera op start timeout=450s interval=0 op stop timeout=150s interval=0 op monitor interval=20s timeout=30s
clone db-clone db meta interleave=true
`,
	ready:   started("db", 3),
	limit:   3 * time.Minute,
	systemd: true,
}

// orders is a table whose rows are numbered from 1.
type orders struct {
	*rig
	count int
}

func openOrders(t *testing.T, x site) *orders {
	t.Helper()
	o := &orders{rig: x.open(t)}
	o.synced(t)
	o.sh(t, "node1", `mariadb -e "create database shop; create table shop.orders (n int primary key)"`)
	return o
}

func (o *orders) add(t *testing.T, node string) {
	t.Helper()
	o.count++
	o.sh(t, node, `mariadb -e "insert into shop.orders values (%d)"`, o.count)
}

// synced waits until every server is in step with both others.
func (o *orders) synced(t *testing.T) {
	t.Helper()
	for _, n := range o.Nodes() {
		o.says(t, elected.limit, n, "3 Synced", `mariadb -N -e "show status where variable_name in ('wsrep_cluster_size', 'wsrep_local_state_comment')" | cut -f2 | sort | xargs`)
	}
}

// are checks which rows each server has.
func (o *orders) are(t *testing.T, rows ...int) {
	t.Helper()
	o.synced(t)
	for _, n := range o.Nodes() {
		got := o.sh(t, n, `mariadb -N -e "set wsrep_sync_wait=1; select n from shop.orders order by n" | xargs`)
		if want := strings.Trim(fmt.Sprint(rows), "[]"); got != want {
			t.Fatalf("%s has the rows %s, and not %s", n, got, want)
		}
	}
}

// outage leaves a row on one node alone, cuts the power of all, and returns when the others wait for that node.
func (o *orders) outage(t *testing.T, newest string) {
	t.Helper()
	others := o.others(newest)
	for _, n := range others {
		o.add(t, n)
		o.sh(t, n, "crm_standby -l reboot -v on")
		o.says(t, elected.limit, n, "", "pgrep -x mariadbd || true")
	}
	o.add(t, newest)
	o.cutPower(t, o.Nodes()...)
	o.restorePower(t, others...)
	for _, n := range others {
		o.says(t, elected.limit, n, "2", "crm_mon -1A | grep -c -e 'galera-db ' -e db-last-committed")
	}
	o.says(t, elected.limit, others[0], "1", "mainstay status | grep -c 'because %s may have newer data'", newest)
}

// TestGaleraPowerFailures cuts the power of all nodes while one alone has the last row. That node boots last.
func TestGaleraPowerFailures(t *testing.T) {
	o := openOrders(t, elected)
	var all []int
	for round := range *rounds {
		newest := "node" + strconv.Itoa(round%3+1)
		o.outage(t, newest)
		o.restorePower(t, newest)
		began := time.Now()
		elected.whole(t, o.rig)
		for len(all) < o.count {
			all = append(all, len(all)+1)
		}
		o.are(t, all...)
		t.Logf("failure %d of %d: whole %v after %s had power; %d rows, 0 lost", round+1, *rounds, time.Since(began).Round(time.Second), newest, o.count)
	}
}

// keptOut waits for the alarm about a diverged member, and checks that no transfer has begun there.
func (o *orders) keptOut(t *testing.T, node string) {
	t.Helper()
	o.cluster(t, elected.limit, "the alarm about "+node, func(s *ops.Status) bool { return alarm("diverged data", true)(s) && allOnline(s) && calm(s) })
	o.sh(t, node, "! pgrep -x mariadbd && cd /var/lib/mysql && test -s grastate.dat && test ! -e mainstay_sst_in_progress")
}

// TestGaleraAdopt keeps a diverged member out through a second outage, in which it has neither a
// say nor is waited for. Its data then replaces the cluster's, which has the higher position.
func TestGaleraAdopt(t *testing.T) {
	o := openOrders(t, elected)
	o.outage(t, "node3")
	o.sh(t, "node1", "mainstay galera bootstrap db --yes")
	o.says(t, time.Minute, "node1", "1 2", `mariadb -N -e "select n from shop.orders" | xargs`)
	for range 4 {
		o.add(t, "node1")
	}
	o.restorePower(t, "node3")
	o.keptOut(t, "node3")

	o.cutPower(t, o.Nodes()...)
	o.restorePower(t, o.Nodes()...)
	o.says(t, elected.limit, "node1", "1 2 4 5 6 7", `mariadb -N -e "select n from shop.orders" | xargs`)
	o.keptOut(t, "node3")

	o.sh(t, "node2", "mainstay galera adopt db-clone node3 --yes")
	elected.whole(t, o.rig)
	o.are(t, 1, 2, 3)
	o.cluster(t, time.Minute, "the alarm to end", alarm("diverged data", false))
	o.says(t, time.Minute, "node1", "0", "cibadmin -Q -o nodes | grep -c galera-db- || true")
}

// TestGaleraBootstrap has an operator give the newest node up. When it comes back, it has the data
// of the others, though they have used the number of its last transaction meanwhile.
func TestGaleraBootstrap(t *testing.T) {
	for name, x := range map[string]site{"elected": elected, "promotable": galera} {
		t.Run(name, func(t *testing.T) {
			o := openOrders(t, x)
			health := func(want string) {
				if x.systemd {
					o.says(t, time.Minute, "node2", want, "curl -s -o /dev/null -w %%{http_code} -X OPTIONS --http1.0 node1:9200")
				}
			}
			health("200")
			if said := o.refused(t, "node1", "mainstay", "galera", "bootstrap", "db", "--yes"); !strings.Contains(said, "is not a Galera cluster that is waiting") {
				t.Errorf("a cluster that runs: %s", said)
			}
			o.outage(t, "node3")
			health("503")
			if said := o.sh(t, "node1", "mainstay explain db-clone"); !strings.Contains(said, "mainstay galera bootstrap db") {
				t.Errorf("explain does not name the command:\n%s", said)
			}
			if said := o.sh(t, "node1", "mainstay galera bootstrap db-clone --yes"); !strings.Contains(said, "state unknown: node3") || !strings.Contains(said, "node2 will bootstrap the cluster") {
				t.Errorf("bootstrap: %s", said)
			}
			o.says(t, time.Minute, "node1", "1 2", `mariadb -N -e "select n from shop.orders" | xargs`)
			health("200")
			for range 4 {
				o.add(t, "node1")
			}
			o.restorePower(t, "node3")
			if !x.systemd { // as the command says
				o.cluster(t, x.limit, "node3 to be back", func(s *ops.Status) bool { return allOnline(s) && calm(s) })
				o.sh(t, "node3", "rm /var/lib/mysql/grastate.dat; mainstay resource clear db-clone")
			} else {
				o.keptOut(t, "node3")
				o.sh(t, "node1", "mainstay galera discard db node3 --yes")
			}
			x.whole(t, o.rig)
			o.are(t, 1, 2, 4, 5, 6, 7)
		})
	}
}

// TestGaleraLimit has a cluster of ocf:heartbeat:galera start by itself without a member that
// stays away, and not before its time.
func TestGaleraLimit(t *testing.T) {
	o := openOrders(t, galera)
	for _, n := range o.Nodes() {
		o.run(t, n, "mainstay", "install-agents", "/usr/lib/ocf/resource.d")
	}
	o.load(t, "primitive limit ocf:mainstay:galera-limit params master_timeout=20 op monitor interval=2s timeout=30s")
	o.outage(t, "node3")
	o.during(t, 10*time.Second, "no server to run", func() bool { return !o.hasProcess("node2", "mariadbd") })
	o.says(t, 2*time.Minute, "node1", "1 2", `mariadb -N -e "select n from shop.orders" | xargs`)
	o.says(t, time.Second, "node1", "1", "mainstay configure show | grep -c cli-ban-db-clone-on-node3")
}

// TestGaleraLeave stops the daemon of a node whose server waits for a missing member. It
// leaves at once, founds nothing, and the newest row is there when all are back.
func TestGaleraLeave(t *testing.T) {
	o := openOrders(t, elected)
	o.outage(t, "node3")
	o.sh(t, "node2", "timeout 20 systemctl stop mainstay")
	o.sh(t, "node2", "systemctl start mainstay")
	o.restorePower(t, "node3")
	elected.whole(t, o.rig)
	o.are(t, 1, 2, 3)
}

// TestGaleraStopDuringJoin stops the first server after it has taken a commit, and before the others have
// seen it run. If it stopped at once, they would bootstrap without that commit.
func TestGaleraStopDuringJoin(t *testing.T) {
	const disable = "crm_resource -r db-clone --meta -p target-role -v Stopped"
	const enable = "mainstay resource stop db-clone --wait && mainstay resource start db-clone"
	t.Run("target-role", func(t *testing.T) { stopDuringJoin(t, disable, enable) })
	t.Run("shutdown", func(t *testing.T) {
		// A start that ends in the same second as the request counts as interrupted by it.
		stopDuringJoin(t, "sleep 1; systemctl stop --no-block mainstay",
			"systemctl stop mainstay && systemctl start mainstay")
	})
}

// stopDuringJoin runs one command on the first server's node before the others join, and one afterwards.
func stopDuringJoin(t *testing.T, stop, resume string) {
	t.Helper()
	o := openOrders(t, elected)
	o.outage(t, "node3")
	signalAgents := func(signal string) {
		for _, n := range o.others("node3") {
			o.sh(t, n, "pkill -%s -f '[m]ainstay/galera start'", signal)
		}
	}
	signalAgents("STOP")
	o.restorePower(t, "node3")
	o.cluster(t, elected.limit, "node3 to bootstrap", func(*ops.Status) bool {
		return strings.Contains(o.sh(t, "node1", "crm_mon -1"), "Started: [ node3 ]")
	})
	o.add(t, "node3")
	o.sh(t, "node3", "%s", stop)
	// Once this resource runs, the DC has planned again without waiting for the starts.
	o.sh(t, "node1", "mainstay crm configure primitive later ocf:heartbeat:Dummy")
	o.cluster(t, time.Minute, "the next transition", started("later", 1))
	o.add(t, "node3")
	signalAgents("CONT")
	o.sh(t, "node3", "%s", resume)
	elected.whole(t, o.rig)
	o.are(t, 1, 2, 3, 4, 5)
}
