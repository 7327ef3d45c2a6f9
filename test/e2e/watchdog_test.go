//go:build e2e && machines

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

const (
	daemonPID = `$(pgrep -xf "/usr/sbin/mainstay run")`
	daemonLog = "cat /var/log/mainstay/mainstay.log"
	bitten    = "softdog: Initiating system reboot"

	// The watchdogs of these tests bite after 20 s, to which the daemon of a single node adds 8 s of
	// stall tolerance. A machine that lives for longer was spared.
	countOnWatchdogs = "mainstay crm configure property stonith-watchdog-timeout=49s"
	spared           = 32 * time.Second
)

// equip has machines run a script at each boot, and boots them.
func (g *rig) equip(t *testing.T, script string, nodes ...string) {
	t.Helper()
	for _, n := range nodes {
		g.put(t, n, "/etc/rc.local", "#!/bin/sh\n"+script+"\n")
		g.does(t, n, "chmod +x /etc/rc.local; sync")
	}
	g.cutPower(t, nodes...)
	g.restorePower(t, nodes...)
}

func (g *rig) complete(t *testing.T) {
	t.Helper()
	g.reaches(t, "all nodes to be there", func(s *ops.Status) bool { return allOnline(s) && calm(s) })
}

func (l life) bitten(t *testing.T) {
	t.Helper()
	if console := l.reset(t); !strings.Contains(console, bitten) {
		t.Fatalf("%s was reset, but not by its watchdog:\n%s", l.node, console)
	}
}

// TestWatchdog: a node needs a device for a promise to the others. Neither a new daemon nor
// an orderly stop costs the machine; a daemon that stands still does.
func TestWatchdog(t *testing.T) {
	g := openMachines(t, playground.Options{Nodes: 1, Plain: true})
	g.shows(t, "node1", countOnWatchdogs, "this node has no watchdog device")
	g.equip(t, "modprobe softdog", "node1")
	g.complete(t)
	l := g.lifeOf(t, "node1")
	g.does(t, "node1", countOnWatchdogs)
	g.shows(t, "node1", daemonLog+" | grep armed", `"timeout_ms":28000`)

	g.does(t, "node1", "kill -KILL "+daemonPID)
	g.during(t, spared, "the machine outlives its daemon", l.lasts)
	if err := g.StopDaemon("node1"); err != nil {
		t.Fatal(err)
	}
	g.shows(t, "node1", daemonLog+" | grep armed", "watchdog disarmed")
	g.during(t, spared, "the machine outlives an orderly stop", l.lasts)
	g.shows(t, "node1", "rmmod softdog; mainstay run --log - || echo exit $?", "this node has no watchdog device", "exit 1")

	g.does(t, "node1", "modprobe softdog")
	if err := g.StartDaemon("node1"); err != nil {
		t.Fatal(err)
	}
	g.complete(t)
	g.does(t, "node1", "kill -STOP "+daemonPID)
	l.bitten(t)
}

// TestWatchdogAfterExit kills a hung daemon, which makes the kernel feed the watchdog, and lets no other start.
func TestWatchdogAfterExit(t *testing.T) {
	g := openMachines(t, playground.Options{Nodes: 1, Plain: true})
	g.equip(t, "modprobe softdog", "node1")
	g.complete(t)
	l := g.lifeOf(t, "node1")
	g.does(t, "node1", countOnWatchdogs)
	g.shows(t, "node1", daemonLog+" | grep armed", `"timeout_ms":28000`)
	g.does(t, "node1", "mount --bind /dev/null /etc/mainstay/cluster.conf; kill -STOP "+daemonPID)
	g.during(t, 8*time.Second, "the machine outlives a stall", l.lasts)
	g.does(t, "node1", "p="+daemonPID+"; kill -KILL $p; tail --pid $p -f /dev/null")
	g.does(t, "node1", "mainstay restore-watchdog /run/mainstay/watchdog")
	g.does(t, "node1", "test $(cat /sys/class/watchdog/watchdog0/timeout) -le 20")
	l.bitten(t)
}

// TestWatchdogRefused: a device that refuses a timeout gets a shorter one.
func TestWatchdogRefused(t *testing.T) {
	g := openMachines(t, playground.Options{Nodes: 1, Plain: true})
	g.equip(t, "modprobe i6300esb", "node1") // it takes 2046 s at most
	g.complete(t)
	g.does(t, "node1", "mainstay crm configure property stonith-watchdog-timeout=10000s")
	g.shows(t, "node1", daemonLog+" | grep armed", `"timeout_ms":1250000`)
}

