package sim

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/host"
	"mainstay/ops"
	"mainstay/replica"
)

// withCallingAgent boots a cluster whose database agent waits for a tool in each operation: it sets
// the attribute "monitor" in a monitor, and a property in a promote, demote or stop. The operation
// fails if the call fails or takes too long.
func withCallingAgent(t *testing.T, seed uint64, nodes int) *Cluster {
	t.Helper()
	c := newTest(t, seed, Options{Nodes: nodes, Tolerance: 30 * time.Second, CIB: rich(t), Log: *logs})
	calls := 0
	c.Agents.scripted = map[string]func(*Machine, *process, call){"db": func(m *Machine, p *process, op call) {
		calls++
		var request any = agentAttribute(op.op, strconv.Itoa(calls))
		if slices.Contains([]string{"promote", "demote", "stop"}, op.op) {
			edits := []cib.Edit{propertyEdit("sim-"+op.op, fmt.Sprint(m.Name, "-", calls))}
			request = ops.Edit{Agent: true, Record: true, Edits: edits}
		}
		fail := func() {
			if !p.ended {
				m.finish(p, host.Exited{Code: ocfError})
			}
		}
		if m.Name != "n1" { // tests freeze it, which would look like a slow call
			m.after(p.cmd.Timeout, fail)
		}
		c.Ask(m.Name, request, func(r engine.Reply) {
			if r.Err != nil {
				m.after(0, fail)
				return
			}
			c.Agents.beginResource(m, p, op)
		})
	}}
	c.Boot()
	c.Run(c.Now + 30*time.Second + time.Duration(c.rng.Int64N(int64(5*time.Second))))
	if len(c.Agents.Promoted("db")) != 1 {
		t.Fatalf("no instance is promoted\n%s", c.Timeline())
	}
	return c
}

func agentAttribute(name, value string) ops.SetAttribute {
	return ops.SetAttribute{Name: name, Value: value, Sync: true, Agent: true}
}

func TestSimAgentsDoNotWaitForASuspect(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, nodes := range []int{2, 3} {
			c := withCallingAgent(t, seed, nodes)
			began, pause := c.Now, Fault{Kind: Pause, Node: "n1"}
			c.Inject(pause)
			c.Run(c.Now + 26*time.Second)
			c.Repair(pause)
			c.Run(c.Now + 20*time.Second)
			wantUndisturbed(t, c, began)
		}
	})
}

// However the stall ends, no synced member has an operation's result without the agent's write.
func TestSimAgentWritePrecedesItsResult(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, end := range []string{"resumes", "dies", "writer restarts"} {
			c := tolerant(t, seed, 3, rich(t))
			pause, responded := Fault{Kind: Pause, Node: "n1"}, false
			c.Inject(pause)
			c.Run(c.Now + time.Second)
			c.Ask("n2", agentAttribute("other", "1"), func(engine.Reply) {}) // uses up a token that rests here
			c.Agents.scripted = map[string]func(*Machine, *process, call){"db": func(m *Machine, p *process, op call) {
				if m.Name != "n2" || responded {
					c.Agents.beginResource(m, p, op)
					return
				}
				c.Ask("n2", agentAttribute("cause", "1"), func(r engine.Reply) {
					responded = r.Err == nil
					m.after(time.Millisecond, func() { m.finish(p, host.Exited{Code: ocfError}) })
				})
			}}
			c.RunWhile(func() bool { return !responded }, c.Now+6500*time.Millisecond)
			c.Run(c.Now + 10*time.Millisecond)
			want := replica.Attribute{Node: "n2", Name: "cause", Value: "1"}
			if !responded || !slices.Contains(c.State("n2").Unconfirmed, want) {
				t.Fatalf("%s: the agent cannot read its write", end)
			}
			if end == "writer restarts" {
				c.Machine("n2").KillDaemon()
				c.Machine("n2").StartDaemon()
			}
			if end != "dies" {
				c.Repair(pause)
			}
			state := func() *cib.Elem { return cib.NodeState(c.State("n3").CIB, "n2") }
			history := func() *cib.Elem { return state().Path("lrm", "lrm_resources").ChildID("lrm_resource", "db") }
			arrived := c.RunWhile(func() bool { return !(replica.Failure{}).In(history()) }, c.Now+time.Minute)
			if value, _ := cib.Transient(state(), "", "cause"); !arrived || value != "1" {
				t.Fatalf("seed %d, %s: result arrived: %v, attribute %q\n%s", seed, end, arrived, value, c.Timeline())
			}
			if awaitQuiet(t, c); len(c.State("n2").Unconfirmed) > 0 {
				t.Errorf("%s: a write stays unconfirmed", end)
			}
		}
	})
}

