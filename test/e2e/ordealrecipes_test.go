//go:build e2e

package e2e

import (
	"strings"
	"testing"

	"mainstay/internal/check/chaos"
	"mainstay/ops"
)

// ordealRecipe sets up and repairs a workload. Its commands run in a node's shell.
type ordealRecipe struct {
	site
	dialect
	address, process string
	port             int

	deploy  string // on one node: create the resources, instead of site
	create  string // on the first primary: create the client's table
	follows string // on a replica: succeeds if it could take over
	rebuild string // on a stopped replica: copy the primary's data
	revive  string // on the last primary, if no other was promoted: let it start again
}

func findOrdealRecipe(t *testing.T, setup chaos.Setup) ordealRecipe {
	switch name := setup.Workload.Name; name {
	case "paf", "paf-async", "pgsql":
		return newPostgresRecipe(name)
	case "mariadb":
		return newMariaDBRecipe(t)
	case "mariadb-deployed":
		return newDeployedMariaDBRecipe()
	case "galera":
		return newGaleraRecipe()
	case "redis", "shared":
		return newRedisRecipe(name)
	}
	t.Fatalf("no recipe for %s", setup)
	return ordealRecipe{}
}

func newPostgresRecipe(name string) ordealRecipe {
	const (
		sql      = "runuser -u postgres -- " + pafBin + "/psql -h /tmp,/run/postgresql -qXAtc "
		unlock   = "rm -f /var/lib/postgresql/tmp/PGSQL.lock"
		settings = "/etc/postgresql/15/main/conf.d/replication.conf"
	)
	r := ordealRecipe{site: paf, address: pafAddress, process: "postgres", port: 5432,
		dialect: newSQLDialect(pafBin+"/psql", "-qXAt", "-v", "ON_ERROR_STOP=1",
			"user=postgres sslmode=disable host="+pafAddress),
		create:  sql + "'create table line (id int primary key)'",
		follows: sql + "'select status from pg_stat_wal_receiver' | grep -q streaming",
		rebuild: "d=" + pafData + "; rm -rf $d.new; ! pgrep -x postgres && runuser -u postgres -- sh -c " +
			`"` + pafBin + "/pg_basebackup -h " + pafAddress + ` -D $d.new -c fast -N && touch $d.new/standby.signal"` +
			" && rm -rf $d && mv $d.new $d && " + unlock,
		revive: "runuser -u postgres -- " + pafBin + "/postgres --single -D /etc/postgresql/15/main </dev/null; " +
			"mainstay resource refresh $db",
	}
	if name == "pgsql" {
		r.site, r.revive = postgres, unlock
		r.follows += " && crm_attribute -N $(hostname) -n pg-data-status -Gq | grep -q STREAMING" +
			" && cibadmin -Q -o nodes | grep -q 'STREAMING|SYNC'"
	} else {
		r.follows += " && test $(crm_attribute -N $(hostname) -n master-pg -Gq) -gt 1"
	}
	prepare := r.prepare
	r.prepare = func(t *testing.T, g *rig, node string) {
		prepare(t, g, node)
		g.sh(t, node, "echo wal_sender_timeout=15s >>"+settings)
		if name == "paf-async" {
			g.sh(t, node, "sed -i /synchronous_standby_names/d "+settings)
		}
	}
	return r
}

func newMySQLRecipe(s site) ordealRecipe {
	const address = "10.107.2.242"
	return ordealRecipe{site: s, address: address, process: "mariadbd", port: 3306,
		dialect: newSQLDialect("mariadb", "--no-defaults", "-Nn", "--skip-reconnect", "-h", address,
			"-urehearsal", "-prehearsal", "rehearsal")}
}

