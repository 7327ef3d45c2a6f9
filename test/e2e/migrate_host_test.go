//go:build e2e

package e2e

import (
	"strings"
	"testing"
)

// TestMigrateHost migrates a cluster whose Corosync derives the node IDs. The check must find the faults
// of a host, and a rollback must work if a fault appears after the check.
func TestMigrateHost(t *testing.T) {
	t.Parallel()
	g := openLegacyCluster(t, "", func(g legacyCluster, node string) {
		g.put(t, node, "/root/failing-ssh", failingSSH)
		g.sh(t, node, `chmod +x /root/failing-ssh
sed -i '/nodeid/d; /crypto_hash/d; s/crypto_cipher.*/transport: udpu/' /etc/corosync/corosync.conf`)
	})
	g.configure(t, "primitive app ocf:pacemaker:Dummy meta resource-stickiness=100\nproperty stonith-enabled=false\n")
	const state = "crm_node -i; stat -c '%n %y' /run/Dummy-* 2>/dev/null; true"
	before := g.collect(t, state)
	finish := func(command, daemons string) {
		t.Helper()
		g.expect(t, "node1", 0, "mainstay migrate "+command+" --yes")
		g.checkManager(t, daemons)
		g.checkMaintenance(t, "unset")
		g.checkUnchanged(t, state, before)
	}
	const interrupted = " MAINSTAY_SSH=/root/failing-ssh mainstay migrate run --yes"
	const readOnly = "mount --bind -o ro /usr/local/lib /usr/local/lib"
	const schema = "/usr/share/pacemaker/api/api-result.rng"

	g.sh(t, "node2", "cp /bin/true /usr/local/bin/crm_ticket; sed -i.good /crm_mon/d %s", schema)
	g.sh(t, "node3", readOnly)
	out := g.expect(t, "node1", 2, "mainstay migrate run --yes")
	for _, want := range []string{"blocker: node3: cannot install a unit", "/usr/local/bin/crm_ticket",
		"node2: a trial of the installed pcs"} {
		if !strings.Contains(out, want) || strings.Count(out, "a trial of") != 1 {
			t.Errorf("the check must report %q, and only node2's pcs", want)
		}
	}
	g.sh(t, "node2", "rm /usr/local/bin/crm_ticket; mv %[1]s.good %[1]s", schema)
	g.sh(t, "node3", "umount /usr/local/lib")

	// The switch fails halfway, and its cause remains during the rollback.
	g.expect(t, "node1", 1, "FAIL=stop"+interrupted)
	g.sh(t, "node3", readOnly)
	g.expect(t, "node1", 1, "mainstay migrate run --yes")
	finish("rollback", "corosync pacemaker-based")
	g.sh(t, "node3", "umount /usr/local/lib")

	// The daemon of node3 refuses its Corosync, and so never joins.
	g.expect(t, "node1", 1, "FAIL=start"+interrupted+" --keep-corosync")
	g.sh(t, "node3", `f=/etc/corosync/corosync.conf; sed -i.good 's/nodeid: ./nodeid: /' $f
systemctl start mainstay && mv $f.good $f`)
	g.expect(t, "node1", 1, "mainstay migrate run --yes --timeout 10s")
	finish("rollback", "corosync pacemaker-based")

	finish("run", "mainstay")
	g.expect(t, "node1", 1, "mainstay doctor --refresh | grep -E 'foreign-tools|pcs-failing|unit-not-loaded'")
	g.sh(t, "node2", "cp --remove-destination /bin/true /usr/sbin/crm_ticket")
	g.await(t, "node1", "mainstay doctor --refresh | grep foreign-tools:node2")
	g.sh(t, "node2", "mainstay migrate switch mainstay")
	g.await(t, "node1", "! mainstay doctor --refresh | grep foreign-tools")
}
