//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// lifecycleResources are PostgreSQL on the members and a service on the remote node "far", which is
// node4. PostgreSQL depends on a ping clone, and a systemd unit runs everywhere. The remote node "spare" is disabled. The
// operation timeouts and monitor intervals are arguments, because emulated processors are slow.
const lifecycleResources = `
primitive pg ocf:heartbeat:pgsqlms params pghost=/tmp bindir=/usr/lib/postgresql/%[1]s/bin pgdata=/etc/postgresql/%[1]s/main datadir=/var/lib/postgresql/%[1]s/main \
  op monitor interval=%[3]d role=Promoted op monitor interval=%[4]d role=Unpromoted
clone pg-clone pg meta promotable=true notify=true clone-max=3
primitive pg-ip ocf:heartbeat:IPaddr2 params ip=` + pafAddress + ` cidr_netmask=24 nic=br-mgmt op monitor interval=%[5]d
primitive with-ip ocf:pacemaker:Dummy
group pg-front pg-ip with-ip
colocation pg-front-with-primary inf: pg-front pg-clone:Promoted
order pg-front-after-promote Mandatory: pg-clone:promote pg-front:start symmetrical=false
order pg-front-until-demote Mandatory: pg-clone:demote pg-front:stop symmetrical=false
primitive far ocf:pacemaker:remote params server=10.107.2.14 reconnect_interval=10 op monitor interval=%[5]d
primitive spare ocf:pacemaker:remote params server=10.107.2.99 meta target-role=Stopped
primitive app ocf:heartbeat:anything params binfile=/usr/bin/sleep cmdline_options=31536004 op monitor interval=%[5]d
location app-on-far app resource-discovery=exclusive inf: far
primitive served systemd:served op monitor interval=%[5]d
clone served-clone served
primitive ping ocf:pacemaker:ping params host_list=127.0.0.1 dampen=1s attempts=1 op monitor interval=%[5]d
clone ping-clone ping
location on-members { pg-clone pg-front ping-clone } resource-discovery=never rule -inf: #kind eq remote
location connected pg-clone rule -inf: not_defined pingd or pingd lte 0
property %[6]s
rsc_defaults resource-stickiness=10
op_defaults timeout=%[2]d
`

// listStarts prints something that changes whenever a resource on a node is restarted or demoted.
var listStarts = psql("select pg_postmaster_start_time(), pg_is_in_recovery()") + ` 2>/dev/null
pgrep -f '[s]leep 31536004'; systemctl show -P MainPID served; stat -c '%n %y' /run/Dummy-*.state 2>/dev/null; stat -c '%n %w %i' /run/ping-* 2>/dev/null; true`

// lifecycle is a cluster that goes from the installation of the package to the removal of Pacemaker.
type lifecycle struct {
	options  playground.Options
	version  string        // of PostgreSQL
	pace     int           // seconds between monitors
	limit    time.Duration // of one command
	rowPause time.Duration // of the client
	// prepareSBD configures sbd on a node, for the fence device and the cluster properties.
	prepareSBD         func(g legacyCluster, node string)
	device, properties string

	legacyCluster
	client *pgClient
}

func TestMigrateLifecycle(t *testing.T) {
	t.Parallel()
	withSBDDisk(t, "", "15").run(t)
}

func TestMigrateLifecycleDebian13(t *testing.T) {
	t.Parallel()
	if *debian13 == "" {
		t.Fatal("this test needs -root, a Debian 13 root file system")
	}
	withSBDDisk(t, *debian13, "17").run(t)
}

func withSBDDisk(t *testing.T, root, version string) *lifecycle {
	disk := loopDisk(t, 4<<20)
	return &lifecycle{options: playground.Options{Root: root, Token: 10 * time.Second}, version: version, pace: 5, limit: migrationLimit,
		rowPause: 20 * time.Millisecond,
		device:   "primitive disk stonith:external/sbd params pcmk_host_list=\"node1 node2 node3 far\"", properties: "stonith-timeout=120",
		prepareSBD: func(g legacyCluster, node string) {
			g.put(t, node, "/etc/default/sbd", "SBD_DEVICE=/srv/san/sbd\nSBD_WATCHDOG_DEV=/dev/null\nSBD_SYNC_RESOURCE_STARTUP=yes\nSBD_MOVE_TO_ROOT_CGROUP=no\n"+sbdNodeName(node))
			for _, unit := range []string{"sbd", "sbd_remote"} {
				g.put(t, node, "/etc/systemd/system/"+unit+".service.d/harmless.conf", harmlessSBD)
			}
			g.sh(t, node, "[ -e /srv/san/sbd ] || { mknod /srv/san/sbd b 7 %s; mainstay sbd -d /srv/san/sbd -1 15 create; }", strings.TrimPrefix(disk, "/dev/loop"))
		}}
}

// sbdNodeName is the setting that tells sbd the remote node's name, which differs from its host name.
func sbdNodeName(node string) string {
	if node != "node4" {
		return ""
	}
	return "SBD_OPTS=\"-n far\"\n"
}

