package forecast_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/pure/forecast"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/ops"
	"mainstay/sched"
	"mainstay/shell/crm"
)

var now = time.Unix(1_700_000_000, 0)

const (
	pair = `node 1: n1 attributes master-db=10
node 2: n2 attributes master-db=5
primitive power stonith:fence_dummy
location power-home power 10: n2
primitive a Dummy params state=old
location a-home a 10: n1
`
	database = "primitive db ocf:pacemaker:Stateful\nclone dbs db meta promotable=true\n"
	follower = "primitive b Dummy\nlocation b-home b 10: n2\norder a-first Mandatory: a b\n"
	guest    = `primitive vm Dummy meta remote-node=g
location vm-home vm 10: n1
location a-outside a -inf: g
primitive app Dummy
location app-inside app rule -inf: #uname ne g
`
)

func configure(t *testing.T, text string) forecast.Assumption {
	return func(root *cib.Elem) *cib.Elem {
		root, _, problems := crm.Load(text, root, crm.Update)
		if cib.HasErrors(problems) {
			t.Fatal(problems)
		}
		return root
	}
}

// predict also checks that the cluster is idle in the end.
func predict(t *testing.T, root *cib.Elem, changes ...forecast.Change) *forecast.Outcome {
	t.Helper()
	o, err := forecast.After(root, now, changes...)
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range forecast.Next(o.CIB, now).Graph.Work() {
		t.Errorf("%s on %s remains after %d transitions", a.Key, a.Node, len(o.Plans))
	}
	return o
}

func bootPair(t *testing.T, text string) *cib.Elem {
	root := configure(t, pair+text)(cib.Empty()).With("have-quorum", "1").With("dc-uuid", "2")
	return forecast.Ticket("site", true)(forecast.NodeReturn("n2")(forecast.NodeReturn("n1")(root)))
}

func describe(o *forecast.Outcome) string {
	var out []string
	for _, e := range o.Effects() {
		out = append(out, fmt.Sprintf("%s %s %s>%s", e.Resource, e.Kind, e.From, e.To))
	}
	return fmt.Sprintf("%s; down %v", strings.Join(out, ", "), o.Down())
}

