package sim

import (
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// emptyN3 is a cluster in which n3 runs nothing, and the remote node is fenced by its watchdog.
func emptyN3(t *testing.T) *Cluster {
	t.Helper()
	root := adding(watchdogCIB("far"), "resources", remoteNode("far")+device("switch", "n1 n2 n3")+
		`<primitive id="dog" class="stonith" type="fence_watchdog">`+
		pairs("instance_attributes", "dog-p", "pcmk_host_list", "far")+`</primitive>`)
	for _, rsc := range []string{"far", "dog", "switch"} {
		root = adding(root, "constraints",
			`<rsc_location id="ban-`+rsc+`" rsc="`+rsc+`" node="n3" score="-INFINITY"/>`)
	}
	return bootQuiet(t, 1, Options{Nodes: 3, Remotes: []string{"far"}, Tolerance: testTolerance, CIB: root})
}

func terminateUntilReboot(c *Cluster) {
	c.Ask("n1", ops.SetAttribute{Node: "n3", Name: "terminate", Value: "true"}, func(engine.Reply) {})
}

func terminateForever(c *Cluster) {
	c.Edit("n1", func(error) {}, edit(cib.OpModify, "nodes",
		`<node id="3">`+pairs("instance_attributes", "t", "terminate", "true")+`</node>`))
}

func terminateByRule(c *Cluster) {
	c.Edit("n1", func(error) {}, edit(cib.OpModify, "nodes", `<node id="3"><instance_attributes id="t">
		<rule id="r"><expression id="e" attribute="#uname" operation="eq" value="n3"/></rule>
		<nvpair id="v" name="terminate" value="true"/></instance_attributes></node>`))
}

// The later of two sets takes precedence.
func terminateInSecondSet(c *Cluster) {
	c.Ask("n1", ops.SetAttribute{Node: "n3", Name: "other", Value: "1"}, func(engine.Reply) {
		c.Ask("n1", ops.SetAttribute{Node: "n3", Set: "own", Name: "terminate", Value: "true"}, func(engine.Reply) {})
	})
}

// A lost node that stays unfenced blocks the watchdog fencing of every remote node.
func TestLostNodeWithTerminateAttributeIsFenced(t *testing.T) {
	for name, terminate := range map[string]func(*Cluster){
		"transient": terminateUntilReboot,
		"permanent": terminateForever,
		"by rule":   terminateByRule,
		"named set": terminateInSecondSet,
	} {
		t.Run(name, func(t *testing.T) {
			c := emptyN3(t)
			broken := Fault{Kind: DeviceFails, Times: -1}
			c.Inject(broken)
			c.Inject(Fault{Kind: Dead, Node: "n3"})
			terminate(c)
			c.Run(c.Now + testTolerance + 10*time.Second)
			c.Repair(broken)
			c.Inject(Fault{Kind: Dead, Node: "far"})
			wantRecoveryWithin(t, c, 2*time.Minute)
		})
	}
}

// The node's loss is a second reason to fence it, and may come before the device reports the reset.
func TestTerminateAttributeResetsANodeOnce(t *testing.T) {
	for _, delay := range []time.Duration{0, 5 * time.Second, 15 * time.Second, 30 * time.Second} {
		c := emptyN3(t)
		c.Inject(Fault{Kind: DeviceSlow, Times: -1, By: delay})
		c.Machine("n3").troubled()
		since := c.Now
		terminateUntilReboot(c)
		if delay > 0 {
			c.after(time.Second, func() { c.Inject(Fault{Kind: Dead, Node: "n3"}) })
		}
		c.Run(c.Now + 3*time.Minute)
		if fenced := c.Fencings(since); len(fenced) != 1 || len(c.Broken()) > 0 {
			t.Errorf("device delay %v: fencings: %+v; broken: %v", delay, fenced, c.Broken())
		}
	}
}
