package disruption_test

import (
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/errand"
	"mainstay/intent"
	"mainstay/internal/pure/disruption"
	"mainstay/internal/pure/forecast"
	"mainstay/ops"
	"mainstay/procedure"
	"mainstay/shell/crm"
)

var now = time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)

// cluster has its primary on n1.
const cluster = `node 1: n1 attributes master-db=30
node 2: n2 attributes master-db=20
node 3: n3 attributes master-db=10
primitive power stonith:fence_x
primitive db ocf:heartbeat:redis
clone dbs db meta promotable=true
`

func start(t *testing.T, more string) *cib.Elem {
	t.Helper()
	root, _, problems := crm.Load(cluster+more, cib.Empty(), crm.Update)
	if cib.HasErrors(problems) {
		t.Fatal(problems)
	}
	return settle(t, root.With("have-quorum", "1").With("dc-uuid", "1"), now,
		forecast.NodeReturn("n1"), forecast.NodeReturn("n2"), forecast.NodeReturn("n3"))
}

func settle(t *testing.T, root *cib.Elem, at time.Time, changes ...forecast.Change) *cib.Elem {
	t.Helper()
	outcome, err := forecast.After(root, at, changes...)
	if err != nil {
		t.Fatal(err)
	}
	return outcome.CIB
}

func expect(t *testing.T, step disruption.Step, facts disruption.Facts, want string) {
	t.Helper()
	facts.Now = now
	got := disruption.Admit(step, facts)
	if (len(got) == 0) != (want == "") || want != "" && !strings.Contains(got[0].Problem, want) {
		t.Errorf("step %+v has the obstacles %+v, want %q", step, got, want)
	}
}

func TestStaleReplica(t *testing.T) {
	const (
		barred       = "location l dbs role=Promoted -inf: n3\n"
		acknowledged = "property acknowledged.replica-behind:dbs:n3=indefinite\n"
	)
	type step = disruption.Step
	for name, c := range map[string]struct {
		config string
		step   step
		want   string
	}{
		"unexplained":        {"", step{Node: "n2"}, "n3 is not current"},
		"another resource":   {"", step{Node: "n1", Resources: []string{"web"}}, ""},
		"manual, replica":    {"", step{Kind: disruption.Manual, Node: "n2"}, ""},
		"manual, primary":    {"", step{Kind: disruption.Manual, Node: "n1"}, "could take over"},
		"barred":             {barred, step{Node: "n1"}, ""},
		"barred by a rule":   {"location l dbs rule $role=Promoted -inf: #uname eq n3", step{Node: "n1"}, ""},
		"merely discouraged": {"location l dbs role=Promoted -5: n3", step{Node: "n1"}, "not current"},
		"known, replica":     {acknowledged, step{Node: "n2"}, ""},
		"known, primary":     {acknowledged, step{Node: "n1"}, "could take over"},
		"known, with bars":   {acknowledged, step{Node: "n1", BarsStale: true}, ""},
		"known, switch past": {acknowledged, step{Node: "n1", Target: "n2"}, ""},
		"known, switch to":   {acknowledged, step{Node: "n1", Target: "n3"}, "could take over"},
		"known, no successor": {acknowledged + "location l dbs role=Promoted -inf: n2",
			step{Node: "n1", BarsStale: true}, "could take over"},
	} {
		t.Run(name, func(t *testing.T) {
			expect(t, c.step, disruption.Facts{CIB: start(t, c.config), Replicas: []ops.Replica{
				{Resource: "dbs", Node: "n2", State: ops.ReplicaCurrent},
				{Resource: "dbs", Node: "n3", State: ops.ReplicaBehind},
			}}, c.want)
		})
	}
}

// The records come from the packages that write them, so that a change of their format fails here.
func TestExclusion(t *testing.T) {
	root, until := start(t, ""), now.Add(time.Hour)
	apply := func(edits []cib.Edit, err error) disruption.Facts {
		if err != nil {
			t.Fatal(err)
		}
		return disruption.Facts{CIB: settle(t, root, now, forecast.Edits(edits))}
	}
	record := procedure.Record{Procedure: ops.Procedure{ID: "p", Kind: ops.ProcedurePatch,
		Steps: []ops.ProcedureStep{{Kind: ops.StepPatch, Node: "n2", State: ops.ProgressPlanned}}}}
	patch := apply(record.Begin(root, now), nil)
	expect(t, disruption.Step{Kind: disruption.Patch, ID: "p"}, patch, "")
	expect(t, disruption.Step{Kind: disruption.DLMDrain, Node: "n2"}, patch, "")
	roll, err := errand.PlanRoll(root, []string{"dbs"}, now, time.Minute)
	for _, c := range []struct {
		facts disruption.Facts
		want  string
	}{
		{patch, "rolling maintenance is in progress"},
		{apply(roll.Edits, err), "the rolling restart of dbs"},
		{apply(errand.RestartEdits(intent.Resource(root, "dbs"), until), nil), "the restart of dbs"},
		{apply(errand.RestartOnEdits(root, "dbs", "n2", until), nil), "the restart of dbs"},
		{apply(errand.MoveEdits(root, "dbs", "n2", false, errand.Moving(true, until))), "the move of dbs"},
	} {
		for _, kind := range []disruption.Kind{disruption.Patch, disruption.Roll, disruption.DLMDrain} {
			expect(t, disruption.Step{Kind: kind, Node: "n3"}, c.facts, c.want)
		}
	}
}

