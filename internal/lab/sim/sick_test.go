package sim

import (
	"strings"
	"testing"
	"time"

	"mainstay/engine"
)

// TestSimSickDiskHears: of two members one has a disk that takes nothing, and nobody waits
// for that. It has to have a change all the same before that is answered. Either member may
// have the token when the link breaks.
func TestSimSickDiskHears(t *testing.T) {
	for later := range time.Duration(20) {
		c := newTest(t, 1, Options{Nodes: 2, Token: time.Second, CIB: many(2, 2)})
		c.Boot()
		if !c.Settle(time.Minute) {
			t.Fatalf("the cluster does not come up: %v", c.Broken())
		}
		c.Inject(Fault{Kind: DiskBroken, Node: "n2"})
		c.wish(Wish{Kind: Property, By: "n2", Name: "sim-note", Value: "heard"})
		c.Run(c.Now + 10*time.Millisecond + later*20*time.Millisecond)
		c.Inject(Fault{Kind: LinkCut, Node: "n1", Link: AllLinks, OneWay: true})
		c.Run(c.Now + 50*time.Millisecond)
		c.wish(Wish{Kind: Property, By: "n1", Name: "sim-note", Value: "not heard"})
		c.Run(c.Now + 100*time.Millisecond)
		if x := c.operator.log[len(c.operator.log)-1]; x.answered != 0 {
			t.Errorf("%v later it was answered while n2 had not heard of it", later*20*time.Millisecond)
		}
	}
}

// A disk that hangs is treated like one that fails, and catches up when it responds again.
func TestHangingDiskIsLeftOut(t *testing.T) {
	c := tolerant(t, 1, 3, Sample(3))
	for _, name := range []string{"n1", "n2"} {
		began, hang := c.Now, Fault{Kind: DiskHang, Node: name}
		c.Inject(hang)
		for _, limit := range []time.Duration{6 * time.Second, 100 * time.Millisecond} {
			c.wish(Wish{Kind: Property, By: "n3", Name: "sim-note", Value: name + limit.String()})
			c.Run(c.Now + limit)
			if x := c.operator.log[len(c.operator.log)-1]; x.answered == 0 || x.err != nil {
				t.Fatalf("%s hangs: no success within %v: %v", name, limit, x.err)
			}
		}
		c.Run(c.Now + time.Minute)
		d := &c.Machine(name).disk
		if alarms := c.state["n3"].Alarms; len(alarms) != 1 || alarms[0].Source != name || len(d.pending) > 3 {
			t.Errorf("%s hangs: alarms %v, %d writes queued", name, alarms, len(d.pending))
		}
		c.Repair(hang)
		awaitQuiet(t, c)
		if len(c.state["n3"].Alarms)+len(c.Changes(began)) > 0 || !strings.Contains(string(d.files[engine.CIBFile]), name+"100ms") {
			t.Errorf("%s has not caught up: alarms %v, changes %v", name, c.state["n3"].Alarms, c.Changes(began))
		}
	}
}
