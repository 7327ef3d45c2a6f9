//go:build e2e

package e2e

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
	"mainstay/status"
)

const (
	replicaSettings = "[mysqld]\nbind_address = 0.0.0.0\nlog_bin = binlog\nrelay_log = relay\nskip_name_resolve\n"
	semiSync        = `rpl_semi_sync_slave_enabled = ON
rpl_semi_sync_master_wait_point = AFTER_SYNC
rpl_semi_sync_master_timeout = 4294967295
init_rpl_role = SLAVE
`
	replicaAccounts = `set sql_log_bin = 0;
create user repl@'%' identified by 'it''s secret';
grant replication slave, slave monitor on *.* to repl@'%';
create database rehearsal;
create table rehearsal.line (id bigint primary key);
create user rehearsal@'%' identified by 'rehearsal';
grant all on rehearsal.* to rehearsal@'%';
`
	replicaResources = `primitive db ocf:mirantis:mysql \
  params replication_user=repl replication_passwd="it's secret" test_table=rehearsal.line PARAMETERS \
  op start timeout=120s op stop timeout=120s op promote timeout=120s op demote timeout=30s op notify timeout=30s \
  op monitor interval=4s role=Promoted timeout=60s op monitor interval=3s role=Unpromoted timeout=60s
clone db-clone db meta promotable=true notify=true
primitive db-ip ocf:heartbeat:IPaddr2 params ip=10.107.2.242 cidr_netmask=24
colocation db-ip-with-primary inf: db-ip db-clone:Promoted
order db-ip-after-promote Mandatory: db-clone:promote db-ip:start
primitive power stonith:fence_playground
property stonith-action=off
`
	// startByHand runs the server outside of the cluster.
	startByHand = `install -d -o mysql /run/mysqld && { mariadbd --user=mysql --skip-slave-start >/dev/null 2>&1 & } &&
		until mariadb -e 'select 1' >/dev/null 2>&1; do sleep 0.5; done`
	replicaLimit = 3 * time.Minute
)

// openReplicas runs ocf:mirantis:mysql as a promotable clone on three nodes.
func openReplicas(t *testing.T, settings, parameters string) *rig {
	t.Helper()
	g := &rig{Room: openIn(t, *dir+"-"+t.Name(), playground.Options{Plain: true}), ctx: t.Context()}
	for _, n := range g.Nodes() {
		g.put(t, n, "/etc/mysql/mariadb.conf.d/99-replication.cnf", settings+"server_id = "+n[len("node"):]+"\n")
		g.put(t, n, "/root/accounts.sql", replicaAccounts)
		g.sh(t, n, "mainstay install-agents /usr/lib/ocf/resource.d && %s && mariadb </root/accounts.sql && mariadb-admin shutdown && wait", startByHand)
	}
	g.load(t, strings.Replace(replicaResources, "PARAMETERS", parameters, 1))
	return g
}

// awaitReplicas waits for a primary and for replicas that can take over.
func (g *rig) awaitReplicas(t *testing.T, count int) (primary string, replicas []string) {
	t.Helper()
	g.cluster(t, replicaLimit, "a primary and its replicas", func(s *ops.Status) bool {
		primary, replicas = place(s, "db-ip"), in(s, "db", status.Unpromoted)
		return calm(s) && roles("db", 1, count)(s) && slices.Contains(in(s, "db", status.Promoted), primary)
	})
	for _, n := range replicas {
		g.says(t, replicaLimit, n, primary, `mariadb -e 'show slave status\G' | sed -n 's/ *Master_Host: //p'`)
		g.awaitAttribute(t, n, "readable", "1")
		g.awaitAttribute(t, n, "master-db", "100")
	}
	return primary, replicas
}

// replacePrimary cuts the power of the primary and returns its successor. Until the survivors notice
// the cut, their status can show the old primary and one replica, if the other has a pending monitor.
func (g *rig) replacePrimary(t *testing.T, old string) string {
	t.Helper()
	g.cutPower(t, old)
	failover{address: "db-ip", limit: replicaLimit, pace: 200 * time.Millisecond}.awaitOwner(t, g, old)
	primary, _ := g.awaitReplicas(t, 1)
	return primary
}

