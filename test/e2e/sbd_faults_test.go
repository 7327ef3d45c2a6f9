//go:build e2e

package e2e

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// restartWithSbd restarts a node's daemon with a list of SBD disks.
func (g *rig) restartWithSbd(t *testing.T, node, disks string) {
	t.Helper()
	g.put(t, node, "/etc/default/sbd", "\ufeffSBD_DEVICE = \""+disks+"\"\r\nSBD_WATCHDOG_DEV=/dev/null\r\n")
	g.cutPower(t, node)
	g.restorePower(t, node)
	g.says(t, time.Minute, node, "1", "crm_node -q")
}

// mentions waits until the output of a command on node1 contains a text.
func (g *rig) mentions(t *testing.T, command, text string) {
	t.Helper()
	g.says(t, time.Minute, "node1", "yes", "%s 2>&1 | grep -q '%s' && echo yes", command, text)
}

// A message in a slot that nobody watches fences nobody.
func TestSbdUnwatchedSlot(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-sbdunwatched", playground.Options{Plain: true, Token: 3 * time.Second}), ctx: t.Context()}
	const disk = "/srv/san/disk"
	g.sh(t, "node1", "truncate -s 1M %[1]s; mainstay sbd -d %[1]s create; mainstay sbd -d %[1]s allocate node2", disk)
	g.restartWithSbd(t, "node1", disk)
	g.restartWithSbd(t, "node3", disk)
	g.cluster(t, time.Minute, "all nodes", allOnline)
	g.load(t, fmt.Sprintf(diskFence, "external/sbd"))
	g.mentions(t, "mainstay status", "node2 is not monitoring its SBD slot")
	g.isolate(t, "node2")
	g.mentions(t, "mainstay status", "fencing of node2 has been unconfirmed.*is not monitoring")

	// The watcher that replaces a dead one obeys the message that came in between.
	g.sh(t, "node3", "touch /run/this-boot; kill -STOP $(cat /run/sbd.pid)")
	g.sh(t, "node1", "timeout 2 mainstay sbd message node3 reset || true")
	g.mentions(t, "mainstay sbd list", "node3.reset")
	g.sh(t, "node3", "kill -9 $(cat /run/sbd.pid)")
	g.says(t, time.Minute, "node3", "reset", "test -e /run/this-boot || echo reset")
}

// hangingDisk returns a loop device, and a function that makes its I/O hang until the test ends.
func hangingDisk(t *testing.T) (device string, hang func()) {
	t.Helper()
	sh := func(format string, args ...any) string {
		out, err := exec.Command("sh", "-ec", fmt.Sprintf(format, args...)).CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v: %s", format, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	mount := t.TempDir()
	sh("mkfs.ext4 -q %[1]s; mount %[1]s %[2]s; truncate -s 1M %[2]s/disk", loopDisk(t, 16<<20), mount)
	t.Cleanup(func() { sh("umount -l %s", mount) })
	device = sh("losetup --find --show %s/disk", mount)
	t.Cleanup(func() { sh("losetup --detach %s", device) })
	return device, func() { // reads queue behind a write to the frozen file system
		sh("fsfreeze -f %s; dd if=/dev/zero of=%s seek=2000 count=1 oflag=direct >/dev/null 2>&1 &", mount, device)
		t.Cleanup(func() { sh("fsfreeze -u %s", mount) })
	}
}

// With one of three disks hanging, SBD still fences, after an agent that is stuck on it has timed out.
func TestSbdHangingDisk(t *testing.T) {
	t.Parallel()
	device, hang := hangingDisk(t)
	g := &rig{Room: openIn(t, *dir+"-sbdhang", playground.Options{Plain: true, Token: 3 * time.Second}), ctx: t.Context()}
	g.sh(t, "node1", "cd /srv/san; truncate -s 1M a b; mknod c b 7 %s; mainstay sbd -d $PWD/a -d $PWD/b -d $PWD/c create", strings.TrimPrefix(device, "/dev/loop"))
	for _, n := range g.Nodes() {
		g.put(t, n, "/usr/sbin/fence_stuck", "#!/bin/sh\ngrep -q action=reboot || exit 0\nexec dd if=/srv/san/c of=/dev/null count=1 iflag=direct\n")
		g.sh(t, n, "chmod +x /usr/sbin/fence_stuck")
		g.restartWithSbd(t, n, "/srv/san/a;/srv/san/b;/srv/san/c")
	}
	g.cluster(t, time.Minute, "all nodes", allOnline)
	g.load(t, fmt.Sprintf(diskFence, "external/sbd")+`
primitive stuck stonith:fence_stuck params pcmk_host_list=node2 pcmk_reboot_timeout=1 pcmk_off_timeout=600
fencing_topology node2: stuck disk
`)
	g.cluster(t, time.Minute, "the resource", func(s *ops.Status) bool { return calm(s) && place(s, "work") == "node2" })
	hang()
	g.mentions(t, "mainstay status", "node3 cannot read SBD disk /srv/san/c")
	// Through a device node of its own, the command does not know of the hang and gets stuck too.
	g.sh(t, "node1", "cd /srv/san; cp -a c d; (out=$(mainstay sbd -d $PWD/a -d $PWD/b -d $PWD/d message node3 test); echo exit $?) >/run/sent 2>&1 &")
	g.mentions(t, "cat /run/sent", "exit 0")
	g.isolate(t, "node2")
	g.cluster(t, 2*time.Minute, "recovery", func(s *ops.Status) bool { return place(s, "work") == "node1" || place(s, "work") == "node3" })
	if open := g.sh(t, "node3", "ls -l /proc/$(xargs </run/sbd.pid)/fd | grep -c /srv/san/c"); open != "1" {
		t.Errorf("the watcher has the hanging disk open %s times", open)
	}
}

// A remote node reports whether it watches its slot, and when that changes.
func TestSbdRemoteNode(t *testing.T) {
	r := openRemote(t, remoteSite+"primitive disk stonith:external/sbd params sbd_device=/srv/san/disk pcmk_host_list=node3\n", remoteRig.serve)
	g := &rig{Room: r.Room, ctx: t.Context()}
	g.mentions(t, "mainstay status", "node3 is not monitoring its SBD slot")
	g.sh(t, "node3", "d=/srv/san/disk; truncate -s 1M $d; mainstay sbd -d $d create; mainstay sbd -d $d -w /dev/null -p /run/sbd.pid watch")
	g.says(t, time.Minute, "node1", "0", "mainstay status | grep -c 'is not monitoring' || true")
}
