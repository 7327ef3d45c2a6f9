package clouddrain

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/sched"
	"mainstay/shell/crm"
)

// listFor describes the preparations of a node after three nodes have started a configuration.
func listFor(t *testing.T, configuration, node string) string {
	t.Helper()
	root, err := cib.ParseString(`<cib validate-with="pacemaker-3.9" have-quorum="1" epoch="1" admin_epoch="0" num_updates="0"><configuration><crm_config/><nodes>
<node id="1" uname="node1"/><node id="2" uname="node2"/><node id="3" uname="node3"/></nodes><resources/><constraints/></configuration><status/></cib>`)
	if err != nil {
		t.Fatal(err)
	}
	root, _, problems := crm.Load(configuration+"property stonith-enabled=false\n", root, crm.Update)
	if root == nil {
		t.Fatal(problems)
	}
	now := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	ledger := dryrun.NewLedger(root, now)
	for _, n := range []string{"node1", "node2", "node3"} {
		ledger.StartNode(n)
	}
	root = ledger.Close()
	ledger = dryrun.NewLedger(root, now)
	ledger.Execute(sched.Schedule(sched.Input{CIB: root, Now: now}).Graph, dryrun.Options{})
	root = ledger.Close()
	var lines []string
	for _, p := range List(root, sched.Unpack(sched.Input{CIB: root, Now: now}), now, node) {
		if _, ok := p.Args["password"]; ok {
			t.Errorf("%s has a password", p.Name)
		}
		lines = append(lines, fmt.Sprint(p.Title, " ", p.Workers, p.Vacates))
	}
	return strings.Join(lines, "\n")
}

func generate(t *testing.T, services, more string) string {
	t.Helper()
	c, problems := blueprint.Parse([]byte("address: 10.0.0.100/24\nnodes {\n node1: 10.0.0.11\n node2: 10.0.0.12\n node3: 10.0.0.13\n}\nservices: "+services+"\n"+more), "cloud.conf")
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return c.Cluster(false)
}

func TestList(t *testing.T) {
	small := generate(t, "keystone glance", "public: 203.0.113.5/24\n")
	if got, want := listFor(t, small, "node1"), `drain its load balancer [node1] [vip vip-public]
stop its OpenStack services [] [keystone-clone glance-api-clone]
move the database sessions to node2 [node1] []
move the database sessions to node2 [node3] []`; got != want {
		t.Errorf("a controller:\n%s", got)
	}
	if got := listFor(t, strings.ReplaceAll(small, "controllers-only", "by-hand"), "node1"); got != "" {
		t.Errorf("a cluster that was not generated:\n%s", got)
	}
	full := generate(t, "keystone glance placement neutron nova", "hyperconverged: yes\ncomputes {\n c1: 10.0.0.21\n}\n")
	if got := listFor(t, full, "c1"); got != "live-migrate its instances [node1 node2 node3] []" {
		t.Errorf("a compute node:\n%s", got)
	}
	if got := listFor(t, full, "node2"); !strings.HasPrefix(got, "live-migrate its instances [node1 node3] []\nhand over its routers [node2] []\ndrain") {
		t.Errorf("a controller that runs instances:\n%s", got)
	}
}

func FuzzColumns(f *testing.F) {
	for _, seed := range []string{`["uuid","a"]`, `["set",[["uuid","a"],["uuid","b"]]]`, `["map",[["k","v"]]]`, `["set",[]]`, `null`} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(_ *testing.T, text []byte) {
		var r references
		var m stringMap
		_, _, _ = r.UnmarshalJSON(text), m.UnmarshalJSON(text), r.first() // any input may be rejected, but none may panic
	})
}
