package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/host"
	"mainstay/internal/pure/fenceloop"
	"mainstay/ops"
)

// crashed is the exit reason with which PAF reports that no server runs.
const crashed = "controldata indicates a running primary instance, the instance has probably crashed"

// loopCluster has the sample resources, and the promotable resource pg.
type loopCluster struct {
	*Cluster
	t *testing.T
}

func startLoopCluster(t *testing.T, seed uint64, o Options) loopCluster {
	t.Helper()
	o.Token, o.Tolerance, o.CIB = time.Second, 4*time.Second, Sample(o.Nodes)
	o.Links, o.Plain, o.Forgetful = 1, true, true // for speed
	c := loopCluster{newTest(t, seed, o), t}
	c.Boot()
	c.require(c.Settle(time.Minute), "the cluster does not start")
	c.configure(edit(cib.OpCreate, "resources", `<clone id="pgs">`+pairs("meta_attributes", "pgs-m", "promotable", "true")+
		`<primitive id="pg" class="ocf" provider="sim" type="pgsqlms"><operations>
		<op id="pg-1" name="monitor" interval="5s" role="Promoted"/>
		<op id="pg-2" name="monitor" interval="6s" role="Unpromoted"/></operations></primitive></clone>`))
	c.wait(10 * time.Second)
	return c
}

// eachLoopCluster runs a test against the DC of a pair, and against another node of three.
func eachLoopCluster(t *testing.T, test func(c loopCluster, bad, good *Machine)) {
	for i := range 2 {
		nodes, bad := 2+i, i
		t.Run(fmt.Sprintf("n%d of %d", bad+1, nodes), func(t *testing.T) {
			if testing.Short() && nodes > 2 {
				t.Skip("too slow for -short")
			}
			c := startLoopCluster(t, uint64(i), Options{Nodes: nodes})
			test(c, c.Machines[bad], c.Machines[1-bad])
		})
	}
}

func (c loopCluster) require(ok bool, format string, args ...any) {
	c.t.Helper()
	if !ok {
		c.t.Fatalf("%s\n%s", fmt.Sprintf(format, args...), c.Story())
	}
}

func (c loopCluster) wait(d time.Duration) {
	c.t.Helper()
	c.Run(c.Now + d)
	c.require(len(c.Broken()) == 0, "broken invariants: %v", c.Broken())
}

func (c loopCluster) configure(edits ...cib.Edit) {
	c.Edit(c.Running()[0].Name, func(err error) { c.require(err == nil, "edit: %v", err) }, edits...)
	c.wait(2 * time.Second)
}

func (c loopCluster) request(body any) {
	c.Ask(c.Running()[0].Name, body, func(engine.Reply) {})
	c.wait(30 * time.Second)
}

func (c loopCluster) requireAlarm(m *Machine, text string) {
	c.t.Helper()
	alarms := c.State(m.Name).Alarms
	c.require(slices.ContainsFunc(alarms, func(a ops.Alarm) bool { return strings.Contains(a.Text, text) }),
		"no alarm %q on %s: %v", text, m.Name, alarms)
}

func (c loopCluster) requireBoots(m *Machine, boots int, powered bool) {
	c.t.Helper()
	c.require(m.boots == boots && m.powered == powered, "%s: %d boots, powered: %v; want %d, %v",
		m.Name, m.boots, m.powered, boots, powered)
}

func (c loopCluster) requireHealthy() {
	c.t.Helper()
	c.require(c.Settle(time.Minute) && len(c.Verify()) == 0, "not healthy: %v", c.Verify())
}

func (c loopCluster) fail(m *Machine, resource string, fault OpFault, operations ...string) {
	fault.Times = -1
	for _, op := range operations {
		c.Agents.Break(resource, op, m.Name, fault)
	}
}

// crashPrimary leaves pg on a machine as PAF finds a primary after a power cut.
func (c loopCluster) crashPrimary(m *Machine) {
	c.t.Helper()
	m.PowerOff("test")
	c.fail(m, "pg", OpFault{Code: 9, Reason: crashed}, "monitor")
	c.fail(m, "pg", OpFault{Code: 1}, "demote", "stop")
	c.wait(time.Minute)
	c.requireBoots(m, 3, true)
}

