package sim

import (
	"slices"
	"testing"
	"time"

	"mainstay/cib"
)

// farm is a cluster of three members and two remote nodes. The service "app" prefers far1, and
// may migrate; n1 holds that node's connection.
type farm struct {
	*Cluster
	t *testing.T
}

func newFarm(t *testing.T) farm {
	t.Helper()
	root := adding(many(3, 0), "resources", remoteNode("far1", "reconnect_interval", "20s")+remoteNode("far2")+
		primitive("app", 5, pairs("meta_attributes", "app-m", "allow-migrate", "true")))
	root = adding(root, "constraints", `<rsc_location id="a" rsc="app" node="far1" score="100"/><rsc_location id="b" rsc="far1" node="n1" score="100"/>`)
	f := farm{newTest(t, 1, Options{Nodes: 3, Remotes: []string{"far1", "far2"}, Token: time.Second, CIB: root, Log: *logs,
		Models: map[string]Model{"app": {Took: map[string]time.Duration{"": 300 * time.Millisecond}}}}), t}
	f.Boot()
	f.wait(5 * time.Second)
	f.wantAt("far1")
	return f
}

func (f farm) wait(d time.Duration) { f.Run(f.Now + d) }

func (f farm) wantAt(nodes ...string) {
	f.t.Helper()
	if at := f.Agents.Owners("app"); len(at) != 1 || !slices.Contains(nodes, at[0]) || f.stopped() {
		f.t.Fatalf("the service runs on %v, want one of %v; broken: %v", at, nodes, f.Broken())
	}
}

// until lets time pass in small steps until an agent is asked for an operation on a machine.
func (f farm) until(node, op string) {
	f.t.Helper()
	for end := f.Now + time.Minute; f.Now < end && !f.stopped(); f.wait(50 * time.Microsecond) {
		for _, p := range f.Machine(node).running { //order: any will do
			if slices.Contains(p.cmd.Args, op) {
				return
			}
		}
	}
	f.t.Fatalf("no %s begins on %s", op, node)
}

// end mends everything and checks the laws, and which nodes were fenced.
func (f farm) end(fenced ...string) {
	f.t.Helper()
	f.Mend()
	if f.wait(expiry); !f.Settle(time.Minute) {
		f.t.Fatalf("no rest: %v", f.Broken())
	}
	for _, p := range f.Verify() {
		f.t.Error(p)
	}
	var got []string
	for _, x := range f.Fencings(0) {
		got = append(got, x.Target)
	}
	if !slices.Equal(got, fenced) {
		f.t.Errorf("%v were fenced, want %v", got, fenced)
	}
}

// A remote node that shuts down is drained, stays away for as long as it likes, and is connected
// again by whoever coordinates then.
func TestRemoteNodeLeaves(t *testing.T) {
	for _, fencing := range []string{"true", "false"} {
		f := newFarm(t)
		f.wish(Wish{Kind: Property, By: "n1", Name: "stonith-enabled", Value: fencing})
		f.Inject(Fault{Kind: Shutdown, Node: "far1"})
		f.wait(3 * time.Second)
		if f.wantAt("n1", "n2", "n3", "far2"); f.Machine("far1").Powered() {
			t.Fatal("it has not shut down")
		}
		f.wish(Wish{Kind: Restart, Node: "n1", After: 10 * time.Second})
		f.wait(2 * time.Minute)
		f.Machine("far1").PowerOn()
		f.wait(5 * time.Second)
		f.wantAt("far1")
		f.end()
	}
}

func TestRemoteNodeLeavesWhileItsMemberFails(t *testing.T) {
	for _, fault := range []Fault{{Kind: Dead}, {Kind: Freeze}, {Kind: DaemonKill}} {
		t.Run(string(fault.Kind), func(t *testing.T) {
			f := newFarm(t)
			f.Agents.Break("app", "stop", "far1", OpFault{Times: 1, Slow: 5 * time.Second})
			f.Inject(Fault{Kind: Shutdown, Node: "far1"})
			f.until("far1", "stop")
			fault.Node = "n1"
			if f.Inject(fault); fault.Kind == DaemonKill {
				f.Repair(fault)
			}
			f.wait(time.Minute)
			for _, x := range f.Fencings(0) {
				if x.Target != "n1" {
					t.Errorf("%s was fenced", x.Target)
				}
			}
			if f.wantAt("n1", "n2", "n3", "far2"); f.Machine("far1").Powered() {
				t.Error("it has not shut down")
			}
		})
	}
}

