//go:build e2e

package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

// diskFence is what a user of sbd has: one device, and the settings of sbdSettings.
const diskFence = `
primitive disk stonith:%s op monitor interval=0
primitive work ocf:pacemaker:Dummy op monitor interval=10
location work-first work 10: node2
property stonith-enabled=true stonith-timeout=5
`

// sbdDisks makes disks on the shared storage, and the nodes' settings; the nodes start
// anew with them.
func (g *rig) sbdDisks(t *testing.T, n int) string {
	t.Helper()
	var disks []string
	for i := range n {
		disks = append(disks, fmt.Sprintf("/srv/san/sbd%d", i))
	}
	g.sh(t, "node1", "for d in %s; do truncate -s 1M $d; mainstay sbd -d $d create; done", strings.Join(disks, " "))
	list := strings.Join(disks, ";")
	for _, n := range g.Nodes() {
		g.put(t, n, "/etc/default/sbd", fmt.Sprintf("SBD_DEVICE=\"%s\"\nSBD_WATCHDOG_DEV=/dev/null\n", list))
		if err := g.PowerOff(n); err != nil {
			t.Fatal(err)
		}
		g.restorePower(t, n)
	}
	g.cluster(t, time.Minute, "all to be there", func(s *ops.Status) bool { return allOnline(s) && calm(s) })
	return list
}

// watchGoesOn: the watch outlives the daemon, and is started again when it dies itself.
func (g *rig) watchGoesOn(t *testing.T, node string) {
	t.Helper()
	watch := g.sh(t, node, "cat /run/sbd.pid")
	g.kill(t, node, "mainstay")
	g.cluster(t, time.Minute, "the daemon to be back", func(s *ops.Status) bool { return allOnline(s) && calm(s) })
	if now := g.sh(t, node, "cat /run/sbd.pid; kill -USR1 %s; kill -9 %s", watch, watch); now != watch {
		t.Errorf("the watch was process %s, and is %s after the daemon died", watch, now)
	}
	g.eventually(t, 30*time.Second, "another watch", func() bool {
		out, err := g.Exec(g.ctx, node, "sh", "-c", "kill -0 $(cat /run/sbd.pid) && cat /run/sbd.pid")
		return err == nil && strings.TrimSpace(string(out)) != watch
	})
}

// leavesInMaintenance: node2 leaves with its service running, so its disks stay watched. When
// the maintenance ends, the message on them resets it before the service starts elsewhere.
func (g *rig) leavesInMaintenance(t *testing.T) {
	t.Helper()
	g.cluster(t, time.Minute, "the service", func(s *ops.Status) bool { return allOnline(s) && calm(s) && place(s, "work") == "node2" })
	g.sh(t, "node1", "mainstay crm configure property maintenance-mode=true")
	if err := g.StopDaemon("node2"); err != nil {
		t.Fatal(err)
	}
	g.sh(t, "node2", "touch /run/this-boot")
	g.sh(t, "node1", "mainstay crm configure property maintenance-mode=false")
	g.cluster(t, time.Minute, "node2 to be fenced", func(s *ops.Status) bool { return allOnline(s) && calm(s) })
	g.sh(t, "node2", "test ! -e /run/this-boot")
}

// disksAreLost: as long as the cluster is whole, the loss of all disks resets nobody.
func (g *rig) disksAreLost(t *testing.T, disks []string) {
	t.Helper()
	pids := func() (out string) {
		for _, n := range g.Nodes() {
			h, err := g.HealthOf(n)
			if err != nil {
				t.Fatal(err)
			}
			out += fmt.Sprint(h.PID, " ")
		}
		return out
	}
	before := pids()
	g.sh(t, "node1", "for d in %s; do cp $d $d.kept; dd if=/dev/zero of=$d bs=512 count=1 conv=notrunc 2>/dev/null; done", strings.Join(disks, " "))
	g.eventually(t, 30*time.Second, "the loss to be noticed", func() bool {
		out, err := g.Exec(g.ctx, "node2", "grep", "-c", "keeps running because the cluster is healthy", "/var/log/mainstay/sbd.log")
		return err == nil && len(out) > 0
	})
	g.during(t, 12*time.Second, "all nodes live without disks", func() bool { return pids() == before })
	g.sh(t, "node1", "for d in %s; do dd if=$d.kept of=$d bs=512 count=1 conv=notrunc 2>/dev/null; done", strings.Join(disks, " "))
	g.eventually(t, 30*time.Second, "the disks to be watched again", func() bool {
		out, err := g.Exec(g.ctx, "node2", "grep", "-c", "enough disks are readable again", "/var/log/mainstay/sbd.log")
		return err == nil && len(out) > 0
	})
}

