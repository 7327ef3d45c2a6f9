package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// lockedCluster has shut down the node of r0, which has no preference for that node.
type lockedCluster struct {
	*Cluster
	t           *testing.T
	home, other string
}

func newLockedCluster(t *testing.T, seed uint64, home string, properties ...string) lockedCluster {
	t.Helper()
	root := adding(many(3, 1), "crm_config", pairs("cluster_property_set", "lock", append(properties, "shutdown-lock", "true")...))
	root = adding(root, "constraints", `<rsc_location id="home" rsc="r0"><rule id="home-r" score="100">`+
		`<expression id="home-e" attribute="#uname" operation="eq" value="`+home+`"/></rule></rsc_location>`)
	c := lockedCluster{newTest(t, seed, Options{Nodes: 3, Token: time.Second, CIB: root, Log: *logs}), t, home, "n1"}
	if home == "n1" {
		c.other = "n2"
	}
	c.Boot()
	c.expect("at first", home)
	c.Inject(Fault{Kind: Shutdown, Node: home})
	c.expect("after the shutdown")
	c.Edit(c.other, func(error) {}, deleteLocation("home"))
	c.expect("without the constraint")
	return c
}

// expect checks where r0 runs half a minute later.
func (c lockedCluster) expect(when string, nodes ...string) {
	c.t.Helper()
	c.Run(c.Now + 30*time.Second)
	if at := c.Agents.Owners("r0"); !slices.Equal(at, nodes) || len(c.Broken()) > 0 {
		c.t.Fatalf("%s, r0 runs on %v, want %v; broken: %v", when, at, nodes, c.Broken())
	}
}

func (c lockedCluster) expectUnlocked() {
	c.t.Helper()
	if status := string(c.State(c.other).CIB.Child("status").AppendXML(nil, true)); strings.Contains(status, "shutdown-lock") {
		c.t.Errorf("the lock is still recorded:\n%s", status)
	}
}

func TestShutdownLockHoldsUntilTheNodeReturns(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, home := range []string{"n1", "n3"} { // one of them is the DC
			c := newLockedCluster(t, seed, home)
			c.Inject(Fault{Kind: DaemonKill, Node: c.other})
			c.Repair(Fault{Kind: DaemonKill, Node: c.other})
			c.expect("after a new membership")
			c.Machine(home).PowerOn()
			c.expect("after the boot", home)
			c.expectUnlocked()
			c.Inject(Fault{Kind: Dead, Node: home})
			if c.Run(c.Now + time.Minute); len(c.Agents.Owners("r0")) != 1 {
				t.Errorf("r0 was not recovered from a node that failed")
			}
		}
	})
}

// The lock stays while the resource cannot start on the node that has returned.
func TestShutdownLockOutlastsStandby(t *testing.T) {
	c := newLockedCluster(t, 1, "n3")
	c.wish(Wish{Kind: Standby, By: "n1", Node: "n3"})
	c.Machine("n3").PowerOn()
	c.expect("in standby")
	c.Inject(Fault{Kind: Leave, Node: "n2"})
	c.expect("after a new membership")
	c.wish(Wish{Kind: Unstandby, By: "n1", Node: "n3"})
	c.expect("after the standby", "n3")
}

func TestShutdownLockEnds(t *testing.T) {
	t.Run("limit", func(t *testing.T) {
		c := newLockedCluster(t, 1, "n1", "shutdown-lock-limit", "80s")
		c.expect("after the limit", "n3")
		c.expectUnlocked()
	})
	t.Run("refresh", func(t *testing.T) {
		c := newLockedCluster(t, 1, "n1")
		c.Ask("n2", ops.Refresh{Resource: "r0", Node: "n1"}, func(engine.Reply) {})
		c.expect("after the refresh", "n3")
		c.expectUnlocked()
	})
}

func TestShutdownLockOnRemoteNode(t *testing.T) {
	f := newFarm(t)
	f.wish(Wish{Kind: Property, By: "n1", Name: "shutdown-lock", Value: "true"})
	f.wait(time.Second)
	f.Inject(Fault{Kind: Shutdown, Node: "far1"})
	f.wait(time.Minute)
	f.Edit("n1", func(error) {}, deleteLocation("a"))
	if f.wait(time.Minute); len(f.Agents.Owners("app")) > 0 || f.Machine("far1").Powered() {
		t.Fatalf("the service runs on %v, or far1 has not shut down", f.Agents.Owners("app"))
	}
	f.Machine("far1").PowerOn()
	f.wait(time.Minute)
	f.wantAt("far1")
}

func deleteLocation(id string) cib.Edit {
	return cib.Edit{Op: cib.OpDelete, Scope: "constraints", Elem: cib.New("rsc_location", cib.Attr{Name: "id", Value: id})}
}
