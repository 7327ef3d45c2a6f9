//go:build e2e

package e2e

import (
	"testing"

	"mainstay/ops"
)

// crashSite is a Galera cluster whose table shop.orders has a known number of acknowledged rows.
type crashSite struct {
	*rig
	acknowledged int
}

func openCrashSite(t *testing.T) *crashSite {
	t.Helper()
	x := fuelDatabase
	x.prepare = func(t *testing.T, g *rig, node string) {
		g.put(t, node, "/etc/mysql/mariadb.conf.d/98-small.cnf", "[mysqld]\ninnodb_log_file_size=8M\nwsrep_provider_options=gcache.size=32M\n")
		g.sh(t, node, "install -d -o mysql /var/log/mysql") // the tests read the log, and the host may have that directory for root
		fuelDatabase.prepare(t, g, node)
	}
	c := &crashSite{rig: x.open(t)}
	c.load(t, "property stonith-enabled=false") // so that only the test switches the power
	return c
}

func (c *crashSite) await(t *testing.T, node, condition string) {
	t.Helper()
	c.says(t, fuelDatabase.limit, node, "yes", "%s && echo yes", condition)
}

// leaveBehind powers node1 off and commits rows without it. It would win a tie in the election.
func (c *crashSite) leaveBehind(t *testing.T) {
	t.Helper()
	c.cutPower(t, "node1")
	c.await(t, "node2", `mariadb -Ne "show status like 'wsrep_cluster_size'" | grep -qw 2`)
	c.sh(t, "node2", `mariadb shop -e "insert into orders select seq + %d from seq_1_to_5000"`, c.acknowledged)
	c.acknowledged += 5000
	c.sh(t, "node3", `mariadb shop -e "set wsrep_sync_wait=1; select count(*) from orders; flush local engine logs"`)
}

func (c *crashSite) powerCycle(t *testing.T) {
	t.Helper()
	c.cutPower(t, c.Nodes()...)
	c.restorePower(t, c.Nodes()...)
}

func (c *crashSite) verifyRows(t *testing.T) {
	t.Helper()
	fuelDatabase.whole(t, c.rig)
	for _, n := range c.Nodes() {
		c.await(t, n, `mariadb -Ne "show status like 'wsrep_cluster_size'" | grep -qw 3`)
		if lost := c.sh(t, n, `mariadb -Ne "set wsrep_sync_wait=1; select %d - count(*) from shop.orders"`, c.acknowledged); lost != "0" {
			t.Fatalf("%s lost %s of %d rows", n, lost, c.acknowledged)
		}
	}
}

// intercept runs shell code before a real program.
func (c *crashSite) intercept(t *testing.T, node, path, code string) (undo func()) {
	t.Helper()
	c.sh(t, node, "mkdir -p /opt/real; mv %s /opt/real/", path)
	c.put(t, node, path, "#!/bin/sh\nreal=/opt/real/${0##*/}\n"+code+"\nexec $real \"$@\"\n")
	c.sh(t, node, "chmod +x %s", path)
	return func() { c.sh(t, node, "mv /opt/real/$(basename %s) %[1]s", path) }
}

// TestGaleraDDL cuts all power while Galera has zeroed the UUID on the members with the newest rows.
func TestGaleraDDL(t *testing.T) {
	t.Parallel()
	c := openCrashSite(t)
	c.leaveBehind(t)
	c.sh(t, "node2", `mariadb shop -e "alter table orders add h char(128) as (sha2(repeat(n, 1000000), 512)) stored" >/dev/null 2>&1 &`)
	for _, n := range c.others("node1") {
		c.await(t, n, "grep -q 00000000-0000 /var/lib/mysql/grastate.dat")
	}
	c.powerCycle(t)
	c.verifyRows(t)
}

// TestGaleraCrashes cuts all power during state transfers and crash recovery.
func TestGaleraCrashes(t *testing.T) {
	c := openCrashSite(t)
	_ = t.Run("SST", c.duringSST) && t.Run("IST", c.duringIST) && t.Run("recovery", c.duringRecovery) && t.Run("corruption", c.withCorruption)
}

