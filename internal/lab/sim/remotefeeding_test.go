package sim

import (
	"slices"
	"testing"
	"time"

	"mainstay/engine"
	"mainstay/ops"
)

// A remote node feeds its watchdog for as long as a member is connected to it.
func TestWatchdogFencesAConnectedRemoteNode(t *testing.T) {
	c := guardedRemote(t, testTolerance)
	var replies []engine.Reply
	c.Ask("n2", ops.Fence{Node: "far", Action: "reboot"}, func(r engine.Reply) { replies = append(replies, r) })
	c.Run(c.Now + 3*time.Minute)
	wantResets(t, c, "far")
	if len(replies) != 1 || replies[0].Err != nil {
		t.Errorf("the operator was told %+v", replies)
	}
}

// The holder may connect again in maintenance mode. The fencing may then fail, but must not lie.
func TestWatchdogFencingOfARemoteNodeInMaintenance(t *testing.T) {
	c := guardedRemote(t, testTolerance)
	c.Edit("n1", func(error) {}, propertyEdit("maintenance-mode", "true"))
	c.Run(c.Now + 5*time.Second)
	answered := false
	c.Ask("n2", ops.Fence{Node: "far", Action: "reboot"}, func(r engine.Reply) {
		far := c.Machine("far")
		if answered = true; r.Err == nil && far.powered && far.boots == 1 {
			t.Errorf("far counts as fenced, but was not reset:\n%s", c.Timeline())
		}
	})
	if c.Run(c.Now + 3*time.Minute); !answered || len(c.Broken()) > 0 {
		t.Errorf("answered: %v; broken: %v\n%s", answered, c.Broken(), c.Timeline())
	}
}

// The plan does not stop the connection, which is healthy.
func TestWatchdogFencesARemoteNodeAfterAFailedStop(t *testing.T) {
	c := guardedRemote(t, testTolerance)
	c.Agents.Break("app", "monitor", "far", OpFault{Code: 1, Times: 1})
	c.Agents.Break("app", "stop", "far", OpFault{Code: 1, Times: 1})
	c.Run(c.Now + 2*testTolerance + 25*time.Second)
	wantResets(t, c, "far")
}

func TestJoinDoesNotProlongTheWaitForAWatchdog(t *testing.T) {
	recovery := func(restart bool) time.Duration {
		c := bootQuiet(t, 1, Options{Nodes: 5, Token: time.Second, CIB: watchdogCIB("n5")})
		lost := c.Now
		c.Machine("n5").PowerOff("test")
		if c.Run(c.Now + 6*time.Second); restart {
			c.Machine("n4").KillDaemon()
			c.Machine("n4").StartDaemon()
		}
		isDown := func() bool {
			at := c.Agents.Owners("app")
			return len(at) == 0 || slices.Contains(at, "n5")
		}
		if !c.RunWhile(isDown, c.Now+time.Minute) || len(c.Broken()) > 0 {
			t.Fatalf("no recovery; broken: %v\n%s", c.Broken(), c.Timeline())
		}
		return c.Now - lost
	}
	if plain, joined := recovery(false), recovery(true); joined > plain+time.Second {
		t.Errorf("the recovery takes %v instead of %v", joined, plain)
	}
}
