//go:build e2e

package e2e

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

var debian13 = flag.String("root", "", "a Debian 13 root file system, for the tests that need one")

// migrationLimit bounds one command or one wait of the migration tests.
const migrationLimit = 5 * time.Minute

// maskSysrq keeps the distribution's daemons from resetting the host instead of their node.
const maskSysrq = `[Unit]
DefaultDependencies=no
Before=sysinit.target
ConditionVirtualization=container
[Service]
Type=oneshot
ExecStart=/bin/sh -c 'for f in /proc/sysrq-trigger /proc/sys/kernel/sysrq; do [ ! -e $$f ] || mount --bind /dev/null $$f; done'
[Install]
WantedBy=sysinit.target
`

const legacyCorosync = `totem {
	version: 2
	cluster_name: legacy
	token: %d
	crypto_cipher: aes256
	crypto_hash: sha256
}
nodelist {
%s}
quorum {
	provider: corosync_votequorum
}
system {
	allow_knet_handle_fallback: yes
	move_to_root_cgroup: no
	sched_rr: no
}
`

// legacyCluster is a cluster of the distribution's Corosync and Pacemaker under systemd, whose
// nodes reach each other with ssh. The first three nodes are its members.
type legacyCluster struct {
	*rig
	limit time.Duration // of one command or one wait
}

func (g legacyCluster) members() []string { return g.Nodes()[:3] }

func openLegacyCluster(t *testing.T, root string, prepare func(g legacyCluster, node string)) legacyCluster {
	t.Helper()
	return openLegacyClusterWith(t, playground.Options{Root: root, Token: 5 * time.Second}, migrationLimit, prepare)
}

func openLegacyClusterWith(t *testing.T, o playground.Options, limit time.Duration, prepare func(g legacyCluster, node string)) legacyCluster {
	t.Helper()
	o.Plain, o.Systemd, o.Engine, o.Payload = true, true, "corosync", []string{"/bin/sleep", "infinity"}
	g := legacyCluster{&rig{Room: openIn(t, *dir+"-"+strings.ToLower(t.Name()), o), ctx: context.Background()}, limit}
	if o.Machines {
		g.patience = limit
	}
	// These reports go to the directory that keepLogs copies. In the test's log they would bury the failure.
	t.Cleanup(func() {
		for _, n := range g.Nodes() {
			if !t.Failed() {
				return
			}
			if _, err := g.Exec(g.ctx, n, "sh", "-c", "mkdir -p /var/log/mainstay; cd /var/log/mainstay; timeout 60 crm_mon -1rA >status.txt 2>&1; journalctl -o short-precise >journal.txt"); err != nil {
				t.Log(err)
			}
		}
	})
	list := ""
	for i, n := range g.members() {
		list += fmt.Sprintf("\tnode {\n\t\tname: %s\n\t\tnodeid: %d\n\t\tring0_addr: %s\n\t}\n", n, i+1, playground.Networks()[0].Address(i+1))
	}
	for _, n := range g.Nodes() {
		g.awaitBoot(t, n, "true")
		g.put(t, n, "/etc/corosync/corosync.conf", fmt.Sprintf(legacyCorosync, o.Token.Milliseconds(), list))
		g.put(t, n, "/etc/systemd/system/mask-sysrq.service", maskSysrq)
		g.sh(t, n, `set -e; rm -f /usr/sbin/policy-rc.d /var/lib/man-db/auto-update /var/lib/pacemaker/cib/*
[ -e /srv/san/key ] || ssh-keygen -q -t ed25519 -N '' -f /srv/san/key
rm -rf /root/.ssh /etc/ssh/ssh_host_*; install -d -m 700 /root/.ssh
install -m 600 /srv/san/key /etc/ssh/ssh_host_ed25519_key; install -m 600 /srv/san/key /root/.ssh/id_ed25519
cp /srv/san/key.pub /root/.ssh/authorized_keys; echo "node? $(cat /srv/san/key.pub)" >/root/.ssh/known_hosts
printf 'HostKey /etc/ssh/ssh_host_ed25519_key\nUsePAM no\nSubsystem sftp internal-sftp\n' >/etc/ssh/sshd_config; usermod -p '*' root
systemctl -q enable --now ssh mask-sysrq`)
		prepare(g, n)
		schema := g.sh(t, n, "ls /usr/share/pacemaker | grep -o '^pacemaker-[0-9]*\\.[0-9]*' | sort -V | tail -n 1")
		// The default dc-deadtime delays the first election by 20 s, and the nodes share the host's load.
		g.put(t, n, "/var/lib/pacemaker/cib/cib.xml", `<cib epoch="1" admin_epoch="0" num_updates="0" validate-with="`+schema+`"><configuration><crm_config>
<cluster_property_set id="cib-bootstrap-options"><nvpair id="deadtime" name="dc-deadtime" value="3s"/>
<nvpair id="load" name="load-threshold" value="10000%"/></cluster_property_set>
</crm_config><nodes/><resources/><constraints/></configuration><status/></cib>`)
		g.sh(t, n, "chown hacluster: /var/lib/pacemaker/cib/cib.xml")
	}
	for _, n := range g.members() {
		g.sh(t, n, "systemctl -q enable corosync pacemaker && systemctl start --no-block pacemaker")
	}
	g.await(t, "node1", `[ "$(cibadmin -Q -o status | grep -c 'join="member"')" = 3 ]`)
	return g
}