func (g *rig) awaitAttribute(t *testing.T, node, name, value string) {
	t.Helper()
	g.says(t, replicaLimit, node, value, `attrd_updater -Q -n %s 2>/dev/null | sed 's/.*value="\(.*\)"/\1/'`, name)
}

func (g *rig) awaitFailure(t *testing.T, node, reason string) {
	t.Helper()
	g.says(t, replicaLimit, node, "found", `crm_mon -1 --output-as xml | grep '<failure .*node="%s"' | grep -q '%s' && echo found`, node, reason)
	g.cluster(t, replicaLimit, "the server on "+node+" to stay stopped", func(s *ops.Status) bool {
		return calm(s) && len(g.Processes(node, "mariadbd")) == 0
	})
}

// TestFuelSemiSync fails the primary over twice, and then moves it, while a client writes.
func TestFuelSemiSync(t *testing.T) {
	g := openReplicas(t, replicaSettings+semiSync, "")
	writer, err := g.StartWriter(netip.MustParseAddrPort("10.107.2.242:3306"), 50*time.Millisecond)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(writer.Stop)
	verify := func(primary, step string) {
		ctx, cancel := context.WithTimeout(g.ctx, replicaLimit)
		defer cancel()
		if _, err := writer.WaitAck(ctx, time.Now().Add(time.Second)); err != nil {
			t.Fatalf("after %s: %v\n%s", step, err, g.describe())
		}
		if lost, err := writer.Lost(ctx); err != nil || len(lost) > 0 {
			t.Fatalf("acknowledged rows lost after %s: %v, %v", step, lost, err)
		}
		acks, _, _ := writer.Acked()
		t.Logf("after %s: primary %s, %d rows acknowledged, longest pause so far %v", step, primary, len(acks), findLongestPause(acks))
	}
	failover{address: "db-ip", limit: replicaLimit, pace: 200 * time.Millisecond, verify: verify,
		redundant: func() { g.awaitReplicas(t, 2) }}.run(t, g)
	if err := g.PowerOn(); err != nil {
		t.Fatal(err)
	}
	old, _ := g.awaitReplicas(t, 2)
	g.mainstay(t, "node", "standby", old)
	primary, _ := g.awaitReplicas(t, 1)
	verify(primary, "the standby of "+old)
}

func findLongestPause(acks []playground.Ack) (longest time.Duration) {
	for i := 1; i < len(acks); i++ {
		longest = max(longest, acks[i].At.Sub(acks[i-1].At))
	}
	return longest.Round(100 * time.Millisecond)
}

