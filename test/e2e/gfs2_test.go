//go:build e2e && machines

package e2e

import (
	"flag"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/internal/lab/playground"
	"mainstay/ops"
)

var gfs2Token = flag.Duration("gfs2-token", 10*time.Second, "token timeout of the long GFS2 tests")

// TestGFS2 cuts the power of the DC while all nodes write.
func TestGFS2(t *testing.T) {
	g := openGFS2(t, playground.Options{Token: 30 * time.Second}, promptDLM)
	victim := g.coordinator(t)
	g.survive(t, victim, func() { g.cutPower(t, victim) })
	survivor := g.others(victim)[0]
	// The other order crashes the kernel, but only rarely.
	steps := g.does(t, survivor, "dlm_tool dump | grep -oE 'stop_kernel|cluster node . removed'")
	if *provide == "ring" && !strings.HasSuffix(steps, "removed") {
		t.Errorf("DLM closed the connection to %s before it stopped its lockspaces:\n%s", victim, steps)
	}
	g.finish(t, survivor)
}

// TestGFS2PowerCuts cuts the power of each node in turn, ten times on each of two clusters.
func TestGFS2PowerCuts(t *testing.T) {
	for _, c := range []struct{ name, dlmConf string }{{"prompt", promptDLM}, {"default", ""}} {
		t.Run(c.name, func(t *testing.T) {
			g := openGFS2(t, playground.Options{Token: *gfs2Token}, c.dlmConf)
			for i := range 10 {
				g.cycle(t, g.Nodes()[i%3])
				g.awaitEverywhere(t, "files")
			}
			g.finish(t, "node1")
		})
	}
}

// TestGFS2Partitions isolates nodes that can still write to the disk.
func TestGFS2Partitions(t *testing.T) {
	g := openGFS2(t, playground.Options{Token: *gfs2Token}, "")
	for i := range 5 {
		victim := g.Nodes()[i%3]
		g.survive(t, victim, func() { g.isolate(t, victim) })
		if err := g.Heal(victim); err != nil {
			t.Fatal(err)
		}
		g.awaitWrites(t, victim)
		g.awaitEverywhere(t, "files")
	}
	g.finish(t, "node1")
}

// TestGFS2Merges ends a partition and a long pause while the fence device is still busy. The node that
// returns has the lowest ID and has seen the others fail, but must not get them fenced.
func TestGFS2Merges(t *testing.T) {
	g := openGFS2(t, playground.Options{Token: *gfs2Token}, promptDLM)
	g.FailFencing(0, 20*time.Second)
	isolate := func(node string) error { g.isolate(t, node); return nil }
	for _, c := range []struct{ begin, end func(string) error }{{isolate, g.Heal}, {g.Freeze, g.Thaw}} {
		g.survive(t, "node1", func() {
			if err := c.begin("node1"); err != nil {
				t.Fatal(err)
			}
			tick := time.NewTicker(time.Second)
			defer tick.Stop()
			g.eventually(t, emulated, "the fencing to begin", func() bool {
				<-tick.C
				s, err := g.StatusOf(g.ctx, "node2")
				return err == nil && slices.ContainsFunc(s.Node.Fencing, func(f ops.Fencing) bool { return !f.Done })
			})
			if err := c.end("node1"); err != nil {
				t.Fatal(err)
			}
		})
		g.awaitWrites(t, "node1")
		g.awaitEverywhere(t, "files")
	}
	g.finish(t, "node1")
}

// TestGFS2Stalls pauses each node, which must be harmless, and then kills the daemons that DLM needs.
func TestGFS2Stalls(t *testing.T) {
	g := openGFS2(t, playground.Options{Token: *gfs2Token}, promptDLM)
	for _, n := range g.Nodes() {
		if err := g.Freeze(n); err != nil {
			t.Fatal(err)
		}
		g.during(t, 5*time.Second, "no fencing", func() bool { return g.Cuts() == 0 })
		if err := g.Thaw(n); err != nil {
			t.Fatal(err)
		}
		g.awaitWrites(t, g.Nodes()...)
	}
	provider := "mainstay"
	if *provide == "corosync" {
		provider = "corosync"
	}
	for i, daemon := range []string{provider, "dlm_controld", provider} {
		victim := g.Nodes()[i]
		g.survive(t, victim, func() {
			out, err := g.tries(victim, "kill -KILL $(pgrep -x "+daemon+")") // the node may be fenced before it replies
			t.Logf("killed %s on %s: %v %s", daemon, victim, err, out)
		})
		g.awaitWrites(t, victim)
		g.awaitEverywhere(t, "files")
	}
	g.finish(t, "node1")
}

// TestGFS2WithoutPowerSwitch recovers the locks after an operator's confirmation, and after a watchdog's reset.
func TestGFS2WithoutPowerSwitch(t *testing.T) {
	machines := openMachines(t, playground.Options{Token: *gfs2Token, Plain: true})
	machines.equip(t, "modprobe softdog", machines.Nodes()...)
	machines.complete(t)
	g := setUpGFS2(t, machines, promptDLM)
	g.does(t, "node1", "mainstay resource stop power --wait; mainstay crm configure delete power; sync")

	g.takeOverLock(t, "node3", func(isBlocked func() bool) {
		g.cutPower(t, "node3")
		g.shows(t, "node1", "mainstay status", "waiting for the fencing of node3")
		g.during(t, 10*time.Second, "the lock to stay blocked", isBlocked)
		g.does(t, "node1", "mainstay fence confirm --yes node3")
	})
	g.restorePower(t, "node3")
	g.complete(t)
	g.does(t, "node1", countOnWatchdogs) // without a fencing method, no resource starts
	g.awaitWrites(t, g.Nodes()...)
	g.awaitEverywhere(t, "files")

	g.shows(t, "node2", daemonLog+" | grep armed", "timeout_ms")
	victim, survivors := g.lifeOf(t, "node2"), []life{g.lifeOf(t, "node1"), g.lifeOf(t, "node3")}
	g.takeOverLock(t, victim.node, func(func() bool) { g.isolate(t, victim.node) })
	if victim.lasts() {
		t.Fatal("the lock was granted while its holder was still running")
	}
	victim.bitten(t)
	if err := g.Heal(victim.node); err != nil {
		t.Fatal(err)
	}
	g.awaitWrites(t, g.Nodes()...)
	g.awaitEverywhere(t, "files")
	g.finish(t, "node1")
	for _, l := range survivors {
		if !l.lasts() {
			t.Errorf("%s was reset", l.node)
		}
	}
}