func TestSimPromotionWithFullDisks(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, size := range []struct{ nodes, full int }{{2, 1}, {3, 1}, {3, 2}} {
			c := withCallingAgent(t, seed, size.nodes)
			primary := c.Agents.Promoted("db")[0]
			others := slices.DeleteFunc(slices.Clone(c.Machines), func(m *Machine) bool { return m.Name == primary })
			for _, m := range others[:size.full] {
				c.Inject(Fault{Kind: DiskFull, Node: m.Name})
			}
			c.Inject(Fault{Kind: Dead, Node: primary})
			if c.Run(c.Now + 90*time.Second); len(c.Agents.Promoted("db")) != 1 {
				t.Fatalf("seed %d, %+v: no instance is promoted\n%s", seed, size, c.Timeline())
			}
			for _, m := range others[:size.full] {
				c.Repair(Fault{Kind: DiskFull, Node: m.Name})
			}
			c.Run(c.Now + 5*time.Second)
			awaitQuiet(t, c)
			stored := `name="sim-promote" value="` + c.Agents.Promoted("db")[0]
			if !strings.Contains(string(others[0].disk.files[engine.CIBFile]), stored) {
				t.Errorf("seed %d, %+v: the record was not stored after the repair", seed, size)
			}
		}
	})
}

// Fencing fails, so the minority rejoins with the configuration that its agents have changed.
func TestSimStopWritesWithoutQuorum(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := withCallingAgent(t, seed, 3)
		faults := []Fault{{Kind: LinkCut, Node: "n2", Link: AllLinks}, {Kind: DeviceFails, Times: -1}}
		for _, f := range faults {
			c.Inject(f)
		}
		if c.Run(c.Now + 90*time.Second); c.Agents.Role("db", "n2") != Stopped {
			t.Fatalf("seed %d: the minority has not stopped its instance\n%s", seed, c.Timeline())
		}
		c.wish(Wish{Kind: Property, By: "n3", Name: "sim-note", Value: "majority"})
		for _, f := range faults {
			c.Run(c.Now + 10*time.Second)
			c.Repair(f)
		}
		c.Run(c.Now + 2*time.Minute)
		awaitQuiet(t, c)
		if s := c.State("n2"); cib.StoredProperty(s.CIB, "sim-note", "") != "majority" || len(s.Lost) > 0 {
			t.Errorf("seed %d: the majority's change is missing, or an alarm stands: %v", seed, s.Lost)
		}
	})
}

// PAF writes permanent scores in its monitor, whose timeout is shorter than the tolerance.
func TestSimMonitorThatWaitsForASuspectIsRepeated(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, nodes := range []int{2, 3} {
			c, runs := withCallingAgent(t, seed, nodes), 0
			c.Agents.scripted["db"] = func(m *Machine, p *process, op call) {
				if m.Name == "n2" {
					runs++
				}
				edits := []cib.Edit{propertyEdit("sim-score", fmt.Sprint(c.Now))}
				c.Ask(m.Name, ops.Edit{Agent: true, Record: true, Edits: edits}, func(engine.Reply) {
					if !p.ended {
						c.Agents.beginResource(m, p, op)
					}
				})
				m.after(p.cmd.Timeout, func() {
					if !p.ended {
						m.finish(p, host.Exited{TimedOut: true})
					}
				})
			}
			began, pause := c.Now, Fault{Kind: Pause, Node: "n1"}
			c.Inject(pause)
			if c.Run(c.Now + 28*time.Second); runs < 2 {
				t.Errorf("seed %d: the monitor was not repeated", seed)
			}
			c.Repair(pause)
			c.Run(c.Now + 20*time.Second)
			wantUndisturbed(t, c, began)
		}
	})
}