// duringSST stops the donor after InnoDB's system files, when the joiner has the new position and the old tables.
func (c *crashSite) duringSST(t *testing.T) {
	c.sh(t, "node1", "rm /var/lib/mysql/grastate.dat")
	c.leaveBehind(t)
	const stall = `case "$*" in *--recursive*) kill -STOP $$;; esac`
	undo2, undo3 := c.intercept(t, "node2", "/usr/bin/rsync", stall), c.intercept(t, "node3", "/usr/bin/rsync", stall)
	c.restorePower(t, "node1")
	c.eventually(t, fuelDatabase.limit, "a donor to stall", func() bool {
		return c.sh(t, "node2", "pgrep -r T rsync || true")+c.sh(t, "node3", "pgrep -r T rsync || true") != ""
	})
	undo2()
	undo3()
	c.powerCycle(t)
	c.verifyRows(t)
}

// duringIST gives the joiner a backlog that is slow to apply: each row has an expensive indexed column.
func (c *crashSite) duringIST(t *testing.T) {
	c.sh(t, "node1", `mariadb shop -e "create table slow (n int primary key, h char(128) as (sha2(repeat(n, 1000000), 512)) virtual, key (h))"`)
	c.leaveBehind(t)
	c.sh(t, "node2", `seq -f 'insert into slow (n) values (%%g);' 300 | mariadb shop`)
	c.restorePower(t, "node1")
	c.await(t, "node1", `grep -E 'Receiving IST: |IST received' /var/log/mysql/error.log | tail -1 | grep -q ' 3[0-9][0-9] writesets'`)
	c.powerCycle(t)
	c.verifyRows(t)
	c.await(t, "node1", `mariadb -Ne "select count(*) from shop.slow" | grep -qx 300`)
}

// duringRecovery freezes the newest members in crash recovery, and cuts the power again.
func (c *crashSite) duringRecovery(t *testing.T) {
	c.leaveBehind(t)
	const freeze = `$real "$@" 2>&1 | { grep -q 'InnoDB: Starting crash recovery'; kill -STOP 0; }`
	undo2, undo3 := c.intercept(t, "node2", "/usr/sbin/mariadbd", freeze), c.intercept(t, "node3", "/usr/sbin/mariadbd", freeze)
	c.powerCycle(t)
	for _, n := range c.others("node1") {
		c.await(t, n, "pgrep -r T mariadbd >/dev/null")
	}
	c.await(t, "node1", "mainstay status | grep -q 'let crash recovery finish on node2, node3'")
	undo2()
	undo3()
	c.powerCycle(t)
	c.verifyRows(t)
}

// withCorruption makes recovery fail on node3. Both the bootstrap and the SST need an operator.
func (c *crashSite) withCorruption(t *testing.T) {
	c.sh(t, "node3", "cd /var/lib/mysql; rm ib_logfile0; echo damaged >ib_logfile0; chown mysql ib_logfile0")
	c.powerCycle(t)
	c.await(t, "node1", "mainstay status | grep -q 'because node3 may have newer data.*let crash recovery finish'")
	c.sh(t, "node1", "mainstay galera bootstrap p_mysql --yes")
	c.cluster(t, fuelDatabase.limit, "two servers to run", func(s *ops.Status) bool { return calm(s) && started("p_mysql", 2)(s) })
	c.await(t, "node1", "mainstay status | grep -q 'found no position'")
	c.sh(t, "node3", "grep -qx damaged /var/lib/mysql/ib_logfile0 && rm /var/lib/mysql/grastate.dat && mainstay resource cleanup p_mysql")
	c.verifyRows(t)
}

// TestGaleraFailedIST truncates an incremental transfer. Galera then disconnects the joiner until
// it is restarted.
func TestGaleraFailedIST(t *testing.T) {
	t.Parallel()
	c := openCrashSite(t)
	c.sh(t, "node2", "mainstay node standby node1 --wait")
	c.sh(t, "node2", `seq -f 'insert into orders values (%%g);' 20 | mariadb shop`)
	c.acknowledged = 20
	c.sh(t, "node1", `set -e; iptables -t nat -A PREROUTING -p tcp --dport 4568 -j REDIRECT --to-ports 4569
		setsid sh -c 'socat TCP-LISTEN:4569,readbytes=2000 TCP:10.107.2.11:4568; iptables -t nat -F' >/dev/null 2>&1 &`)
	c.sh(t, "node2", "mainstay node online node1")
	c.await(t, "node1", "grep -q 'Receiving IST failed' /var/log/mysql/error.log")
	c.cluster(t, fuelDatabase.limit, "node1 to join", func(s *ops.Status) bool {
		if len(s.Cluster.Failures) > 0 {
			t.Fatalf("failures: %+v", s.Cluster.Failures)
		}
		return started("p_mysql", 3)(s)
	})
	c.verifyRows(t)
}
