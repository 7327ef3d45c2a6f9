package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/conf"
)

// cloudTolerance is longer than every fixed timeout.
const cloudTolerance = 30 * time.Second

// watchdogCIB has a service "app" that prefers a node, and only watchdogs to fence by.
func watchdogCIB(home string) *cib.Elem {
	return parse(`<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration><crm_config>` +
		pairs("cluster_property_set", "o", "stonith-watchdog-timeout", "10s") + `</crm_config><nodes/><resources>` + primitive("app", 5, "") +
		`</resources><constraints><rsc_location id="home" rsc="app" node="` + home + `" score="100"/></constraints></configuration><status/></cib>`)
}

func bootQuiet(t *testing.T, seed uint64, o Options) *Cluster {
	t.Helper()
	o.Log = *logs
	c := newTest(t, seed, o)
	for _, post := range c.outposts {
		post.guarded = true
	}
	c.Boot()
	awaitQuiet(t, c)
	c.Run(c.Now + 5*time.Second + time.Duration(c.rng.Int64N(int64(time.Second))))
	return c
}

// wantResets checks the invariants, that the service runs, and which machines have gone down.
func wantResets(t *testing.T, c *Cluster, want ...string) {
	t.Helper()
	var got []string
	for _, m := range c.All() {
		if m.boots > 1 || !m.powered {
			got = append(got, m.Name)
		}
	}
	if at := c.Agents.Owners("app"); !slices.Equal(got, want) || len(c.Broken()) > 0 || len(at) != 1 {
		t.Fatalf("reset: %v, want %v; the service runs on %v; %v\n%s", got, want, at, c.Broken(), c.Timeline())
	}
}

// wantHarmless holds a fault for the whole tolerance.
func wantHarmless(t *testing.T, c *Cluster, f Fault) {
	t.Helper()
	began := c.Now
	c.Inject(f)
	c.Run(c.Now + c.conf.StallTolerance())
	c.Repair(f)
	c.Run(c.Now + 20*time.Second)
	if len(c.Changes(began))+len(c.Fencings(began)) > 0 {
		t.Fatalf("%v was not harmless:\n%s", f, c.Timeline())
	}
}

func stallsOf(node string) []Fault {
	return []Fault{{Kind: Freeze, Node: node}, {Kind: Pause, Node: node},
		{Kind: LinkCut, Node: node, Link: AllLinks}, {Kind: LinkCut, Node: node, Link: AllLinks, OneWay: true}}
}

func TestWatchdogFollowsTolerance(t *testing.T) {
	for _, tolerance := range []time.Duration{testTolerance, cloudTolerance} {
		for seed, f := range stallsOf("n2") {
			c := bootQuiet(t, uint64(seed), Options{Nodes: 3, Tolerance: tolerance, CIB: watchdogCIB("n2")})
			wantHarmless(t, c, f)
			wantResets(t, c)
			c.Inject(f)
			c.Run(c.Now + 2*tolerance + patience + 3*time.Second)
			wantResets(t, c, "n2")
		}
	}
}

// The survivors gather for two tolerances in a row.
func TestWatchdogSparesSurvivorsOfTwoLosses(t *testing.T) {
	c := bootQuiet(t, 1, Options{Nodes: 5, Tolerance: cloudTolerance, CIB: watchdogCIB("n2")})
	c.Inject(Fault{Kind: Dead, Node: "n2"})
	c.Run(c.Now + cloudTolerance - time.Second)
	c.Inject(Fault{Kind: Dead, Node: "n4"})
	c.Run(c.Now + 4*cloudTolerance)
	wantResets(t, c, "n2", "n4")
}

// The others give a node up at once, while it waits out its own tolerance and pauses on top.
func TestWatchdogAfterEarlyExclusion(t *testing.T) {
	for _, pause := range []time.Duration{0, cloudTolerance} {
		c := bootQuiet(t, 1, Options{Nodes: 3, Tolerance: cloudTolerance, CIB: watchdogCIB("n2")})
		c.Inject(Fault{Kind: LinkCut, Node: "n2", Link: AllLinks})
		freeze := Fault{Kind: Freeze, Node: "n2"}
		c.Inject(freeze)
		c.after(pause, func() { c.Repair(freeze) })
		for _, name := range []string{"n1", "n3"} { // new daemons do not wait for a node they never heard
			c.Machine(name).KillDaemon()
		}
		c.Machine("n1").StartDaemon()
		c.Machine("n3").StartDaemon()
		c.Run(c.Now + 4*cloudTolerance)
		wantResets(t, c, "n2")
	}
}

// guardedRemote has the service on remote node far, whose connection n1 holds.
func guardedRemote(t *testing.T, tolerance time.Duration) *Cluster {
	t.Helper()
	return guardedRemoteOfVersion(t, tolerance, 0)
}