func newMariaDBRecipe(t *testing.T) ordealRecipe {
	resources, _, _ := strings.Cut(source(t, "examples/mariadb-replication.crm"), "primitive power")
	r := newMySQLRecipe(site{prepare: prepareMariaDB, crm: resources})
	r.follows = `test $(mariadb -e 'show slave status\G' | grep -c '_Running: Yes') = 2`
	r.rebuild = `set -e; install -d -o mysql /run/mysqld
mariadb-dump -h ` + r.address + ` -urepl -psecret --single-transaction --gtid --master-data -B rehearsal >/tmp/dump
mariadbd --user=mysql --skip-networking --skip-slave-start >/dev/null 2>&1 &
until mariadb -e 'reset master' 2>/dev/null; do sleep 1; done
mariadb --init-command='set sql_log_bin = 0' </tmp/dump || true; mariadb-admin shutdown; wait`
	return r
}

// newDeployedMariaDBRecipe has no repairs, because this database must recover by itself.
func newDeployedMariaDBRecipe() ordealRecipe {
	r := newMySQLRecipe(site{prepare: func(*testing.T, *rig, string) {}})
	r.deploy, r.create = deployMaria, `mariadb -e "`+mariaTables+`"`
	r.follows = `test $(mariadb -e 'show slave status\G' | grep -c '_Running: Yes') = 2 &&
test $(crm_attribute -N $(hostname) -n master-db -l reboot -Gq) = 100`
	return r
}

func newGaleraRecipe() ordealRecipe {
	r := newMySQLRecipe(galera)
	// All nodes suit the address equally. Without stickiness, a plan may move it, as in Pacemaker.
	r.crm += `primitive db-ip ocf:heartbeat:IPaddr2 params ip=` + r.address + ` cidr_netmask=24 op monitor interval=10 \
  meta resource-stickiness=100
colocation db-ip-with-server inf: db-ip db-clone:Promoted
`
	r.create = `mariadb -e "create database rehearsal; create table rehearsal.line (id int primary key);
grant all on rehearsal.* to rehearsal@'%' identified by 'rehearsal'"`
	r.follows = `mariadb -Ne "show status like 'wsrep_local_state_comment'" | grep -q Synced`
	return r
}

const sharedUnit = `[Service]
Type=notify
ExecStart=/usr/bin/redis-server --dir /srv/data --appendonly yes --appendfsync always --protected-mode no \
  --supervised systemd
`

const sharedGroup = `
primitive kv-data ocf:heartbeat:Filesystem params device=/srv/san/data directory=/srv/data fstype=none options=bind \
  force_unmount=safe op monitor interval=20
primitive kv systemd:kv op monitor interval=5
primitive kv-ip ocf:heartbeat:IPaddr2 params ip=10.107.2.241 cidr_netmask=24 nic=br-mgmt op monitor interval=5
group store kv-data kv kv-ip meta resource-stickiness=100
`

func newRedisRecipe(name string) ordealRecipe {
	const address = "10.107.2.241"
	r := ordealRecipe{site: redis, address: address, process: "redis-server", port: 6379,
		dialect: dialect{[]string{"redis-cli", "-h", address}, "sadd line %d\n", "smembers line\n"},
		follows: "redis-cli info replication | grep -q master_link_status:up"}
	if name == "shared" {
		r.site = site{crm: sharedGroup, prepare: func(t *testing.T, g *rig, node string) {
			g.put(t, node, "/etc/systemd/system/kv.service", sharedUnit)
			g.sh(t, node, "mkdir -p /srv/san/data /srv/data")
		}}
	}
	return r
}

// workerAgent has habits of real agents: it needs a secret, starts a process that leads its own
// group, calls the cluster in each monitor, and can be verbose when it stops.
const workerAgent = `#!/bin/bash -e
case $1 in
meta-data) echo '<resource-agent name="worker"><version>1.0</version><parameters><parameter name="passwd">
	<content type="string"/></parameter></parameters><actions/></resource-agent>' ;;
start)
	[[ $OCF_RESKEY_passwd = secret* ]]
	set -m; /usr/local/bin/ordeal-worker infinity &>/dev/null & echo $! >/run/worker ;;
stop) [ ! -e /run/verbose ] || head -c 8M /dev/zero; kill "$(cat /run/worker)" || true; rm -f /run/worker ;;
monitor)
	kill -0 "$(cat /run/worker)" || exit 7
	crm_attribute -l reboot -n worker -v up || true ;;
esac
`

