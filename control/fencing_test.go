package control

import (
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched"
)

// TestPriorityFencingDelay: of two halves the one that runs what matters more shoots
// first: the plan of the other says that it waits, and so does what it asks for.
func TestPriorityFencingDelay(t *testing.T) {
	root, err := cib.Parse([]byte(`<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" have-quorum="1" dc-uuid="2">
<configuration><crm_config><cluster_property_set id="o"><nvpair id="o1" name="priority-fencing-delay" value="15s"/><nvpair id="o2" name="no-quorum-policy" value="ignore"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>
<primitive id="power" class="stonith" type="fence_x"/><primitive id="db" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="m"><nvpair id="m1" name="priority" value="10"/></meta_attributes></primitive>
</resources><constraints/></configuration><status>
<node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="2"><lrm_resources/></lrm></node_state>
<node_state id="1" uname="n1" in_ccm="false" crmd="offline" join="down" expected="member"><lrm id="1"><lrm_resources>
<lrm_resource id="db" class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="db_last_0" operation="start" operation_key="db_start_0" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x"/></lrm_resource>
</lrm_resources></lrm></node_state></status></cib>`))
	if err != nil {
		t.Fatal(err)
	}
	c := New(Config{Self: 2, Name: "n2", Nodes: 2}, func() time.Duration { return 0 })
	c.root = root
	for _, a := range sched.Schedule(sched.Input{CIB: root, Now: time.Unix(1_700_000_000, 0)}).Graph.Actions {
		if a.Kind == graph.Cluster && a.Task == "stonith" {
			if f := c.fenceRequest(a); f.Target != "n1" || f.Delay != 15*time.Second {
				t.Errorf("%+v", f)
			}
			return
		}
	}
	t.Error("n1 is not to be fenced")
}

func TestFailedOperatorFencingDelaysNothing(t *testing.T) {
	c := New(Config{Self: 1, Name: "n1", Nodes: 2}, func() time.Duration { return 0 })
	c.state = Idle
	c.fenced(Fenced{Target: "n2", Action: "reboot"})
	if c.hold != 0 || c.holds != 0 {
		t.Errorf("back-off of %v after %d failures", c.hold, c.holds)
	}
}
