package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/ops"
)

// TestSimStartIsTriedAgain has a resource that never starts on one node: it is
// tried there until it failed as often as migration-threshold allows, and then
// runs elsewhere. The plans in between are all the same, and that is as it should be.
func TestSimStartIsTriedAgain(t *testing.T) {
	root := parse(`<cib validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>` +
		pairs("cluster_property_set", "cib-bootstrap-options", "stonith-enabled", "false", "start-failure-is-fatal", "false") +
		`</crm_config><nodes/><resources>` + primitive("db", 0, "") + `</resources><constraints><rsc_location id="l" rsc="db" node="n1" score="100"/></constraints>` +
		`<rsc_defaults>` + pairs("meta_attributes", "rd", "migration-threshold", "7") + `</rsc_defaults></configuration><status/></cib>`)
	c := newTest(t, 1, Options{Nodes: 2, CIB: root})
	c.Agents.Break("db", "start", "n1", OpFault{Times: -1, Code: ocfError})
	c.Boot()
	if !c.Settle(time.Minute) {
		t.Fatalf("it does not settle: %v", c.Broken())
	}
	if on := c.Agents.On("n2"); len(on) != 1 {
		t.Errorf("n2 runs %v, want db", on)
	}
}

// TestSimNoRest has whoever looks after db mark the node on which it runs, and a
// rule send it away from there. The cluster does not go on for ever, and says why;
// web, whose start each plan was cut short of, runs meanwhile. When the rule is gone, that is over.
func TestSimNoRest(t *testing.T) {
	root := parse(`<cib validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>` +
		pairs("cluster_property_set", "cib-bootstrap-options", "stonith-enabled", "false") + `</crm_config><nodes/><resources>` + primitive("db", 0, "") +
		primitive("app", 0, "") + primitive("web", 0, "") +
		`</resources><constraints><rsc_order id="o1" first="db" then="app"/><rsc_order id="o2" first="app" then="web"/>` +
		`<rsc_location id="away" rsc="db"><rule id="away-r" score="-50"><expression id="away-e" attribute="here" operation="eq" value="1"/></rule></rsc_location></constraints>` +
		`</configuration><status/></cib>`)
	c := newTest(t, 1, Options{Nodes: 2, CIB: root, GoOn: true})
	c.Boot()
	if !c.Settle(time.Minute) {
		t.Fatalf("it does not settle: %v", c.Broken())
	}
	for range 2000 { // the agent marks its node as it starts, before the plan is over
		for _, m := range c.Machines {
			m.say("here", map[bool]string{true: "1", false: "0"}[c.Agents.Role("db", m.Name) == Started])
		}
		c.Run(c.Now + 5*time.Millisecond)
	}
	alarmed := func() (nodes []string) {
		for _, m := range c.Running() {
			if slices.ContainsFunc(c.state[m.Name].Alarms, func(a ops.Alarm) bool { return a.Kind == "restless" && a.Count == 1 }) {
				nodes = append(nodes, m.Name)
			}
		}
		return nodes
	}
	ofDB := slices.DeleteFunc(slices.Clone(c.Changes(0)), func(x Change) bool { return x.Service != "db" })
	if got := alarmed(); len(got) != 2 || !c.Quiet() || len(c.Changes(0)) > 80 || len(ofDB) > 40 {
		t.Fatalf("%v say that it does not come to rest; quiet %v, %d changes, %d of db", got, c.Quiet(), len(c.Changes(0)), len(ofDB))
	}
	if on := c.Agents.Owners("web"); len(on) != 1 {
		t.Errorf("while the cluster waits, web runs on %v", on)
	}
	c.Edit("n2", func(error) {}, cib.Edit{Op: cib.OpDelete, Scope: "constraints", Elem: parse(`<rsc_location id="away"/>`)})
	c.Run(c.Now + 15*time.Second)
	if len(alarmed()) > 0 || !c.Quiet() {
		t.Errorf("without the rule: %v say that it does not come to rest, quiet %v", alarmed(), c.Quiet())
	}
}

// In this cluster p7 draws the promoted role of p1 to one node while it runs, and to another
// while it is stopped for that. Stickiness does not count for a role.
func TestSimNoRestHoldsThePromotedRole(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short: simulates three transition loops")
	}
	const seed = 818009554
	s := Draw(seed, Usual(seed)).Only([]int{5})
	s.Options.Tolerance = 0
	paused := false
	for timing := range uint64(3) { // with some the loop ends by itself
		paused = pausesInPlace(t, newTest(t, seed+timing, s.Options), s.Steps) || paused
	}
	if !paused {
		t.Error("the cluster never pauses")
	}
}

// pausesInPlace tells whether the cluster pauses after some steps, and checks what it does then.
func pausesInPlace(t *testing.T, c *Cluster, steps []Step) bool {
	c.Boot()
	if !c.Settle(upLimit) {
		t.Fatalf("it does not settle: %v", c.Broken())
	}
	c.perform(steps)
	c.Mend()
	c.Run(c.Now + 2*time.Minute)
	if !c.Settle(quietLimit) {
		t.Fatal("the cluster neither pauses nor rests")
	}
	if !strings.Contains(strings.Join(c.alarmed(), ""), "restless") {
		return false
	}
	for _, p := range c.plans {
		for _, a := range p.last.Graph.Work() {
			if a.Key == "p1-c_demote_0" && strings.Contains(p.last.Trigger, "keeping running resources in place") {
				t.Fatalf("plan %d demotes p1 on %s during the pause", p.last.Number, a.Node)
			}
		}
	}
	if promoted, owners := c.Agents.Promoted("p1-c"), c.Agents.Owners("p7"); len(promoted) != 1 || len(owners) != 1 {
		t.Errorf("during the pause p1 is promoted on %v, and p7 runs on %v", promoted, owners)
	}
	return true
}

// No migration-threshold ends the tries of a stop with on-fail=restart: the control must.
func TestSimFailingStopIsSlowedDown(t *testing.T) {
	root := parse(`<cib validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>` +
		pairs("cluster_property_set", "cib-bootstrap-options", "stonith-enabled", "false") + `</crm_config><nodes/><resources>` + primitive("db", 0, "") +
		`</resources><constraints/><op_defaults>` + pairs("meta_attributes", "od", "on-fail", "restart") + `</op_defaults></configuration><status/></cib>`)
	c := newTest(t, 1, Options{Nodes: 2, CIB: root, GoOn: true})
	c.Agents.Break("db", "stop", "n1", OpFault{Times: -1, Code: ocfError})
	c.Boot()
	c.Run(c.Now + 30*time.Second)
	c.Edit("n2", func(error) {}, cib.Edit{Op: cib.OpCreate, Scope: "constraints", Elem: parse(`<rsc_location id="l" rsc="db" node="n2" score="100"/>`)})
	c.Run(c.Now + 20*time.Second)
	alarmed := slices.ContainsFunc(c.state["n1"].Alarms, func(a ops.Alarm) bool { return a.Kind == "restless" })
	if !alarmed || len(c.plans) > 10 || len(c.Agents.On("n2")) > 0 {
		t.Errorf("alarm %t after %d plans; n2 runs %v", alarmed, len(c.plans), c.Agents.On("n2"))
	}
}