// listWatcherPriorities prints the distinct CPU and I/O priorities of the SBD watcher's threads.
const listWatcherPriorities = `ps -L -o tid=,cls=,rtprio= $(cat /run/sbd.pid) | while read -r id cpu; do echo $cpu $(ionice -p $id); done | sort -u`

// TestSbd: nodes have nothing to fence each other by but three shared disks. One that is
// lost by the others is told so there, ends itself, and its service runs elsewhere.
func TestSbd(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-sbd", playground.Options{Plain: true}), ctx: t.Context()}
	disks := strings.Split(g.sbdDisks(t, 3), ";")
	g.watchGoesOn(t, "node1")
	g.disksAreLost(t, disks)
	g.says(t, 10*time.Second, "node2", "RR 99 realtime: prio 1", listWatcherPriorities)
	for _, agent := range []string{"external/sbd", `fence_sbd params devices="/srv/san/sbd0,/srv/san/sbd1,/srv/san/sbd2"`, "fence_sbd"} {
		g.load(t, fmt.Sprintf(diskFence, agent))
		g.cluster(t, time.Minute, "the service", func(s *ops.Status) bool { return allOnline(s) && calm(s) && place(s, "work") == "node2" })
		h, err := g.HealthOf("node2")
		if err != nil {
			t.Fatal(err)
		}
		g.isolate(t, "node2")
		began := time.Now()
		g.eventually(t, time.Minute, "node2 to reset itself", func() bool {
			now, err := g.HealthOf("node2")
			return err == nil && now.PID != h.PID
		})
		t.Logf("%s: node2 was gone after %v", agent, time.Since(began).Round(time.Second/10))
		g.cluster(t, time.Minute, "the service to run elsewhere", func(s *ops.Status) bool {
			p := place(s, "work")
			return p == "node1" || p == "node3"
		})
		t.Logf("%s: the service was back after %v", agent, time.Since(began).Round(time.Second/10))
		if err := g.Heal("node2"); err != nil {
			t.Fatal(err)
		}
	}
	g.leavesInMaintenance(t)
}

// TestSbdMissingDisk: a node whose disk is not there says so, and joins once that is mended.
func TestSbdMissingDisk(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-sbdmissing", playground.Options{Plain: true, Systemd: true}), ctx: t.Context()}
	if err := g.Bring(t.Context()); err != nil {
		t.Fatal(err)
	}
	g.put(t, "node2", "/etc/default/sbd", "SBD_DEVICE=/dev/nowhere\n")
	g.run(t, "node2", "systemctl", "restart", "--no-block", "mainstay")
	g.says(t, time.Minute, "node2", "1", "grep -c 'waiting for the SBD disks.*/dev/nowhere' /var/log/mainstay/mainstay.log")
	g.sh(t, "node2", "rm /etc/default/sbd; timeout 60 systemctl restart mainstay")
	g.members(t, "node1", "node2", "node3")
}

// caged runs Debian's watch in a node so that it can stop nothing: without the right to
// reboot, without the kernel's reset button, and in sbd's trace mode, where it only says
// what it would do.
const caged = `
for f in /proc/sysrq-trigger /proc/sys/kernel/sysrq; do [ ! -e $f ] || mount --bind /dev/null $f; done
export SBD_SYNC_RESOURCE_STARTUP=no
exec setpriv --bounding-set -sys_boot,-sys_module,-sys_rawio --inh-caps -sys_boot,-sys_module,-sys_rawio \
  /usr/sbin/sbd -Z -Z -R -P -P -w /dev/null -d %s -n node3 -p /run/sbd.pid watch
`

