package sim

import (
	"testing"
	"time"
)

// TestSimSlowStart: a service dies while another one takes long to start. It runs again
// as soon as its monitor has noticed, and not when the other one has started.
func TestSimSlowStart(t *testing.T) {
	const takes = 18 * time.Second
	root := parse(`<cib validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>` +
		pairs("cluster_property_set", "cib-bootstrap-options", "stonith-enabled", "false") + `</crm_config><nodes/><resources>` +
		primitive("db", 5, pairs("meta_attributes", "db-m", "target-role", "Stopped")) + primitive("web", 2, "") + `</resources><constraints/></configuration><status/></cib>`)
	c := newTest(t, 1, Options{Nodes: 3, CIB: root, Models: map[string]Model{"db": {Took: map[string]time.Duration{"start": takes}}}})
	c.Boot()
	if !c.Settle(time.Minute) {
		t.Fatalf("the cluster does not come up: %v", c.Broken())
	}
	c.wish(Wish{Kind: Start, By: "n1", Resource: "db"})
	c.Run(c.Now + time.Second)
	began := c.Now
	c.Inject(Fault{Kind: Crash, Resource: "web"})
	if len(c.Agents.Owners("web")) > 0 {
		t.Fatal("web still runs")
	}
	c.RunWhile(func() bool { return len(c.Agents.Owners("web")) == 0 }, began+takes)
	if away := c.Now - began; away > 6*time.Second || len(c.Agents.Owners("db")) > 0 {
		t.Errorf("web was away for %v; db runs on %v:\n%s", away, c.Agents.Owners("db"), c.Timeline())
	}
	if !c.Settle(time.Minute) || len(c.Agents.Owners("db")) != 1 || len(c.Agents.Owners("web")) != 1 {
		t.Errorf("at the end db runs on %v, web on %v", c.Agents.Owners("db"), c.Agents.Owners("web"))
	}
	for _, p := range c.Verify() {
		t.Error(p)
	}
}

// TestSimDoubtfulProbe: a daemon is started again, and the agent of a service that runs on
// says that it is not installed. The service is stopped before it starts elsewhere.
func TestSimDoubtfulProbe(t *testing.T) {
	c := settledRich(t, Options{Log: *logs})
	on := c.Agents.Owners("vm")[0]
	c.Inject(Fault{Kind: OpFails, Resource: "vm", Op: "monitor", Node: on, Code: ocfMissing})
	c.Machine(on).KillDaemon()
	c.Machine(on).StartDaemon()
	if !c.RunWhile(func() bool { o := c.Agents.Owners("vm"); return len(o) == 1 && o[0] == on }, c.Now+30*time.Second) {
		t.Fatalf("vm stays on %s:\n%s", on, c.Timeline())
	}
	c.Mend()
	if !c.Settle(time.Minute) || len(c.Agents.Owners("vm")) != 1 {
		t.Errorf("at the end vm runs on %v: %v", c.Agents.Owners("vm"), c.Broken())
	}
	for _, p := range c.Verify() {
		t.Error(p)
	}
}