// TestWatchdogQuorum: a node that is cut off is reset before the others start its service.
func TestWatchdogQuorum(t *testing.T) {
	g := openMachines(t, playground.Options{Plain: true})
	g.equip(t, "modprobe softdog", g.Nodes()...)
	g.complete(t)
	g.does(t, "node1", countOnWatchdogs)
	g.does(t, "node1", "mainstay crm configure primitive work ocf:pacemaker:Dummy")
	s := g.reaches(t, "the service", func(s *ops.Status) bool { return calm(s) && place(s, "work") != "" })
	l := g.lifeOf(t, place(s, "work"))
	g.isolate(t, l.node)
	l.succeeded(t)
	l.bitten(t)
}

// TestWatchdogPair: with a slow power device, one node of a pair survives a split, and then a hang.
func TestWatchdogPair(t *testing.T) {
	g := openMachines(t, playground.Options{Nodes: 2, Plain: true})
	g.equip(t, "modprobe softdog", g.Nodes()...)
	g.complete(t)
	g.load(t, `primitive power stonith:fence_playground params pcmk_host_list="node1 node2"
primitive work ocf:pacemaker:Dummy
location work-first work 10: node2
property stonith-watchdog-timeout=49s
`)
	outlives := func(survivor, loser string, deviceTime time.Duration, fault func()) {
		g.reaches(t, "the service on "+loser, func(s *ops.Status) bool {
			return allOnline(s) && calm(s) && place(s, "work") == loser
		})
		g.FailFencing(0, deviceTime)
		lives, dies, cuts := g.lifeOf(t, survivor), g.lifeOf(t, loser), g.Cuts()
		fault()
		dies.succeeded(t)
		g.during(t, spared, survivor+" outlives the race", lives.lasts)
		if got := g.ListFencings()[cuts:]; len(got) != 1 || got[0].Node != loser {
			t.Fatalf("the power was cut %v, want once for %s", got, loser)
		}
	}

	outlives("node1", "node2", 8*time.Second, func() { g.isolate(t, "node2") })
	if err := g.Heal(""); err != nil {
		t.Fatal(err)
	}
	g.complete(t)
	g.does(t, "node1", "mainstay crm configure location work-second work 20: node1")
	outlives("node2", "node1", 25*time.Second, func() { g.does(t, "node1", "kill -STOP "+daemonPID) })
}

// TestWatchdogDisklessSbd: the settings of diskless SBD, with a timeout that differs by node, and
// a node that has no watchdog and is not in the host list.
func TestWatchdogDisklessSbd(t *testing.T) {
	g := openMachines(t, playground.Options{Plain: true})
	g.equip(t, `case $(hostname) in node3) exit;; node1) t=40;; *) t=90s;; esac
modprobe softdog; echo SBD_WATCHDOG_TIMEOUT=$t >/etc/default/sbd`, g.Nodes()...)
	g.complete(t)
	g.load(t, `primitive watchdog stonith:fence_watchdog params pcmk_host_list="node1 node2" op monitor interval=60
primitive work ocf:pacemaker:Dummy
location work-first work 10: node2
property stonith-watchdog-timeout=-1
`)
	g.reaches(t, "the resources", func(s *ops.Status) bool {
		return allOnline(s) && calm(s) && place(s, "work") == "node2" && place(s, "watchdog") != ""
	})
	g.shows(t, "node1", daemonLog+" | grep armed | tail -1", `"timeout_ms":40000`)
	g.shows(t, "node2", daemonLog+" | grep armed | tail -1", `"timeout_ms":90000`)
	// Otherwise node2 would rejoin, and run the resource again, before the others' wait is over.
	g.does(t, "node2", "echo 'exec tail -f /dev/null' >>/etc/rc.local; sync")
	l, begin := g.lifeOf(t, "node2"), time.Now()
	g.does(t, "node2", "kill -STOP "+daemonPID)
	l.succeeded(t)
	if took := time.Since(begin); took < 180*time.Second {
		t.Errorf("recovered after %v, less than twice node2's timeout", took)
	}
	l.bitten(t)
}

