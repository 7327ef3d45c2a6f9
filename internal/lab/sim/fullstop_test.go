package sim

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/control"
	"mainstay/engine"
	"mainstay/ops"
)

// stopSetup is a kind of cluster to stop.
type stopSetup struct {
	nodes    int
	options  []string // cluster options, as names and values
	remote   bool     // with a remote node and a guest node
	features int
}

// stopTrial is a cluster in which "top" is ordered after "slow", and that after "base", each on
// another node if possible.
type stopTrial struct {
	*Cluster
	t     *testing.T
	began time.Duration // when the stop was requested
	locks bool          // shutdown-lock is set

	stopOrder []string // empty in a random configuration
}

func newStopTrial(t *testing.T, seed uint64, s stopSetup) *stopTrial {
	t.Helper()
	o := Options{Nodes: s.nodes, Token: time.Second, Log: *logs, Features: s.features, PlanTime: time.Duration(seed%3) * 20 * time.Millisecond}
	if seed%2 == 0 {
		o.Token, o.Tolerance = 0, 8*time.Second
	}
	o.CIB = adding(many(s.nodes, 2), "resources", primitive("base", 5, "")+primitive("top", 5, "")+
		strings.Replace(primitive("slow", 0, ""), `name="stop" interval="0" timeout="20s"`, `name="stop" interval="0" timeout="1h"`, 1)+
		primitive("vm2", 5, pairs("meta_attributes", "vm2-m", "allow-migrate", "true"))+`<clone id="everywhere">`+primitive("cloned", 5, "")+`</clone>`)
	o.CIB = adding(o.CIB, "crm_config", pairs("cluster_property_set", "more", s.options...))
	constraints := `<rsc_order id="o1" first="base" then="slow"/><rsc_order id="o2" first="slow" then="top"/>`
	for i, id := range []string{"base", "slow", "top"} {
		constraints += fmt.Sprintf(`<rsc_location id="l-%[1]s" rsc="%[1]s" node="n%d" score="100"/>`, id, (int(seed%7)+i)%s.nodes+1)
	}
	if s.remote {
		o.Remotes = []string{"far1"}
		o.CIB = adding(o.CIB, "resources", remoteNode("far1")+primitive("app", 5, "")+primitive("inner", 5, "")+primitive("vm", 5, pairs("meta_attributes", "vm-m", "remote-node", "guest")))
		constraints += `<rsc_location id="l-app" rsc="app" node="far1" score="100"/><rsc_location id="l-inner" rsc="inner" node="guest" score="100"/><rsc_order id="o3" first="app" then="slow"/>` +
			`<rsc_location id="l-far1" rsc="far1" node="n1" score="100"/>`
	}
	o.CIB = adding(o.CIB, "constraints", constraints)
	x := &stopTrial{Cluster: newTest(t, seed, o), t: t, locks: slices.Contains(s.options, "shutdown-lock")}
	x.stopOrder = []string{"top", "slow", "base"}
	x.Boot()
	x.wait(20 * time.Second)
	x.wantHealthy()
	return x
}

func (x *stopTrial) wait(d time.Duration) { x.Run(x.Now + d) }

func (x *stopTrial) wantHealthy() {
	x.t.Helper()
	if !x.Settle(2 * time.Minute) {
		x.t.Fatalf("the cluster does not become idle: %v", x.Broken())
	}
	for _, p := range x.Verify() {
		x.t.Error(p)
	}
}

func (x *stopTrial) anyRunning() *Machine {
	running := x.Running()
	return running[x.rng.IntN(len(running))]
}

// request sends a stop request and returns the response.
func (x *stopTrial) request(to string, r ops.Stop) (err error) {
	x.t.Helper()
	answered := false
	x.began = x.Now
	x.Ask(to, r, func(reply engine.Reply) { answered, err = true, reply.Err })
	if !x.RunWhile(func() bool { return !answered }, x.Now+time.Minute) {
		x.t.Fatalf("no response from %s: %v", to, x.Broken())
	}
	for _, m := range x.Machines {
		m.everAsked = m.everAsked || err == nil
	}
	return err
}

func (x *stopTrial) stopAll(to string) {
	x.t.Helper()
	if err := x.request(to, ops.Stop{All: true}); err != nil {
		x.t.Fatal(err)
	}
}

// wantStopped waits for the end of a full stop, in which nothing may have started or been reset.
func (x *stopTrial) wantStopped() {
	x.t.Helper()
	if !x.RunWhile(func() bool { return len(x.Running()) > 0 }, x.Now+time.Hour) || x.stopped() {
		x.t.Fatalf("%d daemons still run: %v", len(x.Running()), x.Broken())
	}
	x.wait(2 * time.Minute) // a watchdog that is still armed would expire
	var order []string
	for _, c := range x.Changes(x.began) {
		if c.Role > x.roleAt(c, x.began) {
			x.t.Errorf("%s became %s on %s during the stop", c.Service, c.Role, c.Machine)
		}
		if slices.Contains([]string{"base", "slow", "top"}, c.Service) {
			order = append(order, c.Service)
		}
	}
	if !slices.Equal(order, x.stopOrder) {
		x.t.Errorf("stopped in the order %v, want %v", order, x.stopOrder)
	}
	for _, m := range x.All() {
		if on := x.Agents.On(m.Name); len(on) > 0 {
			x.t.Errorf("%s still runs %v", m.Name, on)
		}
	}
	x.wantUnfenced()
}