func TestFenceLoopHoldsFormerPrimary(t *testing.T) {
	eachLoopCluster(t, func(c loopCluster, bad, good *Machine) {
		c.crashPrimary(bad)
		since := c.Now
		for _, machines := range [][]*Machine{{bad}, {good}, c.Machines} {
			for _, m := range machines {
				m.KillDaemon()
				m.after(100*time.Millisecond, m.StartDaemon)
			}
			c.wait(30 * time.Second)
		}
		c.request(ops.Cleanup{Resource: "pg", Node: bad.Name}) // without a repair
		c.require(len(c.Changes(since)) == 0, "resources were disturbed: %v", c.Changes(since))
		c.Inject(Fault{Kind: Leave, Node: bad.Name})
		c.wait(10 * time.Second)
		c.request(ops.Cleanup{}) // nothing can probe the node
		bad.StartDaemon()
		c.wait(30 * time.Second)
		c.Inject(Fault{Kind: Blackout})
		c.Boot()
		c.wait(20 * time.Second)
		for _, m := range c.Machines {
			c.requireAlarm(m, "pg is kept off "+bad.Name)
		}

		clear(c.Agents.faults)
		c.wait(30 * time.Second)
		c.require(c.Agents.Role("pg", bad.Name) == Stopped, "pg started before the operator asked for it")
		c.request(ops.Refresh{Resource: "pg", Node: bad.Name})
		c.requireHealthy()
		c.requireBoots(bad, 4, true)
		c.requireBoots(good, 2, true)
	})
}

func TestFenceLoopKeepsVote(t *testing.T) {
	c := startLoopCluster(t, 1, Options{Nodes: 3})
	c.crashPrimary(c.Machine(c.Agents.Promoted("pg")[0]))
	c.Inject(Fault{Kind: Dead, Node: c.Agents.Promoted("pg")[0]})
	c.wait(30 * time.Second)
	c.require(len(c.Agents.Promoted("pg")) == 1, "no failover")
}

func TestFenceLoopFindsManualStart(t *testing.T) {
	for _, restart := range []bool{false, true} {
		eachLoopCluster(t, func(c loopCluster, bad, _ *Machine) {
			if c.crashPrimary(bad); restart {
				bad.KillDaemon()
				bad.StartDaemon()
				c.wait(10 * time.Second)
			}
			clear(c.Agents.faults)
			c.Agents.set(c.World, "pg", bad.Name, Started)
			c.wait(12 * time.Second)
			c.require(c.Agents.Role("pg", bad.Name) == Stopped, "the hold hides an active resource")
			c.request(ops.Cleanup{})
			c.requireHealthy()
		})
	}
}

func TestFenceLoopOfHangingAgents(t *testing.T) {
	eachLoopCluster(t, func(c loopCluster, bad, _ *Machine) {
		bad.PowerOff("test")
		for _, resource := range []string{"db", "web", "ip", "app"} {
			c.fail(bad, resource, OpFault{Hang: true}, "monitor", "stop")
		}
		c.wait(10 * time.Minute)
		c.requireBoots(bad, 4, false)
		c.require(len(c.Agents.Owners("web"))+len(c.Agents.Owners("app")) == 2, "resources are down")
		clear(c.Agents.faults)
		bad.PowerOn()
		c.wait(30 * time.Second)
		c.request(ops.Cleanup{})
		c.requireHealthy()
	})
}

func TestFenceLoopOfFailedStarts(t *testing.T) {
	eachLoopCluster(t, func(c loopCluster, bad, good *Machine) {
		c.fail(bad, "db", OpFault{Code: 1}, "start", "stop")
		c.Agents.Crash(c.World, "db", bad.Name)
		c.configure(edit(cib.OpCreate, "constraints", `<rsc_location id="l" rsc="db" score="900" node="`+bad.Name+`"/>`))
		c.wait(3 * time.Minute)
		c.requireBoots(bad, 3, true)
		c.requireAlarm(good, "db is kept off "+bad.Name+", which was fenced 2 times")
		clear(c.Agents.faults)
		c.request(ops.Cleanup{Resource: "db"})
		c.requireHealthy()
		c.require(c.Agents.Role("db", bad.Name) == Started, "db did not return")
	})
}

// No hold is safe if the agent finds the resource active after every boot, and cannot stop it.
func TestFenceLoopOfActiveResourceEndsWithPowerOff(t *testing.T) {
	eachLoopCluster(t, func(c loopCluster, bad, good *Machine) {
		bad.PowerOff("test")
		c.fail(bad, "db", OpFault{Lie: true}, "monitor")
		c.fail(bad, "db", OpFault{Code: 1}, "stop")
		c.wait(3 * time.Minute)
		c.requireBoots(bad, 4, false)
		c.requireAlarm(good, "fenced 3 times")
		c.require(len(c.Agents.Owners("db")) == 1, "db is down")
	})
}