// The new connection must not end the drain, or services would return until the node repeats its request.
func TestLeavingRemoteNodeGetsNoServiceBack(t *testing.T) {
	f := newFarm(t)
	f.Inject(Fault{Kind: Shutdown, Node: "far1"})
	f.until("far1", "stop")
	f.Inject(Fault{Kind: Dead, Node: "n1"})
	f.wait(400 * time.Millisecond)
	for end := f.Now + time.Minute; f.Now < end; f.wait(50 * time.Millisecond) {
		if slices.Contains(f.Agents.Owners("app"), "far1") {
			t.Fatalf("the service is back on far1 at %v", f.Now)
		}
	}
	f.wantAt("n2", "n3", "far2")
}

// In maintenance nothing is drained, and the executor does not wait for that. It is no failure.
func TestRemoteNodeLeavesInMaintenance(t *testing.T) {
	f := newFarm(t)
	f.wish(Wish{Kind: Maintenance, By: "n1", Value: "true"})
	f.wait(time.Second)
	f.Inject(Fault{Kind: Leave, Node: "far1"})
	f.wait(5 * time.Second)
	if f.wantAt("far1"); f.Machine("far1").daemon != nil {
		t.Error("the executor waits")
	}
	f.wait(time.Minute)
	f.Machine("far1").StartDaemon()
	f.wait(5 * time.Second)
	f.wish(Wish{Kind: Maintenance, By: "n1", Value: "false"})
	f.end()
}

// A member dies before it can tell that a start has begun on a remote node. The others know of
// it all the same, and do not start the service where they would rather have it by then.
func TestStartOutlivesItsMember(t *testing.T) {
	f := newFarm(t)
	f.wish(Wish{Kind: Stop, By: "n2", Resource: "app"})
	f.wait(2 * time.Second)
	f.wish(Wish{Kind: Start, By: "n2", Resource: "app"})
	f.until("far1", "start")
	f.Inject(Fault{Kind: Dead, Node: "n1"})
	slow := Fault{Kind: LinkCut, Node: "far1", Link: AllLinks}
	f.Inject(slow)
	f.wish(Wish{Kind: Prefer, By: "n2", Resource: "app", Node: "n3"})
	f.wait(8 * time.Second)
	f.Repair(slow)
	f.wait(3 * time.Second)
	f.wantAt("n3")
	f.end("n1")
}

// The source of a migration dies when the service has arrived and nobody has said so.
func TestMigrationOutlivesItsSource(t *testing.T) {
	f := newFarm(t)
	f.wish(Wish{Kind: Prefer, By: "n2", Resource: "app", Node: "far2"})
	f.until("far1", "migrate_to")
	f.Inject(Fault{Kind: LinkCut, Node: "far1", Link: AllLinks})
	for range 2 {
		f.wish(Wish{Kind: Prefer, By: "n2", Resource: "app", Node: "n3"})
	}
	f.wait(15 * time.Second)
	f.wantAt("n3")
	f.end("far1")
}

// A remote node boots faster than its connection counts as lost: nobody waits for what it was doing.
func TestRemoteNodeBootsUnnoticed(t *testing.T) {
	f := newFarm(t)
	f.Inject(Fault{Kind: Crash, Resource: "app"})
	f.until("far1", "stop")
	f.Machine("far1").PowerOff("fault")
	f.Machine("far1").PowerOn()
	f.wait(5 * time.Second)
	f.wantAt("far1")
	f.end()
}

// A remote node is fenced once, also by members that have no state of it since they were all off,
// and its service does not wait for the tries to connect it again.
func TestRemoteNodeIsFencedOnce(t *testing.T) {
	f := newFarm(t)
	f.Inject(Fault{Kind: Blackout})
	f.Inject(Fault{Kind: Dead, Node: "far1"})
	f.Repair(Fault{Kind: Blackout})
	f.wait(2 * time.Minute)
	f.wantAt("n1", "n2", "n3", "far2")
	f.end("far1")
}

// A service does not wait for a remote node that has never answered, however often that is tried.
func TestRemoteNodeNeverAnswers(t *testing.T) {
	f := newFarm(t)
	f.Edit("n1", func(error) {}, edit(cib.OpCreate, "resources", remoteNode("far3", "reconnect_interval", "20s")),
		edit(cib.OpCreate, "constraints", `<rsc_location id="c" rsc="app" node="far3" score="500"/>`))
	f.wait(20 * time.Second)
	f.Inject(Fault{Kind: Crash, Resource: "app"})
	f.wait(10 * time.Second)
	f.wantAt("far1")
}

// TestSimWithRemotes has everything happen to clusters with remote nodes.
func TestSimWithRemotes(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		play(t, seed, Profile{Extra: true, Remotes: true, NoWish: seed%2 == 0})
	})
}