// TestSbdMixed: a node with Debian's sbd and nodes with ours share a disk and obey each
// other's messages.
func TestSbdMixed(t *testing.T) {
	t.Parallel()
	g := &rig{Room: openIn(t, *dir+"-sbdmixed", playground.Options{Plain: true}), ctx: t.Context()}
	device := loopDisk(t, 1<<20)
	const disk = "/srv/san/disk"
	g.sh(t, "node1", "mknod %s b 7 %s && mainstay sbd -d %s create", disk, strings.TrimPrefix(device, "/dev/loop"), disk)
	for _, n := range []string{"node1", "node2"} {
		g.put(t, n, "/etc/default/sbd", "SBD_DEVICE="+disk+"\nSBD_WATCHDOG_DEV=/dev/null\n")
		g.cutPower(t, n)
		g.restorePower(t, n)
	}
	g.sh(t, "node3", "unshare -m sh -c '"+caged+"'", disk)
	g.sh(t, "node1", "mainstay sbd message node3 test")
	g.says(t, 30*time.Second, "node1", "clear", "mainstay sbd list | awk '$2 == \"node3\" { print $3 }'")

	// A watcher that starts takes a message in its slot for an old one.
	g.says(t, 30*time.Second, "node2", "1", "grep -c 'monitoring SBD disks' /var/log/mainstay/sbd.log")
	h, err := g.HealthOf("node2")
	if err != nil {
		t.Fatal(err)
	}
	g.sh(t, "node3", "/usr/sbin/sbd -d %s message node2 reset", disk)
	g.eventually(t, time.Minute, "node2 to obey Debian's sbd", func() bool {
		now, err := g.HealthOf("node2")
		return err == nil && now.PID != 0 && now.PID != h.PID
	})
	if len(g.Processes("node3", "sbd")) == 0 {
		t.Fatal("Debian's sbd does not watch")
	}
	g.sh(t, "node1", "mainstay sbd message node3 reset")
	g.eventually(t, time.Minute, "Debian's sbd to obey", func() bool {
		out, err := g.Exec(g.ctx, "node3", "sh", "-c", "ps ax | grep -c '[s]bd: inquisitor' || true")
		return err == nil && strings.TrimSpace(string(out)) == "0"
	})
}

// peerSbd is Debian's program (package sbd). These tests call it for what it does with
// disks, and have it watch none outside of a playground.
const peerSbd = "/usr/sbin/sbd"

// loopDisk is a disk with something on it.
func loopDisk(t *testing.T, size int) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "disk")
	if err := os.WriteFile(file, bytes.Repeat([]byte{0xaa}, size), 0o600); err != nil {
		t.Fatal(err)
	}
	out, err := exec.Command("losetup", "--find", "--show", file).CombinedOutput()
	if err != nil {
		t.Fatalf("losetup: %v: %s", err, out)
	}
	device := strings.TrimSpace(string(out))
	t.Cleanup(func() {
		if out, err := exec.Command("losetup", "--detach", device).CombinedOutput(); err != nil {
			t.Errorf("losetup: %v: %s", err, out)
		}
	})
	return device
}

// onDisk is what a disk holds, without its UUID.
func onDisk(t *testing.T, device string) []byte {
	t.Helper()
	if out, err := exec.Command("blockdev", "--flushbufs", device).CombinedOutput(); err != nil {
		t.Fatalf("blockdev: %v: %s", err, out)
	}
	b, err := os.ReadFile(device)
	if err != nil {
		t.Fatal(err)
	}
	if string(b[:4]) == "SBD_" {
		clear(b[0x21:0x31])
	}
	return b
}

var uuidText = regexp.MustCompile("[0-9a-f]{8}-[0-9a-f-]{27}")