// configure loads crm text with the distribution's crmsh.
func (g legacyCluster) configure(t *testing.T, text string) {
	t.Helper()
	g.put(t, "node1", "/root/cluster.crm", text)
	g.expect(t, "node1", 0, "crm --force configure load update /root/cluster.crm && crm_resource --wait")
}

// expect runs a shell command that must exit with a code, and returns all its output.
func (g legacyCluster) expect(t *testing.T, node string, code int, command string) string {
	t.Helper()
	ctx, cancel := context.WithTimeout(g.ctx, g.limit)
	defer cancel()
	out, err := g.Exec(ctx, node, "/bin/sh", "-c", "exec 2>&1; "+command)
	t.Logf("%s# %s\n%s", node, command, out)
	var exit *exec.ExitError
	if !(err == nil && code == 0 || errors.As(err, &exit) && exit.ExitCode() == code) {
		t.Fatalf("%v; want exit code %d", err, code)
	}
	return string(out)
}

// await waits until a shell command succeeds. Pacemaker's tools are too costly to poll at the usual rate.
func (g legacyCluster) await(t *testing.T, node, command string) {
	t.Helper()
	g.expect(t, node, 0, "until { "+command+"; } >/dev/null 2>&1; do sleep 0.5; done")
}

// awaitBoot waits until a node has booted and a shell command succeeds there. Each attempt enters the
// node again, because a command that has entered it too early never sees its systemd.
func (g legacyCluster) awaitBoot(t *testing.T, node, command string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(g.ctx, g.limit)
	defer cancel()
	tick := time.NewTicker(g.limit / 600)
	defer tick.Stop()
	for ; ; <-tick.C {
		_, err := g.Exec(ctx, node, "/bin/sh", "-c", "systemctl is-active multi-user.target && "+command)
		if err == nil {
			return
		}
		if ctx.Err() != nil {
			t.Fatalf("%s has not booted: %v", node, err)
		}
	}
}

// collect runs a shell command on every node.
func (g legacyCluster) collect(t *testing.T, command string) string {
	t.Helper()
	out := ""
	for _, n := range g.Nodes() {
		out += n + ": " + g.sh(t, n, "%s", command) + "\n"
	}
	return out
}

// checkUnchanged fails if the output of a command differs from an earlier result of collect.
func (g legacyCluster) checkUnchanged(t *testing.T, command, before string) {
	t.Helper()
	if after := g.collect(t, command); after != before {
		t.Fatalf("%s\nbefore:\n%s\nafter:\n%s", command, before, after)
	}
}

// checkManager fails unless exactly the given daemons run on every member.
func (g legacyCluster) checkManager(t *testing.T, daemons string) {
	t.Helper()
	for _, n := range g.members() {
		if got := g.sh(t, n, `systemctl is-active -q pacemaker && ps -eo comm= | grep -xE 'corosync|pacemaker-based|mainstay' | sort -u | xargs`); got != daemons {
			t.Fatalf("%s runs %q, want %q", n, got, daemons)
		}
	}
}

// checkMaintenance fails unless maintenance-mode has a value, which may be "unset".
func (g legacyCluster) checkMaintenance(t *testing.T, want string) {
	t.Helper()
	if got := g.sh(t, "node1", "crm_attribute -n maintenance-mode -Gq -d unset"); got != want {
		t.Fatalf("maintenance-mode is %s, want %s", got, want)
	}
}

// listInstallation prints what a rollback must restore exactly.
const listInstallation = `find /etc/systemd/system /usr/local/lib/systemd /usr/sbin/policy-rc.d* ! -type d ! -path /etc/systemd/system/mainstay.service -printf '%p %l\n' 2>/dev/null | sort
readlink -f /usr/sbin/crm_mon /usr/sbin/cibadmin /usr/sbin/corosync-cfgtool; systemctl is-enabled pacemaker corosync sbd; cat /etc/corosync/corosync.conf`

func TestMigratePAF(t *testing.T) {
	t.Parallel()
	migratePAF(t, "", "15")
}

func TestMigratePAFDebian13(t *testing.T) {
	t.Parallel()
	if *debian13 == "" {
		t.Fatal("this test needs -root, a Debian 13 root file system")
	}
	migratePAF(t, *debian13, "17")
}

