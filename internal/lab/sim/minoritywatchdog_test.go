package sim

import (
	"testing"
	"time"

	"mainstay/engine"
	"mainstay/ops"
)

func cutBetween(a, b string) Fault { return Fault{Kind: LinkCut, Node: a, Peer: b, Link: AllLinks} }

// isolateIdleNode returns three nodes with watchdogs only. n3 runs db. n1 is cut off, and is not
// reset because it runs nothing.
func isolateIdleNode(t *testing.T, seed uint64, policy string) *Cluster {
	t.Helper()
	root := parse(`<cib validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0"><configuration>` +
		`<crm_config>` +
		pairs("cluster_property_set", "o", "stonith-watchdog-timeout", "60s", "no-quorum-policy", policy) +
		`</crm_config><nodes/><resources>` + primitive("db", 5, "") + `</resources><constraints>` +
		`<rsc_location id="home" rsc="db" node="n3" score="1000"/></constraints></configuration><status/></cib>`)
	c := newTest(t, seed, Options{Nodes: 3, Token: time.Second, CIB: root, BootTime: 3 * time.Second})
	c.Boot()
	if !c.Settle(time.Minute) {
		t.Fatalf("the cluster does not start: %v", c.Broken())
	}
	c.Inject(cutBetween("n1", "n2"))
	c.Inject(cutBetween("n1", "n3"))
	c.Run(c.Now + 100*time.Second)
	return c
}

// The target has quorum, and feeds its watchdog until n2 changes sides near the end of the wait.
func TestWaitForAWatchdogDoesNotCountWithoutQuorum(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := isolateIdleNode(t, seed, "freeze")
		answered, n3 := false, c.Machine("n3")
		c.Ask("n1", ops.Fence{Node: "n3", Action: "reboot"}, func(r engine.Reply) {
			if answered = true; r.Err == nil && n3.powered && n3.boots == 1 {
				t.Error("n3 counts as fenced, but was not reset")
			}
		})
		c.Run(c.Now + 55*time.Second)
		c.Inject(cutBetween("n2", "n3"))
		c.Repair(cutBetween("n1", "n2"))
		c.Run(c.Now + 2*time.Minute)
		if !answered {
			t.Error("the operator got no answer")
		}
		if at := c.Agents.Owners("db"); len(at) != 1 || at[0] == "n3" || len(c.Broken()) > 0 {
			t.Errorf("db runs on %v; broken: %v\n%s", at, c.Broken(), c.Story())
		}
	})
}

// This policy lets the DC of the minority request fencing, but it cannot stop the majority's watchdogs.
func TestIgnoringQuorumDoesNotFenceByWatchdog(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := isolateIdleNode(t, seed, "ignore")
		c.Run(c.Now + 3*time.Minute)
		if at := c.Agents.Owners("db"); len(at) != 1 || at[0] != "n3" || len(c.Broken()) > 0 {
			t.Errorf("db runs on %v; broken: %v\n%s", at, c.Broken(), c.Story())
		}
	})
}