// sbdSays runs sbd on a disk that its words call DISK.
func sbdSays(t *testing.T, program, device, args string) (out, errs string, code int) {
	t.Helper()
	c := exec.Command(program, strings.Fields(strings.ReplaceAll(args, "DISK", device))...)
	c.Env = []string{"PATH=" + os.Getenv("PATH")}
	var o, e strings.Builder
	c.Stdout, c.Stderr = &o, &e
	var exit *exec.ExitError
	if err := c.Run(); err != nil && !errors.As(err, &exit) {
		t.Fatal(err)
	}
	plain := func(s string) string { return uuidText.ReplaceAllString(strings.ReplaceAll(s, device, "DISK"), "UUID") }
	return plain(o.String()), plain(e.String()), c.ProcessState.ExitCode()
}

// sbdLines are command lines, carried out one after the other on one disk. Debian's
// query-watchdog is not among them: it arms the watchdogs of the machine that tests.
const sbdLines = `
-d DISK list
-d DISK dump
-d DISK create
-d DISK dump
-d DISK -1 1 -2 1 -3 1 -4 2 create
-d DISK dump
-d DISK list
-d DISK allocate node1
-d DISK allocate node2
-d DISK allocate NODE1
dump -d DISK
-d DISK -n me message node1 test
-d DISK list
-d DISK -n me message Node2 reset
-d DISK -n you message node2 off
-d DISK list
-d DISK -n me message node2 crashdump
-d DISK -n me message node1 exit
-d DISK list extra
-d DISK -n node1 message LOCAL clear
-d DISK -n me message node3 test
-d DISK -n me message node1 TEST
-d DISK -n me message node1
-d DISK message
-d DISK allocate
-d DISK allocate aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
-d DISK -n bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb message node1 test
-d DISK list
-d DISK -d /nonexistent list
-d /nonexistent -d DISK dump
-d /nonexistent -d DISK -n me message node1 test
-d DISK -d DISK -d /nonexistent -n me message node1 test
-d /nonexistent allocate node1
-d /nonexistent create
-d disk list
-d DISK -1 x create
-d DISK -1 -5 create
-d DISK -4
-d DISK -r explode list
-d DISK -x list
-d DISK nothing
-d DISK
-h
`

// worded are the reasons for which ours has words of its own.
var worded = regexp.MustCompile("^(slot_allocate|Node name mustn't|If uname is longer)")

// TestSbdAsThePeer: Debian's sbd and ours say the same and leave the same on a disk, each
// on one of its own, and taking turns on a third.
func TestSbdAsThePeer(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat(peerSbd); err != nil {
		t.Fatalf("this test compares with Debian's sbd: install the package sbd (%v)", err)
	}
	ours := filepath.Join(t.TempDir(), "sbd")
	program, err := filepath.Abs(build(t))
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(program, ours); err != nil {
		t.Fatal(err)
	}
	theirDisk, ourDisk, both := loopDisk(t, 1<<20), loopDisk(t, 1<<20), loopDisk(t, 1<<20)
	for i, line := range strings.Split(strings.TrimSpace(sbdLines), "\n") {
		out, errs, code := sbdSays(t, peerSbd, theirDisk, line)
		ourOut, ourErrs, ourCode := sbdSays(t, ours, ourDisk, line)
		usage := strings.Contains(out+errs, "Syntax:")
		if code != ourCode || out != ourOut && !usage {
			t.Errorf("sbd %s: exit %d and %q, ours %d and %q", line, code, out, ourCode, ourOut)
		}
		for said := range strings.Lines(errs) {
			if !usage && !worded.MatchString(said) && !strings.Contains(ourErrs, said) {
				t.Errorf("sbd %s: says %q, ours %q", line, said, ourErrs)
			}
		}
		if !bytes.Equal(onDisk(t, theirDisk), onDisk(t, ourDisk)) {
			t.Fatalf("sbd %s: the disks differ", line)
		}
		turn := []string{peerSbd, ours}[i%2]
		if bothOut, _, bothCode := sbdSays(t, turn, both, line); bothCode != code || bothOut != out && !usage {
			t.Errorf("%s %s after the other: exit %d and %q, want %d and %q", turn, line, bothCode, bothOut, code, out)
		}
		if !bytes.Equal(onDisk(t, theirDisk), onDisk(t, both)) {
			t.Fatalf("%s %s after the other: the disk differs", turn, line)
		}
	}
}
