package sim

import (
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// Remote nodes that cannot be reached harm nobody, nor do guests and bundles: what else is
// to run runs, nobody is fenced, and once they are deleted nothing of them is left.
func TestOutOfReach(t *testing.T) {
	prim := `class="ocf" provider="sim" type="Dummy"`
	for id, xml := range map[string]string{ //order: cases of their own
		"far": `<primitive id="far" class="ocf" provider="pacemaker" type="remote"><operations><op id="far-m" name="monitor" interval="10s"/></operations></primitive>`,
		"vm":  `<primitive id="vm" ` + prim + `><meta_attributes id="vm-m"><nvpair id="vm-m-r" name="remote-node" value="far"/></meta_attributes></primitive>`,
		"box": `<bundle id="box"><podman image="x" replicas="1"/><network control-port="3121"/><primitive id="inner" ` + prim + `/></bundle>`,
	} {
		t.Run(id, func(t *testing.T) {
			doc := strings.Replace(string(Sample(2).AppendXML(nil, false)), `value="n1 n2 "`, `value="n1 n2 far"`, 1)
			c := newTest(t, 1, Options{Nodes: 2, Token: time.Second, CIB: parse(doc), Log: true})
			c.Boot()
			if !c.Settle(time.Minute) {
				t.Fatalf("the cluster does not come up: %v", c.Broken())
			}
			edit := func(edits ...cib.Edit) {
				c.Edit("n1", func(err error) {
					if err != nil {
						t.Error(err)
					}
				}, edits...)
				c.Run(c.Now + time.Second)
				if !c.Settle(time.Minute) {
					t.Fatalf("not at rest: %v", c.Broken())
				}
			}
			add := func(xml string) cib.Edit {
				return cib.Edit{Op: cib.OpCreate, Scope: "resources", Elem: parse(xml)}
			}
			edit(add(xml), add(`<primitive id="late" `+prim+`/>`))
			if n := len(c.Agents.Owners("late")); n != 1 {
				t.Errorf("late runs on %d machines", n)
			}
			if id == "vm" && len(c.Agents.Owners("vm")) != 1 {
				t.Error("the guest does not run")
			}
			edit(cib.Edit{Op: cib.OpDelete, Scope: "resources", Elem: parse("<" + parse(xml).Name() + ` id="` + id + `"/>`)}, add(`<primitive id="last" `+prim+`/>`))
			if n := len(c.Agents.Owners("last")); n != 1 {
				t.Errorf("last runs on %d machines", n)
			}
			if f := c.Fencings(0); len(f) > 0 {
				t.Errorf("%d fencings", len(f))
			}
			if left := string(c.state["n1"].CIB.Child("status").AppendXML(nil, false)); strings.Contains(left, `id="`+id) || strings.Contains(left, "far") {
				t.Errorf("left behind: %s", left)
			}
			if t.Failed() {
				t.Log(c.Story())
			}
		})
	}
}

// A remote node that reboots within the stall tolerance keeps its connection. If it had no history,
// the DC cannot tell that it has rebooted, and waits for the probes that it has ordered there.
func TestSimProbesOutlastARemoteReboot(t *testing.T) {
	for _, powerOff := range []time.Duration{0, 10 * time.Millisecond} { // before the probes, and during them
		o := Options{Nodes: 3, Token: time.Second, Tolerance: 8 * time.Second, Remotes: []string{"far"}, Log: *logs}
		o.CIB = adding(Sample(3), "resources", remoteNode("far")+device("fence-far", "far"))
		o.Default = Model{Took: map[string]time.Duration{"": 100 * time.Millisecond}}
		c := newTest(t, 1, o)
		c.Boot()
		if !c.Settle(time.Minute) {
			t.Fatalf("the cluster does not come up: %v", c.Broken())
		}
		far := c.Machine("far")
		c.Ask("n1", ops.Refresh{Node: "far"}, func(engine.Reply) {})
		c.after(powerOff, func() { far.PowerOff("the test") })
		c.after(5*time.Second, far.PowerOn)
		c.Run(c.Now + 20*time.Second)
		if problems := c.Verify(); !c.Quiet() || problems != nil {
			t.Errorf("power off after %v: the cluster has not recovered 15 s after the reboot: %v", powerOff, problems)
		}
	}
}
