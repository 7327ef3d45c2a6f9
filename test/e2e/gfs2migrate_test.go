//go:build e2e && machines

package e2e

import (
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
)

// listLockUsers prints what an unmount or a restart of the lock managers would change.
const listLockUsers = "pgrep -x 'dlm_controld|lvmlockd'; grep ' gfs2 ' /proc/self/mountinfo; dmesg | grep -c 'Joined cluster'"

// openGFS2OnPacemaker runs the manual's example on Corosync and Pacemaker.
func openGFS2OnPacemaker(t *testing.T) (*gfs2Cluster, legacyCluster) {
	t.Helper()
	legacy := openLegacyClusterWith(t, playground.Options{Machines: true, Token: *gfs2Token}, emulated, func(legacyCluster, string) {})
	g := &gfs2Cluster{rig: legacy.rig}
	g.configureDLM(t, promptDLM)
	legacy.configure(t, gfs2Fencing+gfs2Example(t, "primitive dlm"))
	g.does(t, "node1", strings.Replace(gfs2Example(t, "vgcreate"), "playground:", "legacy:", 1))
	legacy.configure(t, gfs2Example(t, "primitive volume"))
	g.startWriters(t)
	return g, legacy
}

// TestGFS2OnPacemaker is the control for the findings of fsck.gfs2 that the other tests accept: it
// produces them on a cluster without Mainstay.
func TestGFS2OnPacemaker(t *testing.T) {
	g, legacy := openGFS2OnPacemaker(t)
	legacy.checkManager(t, "corosync pacemaker-based")
	// The partition blocks each creation at its next remote lock, and the journal is then committed.
	g.does(t, "node3", `mount -o remount,commit=1 /srv/data
for i in 1 2 3 4; do
  mkdir /srv/data/$i
  (cd /srv/data/$i; n=0; while : >$((n += 1)); do :; done) </dev/null >/dev/null 2>&1 &
done`)
	g.survive(t, "node3", func() { g.isolate(t, "node3") })
	if g.checkFileSystem(t, "node1") == 0 {
		t.Error("no block has leaked; if the kernel has been corrected, remove fsckLeakedBlocks")
	}
}

// TestGFS2Migration takes one mounted file system from Pacemaker to Mainstay on Corosync, and then to
// the built-in ring. It compares how long a power cut blocks a lock. The token is the same throughout,
// and so is the stall tolerance. The controld agent is Pacemaker's.
func TestGFS2Migration(t *testing.T) {
	g, legacy := openGFS2OnPacemaker(t)
	g.onAll(t, g.buildPackage(t, "99.0")+"; sync")
	measure := func(victims ...string) (times []time.Duration) {
		for _, victim := range victims {
			times = append(times, g.cycle(t, victim))
			g.does(t, "node1", "crm_resource --wait")
		}
		return times
	}
	pacemaker := measure("node3", "node2")

	before := legacy.collect(t, listLockUsers)
	legacy.expect(t, "node1", 0, "mainstay migrate run --yes --keep-corosync")
	legacy.checkManager(t, "corosync mainstay")
	g.awaitEverywhere(t, "files")
	legacy.checkUnchanged(t, listLockUsers, before)
	g.onAll(t, "sync")
	onCorosync := measure("node3") // node1's dlm_controld, which Pacemaker started, calls the helper
	g.checkRecords(t, "node1")

	g.does(t, "node1", "mainstay resource stop locking-clone; crm_resource --wait; mainstay cluster stop --all")
	g.onAll(t, "systemctl stop mainstay corosync; sed -i '/engine:/d' /etc/corosync/corosync.conf; mainstay migrate switch mainstay; sync")
	g.onAll(t, "systemctl start mainstay")
	g.reaches(t, "the ring to form", allOnline)
	g.does(t, "node1", "mainstay resource start locking-clone")
	g.awaitEverywhere(t, "files")
	legacy.checkManager(t, "mainstay")
	onRing := measure("node3", "node2")
	t.Logf("stall tolerance %v: Pacemaker %v, Mainstay on Corosync %v, Mainstay %v", g.look(t).Node.StallTolerance, pacemaker, onCorosync, onRing)
	if slices.Max(onRing) > slices.Min(pacemaker)/2 {
		t.Error("Mainstay needs more than half of Pacemaker's time")
	}
	g.finish(t, "node1")
}

// TestGFS2Upgrade installs a package on one node after another, while all nodes write.
func TestGFS2Upgrade(t *testing.T) {
	g := openGFS2(t, playground.Options{Token: *gfs2Token, Systemd: true, Engine: "ring"}, "")
	install := g.buildPackage(t, "99.1")
	const daemon = "systemctl show -P MainPID mainstay"
	for _, n := range g.Nodes() {
		old := g.does(t, n, daemon)
		out := g.does(t, n, install+"; test -d /srv/data/records")
		if t.Log(out); !strings.Contains(out, "putting "+n+" in standby") || g.does(t, n, daemon) == old {
			t.Fatalf("%s was not drained, or still runs its old daemon", n)
		}
		g.awaitWrites(t, g.Nodes()...)
	}
	g.finish(t, "node1")

	// The playground masks modprobe@ to boot faster, but dlm.service needs it for configfs.
	g.does(t, "node1", "systemctl unmask modprobe@.service")
	// The distribution's unit starts without Corosync, and stops before the daemon.
	g.does(t, "node1", "mainstay resource stop locking-clone; crm_resource --wait; systemctl start dlm; dlm_tool status; systemctl stop mainstay; ! pgrep -x 'dlm_controld|corosync'")
	g.checkFencings(t)
}

// buildPackage returns the command that installs the program under test as a Debian package.
func (g *gfs2Cluster) buildPackage(t *testing.T, version string) string {
	t.Helper()
	if out, err := exec.Command("../../packaging/deb/build", filepath.Join(g.Dir(), "bin", "mainstay"), "v"+version, filepath.Join(g.Dir(), "san")).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return "rm -f /usr/sbin/policy-rc.d /var/lib/man-db/auto-update; DEBIAN_FRONTEND=noninteractive dpkg --force-unsafe-io -i /srv/san/mainstay_*.deb"
}
