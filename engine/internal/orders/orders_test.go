package orders

import (
	"reflect"
	"strings"
	"testing"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/control"
	"mainstay/engine/internal/cluster/clustertest"
	"mainstay/engine/internal/effect"
	"mainstay/engine/internal/message"
	"mainstay/graph"
	"mainstay/lrm"
	"mainstay/member"
)

func connectedTo(node string) func(string) bool { return func(n string) bool { return n == node } }

func TestWhichOrdersAreExecuted(t *testing.T) {
	f := clustertest.Facts(3)
	start := func(member, node string) message.Order {
		o := message.Order{Ring: f.View.Ring, Node: member, Key: "1:2:0:x", Action: graph.Action{Task: "start", Node: node, Rsc: &graph.Rsc{ID: "db"}}}
		if node != member {
			o.Action.Router = member
		}
		return o
	}
	stale := start("n1", "n1")
	stale.Ring.Seq--
	for name, c := range map[string]struct {
		order  message.Order
		from   member.NodeID
		ending bool
		want   string
	}{
		"for this node":                 {start("n1", "n1"), 1, false, "Executor"},
		"for another member":            {start("n2", "n2"), 1, false, ""},
		"not from the DC":               {start("n1", "n1"), 2, false, "Log"},
		"of an earlier membership":      {stale, 1, false, "Log"},
		"for a remote node":             {start("n1", "far"), 1, false, "Replica RemoteExecutor"},
		"the same, via another member":  {start("n2", "far"), 1, false, "Replica"},
		"the same, as the members part": {start("n1", "far"), 1, true, "Replica Log"},
		"for a node that is not there":  {start("n1", "gone"), 1, false, "Replica ConnectionLost"},
	} {
		var got []string
		for _, x := range new(Dispatcher).Delivered(f, c.from, c.order, Local{Ending: c.ending, IsConnected: connectedTo("far")}) {
			got = append(got, reflect.TypeOf(x).Name())
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %v, want %s", name, got, c.want)
		}
	}
}

func TestActivationElsewhereNeedsSafeDelivery(t *testing.T) {
	for _, c := range []struct {
		task, router string
		safe         bool
	}{{"start", "", false}, {"start", "n1", true}, {"promote", "n1", true}, {"stop", "n1", false}, {"migrate_to", "", true}} {
		out := new(Dispatcher).Send(clustertest.Facts(3), control.Order{Node: "n1", Action: &graph.Action{Task: c.task, Router: c.router, Rsc: &graph.Rsc{ID: "db"}}})
		if sent := clustertest.Find[effect.Multicast](out); len(sent) != 1 || sent[0].Safe != c.safe {
			t.Errorf("%+v: %+v", c, sent)
		}
	}
}

func TestUnfinishedMigrationIsNotForgotten(t *testing.T) {
	f := clustertest.Facts(3)
	history := cib.New("lrm").Append(cib.New("lrm_resources").Append(cib.New("lrm_resource").With("id", "vm").Append(
		cib.New("lrm_rsc_op").With("operation", "migrate_to").With("op-status", "-1").With("migrate_target", "n1"))))
	clustertest.PutState(&f, cib.NodeState(f.CIB, "n2").Append(history))
	if out := ExpectPendingMigrations(f, connectedTo("")); !clustertest.Has(out, effect.Executor{In: lrm.Coming{Rsc: "vm", From: "n2"}}) {
		t.Errorf("on the target: %+v", out)
	}
	connection := agent.Connection()
	for node, want := range map[string]bool{"n1": true, "other": false} {
		stop := graph.Action{Task: "stop", Rsc: &graph.Rsc{ID: node, Class: connection.Class, Provider: connection.Provider, Type: connection.Type}}
		order := new(Dispatcher).executorInput(f, message.Order{Action: stop}, Local{}).(lrm.Order)
		if got := (agent.Call{Params: order.Params}).Param(agent.StayAttached) != ""; got != want {
			t.Errorf("the stop of connection %s reports a migration: %t", node, got)
		}
	}
	f.Self, f.Name = 2, "n2"
	if out := ProbeMigrationTargets(f, history); !clustertest.Has(out, effect.Multicast{Message: message.Message{Cleanup: &message.Cleanup{Node: "n1", Rsc: "vm"}}}) {
		t.Errorf("on the source, as it leaves: %+v", out)
	}
}

// The source keeps its record of a completed migration if a later transition ordered the stop.
func TestCompletedMigrationIsNotProbedAgain(t *testing.T) {
	history := func(op *cib.Elem) *cib.Elem {
		return cib.New("lrm").Append(cib.New("lrm_resources").Append(cib.New("lrm_resource").With("id", "vm").Append(op)))
	}
	source := history(cib.New("lrm_rsc_op").With("operation", "migrate_to").With("migrate_target", "n1").With("transition-key", "1:10:0:dc"))
	for _, c := range []struct {
		name, key, status, rc string
		wantProbe             bool
	}{
		{"completed", "2:10:0:dc", "0", "0", false},
		{"completed in the next transition", "2:11:0:dc", "0", "0", false},
		{"an earlier migration", "2:9:0:dc", "0", "0", true},
		{"ordered by another DC", "2:11:0:other", "0", "0", true},
		{"no transition key", "", "0", "0", true},
		{"in progress", "2:10:0:dc", "-1", "193", true},
		{"failed", "2:10:0:dc", "0", "1", true},
	} {
		f := clustertest.Facts(3)
		f.Self, f.Name = 2, "n2"
		arrival := cib.New("lrm_rsc_op").With("id", "vm_migrate_from_0").With("transition-key", c.key).With("op-status", c.status).With("rc-code", c.rc)
		clustertest.PutState(&f, cib.NodeState(f.CIB, "n1").Append(history(arrival)))
		if out := ProbeMigrationTargets(f, source); (len(out) > 0) != c.wantProbe {
			t.Errorf("%s: got %+v, want a probe: %t", c.name, out, c.wantProbe)
		}
	}
}

func TestHasPartialMigration(t *testing.T) {
	for lastCall, want := range map[string]bool{"4": true, "-1": true, "6": false} {
		f := clustertest.Facts(3)
		history := cib.New("lrm_resource").With("id", "vm").Append(
			cib.New("lrm_rsc_op").With("id", "vm_last_0").With("call-id", lastCall),
			cib.New("lrm_rsc_op").With("id", "vm_migrate_to_0").With("call-id", "5").With("migrate_target", "far"))
		clustertest.PutState(&f, cib.NodeState(f.CIB, "n2").Append(cib.New("lrm").Append(cib.New("lrm_resources").Append(history))))
		if got, other := HasPartialMigration(f.CIB, "far"), HasPartialMigration(f.CIB, "other"); got != want || other {
			t.Errorf("last start or stop with call ID %s: %t for the target, %t for another node", lastCall, got, other)
		}
	}
}