// An agent may give the same error whether or not its resource was started at boot.
func TestFenceLoopAssumesNothingFromUnknownError(t *testing.T) {
	eachLoopCluster(t, func(c loopCluster, bad, good *Machine) {
		bad.PowerOff("test")
		for _, resource := range []string{"db", "web"} {
			c.fail(bad, resource, OpFault{Code: 1, Reason: crashed}, "monitor", "stop")
		}
		c.wait(3 * time.Minute)
		c.requireBoots(bad, 4, false)
		c.requireAlarm(good, "cannot tell whether it runs there")
		c.require(len(c.Agents.Owners("db")) == 1, "db is down")
		c.confirmAndRepair(bad)
		c.requireHealthy()
	})
}

// confirmAndRepair follows the alarm's remedy for a node that was left off.
func (c loopCluster) confirmAndRepair(bad *Machine) {
	c.t.Helper()
	root, boots := c.State(c.Running()[0].Name).CIB, bad.boots
	for _, r := range fenceloop.List(root) {
		c.require(r.IsConfirmable(), "cannot confirm %v", r)
		c.configure(r.Confirm().Edits(root)...)
	}
	bad.PowerOn()
	c.wait(30 * time.Second)
	c.request(ops.Cleanup{})
	c.requireAlarm(c.Machines[0], "assumed to be stopped")
	clear(c.Agents.faults)
	c.request(ops.Refresh{Node: bad.Name})
	c.requireBoots(bad, boots+1, true)
	c.require(!c.hasAlarm("fence loop"), "the hold has not ended")
}

func TestFenceLoopEndsIfRebootHelps(t *testing.T) {
	eachLoopCluster(t, func(c loopCluster, bad, _ *Machine) {
		bad.PowerOff("test")
		for _, op := range []string{"monitor", "stop"} {
			c.Agents.Break("pg", op, bad.Name, OpFault{Times: 1, Code: 1})
		}
		c.wait(2 * time.Minute)
		c.requireBoots(bad, 3, true)
		c.requireHealthy()
	})
}

// A remote node gives no evidence of a reboot, so nothing is assumed there.
func loopRemoteNode(t *testing.T) loopCluster {
	c := startLoopCluster(t, 1, Options{Nodes: 3, Remotes: []string{"r1"}})
	remote := c.Machine("r1")
	c.fail(remote, "db", OpFault{Code: 1}, "monitor", "stop")
	c.configure(edit(cib.OpModify, "resources", `<nvpair id="switch-p-pcmk_host_list" value="n1 n2 n3 r1"/>`),
		edit(cib.OpCreate, "resources", `<primitive id="r1" class="ocf" provider="pacemaker" type="remote">
		<operations><op id="r1-m" name="monitor" interval="5s"/></operations></primitive>`))
	c.wait(5 * time.Minute)
	c.requireBoots(remote, 3, false)
	c.requireAlarm(c.Machines[0], "db is kept off r1")
	c.require(len(c.Agents.Owners("db")) == 1, "db is down")
	return c
}

func TestFenceLoopOfRemoteNodeEndsWithConfirmation(t *testing.T) {
	c := loopRemoteNode(t)
	c.confirmAndRepair(c.Machine("r1"))
}

func TestFenceLoopOfRemoteNode(t *testing.T) {
	c := loopRemoteNode(t)
	clear(c.Agents.faults)
	c.request(ops.Refresh{Resource: "db", Node: "r1"})
	c.require(!c.hasAlarm("fence loop"), "the hold has not ended")
}

// answerMonitors sets the result of pg's monitors on a machine. It counts the other operations there.
func (c loopCluster) answerMonitors(bad *Machine, result host.Exited) map[string]int {
	calls := map[string]int{}
	c.Agents.scripted = map[string]func(*Machine, *process, call){"pg": func(m *Machine, p *process, x call) {
		if m == bad && x.op == "monitor" {
			m.after(time.Millisecond, func() { m.finish(p, result) })
			return
		}
		if m == bad {
			calls[x.op]++
		}
		c.Agents.beginResource(m, p, x)
	}}
	return calls
}