// migratePAF migrates PostgreSQL from Pacemaker, fails over, and rolls back, while a client writes.
func migratePAF(t *testing.T, root, version string) {
	g := openLegacyCluster(t, root, func(g legacyCluster, node string) {
		if node == "node1" {
			if out, err := exec.Command("../../packaging/deb/build", filepath.Join(g.Dir(), "bin", "mainstay"), "v99.0", filepath.Join(g.Dir(), "san")).CombinedOutput(); err != nil {
				t.Fatalf("%v\n%s", err, out)
			}
		}
		g.expect(t, node, 0, "DEBIAN_FRONTEND=noninteractive dpkg --force-unsafe-io -i /srv/san/mainstay_*.deb >/dev/null")
		preparePAF(t, g.rig, node, version)
	})
	// PostgreSQL runs only where a transient attribute says so. That keeps a crashed primary from
	// starting, and would stop all instances if the attributes were not carried over.
	g.collect(t, "crm_attribute -l reboot -n intact -v 1")
	g.configure(t, switchboard+strings.ReplaceAll(paf.crm, "/15/", "/"+version+"/")+"location pg-intact pg-clone rule -inf: not_defined intact\n")
	g.awaitStandbys(t, "node1")
	g.sh(t, "node1", "%s", psql("create table orders (n int primary key)"))
	client := startPGClient(t, g.rig)
	client.verify(t, g.rig, "node1", "the start")

	// A restart or a demotion replaces the server process.
	servers := psql("select pg_postmaster_start_time(), pg_is_in_recovery()")
	installation, before := g.collect(t, listInstallation), g.collect(t, servers)
	if out := g.expect(t, "node2", 1, "mainstay run --log -"); !strings.Contains(out, "this node is running Pacemaker") {
		t.Error("the daemon did not refuse to run beside Pacemaker")
	}
	if out := g.expect(t, "node2", 0, "ssh $(crmadmin --dc_lookup --quiet 2>&1) mainstay migrate check"); !strings.Contains(out, "the live CIB") {
		t.Error("the check did not use the live CIB")
	}
	g.expect(t, "node2", 0, "mainstay migrate run --yes")
	g.checkManager(t, "mainstay")
	g.checkMaintenance(t, "unset")
	pafHealthy(t, g.rig, "node1")
	daemon := g.collect(t, "systemctl show -P MainPID pacemaker")
	for _, script := range []string{"pacemaker.preinst upgrade 1 2", "pacemaker.postinst configure 1", "corosync.postinst configure 1"} {
		g.expect(t, "node1", 0, "DPKG_MAINTSCRIPT_PACKAGE="+script[:strings.Index(script, ".")]+" /var/lib/dpkg/info/"+script)
	}
	g.checkUnchanged(t, "systemctl show -P MainPID mainstay", daemon)
	client.verify(t, g.rig, "node1", "the migration")
	g.checkUnchanged(t, servers, before)
	if cuts := g.Cuts(); cuts != 0 {
		t.Fatalf("%d nodes were fenced during the migration", cuts)
	}

	primary := g.failOver(t, version)
	client.verify(t, g.rig, primary, "the failover")

	before, cuts := g.collect(t, servers), g.Cuts()
	g.expect(t, "node3", 0, "mainstay migrate rollback --yes")
	g.checkManager(t, "corosync pacemaker-based")
	g.checkMaintenance(t, "unset")
	g.checkUnchanged(t, listInstallation, installation)
	if out := g.expect(t, "node1", 0, "crm_resource --wait && crm_verify -L && crm_mon -1r && crm_attribute -n added -Gq"); !strings.Contains(out, "under-mainstay") || strings.Contains(out, "Failed") {
		t.Error("Pacemaker lacks the change that was made under Mainstay, or reports failures")
	}
	client.verify(t, g.rig, primary, "the rollback")
	g.checkUnchanged(t, servers, before)
	if g.Cuts() != cuts {
		t.Error("a node was fenced during the rollback")
	}
}

// awaitStandbys waits until both standbys stream from a primary and are eligible for promotion.
func (g legacyCluster) awaitStandbys(t *testing.T, primary string) {
	t.Helper()
	g.await(t, primary, psql("select count(*) from pg_stat_replication where state='streaming'")+" | grep -x 2")
	for _, n := range g.members() {
		g.await(t, primary, `test "$(crm_attribute -N `+n+` -n master-pg -Gq)" -gt 1`)
	}
}

// failOver cuts the power of node1, rebuilds it as a standby, and returns the new primary.
func (g legacyCluster) failOver(t *testing.T, version string) (primary string) {
	t.Helper()
	g.cutPower(t, "node1")
	g.eventually(t, migrationLimit, "another primary", func() bool {
		s, err := g.StatusOf(g.ctx, "node2")
		if err == nil {
			primary = place(s, "pg-ip")
		}
		return primary != "" && primary != "node1"
	})
	g.restorePower(t, "node1")
	g.cluster(t, migrationLimit, "node1 to rejoin", allOnline)
	g.checkManager(t, "mainstay")
	g.expect(t, "node1", 0, fmt.Sprintf(`data=/var/lib/postgresql/%[1]s/main; rm -rf $data && cd / &&
su postgres -c "/usr/lib/postgresql/%[1]s/bin/pg_basebackup -h %[2]s -D $data -c fast -X stream --no-sync && touch $data/standby.signal" &&
crm_attribute -N node1 -n master-pg -D && mainstay resource cleanup && crm_attribute -l reboot -n intact -v 1 && crm_attribute -n added -v under-mainstay`, version, pafAddress))
	pafHealthy(t, g.rig, primary)
	return primary
}
