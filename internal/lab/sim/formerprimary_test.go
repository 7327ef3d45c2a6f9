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
	"mainstay/ops"
)

// pafCluster models how PAF treats a crashed primary, n1. The permanent scores stay as they are until
// the successor's first monitor with n1 present: n1 has the highest.
type pafCluster struct {
	loopCluster
	isCrashed bool
	wasProbed bool // since the crash
}

func startPAFCluster(t *testing.T, failureTimeout string) *pafCluster {
	o := Options{Nodes: 3, Token: time.Second, Tolerance: 4 * time.Second, CIB: Sample(3), Links: 1, Plain: true}
	c := &pafCluster{loopCluster: loopCluster{newTest(t, 1, o), t}}
	c.Agents.scripted = map[string]func(*Machine, *process, call){"pg": func(m *Machine, p *process, x call) {
		m.after(time.Second, func() {
			if !p.ended {
				m.finish(p, c.runAgent(m, p.cmd, x.op))
			}
		})
	}}
	c.Boot()
	c.require(c.Settle(time.Minute), "the cluster does not start")
	var nodes string
	for i, score := range []string{"1001", "1000", "990"} {
		nodes += fmt.Sprintf(`<node id="%d" uname="n%[1]d">%s</node>`, i+1,
			pairs("instance_attributes", fmt.Sprint("nodes-", i+1), "master-pg", score))
	}
	meta := pairs("meta_attributes", "pgs-m", "promotable", "true", "notify", "true", "failure-timeout", failureTimeout)
	c.configure(edit(cib.OpModify, "nodes", "<nodes>"+nodes+"</nodes>"),
		edit(cib.OpCreate, "resources", `<clone id="pgs">`+meta+`
		<primitive id="pg" class="ocf" provider="sim" type="pgsqlms"><operations>
		<op id="pg-1" name="monitor" interval="5s" role="Promoted"/>
		<op id="pg-2" name="monitor" interval="6s" role="Unpromoted"/></operations></primitive></clone>`))
	c.wait(12 * time.Second)
	c.requirePrimary("n1")
	return c
}

func (c *pafCluster) requirePrimary(node string) {
	c.t.Helper()
	have := c.Agents.Promoted("pg")
	c.require(slices.Equal(have, []string{node}), "pg is promoted on %v, want %s", have, node)
}

func (c *pafCluster) runAgent(m *Machine, cmd host.Cmd, op string) host.Exited {
	notified := func(name, value string) bool {
		return slices.Contains(strings.Fields(environment(cmd, "OCF_RESKEY_CRM_meta_notify_"+name)), value)
	}
	role, changesRole := map[string]Role{"start": Started, "promote": Promoted, "demote": Started, "stop": Stopped}[op]
	switch isCrashed := c.isCrashed && m.Name == "n1"; {
	case isCrashed && op == "monitor":
		c.wasProbed = true
		return host.Exited{Code: 9, Stderr: []byte("ocf-exit-reason:" + crashed + "\n")}
	case isCrashed && changesRole:
		m.stopFailed = true
		return host.Exited{Code: ocfError}
	case isCrashed && notified("type", "pre") && notified("operation", "demote") &&
		notified("demote_uname", m.Name) && notified("promote_uname", m.Name):
		c.isCrashed = false
		c.Agents.set(c.World, "pg", m.Name, Promoted)
	case changesRole:
		c.Agents.set(c.World, "pg", m.Name, role)
	case op == "monitor":
		codes := map[Role]int{Stopped: ocfNotRunning, Started: ocfOK, Promoted: ocfPromoted}
		return host.Exited{Code: codes[c.Agents.Role("pg", m.Name)]}
	}
	return host.Exited{}
}

// disturbRecovery cuts the primary's power, and calls disturb some time after its probe has failed.
func (c *pafCluster) disturbRecovery(delay time.Duration, disturb func(*pafCluster)) {
	c.Machine("n1").PowerOff("test")
	c.isCrashed = true
	c.require(c.RunWhile(func() bool { return !c.wasProbed }, c.Now+time.Minute), "n1 was not probed")
	c.requirePrimary("n2")
	since := c.Now
	c.wait(delay)
	disturb(c)
	c.wait(40 * time.Second)
	for _, x := range c.Changes(since) {
		c.require(x.Service != "pg", "the database was disturbed: %v", x)
	}
}

func TestFormerPrimaryDoesNotDisplaceSuccessor(t *testing.T) {
	ask := func(body any) func(*pafCluster) {
		return func(c *pafCluster) { c.Ask("n3", body, func(engine.Reply) {}) }
	}
	restart := func(node string) func(*pafCluster) {
		return func(c *pafCluster) {
			if m := c.Machine(node); m.powered {
				m.KillDaemon()
				m.after(100*time.Millisecond, m.StartDaemon)
			}
		}
	}
	t.Run("undisturbed", func(t *testing.T) { startPAFCluster(t, "0").disturbRecovery(0, func(*pafCluster) {}) })
	for name, x := range map[string]struct {
		failureTimeout string
		disturb        func(*pafCluster)
	}{
		"cleanup":         {"0", ask(ops.Cleanup{})},
		"refresh":         {"0", ask(ops.Refresh{})},
		"restart":         {"0", restart("n1")},
		"restart of DC":   {"0", restart("n2")},
		"failure-timeout": {"1s", restart("n3")},
	} {
		for delay := 500 * time.Millisecond; delay < 6*time.Second; delay += time.Second {
			t.Run(fmt.Sprint(name, " after ", delay), func(t *testing.T) {
				startPAFCluster(t, x.failureTimeout).disturbRecovery(delay, x.disturb)
			})
		}
	}
}

func TestCrashedPrimaryWithoutSuccessorRecovers(t *testing.T) {
	c := startPAFCluster(t, "0")
	c.Agents.Crash(c.World, "pg", "n1")
	c.isCrashed = true
	c.wait(30 * time.Second)
	c.requirePrimary("n1")
	c.requireBoots(c.Machine("n1"), 1, true)
}