// TestFuelReplication shows what asynchronous replication keeps and what it loses.
func TestFuelReplication(t *testing.T) {
	g := openReplicas(t, replicaSettings, "")
	sql := func(node, text string) { t.Helper(); g.run(t, node, "mariadb", "rehearsal", "-e", text) }
	has := func(rows string, nodes ...string) {
		t.Helper()
		for _, n := range nodes {
			g.says(t, time.Minute, n, rows, `mariadb -Ne "select group_concat(id order by id) from rehearsal.line"`)
		}
	}

	t.Log("the replica that the cluster prefers fetches a missing row from the other one")
	first, replicas := g.awaitReplicas(t, 2)
	behind, ahead := replicas[0], replicas[1]
	g.load(t, "location preferred db-clone role=Promoted 50: "+behind+"\n")
	sql(behind, "stop slave io_thread")
	sql(first, "insert into line values (1)")
	has("1", ahead)
	if primary := g.replacePrimary(t, first); primary != behind {
		t.Fatalf("%s was promoted, not %s", primary, behind)
	}
	sql(behind, "insert into line values (2)")
	g.restorePower(t, first)
	old, replicas := g.awaitReplicas(t, 2)
	has("1,2", g.Nodes()...)

	t.Log("a row that no replica received is lost, and the old primary keeps it instead of rejoining")
	for _, n := range replicas {
		sql(n, "stop slave io_thread")
	}
	sql(old, "insert into line values (3)")
	primary := g.replacePrimary(t, old)
	sql(primary, "insert into line values (4); insert into line values (5)")
	g.restorePower(t, old)
	g.awaitFailure(t, old, "but another one was promoted at")
	has("1,2,4,5", replicas...)
	remedy := "mainstay resource rejoin db " + old
	g.expectOutput(t, primary, "mainstay wait; mainstay explain db-clone", true, remedy)
	g.expectOutput(t, old, "mainstay resource rejoin db "+primary, false, "runs the primary")
	g.sh(t, old, "mv /var/lib/mysql/rehearsal /var/lib/mysql/another")
	g.expectOutput(t, primary, remedy, false, "holds another database")
	g.sh(t, old, "mv /var/lib/mysql/another /var/lib/mysql/rehearsal")
	t.Log(g.expectOutput(t, primary, remedy+" --dry-run && "+remedy, true, "kept the old data", "current replica"))
	g.sh(t, old, `mariadbd --no-defaults --user=mysql --datadir=$(echo /var/lib/mysql.kept-*) --skip-networking \
  --socket=/tmp/kept.sock >/dev/null 2>&1 &`)
	g.says(t, time.Minute, old, "1,2,3", `mariadb -S /tmp/kept.sock -Ne "select group_concat(id order by id) from rehearsal.line; shutdown"`)
	g.awaitReplicas(t, 2)
	has("1,2,4,5", old)

	t.Log("after a total power failure, the replicas wait for the primary")
	replicas = g.others(primary)
	g.load(t, "location preferred db-clone role=Promoted 50: "+replicas[0]+"\n")
	g.cutPower(t, replicas...)
	sql(primary, "insert into line values (6)")
	g.cutPower(t, primary)
	g.restorePower(t, replicas...)
	g.cluster(t, replicaLimit, "two replicas", func(s *ops.Status) bool { return calm(s) && roles("db", 0, 2)(s) })
	g.during(t, 8*time.Second, "no replica is promoted", func() bool {
		s := g.look(t)
		// The first monitors may belong to a later transition.
		s.Cluster.Each(func(r *status.Resource) { r.Pending = strings.TrimPrefix(r.Pending, "Monitoring") })
		return roles("db", 0, 2)(s)
	})
	g.restorePower(t, primary)
	primary, replicas = g.awaitReplicas(t, 2)
	has("1,2,4,5,6", g.Nodes()...)

	t.Log("a primary that crashes is restarted in place, with the row that only it has")
	for _, n := range replicas {
		sql(n, "stop slave io_thread")
	}
	sql(primary, "insert into line values (7)")
	g.kill(t, primary, "mariadbd")
	g.says(t, replicaLimit, primary, "0", `mariadb -Ne 'select @@read_only'`)
	for _, n := range replicas { // the agent leaves a thread alone that an operator has stopped
		sql(n, "start slave io_thread")
	}
	has("1,2,4,5,6,7", g.Nodes()...)
}

// TestFuelReplicaLag delays a replica with a table lock.
func TestFuelReplicaLag(t *testing.T) {
	g := openReplicas(t, replicaSettings, "max_slave_lag=2")
	delay := func(primary, replica string) {
		g.sh(t, replica, `mariadb rehearsal -e 'lock table line read; select sleep(600)' >/dev/null 2>&1 &`)
		g.says(t, time.Minute, replica, "1", `mariadb -Ne "select count(*) from information_schema.processlist where state = 'User sleep'"`)
		g.run(t, primary, "mariadb", "rehearsal", "-e", "insert into line values (uuid_short() % 1000000000)")
	}
	primary, replicas := g.awaitReplicas(t, 2)
	delay(primary, replicas[0])
	g.awaitAttribute(t, replicas[0], "readable", "0")
	g.awaitAttribute(t, replicas[0], "master-db", "-INFINITY")
	g.kill(t, replicas[0], "mariadbd")
	g.awaitAttribute(t, replicas[0], "readable", "1")

	g.sh(t, primary, `cibadmin --modify --allow-create -X '<instance_attributes id="db-instance_attributes">
		<nvpair id="evict" name="evict_outdated_slaves" value="true"/>
		<nvpair id="more" name="additional_parameters" value="--max-connections=77"/></instance_attributes>'`)
	for _, n := range g.Nodes() {
		g.says(t, replicaLimit, n, "77", `mariadb -Ne 'select @@max_connections'`)
	}
	primary, replicas = g.awaitReplicas(t, 2)
	delay(primary, replicas[1])
	g.awaitFailure(t, replicas[1], "exceeds max_slave_lag")
}