// roleAt is the role that the instance of a change had at a time.
func (x *stopTrial) roleAt(of Change, at time.Duration) (role Role) {
	for _, c := range x.Changes(0) {
		if c.At < at && c.Service == of.Service && c.Machine == of.Machine {
			role = c.Role
		}
	}
	return role
}

func (x *stopTrial) wantUnfenced() {
	x.t.Helper()
	if f := x.Fencings(x.began); len(f) > 0 {
		x.t.Errorf("fencing: %+v", f)
	}
	for _, m := range x.Physical() {
		if m.boots > 1 {
			x.t.Errorf("%s was reset", m.Name)
		}
	}
}

// startAll starts the daemons a moment apart, and checks that nothing remains of the stop.
func (x *stopTrial) startAll() {
	x.t.Helper()
	for _, m := range x.Machines {
		x.after(time.Duration(x.rng.Int64N(int64(2*time.Second))), m.StartDaemon)
	}
	x.wait(25 * time.Second)
	x.wantHealthy()
	for _, m := range x.Machines {
		if m.daemon == nil {
			x.t.Fatalf("%s has stopped again", m.Name)
		}
		if text := x.State(m.Name).CIB.Child("status").String(); strings.Contains(text, control.FullStopAttribute) || strings.Contains(text, `"shutdown"`) {
			x.t.Errorf("the status on %s has remains of the stop:\n%s", m.Name, text)
		}
	}
	x.wantUnfenced()
}

func (x *stopTrial) slowStop(d time.Duration) {
	x.Agents.Break("slow", "stop", x.Agents.Owners("slow")[0], OpFault{Times: 1, Slow: d})
}

func stopSetups() map[string]stopSetup {
	return map[string]stopSetup{
		"fence device":       {nodes: 3},
		"two nodes":          {nodes: 2},
		"watchdog":           {nodes: 3, options: []string{"stonith-watchdog-timeout", "30s"}},
		"suicide":            {nodes: 5, options: []string{"no-quorum-policy", "suicide"}},
		"freeze and locks":   {nodes: 4, options: []string{"no-quorum-policy", "freeze", "shutdown-lock", "true"}},
		"remote and suicide": {nodes: 3, options: []string{"no-quorum-policy", "suicide"}, remote: true},
	}
}

// A full stop moves nothing and fences nobody, also if it is slow or the membership changes.
func TestSimFullStop(t *testing.T) {
	events := []string{"nothing", "packet loss", "node down", "node joins", "daemon restarts"}
	for i, name := range slices.Sorted(maps.Keys(stopSetups())) {
		t.Run(name, func(t *testing.T) {
			eachSeed(t, func(t *testing.T, seed uint64) {
				runFullStop(newStopTrial(t, seed, stopSetups()[name]), events[(int(seed%5)+i)%5])
			})
		})
	}
}

func runFullStop(x *stopTrial, event string) {
	other := x.anyRunning()
	// A shutdown lock must not keep a part of the chain stopped, or its order would go unchecked.
	for x.locks && slices.Contains(slices.Concat(x.Agents.Owners("base"), x.Agents.Owners("slow"), x.Agents.Owners("top")), other.Name) {
		other = x.anyRunning()
	}
	if len(x.opts.Remotes) > 0 && event == "daemon restarts" {
		other = x.Machine("n2") // no other node could take over a connection from n1, so far1 would be fenced
	}
	if event == "node down" || event == "node joins" {
		if err := x.request(other.Name, ops.Stop{}); err != nil {
			x.t.Fatal(err)
		}
		x.wait(30 * time.Second)
	}
	if event == "packet loss" {
		x.Net.Loss = 0.03
	}
	if event != "nothing" {
		x.slowStop(45 * time.Second)
	}
	x.stopAll(x.anyRunning().Name)
	x.wait(time.Duration(x.rng.Int64N(int64(20 * time.Second))))
	switch event {
	case "daemon restarts":
		other.KillDaemon()
		x.after(100*time.Millisecond, other.StartDaemon)
		x.wait(time.Second)
	case "node joins":
		other.StartDaemon()
	}
	x.wantStopped()
	x.Net.Loss = 0
	x.startAll()
}

// A single node leaves after 20 minutes whatever still runs, and is fenced. A full stop waits.
func TestFullStopOutlastsEscalation(t *testing.T) {
	x := newStopTrial(t, 1, stopSetups()["watchdog"])
	x.slowStop(25 * time.Minute)
	x.stopAll("n2")
	x.wantStopped()
}