func TestWorkloadQuorum(t *testing.T) {
	facts := disruption.Facts{CIB: start(t, "primitive mq ocf:heartbeat:rabbitmq-cluster\nclone mqs mq")}
	expect(t, disruption.Step{Node: "n2"}, facts, "")
	facts.CIB = settle(t, facts.CIB, now, forecast.Standby("n3"))
	expect(t, disruption.Step{Node: "n3"}, facts, "")
	expect(t, disruption.Step{Node: "n2"}, facts, "mqs would lose its own quorum, with 1 of 3")
	facts.Baseline.Accepted = []string{"majority:mqs"}
	expect(t, disruption.Step{Node: "n2"}, facts, "")
}

func TestAdmitReturn(t *testing.T) {
	drained := settle(t, start(t, "location pair dbs -inf: n3"), now, forecast.Standby("n2"))
	later := now.Add(time.Minute)
	lost, stopped := settle(t, drained, later, forecast.NodeOff("n1")), settle(t, drained, later, forecast.Standby("n1"))
	for name, c := range map[string]struct {
		root        *cib.Elem
		fenced      time.Time
		nodes       string
		risk, force bool
	}{
		"the primary runs":        {root: drained, nodes: "n2"},
		"lost afterwards":         {root: lost, fenced: later, nodes: "n2", risk: true, force: true},
		"lost at an unknown time": {root: lost, nodes: "n2", risk: true, force: true},
		"lost before":             {root: lost, fenced: now.Add(-time.Minute), nodes: "n2"},
		"the replica first":       {root: stopped, nodes: "n2", risk: true},
		"the primary has rebooted": {nodes: "n2", risk: true,
			root: settle(t, lost, later, forecast.NodeReturn("n1"), forecast.Standby("n1"))},
		"the primary first": {root: stopped, nodes: "n1"},
		"both":              {root: stopped, nodes: "n1 n2", risk: true},
		"stopped together":  {root: settle(t, drained, now, forecast.Standby("n1")), nodes: "n1 n2"},
		"the replica is down": {root: settle(t, lost, later, forecast.NodeOff("n2"), forecast.Standby("n2")),
			fenced: later, nodes: "n2", risk: true, force: true},
	} {
		state := &ops.State{Fencing: []ops.Fencing{{Node: "n1", Done: true, OK: true, Ended: c.fenced}}}
		got := disruption.AdmitReturn(strings.Fields(c.nodes), disruption.Facts{CIB: c.root, Now: later, State: state})
		if (len(got) > 0) != c.risk || c.risk && got[0].NeedsForce != c.force {
			t.Errorf("%s: got %+v, want risk=%v, force=%v", name, got, c.risk, c.force)
		}
	}
}

func TestRollPredictsBlockedCommits(t *testing.T) {
	replicas := []ops.Replica{
		{Resource: "dbs", Node: "n1", State: ops.ReplicaCurrent, Synchronous: &ops.Synchronous{Needed: 1}},
	}
	for config, want := range map[string]string{"": "", "location pair dbs -inf: n3": "dbs"} {
		plan, err := errand.PlanRollWithReplicas(start(t, config), []string{"dbs"}, now, time.Minute, replicas)
		if err != nil || strings.Join(plan.Blocked, " ") != want {
			t.Errorf("%q: got %+v and %v, want %q blocked", config, plan, err, want)
		}
	}
}

func TestForcedRollNeverPromotesKnownFault(t *testing.T) {
	for state, want := range map[ops.ReplicaState]string{ops.ReplicaBroken: "not current", ops.ReplicaUnknown: ""} {
		facts := disruption.Facts{CIB: start(t, ""), Replicas: []ops.Replica{{Resource: "dbs", Node: "n3", State: state}}}
		own := disruption.Step{Kind: disruption.Roll, Node: "n3"}
		facts.Baseline.Accepted = []string{disruption.Admit(own, facts)[0].Key}
		expect(t, own, facts, "")
		expect(t, disruption.Step{Kind: disruption.Roll, Node: "n1"}, facts, want)
	}
}

func TestAdmitUnban(t *testing.T) {
	banned := start(t, "location pair dbs -inf: n3\nlocation stale dbs role=Promoted -inf: n2")
	for root, want := range map[*cib.Elem]int{banned: 0, settle(t, banned, now, forecast.NodeOff("n1")): 1} {
		next, err := cib.Apply(root, []cib.Edit{{Op: cib.OpDelete, XPath: "//rsc_location[@id='stale']"}})
		if got := disruption.AdmitUnban(next, disruption.Facts{CIB: root, Now: now}); err != nil || len(got) != want {
			t.Errorf("got %+v and %v, want %d risks", got, err, want)
		}
	}
}

func TestAdmitBan(t *testing.T) {
	const sql = "primitive sql ocf:heartbeat:mariadb\nclone sqls sql meta promotable=true\n"
	for ban, want := range map[string]int{"sqls role=Promoted": 1, "sqls": 0, "dbs role=Promoted": 0} {
		next := start(t, sql+"location no "+ban+" -inf: n2")
		if got := disruption.AdmitBan(next, disruption.Facts{CIB: start(t, sql), Now: now}); len(got) != want {
			t.Errorf("%s: got %+v, want %d risks", ban, got, want)
		}
	}
}