func (l *lifecycle) run(t *testing.T) {
	l.install(t)
	l.migrateWithRollback(t)
	l.finishAndFailOver(t)
}

func (l *lifecycle) install(t *testing.T) {
	l.open(t)
	l.withoutRestart(t, "the installation", func() {
		before := l.collect(t, listInstallation)
		l.onAll(t, "dpkg --force-unsafe-io -i /srv/san/mainstay_*.deb >/dev/null")
		l.checkUnchanged(t, listInstallation, before)
	})
}

func (l *lifecycle) migrateWithRollback(t *testing.T) {
	l.rebootUnderPacemaker(t)
	installation := l.collect(t, listInstallation)
	l.sh(t, "node1", "crm_attribute -N far -l reboot -n until-reboot -v kept")

	l.withoutRestart(t, "the migration", func() { l.expect(t, "node1", 0, "mainstay migrate run --yes") })
	l.checkManager(t, "mainstay")
	l.withoutRestart(t, "the rollback", func() { l.expect(t, "node2", 0, "mainstay migrate rollback --yes") })
	l.checkManager(t, "corosync pacemaker-based")
	l.checkUnchanged(t, listInstallation, installation)
	l.expect(t, "node4", 0, "pgrep pacemaker-remot && ! pgrep -x mainstay && test ! -e /etc/mainstay/authkey")
	l.withoutRestart(t, "the second migration", func() { l.expect(t, "node3", 0, "mainstay migrate run --yes") })
	l.expect(t, "node4", 0, "crm_attribute -l reboot -n until-reboot -Gq | grep -x kept")
}

func (l *lifecycle) finishAndFailOver(t *testing.T) {
	l.withoutRestart(t, "the purge", func() {
		l.expect(t, "node1", 0, "mainstay migrate finish --yes")
		l.onAll(t, `apt-get -qq -o Dpkg::Options::=--force-unsafe-io --no-download purge --autoremove pacemaker pacemaker-remote corosync sbd pcs crmsh >/tmp/apt.log 2>&1 || { cat /tmp/apt.log; exit 1; }
test ! -e /usr/sbin/pacemakerd -a ! -e /usr/sbin/pacemaker-remoted -a ! -e /usr/sbin/corosync`)
	})
	l.reboot(t, l.Nodes()...)
	l.checkManager(t, "mainstay")

	lost := l.findPrimary(t, "node1")
	l.cutPower(t, lost)
	survivor := l.others(lost)[0]
	l.await(t, survivor, "crm_resource -W -r with-ip | grep 'running on' | grep -v "+lost)
	l.client.verify(t, l.rig, l.findPrimary(t, survivor), "the power cut")
	l.expect(t, survivor, 0, "stonith_admin -H '*' | grep -c successful | grep -x 1")

	l.cutPower(t, "node4")
	l.await(t, survivor, "stonith_admin -H far | grep successful")
	l.restorePower(t, "node4")
	l.await(t, "node4", "pgrep -f '[s]leep 31536004'")
}

// open starts the cluster under Pacemaker, and a client that writes until the end of the test.
func (l *lifecycle) open(t *testing.T) {
	l.options.Nodes = 4
	l.legacyCluster = openLegacyClusterWith(t, l.options, l.limit, func(g legacyCluster, node string) {
		if node == "node1" {
			if out, err := exec.Command("../../packaging/deb/build", filepath.Join(g.Dir(), "bin", "mainstay"), "v99.0", filepath.Join(g.Dir(), "san")).CombinedOutput(); err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
		}
		l.prepareSBD(g, node)
		g.put(t, node, "/etc/systemd/system/served.service", "[Service]\nExecStart=/usr/bin/sleep infinity\n")
		g.put(t, node, "/etc/systemd/system/hold-boot.service", holdBootUnit)
		g.sh(t, node, "systemctl -q --no-reload enable hold-boot")
		// The marks are those that "apt-get install pacemaker" leaves. Reading the package lists is slow.
		g.expect(t, node, 0, `set -e; rm /usr/sbin/mainstay; install -D -m 640 -g haclient /srv/san/key /etc/pacemaker/authkey
apt-mark -o Dir::State::Lists=/nonexistent auto pacemaker-resource-agents pacemaker-cli-utils resource-agents >/dev/null`)
		if node != "node4" {
			preparePAF(t, g.rig, node, l.version)
			g.sh(t, node, "systemctl -q enable sbd")
			return
		}
		// Only the node's name is known to ssh, and not the address to which the cluster connects.
		g.expect(t, node, 0, `set -e; export DEBIAN_FRONTEND=noninteractive; systemctl -q enable sbd_remote
dpkg --force-depends --force-unsafe-io -r pacemaker booth-pacemaker >/dev/null 2>&1; dpkg --force-unsafe-io -i /var/cache/mainstay-tests/pacemaker-remote.deb >/dev/null
systemctl start pacemaker_remote`)
	})
	for _, n := range l.members() {
		l.put(t, n, "/root/.ssh/config", "Host far\nHostName node4\n")
	}
	// Pacemaker fences a remote node that it has never seen, even a disabled one.
	l.expect(t, "node1", 0, `cibadmin --create --scope status --xml-text '<node_state id="spare" uname="spare" remote_node="true" in_ccm="false"/>'`)
	l.configure(t, fmt.Sprintf(lifecycleResources, l.version, int(l.limit.Seconds()/2), l.pace, l.pace+1, 2*l.pace, l.properties)+l.device+"\n")
	l.awaitHealthy(t)
	l.sh(t, "node1", "%s", psql("create table orders (n int primary key)"))
	l.client = startPacedPGClient(t, l.rig, l.rowPause)
}

