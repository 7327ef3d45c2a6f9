package insight

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/sched"
	"mainstay/shell/crm"
	"mainstay/status"
)

func TestCarrier(t *testing.T) {
	const address = "primitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.1 "
	asked := Live{BuiltIn: func(c agent.Call) bool {
		return c.Name.Type == "IPaddr2" && slices.Contains(c.Params, cib.Attr{Name: "CRM_meta_built_in", Value: "true"})
	}}
	for text, want := range map[string]string{
		address + "meta built-in=true":                              "daemon's built-in IPaddr2",
		address + "\ngroup g ip meta built-in=true":                 "daemon's built-in IPaddr2",
		address + "\nrsc_defaults built-in=true":                    "daemon's built-in IPaddr2",
		address + "meta built-in=false\nrsc_defaults built-in=true": "the installed agent IPaddr2",
		"primitive ip ocf:heartbeat:Dummy":                          "[]",
	} {
		root, _, problems := crm.Load("property stonith-enabled=false\n"+text, cib.Empty(), crm.Update)
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		x, err := Explain(sched.Input{CIB: root}, "ip", "", asked)
		if got := fmt.Sprint(x.Notes); err != nil || !strings.Contains(got, want) {
			t.Errorf("%s: %s, %v", text, got, err)
		}
	}
}

func TestCarrierDependsOnTheNode(t *testing.T) {
	x := &explainer{live: Live{Self: "n1", UnverifiedAgents: []string{"Route"}},
		r: &sched.Result{Status: &status.Cluster{Nodes: []status.Node{{Name: "far", Kind: status.Remote}}}}}
	for _, c := range [][3]string{
		{"n1", "Route", "installed agent Route manages r on n1: the agent is modified"},
		{"n1", "Filesystem", "the installed agent stops it"},
		{"n2", "Route", "unless the agent on n2"},
		{"far", "IPaddr2", "installed agent IPaddr2 manages r: remote"},
	} {
		r := &status.Resource{BaseID: "r", Places: []status.Place{{Node: c[0]}}}
		if got := x.describeCarrier(r, c[1], true); !strings.Contains(got, c[2]) {
			t.Errorf("%s on %s: %s", c[1], c[0], got)
		}
	}
}

// The attribute must reach the executor, also when a planner reuses its previous plan.
func TestBuiltInAttributeReachesActions(t *testing.T) {
	root, planner := cib.Empty(), new(sched.Planner)
	for _, c := range [][2]string{
		{"node 1: n1\nproperty stonith-enabled=false\nprimitive ip ocf:heartbeat:IPaddr2 params ip=192.0.2.1\ngroup g ip", ""},
		{"rsc_defaults built-in=true", "true"},
		{"group g ip meta built-in=false", "false"},
	} {
		var problems []cib.Problem
		if root, _, problems = crm.Load(c[0], root, crm.Update); cib.HasErrors(problems) {
			t.Fatal(problems)
		}
		root = Return(root.With("have-quorum", "1"), "n1")
		var got []string
		for _, a := range planner.Schedule(sched.Input{CIB: root}).Graph.Actions {
			if a.Rsc != nil && a.Rsc.ID == "ip" {
				got = append(got, a.Attr("CRM_meta_built_in"))
			}
		}
		if !slices.Equal(got, []string{c[1], c[1]}) {
			t.Errorf("after %q, probe and start carry %q", c[0], got)
		}
	}
}