// succeeded waits until the service runs on another node, and checks that this one had gone by then.
func (l life) succeeded(t *testing.T) {
	t.Helper()
	l.reaches(t, "the service to run elsewhere", func(s *ops.Status) bool {
		return s.Cluster.Quorate && place(s, "work") != "" && place(s, "work") != l.node
	})
	if l.lasts() {
		t.Fatalf("the service runs elsewhere while %s lives", l.node)
	}
}

// sbdBoot loads the watchdog, and names the three shared disks to sbd.
const sbdBoot = `modprobe softdog; echo 'SBD_DEVICE="/dev/vdc;/dev/vdd;/dev/vde"' >/etc/default/sbd`

// pullDisks unplugs the shared disks of a machine.
const pullDisks = `for d in vdc vdd vde; do echo 1 >$(readlink -f /sys/block/$d/device)/../remove; done`

// TestSbdWatchdog: nodes have only shared disks and their kernels' watchdogs to fence by.
func TestSbdWatchdog(t *testing.T) {
	g := openMachines(t, playground.Options{Plain: true})
	g.does(t, "node1", "mainstay sbd -d /dev/vdc -d /dev/vdd -d /dev/vde -1 20 -3 3 create")
	g.shows(t, "node1", "SBD_DEVICE=/dev/vdc mainstay sbd -n spare watch || echo exit $?", "/dev/watchdog", "exit 1")
	g.equip(t, sbdBoot, g.Nodes()...)
	g.complete(t)
	g.load(t, fmt.Sprintf(diskFence, "external/sbd"))
	serves := func() life {
		g.reaches(t, "the service", func(s *ops.Status) bool { return allOnline(s) && calm(s) && place(s, "work") == "node2" })
		return g.lifeOf(t, "node2")
	}
	heal := func() {
		if err := g.Heal(""); err != nil {
			t.Fatal(err)
		}
	}

	t.Log("a node that is cut off reads its message, and resets itself")
	l := serves()
	g.isolate(t, "node2")
	l.succeeded(t)
	if console := l.reset(t); strings.Contains(console, bitten) {
		t.Errorf("node2 waited for its watchdog:\n%s", console)
	}
	heal()

	t.Log("without its disks it lives while the cluster is whole, and no longer")
	l = serves()
	g.does(t, "node2", pullDisks)
	g.shows(t, "node2", "tail -n5 /var/log/mainstay/sbd.log", "keeps running because the cluster is healthy")
	g.during(t, spared, "node2 lives without disks", l.lasts)
	g.isolate(t, "node2")
	l.succeeded(t)
	l.reset(t)
	heal()

	t.Log("a watch that stands still reads no message, so the watchdog must do it")
	l = serves()
	g.does(t, "node2", "kill -STOP $(cat /run/sbd.pid)")
	g.isolate(t, "node2")
	l.succeeded(t)
	l.bitten(t)
}

// TestSbdWatchdogMixed: Debian's sbd, with a watchdog and the right to reset its machine,
// shares a disk with ours, and each obeys the other.
func TestSbdWatchdogMixed(t *testing.T) {
	g := openMachines(t, playground.Options{Nodes: 2, Plain: true, Payload: []string{"/bin/sleep", "infinity"}})
	programs := map[string]string{"node1": "mainstay sbd", "node2": "SBD_SYNC_RESOURCE_STARTUP=no " + peerSbd}
	g.does(t, "node2", programs["node2"]+" -d /dev/vdc -1 20 -4 40 create")
	for _, node := range g.Nodes() {
		other, l := g.others(node)[0], g.lifeOf(t, node)
		g.does(t, node, "modprobe softdog; "+programs[node]+" -d /dev/vdc -P -P -I 20 -p /run/sbd.pid watch >/dev/null")
		g.during(t, spared, node+" feeds its watchdog", l.lasts)
		g.does(t, other, programs[other]+" -d /dev/vdc message "+node+" reset")
		if l.lasts() {
			t.Fatalf("%s lives although %s has waited for msgwait", node, other)
		}
		l.reset(t)
	}
}

// TestRemoteWatchdogPriority checks that load cannot keep a remote node from feeding its watchdog.
func TestRemoteWatchdogPriority(t *testing.T) {
	g := openMachines(t, playground.Options{Nodes: 1, Plain: true})
	if err := g.StopDaemon("node1"); err != nil {
		t.Fatal(err)
	}
	g.does(t, "node1", "modprobe softdog soft_noboot=1; setsid mainstay remote --state /run/state --watchdog /dev/watchdog >/run/remote.log 2>&1 </dev/null &")
	g.shows(t, "node1", "cat /run/remote.log", "watchdog armed")
	g.says(t, time.Minute, "node1", "RR", "ps -L -o cls= $(pgrep -f '^mainstay remote') | sort -u")
}