// onAll runs a shell command on all nodes at the same time.
func (l *lifecycle) onAll(t *testing.T, command string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(l.ctx, l.limit)
	defer cancel()
	errs := make(chan error)
	for _, n := range l.Nodes() {
		go func() {
			out, err := l.Exec(ctx, n, "/bin/sh", "-ec", "export DEBIAN_FRONTEND=noninteractive; "+command)
			if err != nil {
				err = fmt.Errorf("%w\n%s", err, out)
			}
			errs <- err
		}()
	}
	for range l.Nodes() {
		if err := <-errs; err != nil {
			t.Error(err)
		}
	}
	if t.Failed() {
		t.FailNow()
	}
}

func (l *lifecycle) findPrimary(t *testing.T, node string) string {
	t.Helper()
	l.await(t, node, "crm_resource -W -r with-ip | grep 'running on'")
	return l.sh(t, node, "crm_resource -W -r with-ip | sed 's/.*running on: *//'")
}

// awaitHealthy waits until everything runs, and requires that nothing has failed or been fenced.
func (l *lifecycle) awaitHealthy(t *testing.T) (primary string) {
	t.Helper()
	l.await(t, "node1", "crm_resource -W -r app | grep 'running on: far' && crm_resource --wait")
	primary = l.findPrimary(t, "node1")
	l.awaitStandbys(t, primary)
	l.expect(t, "node1", 0, "crm_resource --wait && ! crm_mon --output-as=xml --include=fencing | grep -E '<(failure|fence_event) '")
	l.onAll(t, "systemctl is-active served")
	l.onAll(t, "kill -0 $(cat /run/sbd.pid) || grep -q ^active /sys/class/watchdog/watchdog0/state")
	return primary
}

// withoutRestart runs a step that must disturb no resource.
func (l *lifecycle) withoutRestart(t *testing.T, name string, step func()) {
	t.Helper()
	before := l.collect(t, listStarts)
	step()
	l.client.verify(t, l.rig, l.awaitHealthy(t), name)
	l.checkMaintenance(t, "unset")
	l.checkUnchanged(t, listStarts, before)
}

// holdBootUnit stands in for the time that a server spends in its firmware.
const holdBootUnit = `[Unit]
DefaultDependencies=no
Before=sysinit.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh -c 'while [ -e /srv/san/hold-boot -a ! -e /run/before-reboot ]; do sleep 0.2; done'
[Install]
WantedBy=sysinit.target
`

const requestReboot = "touch /run/before-reboot; systemd-run -q --on-active=0.1 --timer-property=AccuracySec=0.1 systemctl reboot"

// rebootUnderPacemaker reboots each node. The remote node's connection is disabled meanwhile:
// Pacemaker 2.1.5 otherwise records it as lost, and 3.0.0 does not reconnect by itself.
func (l *lifecycle) rebootUnderPacemaker(t *testing.T) {
	t.Helper()
	l.reboot(t, l.members()...)
	l.expect(t, "node1", 0, "crm_resource -r far --meta -p target-role -v Stopped && crm_resource --wait")
	l.sh(t, "node4", requestReboot)
	l.awaitBoot(t, "node4", "test ! -e /run/before-reboot && ss -Htln | grep :3121")
	l.expect(t, "node1", 0, "crm_resource -r far --meta -d target-role")
	l.awaitHealthy(t)
}

// reboot reboots one node at a time. A node stays down until another one is the primary: a former
// primary that returns sooner still has the best score, and pgsqlms then fails its promotion.
func (l *lifecycle) reboot(t *testing.T, nodes ...string) {
	t.Helper()
	for _, n := range nodes {
		l.sh(t, n, "touch /srv/san/hold-boot; "+requestReboot)
		survivor := l.others(n)[0]
		l.await(t, survivor, "crm_resource -W -r with-ip | grep 'running on' | grep -v "+n)
		l.sh(t, survivor, "rm /srv/san/hold-boot")
		l.awaitBoot(t, n, "test ! -e /run/before-reboot && crm_mon -1")
		l.client.verify(t, l.rig, l.awaitHealthy(t), "the reboot of "+n)
	}
}
