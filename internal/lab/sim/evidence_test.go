package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// stack is a cluster whose group of ip and db runs on n2. web is ordered after the group.
type stack struct {
	*Cluster
	t *testing.T
}

func newStack(t *testing.T, seed uint64, o Options, constraints ...string) stack {
	t.Helper()
	service := func(id string) string {
		return fmt.Sprintf(`<primitive id="%[1]s" class="ocf" provider="heartbeat" type="Dummy"><operations>`+
			`<op id="%[1]s-monitor" name="monitor" interval="2s"/></operations></primitive>`, id)
	}
	o.CIB = adding(many(o.Nodes, 0), "resources", `<group id="data">`+service("ip")+service("db")+
		pairs("meta_attributes", "data-meta", "resource-stickiness", "100", "failure-timeout", "300s")+`</group>`)
	o.CIB = adding(o.CIB, "resources", service("web"))
	for _, c := range append(constraints, `<rsc_order id="order" first="data" then="web"/>`,
		`<rsc_location id="home" rsc="data" node="n2" score="10"/>`,
		`<rsc_location id="web-home" rsc="web" node="n1" score="10"/>`) {
		o.CIB = adding(o.CIB, "constraints", c)
	}
	o.Token, o.Log = time.Second, *logs
	s := stack{newTest(t, seed, o), t}
	s.Boot()
	s.wait(30 * time.Second)
	s.wantDatabaseOn("n2")
	return s
}

func (s stack) wait(d time.Duration) {
	s.t.Helper()
	if s.Run(s.Now + d); len(s.Broken()) > 0 {
		s.t.Fatal(s.Broken())
	}
}

func (s stack) request(body any) { s.Ask("n1", body, func(engine.Reply) {}) }

func (s stack) setMaintenance(value string) {
	s.wish(Wish{Kind: Maintenance, By: "n1", Value: value})
	s.wait(time.Second)
}

func (s stack) wantDatabaseOn(nodes ...string) {
	s.t.Helper()
	if at := s.Agents.Owners("db"); !slices.Equal(at, nodes) {
		s.t.Fatalf("db runs on %v, want %v", at, nodes)
	}
}

func (s stack) wantBoots(node string, boots int) {
	s.t.Helper()
	if got := s.Machine(node).boots; got != boots {
		s.t.Fatalf("%s has booted %d times, want %d", node, got, boots)
	}
}

// wantUndisturbed checks that nothing starts or stops within a minute.
func (s stack) wantUndisturbed() {
	s.t.Helper()
	since := s.Now + 1
	if s.wait(time.Minute); len(s.Changes(since)) > 0 {
		s.t.Fatalf("resources were disturbed: %+v", s.Changes(since))
	}
}

// wantMonitored checks that db is recovered from a crash promptly.
func (s stack) wantMonitored(node string) {
	s.t.Helper()
	s.Inject(Fault{Kind: Crash, Resource: "db", Node: node})
	s.wait(8 * time.Second)
	s.wantDatabaseOn(node)
}

func TestCleanupInterruptsNothing(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		s := newStack(t, seed, Options{Nodes: 2 + int(seed%2)})
		for _, request := range []any{ops.Cleanup{Resource: "db"}, ops.Refresh{Resource: "data"}, ops.Refresh{}} {
			s.wantMonitored("n2")
			s.request(request)
			s.wantUndisturbed()
		}
		s.wantMonitored("n2")
	})
}

func TestRefreshKeepsRecordOfAbsentNode(t *testing.T) {
	for _, o := range []Options{{Nodes: 2}, {Nodes: 3}, {Nodes: 3, Features: 12}} {
		for _, request := range []ops.Refresh{{}, {Resource: "data"}, {Resource: "data", Node: "n2"}} {
			s := newStack(t, 1, o)
			s.setMaintenance("true")
			s.Inject(Fault{Kind: Leave, Node: "n2"})
			s.wait(5 * time.Second)
			s.request(request)
			s.wait(5 * time.Second)
			s.setMaintenance("false")
			s.wait(time.Minute)
			s.wantBoots("n2", 2)
		}
	}
}

func TestExpiryKeepsRecordOfAbsentNode(t *testing.T) {
	s := newStack(t, 1, Options{Nodes: 3})
	s.setMaintenance("true")
	for _, rsc := range []string{"ip", "db"} {
		s.Inject(Fault{Kind: OpFails, Resource: rsc, Op: "monitor", Node: "n2", Times: 1})
	}
	s.request(ops.Refresh{})
	s.wait(5 * time.Second)
	s.Inject(Fault{Kind: Leave, Node: "n2"})
	s.wait(10 * time.Minute)
	s.setMaintenance("false")
	s.wait(time.Minute)
	s.wantBoots("n2", 2)
}

func TestRefreshProbesWhereDiscoveryIsOff(t *testing.T) {
	s := newStack(t, 1, Options{Nodes: 3},
		`<rsc_location id="hidden" rsc="data" node="n2" score="0" resource-discovery="never"/>`)
	s.Edit("n1", func(error) {}, deleteLocation("home"))
	s.wait(time.Second)
	s.request(ops.Refresh{})
	s.wantUndisturbed()
	s.wantMonitored("n2")
}

