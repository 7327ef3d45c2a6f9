package sim

import (
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// TestSimForeignNodes: a list of nodes comes from another cluster, with the ids of ours
// mixed up, or with ids that nobody has. Each member keeps its own, and nobody is fenced.
func TestSimForeignNodes(t *testing.T) {
	for _, off := range []string{"0", "1", "100"} {
		c := settledRich(t, Options{})
		c.wish(Wish{Kind: Load, By: "n2", Value: off})
		c.Run(c.Now + 10*time.Second)
		if !c.Settle(time.Minute) {
			t.Fatalf("%s: the cluster does not become quiet: %v", off, c.Broken())
		}
		nodes := c.State("n1").CIB.Path("configuration", "nodes")
		for _, n := range c.conf.Nodes {
			if e := nodes.ChildID("node", n.ID.String()); e.Get("uname") != n.Name {
				t.Errorf("%s: %s is not node %s any more: %s", off, n.Name, n.ID, nodes.AppendXML(nil, true))
			}
		}
		if f := c.Fencings(0); len(f) > 0 {
			t.Errorf("%s: somebody was fenced: %v", off, f)
		}
		for _, p := range c.Verify() {
			t.Errorf("%s: %s", off, p)
		}
	}
}

// TestSimStaleEdit: a tool writes with the version that it read before others wrote.
func TestSimStaleEdit(t *testing.T) {
	c := settledRich(t, Options{})
	c.first = cib.VersionOf(c.State("n1").CIB)
	c.wish(Wish{Kind: Property, By: "n1", Name: "batch-limit", Value: "5"})
	c.Run(c.Now + time.Second)
	c.wish(Wish{Kind: Stale, By: "n3", Value: "1"})
	c.Run(c.Now + time.Second)
	if x := c.operator.log[len(c.operator.log)-1]; x.err == nil || x.answered == 0 {
		t.Errorf("it was accepted: %+v", x)
	}
	if got := cib.Property(c.State("n2").CIB, "sim-note", ""); got != "" {
		t.Errorf("sim-note is %q", got)
	}
}

// TestSimBareDevices: a node is fenced by an agent that can neither reboot nor list.
func TestSimBareDevices(t *testing.T) {
	doc := strings.ReplaceAll(string(rich(t).AppendXML(nil, false)), `type="fence_sim"`, `type="`+bareAgent+`"`)
	c := newTest(t, 1, Options{Nodes: 3, Token: time.Second, CIB: parse(doc), Log: *logs})
	c.Boot()
	if !c.Settle(time.Minute) {
		t.Fatalf("the cluster does not come up: %v", c.Broken())
	}
	c.Inject(Fault{Kind: LinkCut, Node: "n2", Link: AllLinks})
	if !c.RunWhile(func() bool { return c.Machine("n2").Powered() }, c.Now+time.Minute) {
		t.Fatalf("n2 is not switched off:\n%s", c.Timeline())
	}
	c.Mend()
	if !c.Settle(quietLimit) {
		t.Fatalf("the cluster does not become quiet: %v", c.Broken())
	}
	for _, p := range c.Verify() {
		t.Error(p)
	}
}

// TestSimShutdown: a machine is shut down while its daemon hears at once that services end,
// one after the other. It leaves in order, and all runs elsewhere.
func TestSimShutdown(t *testing.T) {
	for seed := range uint64(3) {
		c := newTest(t, seed, Options{Nodes: 3, Token: time.Second, CIB: many(3, 12), Log: *logs})
		c.Boot()
		if !c.Settle(time.Minute) {
			t.Fatalf("the cluster does not come up: %v", c.Broken())
		}
		c.Inject(Fault{Kind: Shutdown, Node: "n2", By: 500 * time.Millisecond})
		if !c.RunWhile(func() bool { return c.Machine("n2").Powered() }, c.Now+time.Minute) {
			t.Fatalf("n2 does not end:\n%s", c.Timeline())
		}
		if !c.Settle(time.Minute) {
			t.Fatalf("the others do not become quiet: %v", c.Broken())
		}
		if f := c.Fencings(0); len(f) > 0 {
			t.Errorf("somebody was fenced: %v", f)
		}
		for _, s := range c.Agents.services.list {
			if n := len(c.Agents.Owners(s.ID)); n != 1 {
				t.Errorf("%s runs on %d machines", s.ID, n)
			}
		}
	}
}

// TestSimProbeExpires: a probe said that a service is not configured rightly, which keeps it
// from running anywhere. No fail count holds that, and it is tried again when the failure
// has expired, not when the cluster looks at everything the next time.
func TestSimProbeExpires(t *testing.T) {
	const notConfigured = 6
	c := settledRich(t, Options{Log: *logs})
	f := Fault{Kind: OpFails, Resource: "vm", Op: "monitor", Code: notConfigured}
	c.Inject(f)
	c.Ask("n1", ops.Refresh{Resource: "vm"}, func(engine.Reply) {})
	if !c.RunWhile(func() bool { return len(c.Agents.Owners("vm")) > 0 }, c.Now+10*time.Second) {
		t.Fatal("the service still runs")
	}
	c.Repair(f)
	if !c.RunWhile(func() bool { return len(c.Agents.Owners("vm")) == 0 }, c.Now+40*time.Second) {
		t.Errorf("the service does not run again:\n%s", c.Timeline())
	}
}