// A resource that cannot stop keeps all nodes, and with them quorum, until it is cleaned up.
func TestFullStopWaitsForBlockedResource(t *testing.T) {
	x := newStopTrial(t, 1, stopSetup{nodes: 3, options: []string{"stonith-enabled", "false"}})
	x.Agents.Break("slow", "stop", x.Agents.Owners("slow")[0], OpFault{Times: 1, Code: 1})
	x.stopAll("n1")
	x.wait(time.Minute)
	if s := x.State("n1"); len(x.Running()) != 3 || len(s.Alarms) > 0 {
		t.Fatalf("%d daemons run; alarms: %v", len(x.Running()), s.Alarms)
	}
	x.Ask("n1", ops.Cleanup{}, func(engine.Reply) {})
	x.wantStopped()
	x.startAll()
}

// A node that fails during a full stop is fenced as usual, and the others finish.
func TestSimFullStopLosesNode(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		x := newStopTrial(t, seed, stopSetup{nodes: 3})
		x.slowStop(time.Minute)
		x.stopAll(x.anyRunning().Name)
		x.wait(time.Duration(x.rng.Int64N(int64(time.Second))))
		x.Inject(Fault{Kind: Dead, Node: x.anyRunning().Name})
		if !x.RunWhile(func() bool { return len(x.Running()) > 0 }, x.Now+10*time.Minute) || x.stopped() {
			t.Fatalf("%d daemons still run: %v", len(x.Running()), x.Broken())
		}
		x.Mend()
		x.wait(time.Minute)
		x.wantHealthy()
	})
}

// Random configurations, with promotable clones and live migration, stop and start as well.
func TestSimFullStopOfRandomClusters(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		o := Draw(seed, Profile{Calm: true}).Options
		x := &stopTrial{Cluster: newTest(t, seed, o), t: t}
		x.Boot()
		x.wait(time.Minute)
		x.wantHealthy()
		x.stopAll(x.anyRunning().Name)
		x.wantStopped()
		x.startAll()
	})
}

func isUnsafe(err error) bool {
	var p *ops.Problem
	return errors.As(err, &p) && p.Kind == ops.Unsafe
}

func TestStopOfSomeNodesKeepsQuorum(t *testing.T) {
	x := newStopTrial(t, 1, stopSetup{nodes: 5})
	if err := x.request("n1", ops.Stop{Nodes: []string{"n2", "n3", "n4"}}); !isUnsafe(err) {
		t.Fatalf("three of five nodes: %v", err)
	}
	x.slowStop(time.Minute)
	if err := x.request("n1", ops.Stop{Nodes: []string{"n2", "n3"}}); err != nil {
		t.Fatal(err)
	}
	began := x.began
	if err := x.request("n4", ops.Stop{}); !isUnsafe(err) {
		t.Fatalf("a third node, while two are stopping: %v", err)
	}
	x.wait(2 * time.Minute)
	for _, c := range x.Changes(began) {
		if c.Role != Stopped && (c.Machine == "n2" || c.Machine == "n3") {
			t.Errorf("%s moved to %s, which was stopping too", c.Service, c.Machine)
		}
	}
	if len(x.Running()) != 3 || len(x.Agents.Owners("top")) != 1 {
		t.Fatalf("%d daemons run, and top on %v", len(x.Running()), x.Agents.Owners("top"))
	}
	if err := x.request("n1", ops.Stop{Nodes: []string{"n4"}, Force: true}); err != nil {
		t.Fatal(err)
	}
	if x.wait(time.Minute); len(x.Running()) != 2 {
		t.Fatalf("%d daemons run", len(x.Running()))
	}
	x.startAll()
}

// Older members leave as soon as their own resources have stopped, which is refused where the
// others would then fence themselves.
func TestFullStopWithOlderMembers(t *testing.T) {
	x := newStopTrial(t, 1, stopSetup{nodes: 3, features: 9, options: []string{"no-quorum-policy", "suicide"}})
	if err := x.request("n1", ops.Stop{All: true}); !isUnsafe(err) {
		t.Errorf("with no-quorum-policy=suicide: %v", err)
	}
	x = newStopTrial(t, 1, stopSetup{nodes: 3, features: 9})
	x.slowStop(time.Minute)
	x.stopAll("n1")
	x.wantStopped()
	x.startAll()
}

// The mark of a full stop that never finished must not turn a later stop of one node into one.
func TestStaleFullStopMarkIsRemoved(t *testing.T) {
	x := newStopTrial(t, 1, stopSetup{nodes: 3})
	x.slowStop(time.Minute)
	x.stopAll("n1")
	x.wait(5 * time.Second)
	for _, m := range x.Machines {
		m.KillDaemon()
	}
	x.startAll()
}
