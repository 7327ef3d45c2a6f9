package sim

import (
	"slices"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// remoteHeldByN2 is a cluster whose remote node runs app, and is fenced by its watchdog.
func remoteHeldByN2(t *testing.T, params ...string) *Cluster {
	t.Helper()
	root := adding(watchdogCIB("far"), "resources", remoteNode("far", params...)+
		`<primitive id="dog" class="stonith" type="fence_watchdog">`+
		pairs("instance_attributes", "dog-p", "pcmk_host_list", "n1 n2 n3 far")+`</primitive>`)
	root = adding(root, "constraints", `<rsc_location id="holder" rsc="far" node="n2" score="100"/>`)
	return bootQuiet(t, 1, Options{Nodes: 3, Remotes: []string{"far"}, Tolerance: testTolerance, CIB: root})
}

// wantRecoveryWithin requires that app moves to a cluster node, and only after far has been reset.
func wantRecoveryWithin(t *testing.T, c *Cluster, limit time.Duration) {
	t.Helper()
	isDown := func() bool {
		at := c.Agents.Owners("app")
		return len(at) == 0 || slices.Contains(at, "far")
	}
	if !c.RunWhile(isDown, c.Now+limit) || len(c.Broken()) > 0 {
		t.Fatalf("app runs on %v; broken: %v\n%s", c.Agents.Owners("app"), c.Broken(), c.Timeline())
	}
}

// Unlike a lost connection, a dropped one was not silent before the wait began.
func TestWaitAfterADroppedConnectionCoversTheLatestReset(t *testing.T) {
	for name, disturb := range map[string]func(*Cluster){
		"the close is lost": func(c *Cluster) { c.outpostNamed["far"].silent = true },
		"the daemon restarts just before the reset": func(c *Cluster) {
			c.after(17200*time.Millisecond, func() {
				kill := Fault{Kind: DaemonKill, Node: "far"}
				c.Inject(kill)
				c.Repair(kill)
			})
		},
	} {
		t.Run(name, func(t *testing.T) {
			c := remoteHeldByN2(t, "reconnect_interval", "600s")
			disturb(c)
			c.Machine("far").troubled()
			c.Ask("n3", ops.Fence{Node: "far", Action: "reboot"}, func(engine.Reply) {})
			wantRecoveryWithin(t, c, 27*time.Second)
		})
	}
}

// The restart ends n1's request, and its next daemon waits for the DC's without having seen the drop.
func TestNewDaemonAllowsForADroppedConnection(t *testing.T) {
	c := remoteHeldByN2(t, "reconnect_interval", "600s")
	c.outpostNamed["far"].silent = true
	c.Machine("far").troubled()
	c.Ask("n1", ops.Fence{Node: "far", Action: "reboot"}, func(engine.Reply) {})
	c.Run(c.Now + 100*time.Millisecond)
	c.Machine("n1").KillDaemon()
	c.Machine("n1").StartDaemon()
	wantRecoveryWithin(t, c, 40*time.Second)
}

// A migrate_to that ends just after the loss was recorded does not show that the node is connected.
func TestDeadRemoteNodeIsFencedWhileItsConnectionMoves(t *testing.T) {
	for at := 12172 * time.Millisecond; at <= 12178*time.Millisecond; at += time.Millisecond {
		c := remoteHeldByN2(t)
		c.after(3*time.Second+at, func() { c.wish(Wish{Kind: Standby, Node: "n2", By: "n3"}) })
		c.Run(c.Now + 3*time.Second)
		c.Inject(Fault{Kind: Dead, Node: "far"})
		wantRecoveryWithin(t, c, 2*time.Minute)
	}
}

// A lost member keeps the node's watchdog fed until its own reset.
func TestWaitForARemoteNodeFollowsTheFencingOfItsHolder(t *testing.T) {
	for _, concurrent := range []string{"true", "false"} {
		t.Run("concurrent-fencing="+concurrent, func(t *testing.T) { splitOffSoleHolder(t, concurrent) })
	}
}

func splitOffSoleHolder(t *testing.T, concurrent string) {
	c := remoteHeldByN2(t, "reconnect_interval", "600s")
	c.Edit("n1", func(error) {}, propertyEdit("no-quorum-policy", "freeze"))
	c.Edit("n1", func(error) {}, propertyEdit("concurrent-fencing", concurrent))
	for _, n := range []string{"n1", "n3"} {
		c.Edit("n1", func(error) {}, edit(cib.OpCreate, "constraints",
			`<rsc_location id="ban-`+n+`" rsc="far" node="`+n+`" score="-INFINITY"/>`))
	}
	c.Run(c.Now + 5*time.Second)
	c.Inject(cutBetween("n2", "n1"))
	c.Inject(cutBetween("n2", "n3"))
	c.laws.wellTime = time.Hour // the constraints leave no member that may connect to the healthy node
	wantRecoveryWithin(t, c, 70*time.Second)
}

// The fencing of the holder must not be queued behind one that depends on it.
func TestRemoteNodeAndItsHolderDieTogether(t *testing.T) {
	for _, concurrent := range []string{"true", "false"} {
		for _, params := range [][]string{nil, {"reconnect_interval", "600s"}} {
			c := remoteHeldByN2(t, params...)
			c.Edit("n1", func(error) {}, propertyEdit("concurrent-fencing", concurrent))
			c.Run(c.Now + 5*time.Second)
			lost := c.Now
			c.Inject(Fault{Kind: Dead, Node: "n2"})
			c.Inject(Fault{Kind: Dead, Node: "far"})
			wantRecoveryWithin(t, c, 2*time.Minute)
			t.Logf("concurrent-fencing=%s, %v: recovered after %v", concurrent, params, c.Now-lost)
		}
	}
}

func TestCleanupDoesNotProlongTheWaitForARemoteNode(t *testing.T) {
	c := remoteHeldByN2(t)
	c.Inject(Fault{Kind: Dead, Node: "far"})
	c.after(testTolerance+16*time.Second, func() { c.wish(Wish{Kind: Cleanup, Resource: "far", By: "n3"}) })
	wantRecoveryWithin(t, c, 40*time.Second)
}

// The cleanup removes the failure, but leaves the record of the failed migrate_from.
func TestCleanupOfAFailedMoveDoesNotBlockTheFencing(t *testing.T) {
	c := remoteHeldByN2(t)
	c.Inject(Fault{Kind: Dead, Node: "far"})
	c.after(time.Second, func() { c.wish(Wish{Kind: Standby, Node: "n2", By: "n3"}) })
	c.after(30*time.Second, func() { c.wish(Wish{Kind: Cleanup, Resource: "far", By: "n3"}) })
	wantRecoveryWithin(t, c, time.Minute)
}

// The restarted daemons have no record of n2, which goes on feeding the watchdog until it is fenced.
func TestWaitForARemoteNodeFollowsStartupFencing(t *testing.T) {
	for _, concurrent := range []string{"true", "false"} {
		root := adding(watchdogCIB("far"), "resources", remoteNode("far")+device("switch", "n1 n2 n3")+
			`<primitive id="dog" class="stonith" type="fence_watchdog">`+
			pairs("instance_attributes", "dog-p", "pcmk_host_list", "far")+`</primitive>`)
		root = adding(root, "constraints", `<rsc_location id="ban-1" rsc="far" node="n1" score="-INFINITY"/>`+
			`<rsc_location id="ban-3" rsc="far" node="n3" score="-INFINITY"/>`)
		c := bootQuiet(t, 1, Options{Nodes: 3, Remotes: []string{"far"}, Tolerance: testTolerance, CIB: root})
		c.Edit("n1", func(error) {}, propertyEdit("no-quorum-policy", "freeze"))
		c.Edit("n1", func(error) {}, propertyEdit("concurrent-fencing", concurrent))
		c.Run(c.Now + 3*time.Second)
		c.Inject(Fault{Kind: DeviceSlow, Times: -1, By: 15 * time.Second})
		for _, n := range []string{"n1", "n3"} {
			c.Inject(cutBetween("n2", n))
			c.Inject(cutBetween("far", n))
			c.Inject(Fault{Kind: DaemonKill, Node: n})
		}
		c.Repair(Fault{Kind: DaemonKill, Node: "n1"})
		c.Repair(Fault{Kind: DaemonKill, Node: "n3"})
		wantRecoveryWithin(t, c, 2*time.Minute)
	}
}

// n3 is only in cluster.conf, so nobody fences it.
func TestWaitForARemoteNodeIgnoresANodeThatNeverJoined(t *testing.T) {
	root := adding(watchdogCIB("far"), "resources", remoteNode("far")+device("switch", "n1 n2 n3")+
		`<primitive id="dog" class="stonith" type="fence_watchdog">`+
		pairs("instance_attributes", "dog-p", "pcmk_host_list", "far")+`</primitive>`)
	c := newTest(t, 1, Options{Nodes: 3, Remotes: []string{"far"}, Tolerance: testTolerance, CIB: root})
	c.outpostNamed["far"].guarded = true
	for _, name := range []string{"n1", "n2", "far"} {
		c.Machine(name).PowerOn()
	}
	if c.Run(c.Now + 2*time.Minute); !slices.Equal(c.Agents.Owners("app"), []string{"far"}) {
		t.Fatalf("app runs on %v", c.Agents.Owners("app"))
	}
	c.Inject(Fault{Kind: Dead, Node: "far"})
	wantRecoveryWithin(t, c, time.Minute)
}