// stackResources run beside every workload.
const stackResources = `
primitive base ocf:playground:faulty op monitor interval=4 timeout=15 op start timeout=15 op stop timeout=15
primitive app systemd:app op monitor interval=5
primitive worker ocf:test:worker params passwd=secret op monitor interval=5 timeout=20
group stack base app worker meta resource-stickiness=100
primitive solo ocf:playground:faulty params note=first meta resource-stickiness=100 migration-threshold=2 \
  op monitor interval=5 timeout=15 op start timeout=15 op stop timeout=15
op_defaults timeout=60
`

// remoteResources put the stack on the remote node, and keep the database off it.
const remoteResources = `
primitive node4 ocf:pacemaker:remote params server=10.107.2.14 op monitor interval=10 timeout=30 op start timeout=20
location stack-remote stack 1000: node4
location service-on-members $service resource-discovery=never -inf: node4
`

// prepareStack gives the processes of app and worker names that the observer can find.
func prepareStack(t *testing.T, g *rig, node string) {
	g.put(t, node, "/usr/lib/ocf/resource.d/test/worker", workerAgent)
	g.put(t, node, "/etc/systemd/system/app.service",
		strings.Replace(reloadingUnit, "/bin/sleep", "/usr/local/bin/ordeal-app", 1))
	g.put(t, node, "/etc/systemd/system/spare.service", "[Service]\nExecStart=/bin/sleep infinity\n")
	g.sh(t, node, "chmod +x /usr/lib/ocf/resource.d/test/worker && cd /usr/local/bin && "+
		"ln -s /bin/sleep ordeal-app && ln -s /bin/sleep ordeal-worker")
}

func (g *ordeal) startWorkload(t *testing.T) {
	for _, n := range g.listMembers() {
		g.recipe.prepare(t, g.rig, n)
	}
	if g.recipe.deploy != "" {
		g.load(t, switchboard)
		g.sh(t, "node1", "%s", g.recipe.deploy)
	}
	text := switchboard + stackResources + g.recipe.crm
	if *ordealPackage == "" { // as "mainstay init" sets them; release 0.1.0 lacks these options
		text += "\nrsc_defaults move-after-failures=3 retry-start-after=60s\n"
	}
	if g.setup.Cluster.Remotes > 0 {
		text += remoteResources
	}
	g.load(t, strings.NewReplacer("node1 node2 node3", strings.Join(g.listMembers(), " "),
		"$service", g.setup.Workload.Service).Replace(text))
	g.sh(t, "node1", "cibsecret stash worker passwd")
	if g.setup.Cluster.Remotes > 0 && *ordealPackage != "" { // release 0.1.0 sends secrets only to members
		g.sh(t, "node1", "tar -cf /srv/san/secrets /var/lib/pacemaker/lrm/secrets")
		g.sh(t, "node4", "tar -xf /srv/san/secrets")
	}
	if g.setup.Cluster.Remotes > 0 {
		g.sh(t, "node1", "mainstay wait; mainstay resource cleanup")
		g.cluster(t, recoveryLimit, "the stack to run remotely", func(s *ops.Status) bool {
			return place(s, "worker") == "node4"
		})
	}
	g.observer = startOrdealObserver(t, g)
	require := func(err error) {
		if err != nil {
			t.Fatalf("start the workload: %v\n%s", err, g.describe())
		}
	}
	require(g.await(recoveryLimit, g.checkRunning))
	require(g.runShell(g.at(t, g.setup.Workload.Address), g.recipe.create))
	g.client = startOrdealClient(t, g.rig, g.recipe.dialect)
	require(g.await(recoveryLimit, g.checkHealthy))
}