func TestFenceLoopMasksOnlyKnownError(t *testing.T) {
	exit := func(code int, reason string) host.Exited {
		return host.Exited{Code: code, Stderr: []byte("ocf-exit-reason:" + reason + "\n")}
	}
	for name, x := range map[string]struct {
		result host.Exited
		stops  int
	}{
		"other number":  {exit(9, "345: "+crashed), 0},
		"being rebuilt": {exit(2, "no data"), 0},
		"other reason":  {exit(9, "process exists"), 1},
		"other code":    {exit(1, "12: "+crashed), 1},
		"fatal code":    {exit(6, "query failed"), 1},
		"timeout":       {host.Exited{Code: -1, Signal: 9, TimedOut: true}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			eachLoopCluster(t, func(c loopCluster, bad, _ *Machine) {
				c.answerMonitors(bad, exit(9, "12: "+crashed))
				c.crashPrimary(bad)
				clear(c.Agents.faults)
				since, calls := c.Now, c.answerMonitors(bad, x.result)
				c.wait(30 * time.Second)
				c.require(calls["stop"] == x.stops, "operations: %v", calls)
				c.require(c.isAssumed(bad) == (x.stops == 0), "assumed: %v", c.isAssumed(bad))
				c.require(len(c.Changes(since)) == 0, "resources were disturbed: %v", c.Changes(since))
			})
		})
	}
}

func (c loopCluster) isAssumed(m *Machine) bool {
	records := fenceloop.List(c.State(c.Running()[0].Name).CIB)
	return fenceloop.Find(records, fenceloop.Key{Node: m.Name, Resource: "pg"}).State == fenceloop.Assumed
}

func TestFenceLoopMarksHeldOperations(t *testing.T) {
	eachLoopCluster(t, func(c loopCluster, bad, _ *Machine) {
		c.crashPrimary(bad)
		seen := map[string]bool{}
		c.Agents.scripted = map[string]func(*Machine, *process, call){"pg": func(m *Machine, p *process, x call) {
			marked := environment(p.cmd, "OCF_RESKEY_"+fenceloop.HeldParameter) != ""
			c.require(marked == (m == bad), "%s on %s: marked: %v", x.op, m.Name, marked)
			seen[x.op] = true
			c.Agents.beginResource(m, p, x)
		}}
		c.request(ops.Refresh{Resource: "pg"})
		clear(c.Agents.faults)
		c.fail(bad, "pg", OpFault{Code: ocfPromoted}, "monitor")
		c.wait(15 * time.Second)
		c.require(seen["demote"] && seen["stop"], "operations: %v", seen)
	})
}

func TestFenceLoopNeedsReboot(t *testing.T) {
	c := startLoopCluster(t, 1, Options{Nodes: 3})
	bad := c.Machines[2]
	c.configure(edit(cib.OpModify, "resources", `<nvpair id="switch-p-pcmk_host_list" value="n1 n2"/>`))
	c.fail(bad, "pg", OpFault{Code: 1, Reason: crashed}, "monitor", "stop")
	c.request(ops.Refresh{Resource: "pg", Node: bad.Name})
	bad.KillDaemon()
	c.Agents.powerLost(c.World, bad.Name) // the operator stops the resources by hand
	c.wait(10 * time.Second)
	c.account(bad) // the confirmation vouches for those stops
	c.request(ops.ConfirmOff{Node: bad.Name})
	calls := c.answerMonitors(bad, host.Exited{Code: 1, Stderr: []byte("ocf-exit-reason:" + crashed)})
	bad.StartDaemon()
	c.wait(30 * time.Second)
	c.requireBoots(bad, 1, true)
	c.requireAlarm(c.Machines[0], "pg is kept off n3")
	c.require(!c.isAssumed(bad) && calls["stop"] > 0, "assumed to be stopped without a reboot: %v", calls)
}

func TestFenceLoopKeepsQuorum(t *testing.T) {
	c := startLoopCluster(t, 1, Options{Nodes: 3})
	bad, absent := c.Machines[1], c.Machines[2]
	c.Inject(Fault{Kind: Leave, Node: absent.Name})
	c.wait(20 * time.Second)
	c.fail(bad, "db", OpFault{Lie: true}, "monitor")
	c.fail(bad, "db", OpFault{Code: 1}, "stop")
	c.configure(edit(cib.OpCreate, "constraints", `<rsc_location id="l" rsc="db" score="-INFINITY" node="n2"/>`))
	c.request(ops.Refresh{Resource: "db"})
	c.wait(4 * time.Minute)
	c.require(bad.boots > 4 && (bad.powered || bad.Rebooting()), "n2 was left off after %d boots", bad.boots)
	absent.StartDaemon()
	c.wait(2 * time.Minute)
	c.require(!bad.powered && !bad.Rebooting() && len(c.Agents.Owners("db")) == 1, "the loop has not ended")
}