// Until both probes have answered, the group seems to run nowhere or twice.
func TestRefreshFindsResourcesMovedByHand(t *testing.T) {
	for _, slow := range []string{"n2", "n3"} {
		s := newStack(t, 1, Options{Nodes: 3})
		s.setMaintenance("true")
		for _, rsc := range []string{"ip", "db"} {
			s.Agents.set(s.World, rsc, "n2", Stopped)
			s.Agents.set(s.World, rsc, "n3", Started)
			s.Inject(Fault{Kind: OpSlow, Resource: rsc, Op: "monitor", Node: slow, Times: 1, By: 10 * time.Second})
		}
		s.request(ops.Refresh{})
		s.wish(Wish{Kind: Maintenance, By: "n1", Value: "false"})
		s.wantUndisturbed()
		s.wantMonitored("n3")
	}
}

func TestRefreshAdoptsChangedParameters(t *testing.T) {
	s := newStack(t, 1, Options{Nodes: 2})
	s.setMaintenance("true")
	s.Edit("n1", func(error) {}, edit(cib.OpModify, "resources",
		`<primitive id="ip">`+pairs("instance_attributes", "ip-params", "state", "other")+`</primitive>`))
	s.wait(time.Second)
	s.request(ops.Refresh{Resource: "ip"})
	s.wish(Wish{Kind: Maintenance, By: "n1", Value: "false"})
	s.wantUndisturbed()
}

func TestRefreshReleasesDeletedResource(t *testing.T) {
	s := newStack(t, 1, Options{Nodes: 2})
	s.setMaintenance("true")
	s.Edit("n1", func(error) {}, edit(cib.OpDelete, "resources", `<primitive id="db"/>`))
	s.wait(time.Second)
	s.request(ops.Refresh{Resource: "db"})
	s.setMaintenance("false")
	s.wait(time.Minute)
	s.wantDatabaseOn("n2")
}

func TestDaemonRestartDuringRefresh(t *testing.T) {
	for _, node := range []string{"n1", "n2"} {
		for _, fault := range []Kind{DaemonKill, JournalLost} {
			s := newStack(t, 1, Options{Nodes: 3})
			s.Inject(Fault{Kind: OpSlow, Resource: "ip", Op: "monitor", Node: "n2", Times: 3, By: 5 * time.Second})
			s.request(ops.Refresh{})
			s.wait(time.Second)
			restartDaemon(s.Cluster, node, fault)
			s.wantUndisturbed()
			s.wantMonitored("n2")
		}
	}
}

// The monitors fail and recover under the same call ID.
func TestLeavingNodeKeepsResourcesRestartedByHand(t *testing.T) {
	s := newStack(t, 1, Options{Nodes: 3})
	manage := func(value string) {
		s.Edit("n1", func(error) {}, edit(cib.OpModify, "resources",
			`<group id="data">`+pairs("meta_attributes", "data-meta", "is-managed", value)+`</group>`))
		s.wait(time.Minute)
	}
	manage("false")
	for _, role := range []Role{Stopped, Started} {
		s.Agents.set(s.World, "ip", "n2", role)
		s.Agents.set(s.World, "db", "n2", role)
		s.wait(5 * time.Second)
	}
	s.setMaintenance("true") // which cancels the monitors
	s.Inject(Fault{Kind: Leave, Node: "n2"})
	manage("true")
	s.setMaintenance("false")
	s.wait(time.Minute)
	s.wantBoots("n2", 2)
}

func TestExpiryKeepsRecordOfAbsentRemoteNode(t *testing.T) {
	f := newFarm(t)
	f.Edit("n1", func(error) {},
		edit(cib.OpModify, "resources",
			`<primitive id="app">`+pairs("meta_attributes", "app-m", "failure-timeout", "60s")+`</primitive>`),
		edit(cib.OpModify, "nodes",
			`<node id="far1">`+pairs("instance_attributes", "far1-a", "maintenance", "true")+`</node>`))
	f.wait(5 * time.Second)
	f.Inject(Fault{Kind: OpFails, Resource: "app", Op: "monitor", Node: "far1", Times: 1})
	f.Ask("n1", ops.Refresh{Resource: "app"}, func(engine.Reply) {})
	f.wait(5 * time.Second)
	f.Inject(Fault{Kind: DaemonKill, Node: "far1"})
	f.wait(5 * time.Minute)
	f.wantAt("far1")
}

func TestMembersKeepTheirEntries(t *testing.T) {
	for _, e := range []cib.Edit{edit(cib.OpDelete, "nodes", `<node id="2"/>`), edit(cib.OpReplace, "nodes", `<nodes/>`)} {
		s := newStack(t, 1, Options{Nodes: 3})
		s.Edit("n1", func(error) {}, e)
		s.wantUndisturbed()
		s.Inject(Fault{Kind: Freeze, Node: "n2"})
		s.wait(time.Minute)
		s.wantBoots("n2", 2)
	}
}