// TestRemoteWatchdogMigration cuts off a remote node whose only resource arrived by live migration.
// Before that, the empty node must survive planned disconnections.
func TestRemoteWatchdogMigration(t *testing.T) {
	g := openMachines(t, playground.Options{Nodes: 2, Plain: true})
	g.equip(t, "modprobe softdog", g.Nodes()...)
	g.complete(t)
	if err := g.StopDaemon("node2"); err != nil {
		t.Fatal(err)
	}
	g.does(t, "node1", "mainstay node remove node2")
	// After its reset, node2 must not run as a cluster node again.
	g.does(t, "node2", "echo 'exec tail -f /dev/null' >>/etc/rc.local; sync")
	g.does(t, "node2", "setsid mainstay remote --watchdog /dev/watchdog >/run/remote.log 2>&1 </dev/null &")
	g.shows(t, "node2", "cat /run/remote.log", "watchdog armed")
	g.load(t, `primitive watchdog stonith:fence_watchdog params pcmk_host_list="node1 node2"
primitive node2 ocf:pacemaker:remote params reconnect_interval=600 op monitor interval=10
primitive work ocf:pacemaker:Dummy meta allow-migrate=true
location work-first work 10: node1
property stonith-watchdog-timeout=49s
`)
	g.reaches(t, "the resources", func(s *ops.Status) bool { return calm(s) && place(s, "work") == "node1" && place(s, "node2") != "" })
	l := g.lifeOf(t, "node2")
	g.does(t, "node1", "mainstay crm resource stop node2 && crm_resource --wait")
	g.during(t, spared, "the machine outlives the stop of its connection", l.lasts)
	g.does(t, "node1", "mainstay crm resource start node2 && crm_resource --wait")

	g.does(t, "node1", "mainstay crm resource unmanage node2")
	if err := g.StopDaemon("node1"); err != nil {
		t.Fatal(err)
	}
	g.during(t, spared, "the machine outlives the shutdown of the cluster", l.lasts)
	if err := g.StartDaemon("node1"); err != nil {
		t.Fatal(err)
	}
	g.reaches(t, "quorum", func(s *ops.Status) bool { return s.Cluster.Quorate })
	g.does(t, "node1", "mainstay crm resource manage node2 && crm_resource --wait")

	g.does(t, "node1", "crm_resource --move -r work -N node2 && crm_resource --wait")
	g.shows(t, "node2", "cat /run/remote.log", "work_migrate_from_0")
	g.isolate(t, "node2")
	l.succeeded(t)
	l.bitten(t)
}

// TestRemoteWatchdogFailedStop fences a remote node whose connection is healthy.
func TestRemoteWatchdogFailedStop(t *testing.T) {
	g := openMachines(t, playground.Options{Nodes: 2, Plain: true})
	g.equip(t, "modprobe softdog", g.Nodes()...)
	g.complete(t)
	if err := g.StopDaemon("node2"); err != nil {
		t.Fatal(err)
	}
	g.does(t, "node1", "mainstay node remove node2")
	g.does(t, "node2", "echo 'exec tail -f /dev/null' >>/etc/rc.local; sync")
	g.does(t, "node2", "setsid mainstay remote --watchdog /dev/watchdog >/run/remote.log 2>&1 </dev/null &")
	g.shows(t, "node2", "cat /run/remote.log", "watchdog armed")
	g.load(t, `primitive watchdog stonith:fence_watchdog params pcmk_host_list="node1 node2"
primitive node2 ocf:pacemaker:remote params reconnect_interval=600 op monitor interval=10
primitive work ocf:pacemaker:Dummy
location work-first work 10: node2
property stonith-watchdog-timeout=49s
`)
	g.reaches(t, "the service on the remote node", func(s *ops.Status) bool {
		return calm(s) && place(s, "work") == "node2"
	})
	l := g.lifeOf(t, "node2")
	g.does(t, "node2", `sed -i '1a [ "$1" != stop ] || exit 1' /usr/lib/ocf/resource.d/pacemaker/Dummy`)
	g.does(t, "node1", "crm_resource --ban -r work -N node2")
	l.succeeded(t)
	l.bitten(t)
}
