package sim

import (
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// bootWithDevice boots a cluster, which has a quorum device if it is a pair.
func bootWithDevice(t *testing.T, nodes int) *Cluster {
	t.Helper()
	c := newTest(t, 1, Options{Nodes: nodes, QuorumDevice: nodes == 2, CIB: rich(t), Log: *logs})
	c.Boot()
	c.Run(c.Now + 30*time.Second)
	return c
}

// awaitChange returns as soon as a change is acknowledged.
func awaitChange(t *testing.T, c *Cluster, node string, request ops.Edit) {
	t.Helper()
	var reply *engine.Reply
	c.Ask(node, request, func(r engine.Reply) { reply = &r })
	if c.RunWhile(func() bool { return reply == nil }, c.Now+10*time.Second); reply == nil || reply.Err != nil {
		t.Fatalf("the change on %s was not acknowledged: %+v\n%s", node, reply, c.Timeline())
	}
}

func setProperty(name, value string) ops.Edit {
	return ops.Edit{Edits: []cib.Edit{propertyEdit(name, value)}}
}

// fenceConstraint is the request of DRBD's fence handler.
func fenceConstraint() ops.Edit {
	return ops.Edit{Agent: true, Edits: []cib.Edit{edit(cib.OpCreate, "constraints",
		`<rsc_location id="drbd-fence-by-handler-db" rsc="db" node="n2" score="-1"/>`)}}
}

func wantEverywhere(t *testing.T, c *Cluster, superseded int, texts ...string) {
	t.Helper()
	for _, m := range c.Machines {
		for _, text := range texts {
			if !strings.Contains(string(m.disk.files[engine.CIBFile]), text) {
				t.Errorf("%s has not stored %s", m.Name, text)
			}
		}
		if lost := c.State(m.Name).Lost; len(lost) != superseded {
			t.Errorf("%s has the superseded configurations %v, want %d", m.Name, lost, superseded)
		}
	}
}

func TestSimRestartWithFailingDisk(t *testing.T) {
	for _, disk := range []Fault{{Kind: DiskBroken, Node: "n1"}, {Kind: DiskHang, Node: "n1"}} {
		for _, reboot := range []bool{false, true} {
			c, dead := bootWithDevice(t, 2), Fault{Kind: Dead, Node: "n2"}
			m := c.Machine("n1")
			c.Inject(disk)
			awaitChange(t, c, "n1", setProperty("sim-reveals", "1"))
			awaitChange(t, c, "n1", setProperty("sim-first", "1"))
			c.Inject(dead)
			for range 2 {
				if m.KillDaemon(); reboot {
					m.PowerOff("test")
					m.PowerOn()
				} else {
					m.StartDaemon()
				}
				c.Run(c.Now + 30*time.Second)
			}
			c.Repair(disk)
			if c.Run(c.Now + 5*time.Second); m.notes.unstored.File != nil {
				t.Errorf("%v: the copy outlasts the repair", disk)
			}
			awaitChange(t, c, "n1", setProperty("sim-second", "1"))
			c.Repair(dead)
			if c.Run(c.Now + 30*time.Second); reboot { // only n2 had the first change
				wantEverywhere(t, c, 1, "sim-second")
			} else {
				wantEverywhere(t, c, 0, "sim-first", "sim-second")
			}
		}
	}
}

// The daemon is killed at any moment of a write that no disk stores.
func TestSimUnstoredProofStaysHiddenAfterRestart(t *testing.T) {
	hasProof := func(root *cib.Elem) bool { return strings.Contains(root.String(), "drbd-fence-by-handler") }
	for _, appliedOn := range []string{"n1", "n2", "n3"} {
		for _, delay := range []time.Duration{0, time.Second} {
			c := bootWithDevice(t, 3)
			for _, m := range c.Machines {
				c.Inject(Fault{Kind: DiskFull, Node: m.Name})
			}
			c.Ask("n1", fenceConstraint(), func(engine.Reply) {})
			c.RunWhile(func() bool { return !hasProof(c.State(appliedOn).CIB) }, c.Now+time.Second)
			c.Run(c.Now + delay)
			c.Machine("n1").KillDaemon()
			c.Machine("n1").StartDaemon()
			c.Run(c.Now + 10*time.Second)
			if s := c.State("n1"); !hasProof(s.CIB) || hasProof(s.Unproven.Hide(s.CIB)) {
				t.Errorf("%s, %v: the constraint is missing, or agents see it", appliedOn, delay)
			}
			c.Repair(Fault{Kind: DiskFull, Node: "n2"})
			c.Run(c.Now + 3*time.Second)
			if len(c.State("n1").Unproven)+len(c.Machine("n1").notes.unstored.Proofs) > 0 {
				t.Errorf("%s, %v: the stored constraint stays hidden", appliedOn, delay)
			}
		}
	}
}
