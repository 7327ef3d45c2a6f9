package sim

import (
	"testing"
	"time"
)

// Only n1 stores an operator's change and a record. After a power failure the others boot first,
// and their agents write. A pair gets its quorum from a device.
func TestSimAgentsDoNotOutvoteIntent(t *testing.T) {
	record := func(c *Cluster, node, name string) {
		request := setProperty(name, node)
		request.Agent, request.Record = true, true
		awaitChange(t, c, node, request)
	}
	for _, x := range []struct {
		nodes int
		fault Fault
	}{{2, Fault{Kind: Dead}}, {2, Fault{Kind: DiskFull}}, {3, Fault{Kind: DiskFull}}} {
		c, dead := bootWithDevice(t, x.nodes), Fault{Kind: Dead, Node: "n1"}
		for _, m := range c.Machines[1:] {
			c.Inject(Fault{Kind: x.fault.Kind, Node: m.Name})
		}
		c.Run(c.Now + 30*time.Second)
		awaitChange(t, c, "n1", setProperty("maintenance-mode", "true"))
		record(c, "n1", "first_REPL_INFO")
		c.Inject(dead)
		for _, m := range c.Machines[1:] {
			m.PowerOff("test")
		}
		for _, m := range c.Machines[1:] {
			c.Repair(Fault{Kind: x.fault.Kind, Node: m.Name})
			m.PowerOn()
		}
		c.Run(c.Now + time.Minute)
		record(c, "n2", "second_REPL_INFO")
		record(c, "n2", "vendor-state")
		awaitChange(t, c, "n2", fenceConstraint())
		c.Repair(dead)
		c.Run(c.Now + 30*time.Second)
		wantEverywhere(t, c, 0, "maintenance-mode", "first_REPL_INFO", "second_REPL_INFO", "vendor-state", "drbd-fence")
	}
}