func guardedRemoteOfVersion(t *testing.T, tolerance time.Duration, version int) *Cluster {
	t.Helper()
	root := adding(watchdogCIB("far"), "resources", remoteNode("far", "reconnect_interval", "600s")+
		`<primitive id="dog" class="stonith" type="fence_watchdog">`+pairs("instance_attributes", "dog-p", "pcmk_host_list", "n1 n2 n3 far")+`</primitive>`)
	root = adding(root, "constraints", `<rsc_location id="holder" rsc="far" node="n1" score="100"/>`)
	c := bootQuiet(t, 1, Options{Nodes: 3, Remotes: []string{"far"}, Tolerance: tolerance, CIB: root, Features: version})
	if at := c.Agents.Owners("app"); !slices.Equal(at, []string{"far"}) {
		t.Fatalf("the service runs on %v", at)
	}
	return c
}

func TestRemoteFollowsTolerance(t *testing.T) {
	for _, tolerance := range []time.Duration{testTolerance, cloudTolerance} {
		c := guardedRemote(t, tolerance)
		for _, f := range append(stallsOf("n1"), Fault{Kind: Freeze, Node: "far"}) {
			wantHarmless(t, c, f)
		}
		wantResets(t, c)
		c.Inject(Fault{Kind: Dead, Node: "n1"})
		c.Run(c.Now + 4*tolerance)
		wantResets(t, c, "n1")
		c.outpostNamed["far"].silent = true
		c.Machine("far").troubled()
		c.Run(c.Now + 2*tolerance + 25*time.Second)
		wantResets(t, c, "n1", "far")
	}
}

func TestRemoteSurvivesMembersLinkLoss(t *testing.T) {
	c := guardedRemote(t, testTolerance)
	far, began := c.outpostNamed["far"], c.Now
	far.unplugged = []int{0} // it is on one network only
	fault := Fault{Kind: Unplug, Node: "n1", Link: 1}
	c.Inject(fault)
	c.Run(c.Now + time.Minute)
	wantResets(t, c)
	c.Repair(fault)
	c.Run(c.Now + time.Minute)
	if far.holder.from.Name != "n1" || len(c.Changes(began)) > 0 {
		t.Fatalf("%s holds the connection:\n%s", far.holder.from.Name, c.Timeline())
	}
}

func witnessedPair(t *testing.T, seed uint64, root *cib.Elem) *Cluster {
	t.Helper()
	file, problems := conf.Parse([]byte(strings.Replace(witnessed, "token: 1000", fmt.Sprint("stall_tolerance: ", testTolerance.Milliseconds()), 1)), conf.OwnFile)
	if conf.Failed(problems) {
		t.Fatal(problems)
	}
	return bootQuiet(t, seed, Options{Conf: file, CIB: root})
}

// Stalls are harmless with both nodes, and for the last one, which depends on the device's vote.
func TestQuorumDeviceFollowsTolerance(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := witnessedPair(t, seed, watchdogCIB("n2"))
		for _, f := range stallsOf("n2") {
			wantHarmless(t, c, f)
		}
		c.Inject(Fault{Kind: Dead, Node: "n2"})
		c.Run(c.Now + 2*testTolerance + patience + 3*time.Second)
		for _, f := range stallsOf("n1") {
			wantHarmless(t, c, f)
		}
		wantResets(t, c, "n2")
	})
}

func TestQuorumDeviceLost(t *testing.T) {
	c := witnessedPair(t, 1, Sample(2))
	if took := timeToFence(c, Fault{Kind: Dead, Node: "n2"}); took > 3*time.Second {
		t.Errorf("a node that is off was fenced after %v", took)
	}
	awaitQuiet(t, c)
	c.LoseWitness(true)
	c.Run(c.Now + 2*time.Second)
	var refusal error
	c.Edit("n1", func(err error) { refusal = err }, cib.Edit{Op: cib.OpCreate, Scope: "resources", Elem: parse(primitive("late", 5, ""))})
	c.Run(c.Now + time.Second)
	if refusal == nil || len(c.Agents.On("n1")) == 0 {
		t.Errorf("during the grace period: edit: %v; running: %v", refusal, c.Agents.On("n1"))
	}
	c.Run(c.Now + c.conf.DeviceGrace() + 5*time.Second)
	if left := c.Agents.On("n1"); len(left) > 0 {
		t.Errorf("%v still run without quorum", left)
	}
}

// Overlapping faults that last for up to two tolerances never give the service two owners.
func TestWatchdogToleranceChaos(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		tolerance := []time.Duration{testTolerance, cloudTolerance}[seed/2%2]
		c := bootQuiet(t, seed, Options{Nodes: 3 + 2*int(seed%2), Tolerance: tolerance, CIB: watchdogCIB("n2")})
		for range 8 {
			node := []string{"n2", "n2", "n3"}[c.rng.IntN(3)]
			faults := append(stallsOf(node), Fault{Kind: DaemonKill, Node: node}, Fault{Kind: LinkCut, Node: node, Peer: "n1", Link: AllLinks})
			f, length := faults[c.rng.IntN(len(faults))], time.Duration(c.rng.Int64N(int64(2*tolerance)))
			c.Inject(f)
			if f.Kind != LinkCut {
				c.after(length, func() { c.Repair(f) })
			}
			if c.Run(c.Now + length + time.Second); c.rng.IntN(3) == 0 {
				c.Mend()
				c.Run(c.Now + 2*tolerance)
			}
		}
		c.Run(c.Now + 2*tolerance + patience)
		c.afterwards(t)
	})
}