func TestAfter(t *testing.T) {
	type changes = []forecast.Change
	drain, loss := forecast.Standby("n1"), forecast.NodeLoss("n1")
	deleteA := forecast.Edits{
		{Op: cib.OpDelete, XPath: "//rsc_location[@id='a-home']"}, {Op: cib.OpDelete, XPath: "//primitive[@id='a']"}}
	for name, c := range map[string]struct {
		config  string
		changes changes
		want    string
	}{
		"nothing":   {database, nil, "; down []"},
		"dependent": {follower, changes{drain}, "a moves n1>n2, b restarts n2>n2; down []"},
		"online":    {"", changes{configure(t, "node 1: n1 attributes standby=on"), forecast.Online("n1")}, "; down []"},
		"no node":   {"", changes{drain, forecast.Ban("n2", "a")}, "a stops n1>; down [a]"},
		"deletion":  {"", changes{deleteA}, "a stops n1>; down [a]"},
		"ticket":    {"rsc_ticket t site: a", changes{forecast.Ticket("site", false)}, "a stops n1>; down [a]"},
		"node off":  {"", changes{forecast.NodeOff("n1")}, "a moves n1>n2; down []"},
		"primary":   {database, changes{loss}, "a moves n1>n2, db demoted n1>, db stops n1>, db promoted >n2; down []"},
		"guest":     {guest, changes{loss}, "a moves n1>n2, vm moves n1>n2; down []"},
		"quorum loss": {"", changes{loss, forecast.QuorumLoss()},
			"power stops n2>, power blocked >n2, a blocked n1>; down [power a]"},
		"no successor": {database + "location l dbs role=Promoted -inf: n2", changes{forecast.Ban("n1", "dbs")},
			"db demoted n1>, db stops n1>; down [dbs]"},
		"unrunnable stop": {
			"primitive b Dummy meta target-role=Stopped\norder o Mandatory: b:start a:stop symmetrical=false",
			changes{drain}, "a blocked n1>; down []"},
		"unfencing": {"primitive scsi stonith:fence_scsi meta provides=unfencing\nlocation l scsi 10: n2",
			changes{drain}, "a moves n1>n2; down []"},
	} {
		t.Run(name, func(t *testing.T) {
			root := predict(t, bootPair(t, c.config)).CIB
			if got := describe(predict(t, root, c.changes...)); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}

// The first transition only clears the failures that were recorded with the old parameters.
func TestCorrectedParameterStartsAFailedResource(t *testing.T) {
	root := bootPair(t, "")
	options := dryrun.Options{Digests: true, Failures: []dryrun.Operation{
		{Resource: "a", Task: "start", Node: "n1", RC: 6}, {Resource: "a", Task: "start", Node: "n2", RC: 6}}}
	for range 4 {
		l := dryrun.NewLedger(root, now)
		l.Execute(forecast.Next(root, now).Graph, options)
		root = l.Close()
	}
	o := predict(t, root, configure(t, "primitive a Dummy params state=new"))
	if got, want := describe(o), "a starts >n1; down []"; got != want || len(o.Plans) != 2 {
		t.Errorf("got %q in %d transitions, want %q in 2", got, len(o.Plans), want)
	}
}

func TestRetryIsNotPredictedToSucceed(t *testing.T) {
	root := bootPair(t, "rsc_defaults retry-start-after=60s")
	options := dryrun.Options{Digests: true, Failures: []dryrun.Operation{
		{Resource: "a", Task: "start", Node: "n1", RC: 1}, {Resource: "a", Task: "start", Node: "n2", RC: 1}}}
	for range 5 {
		l := dryrun.NewLedger(root, now)
		l.Execute(forecast.Next(root, now).Graph, options)
		root = l.Close()
	}
	o := new(forecast.Forecaster).Settle(sched.Input{CIB: root, Now: now.Add(time.Hour)})
	if work, on := o.Plans[0].Graph.Work(), o.Status.Active("a", ""); len(work) != 1 || len(on) > 0 {
		t.Errorf("got %d actions and a on %v, want only a retry", len(work), on)
	}
}

// The scheduler alone takes such a node for cleanly stopped.
func TestNodeLostDuringShutdownIsFenced(t *testing.T) {
	attributes, err := cib.ParseString(`<transient_attributes id="1"><instance_attributes id="status-1">
<nvpair id="status-1-shutdown" name="shutdown" value="1"/></instance_attributes></transient_attributes>`)
	if err != nil {
		t.Fatal(err)
	}
	shutdown := forecast.ChangeState("n1", func(state *cib.Elem) *cib.Elem { return state.Put(attributes) })
	lines := predict(t, predict(t, bootPair(t, "")).CIB, shutdown, forecast.NodeLoss("n1")).Summary()
	if len(lines) == 0 || lines[0].Verb != "Fence" {
		t.Errorf("n1 is not fenced: %+v", lines)
	}
}

func TestRecoverAgreesWithSettle(t *testing.T) {
	const lateStart = "primitive b Dummy\nprimitive c Dummy\ngroup g b c\n" +
		"order o Mandatory: a:stop g:start symmetrical=false\n"
	const oneInstance = "primitive db ocf:pacemaker:Stateful\nclone dbs db meta promotable=true clone-max=1\n"
	for _, config := range []string{"", database, follower, guest, lateStart, oneInstance} {
		in := sched.Input{CIB: forecast.NodeLoss("n1")(predict(t, bootPair(t, config)).CIB), Now: now}
		if got, want := len(new(forecast.Forecaster).Recover(in, "n1")), len(forecast.Transitions(in)); got != want {
			t.Errorf("got %d transitions, want %d for\n%s", got, want, config)
		}
	}
}

// The daemon repeats Recover, so the usual recovery must cost only one run of the scheduler.
func TestPlainRecoveryIsNotExecuted(t *testing.T) {
	for _, config := range []string{"", database, "property stonith-enabled=false"} {
		root := forecast.NodeLoss("n1")(predict(t, bootPair(t, config)).CIB)
		if !forecast.CompletesRecovery(forecast.Next(root, now), "n1") {
			t.Errorf("a second transition is computed for %q", config)
		}
	}
}

func TestBlockedCommits(t *testing.T) {
	root := predict(t, bootPair(t, database)).CIB
	for external, want := range []string{"[dbs]", "[]"} {
		need := &ops.Synchronous{Needed: 1, External: external}
		replicas := []ops.Replica{
			{Resource: "dbs", Node: "n1", Synchronous: need}, {Resource: "dbs", Node: "n2", Synchronous: need}}
		for _, node := range []string{"n1", "n2"} {
			o := predict(t, root, forecast.Standby(node))
			if got := fmt.Sprint(o.BlockedCommits(replicas)); got != want {
				t.Errorf("drain of %s with %d external standbys: got %s, want %s", node, external, got, want)
			}
			if got := predict(t, o.CIB).BlockedCommits(replicas); len(got) > 0 {
				t.Errorf("no change is blamed for blocking %v", got)
			}
		}
	}
}

// The mariadb agent scores a replica only when the primary is gone.
func TestElection(t *testing.T) {
	const base = `node 1: n1 attributes master-sql=100
node 3: n3
primitive sql ocf:heartbeat:mariadb
clone sqls sql meta promotable=true notify=true
`
	type changes = []forecast.Change
	drain, loss := forecast.Standby("n1"), forecast.NodeLoss("n1")
	for name, c := range map[string]struct {
		changes changes
		want    string
	}{
		"drain":            {changes{drain}, "[]"},
		"loss":             {changes{loss}, "[]"},
		"too few votes":    {changes{drain, forecast.Standby("n3")}, "[sqls]"},
		"banned candidate": {changes{drain, configure(t, "location no sqls role=Promoted -inf: n3")}, "[sqls]"},
	} {
		root := predict(t, configure(t, base)(bootPair(t, "")), forecast.NodeReturn("n3")).CIB
		if got := fmt.Sprint(predict(t, root, c.changes...).Down()); got != c.want {
			t.Errorf("%s: %s would be down, want %s", name, got, c.want)
		}
	}
}
