package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/journal"
	"mainstay/lrm"
)

// volumeCluster runs a stepwise, unprobed resource on a member or a remote node.
func volumeCluster(t *testing.T, node, onFail string, features int) *Cluster {
	t.Helper()
	o := Options{Nodes: 3, Token: time.Second, Stepwise: true, Features: features, Log: *logs,
		Models: map[string]Model{retunedResource: {Took: map[string]time.Duration{"": 50 * time.Millisecond, "start": 5 * time.Second, "stop": 5 * time.Second}}}}
	resources := device("switch", "n1 n2 n3 far") + strings.Replace(primitive(retunedResource, 5, volumeXML("first")), `name="stop"`, `name="stop" on-fail="`+onFail+`"`, 1)
	if node == "far" {
		o.Remotes, resources = []string{node}, resources+remoteNode(node)
	}
	o.CIB = parse(`<cib validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>` + resources +
		`</resources><constraints><rsc_location id="home" rsc="retuned" node="` + node + `" score="100" resource-discovery="never"/></constraints></configuration><status/></cib>`)
	c := newTest(t, 1, o)
	if c.Boot(); !c.Settle(time.Minute) || !slices.Equal(c.Agents.Owners(retunedResource), []string{node}) {
		t.Fatal("the cluster does not come up")
	}
	return c
}

// moveAway has the resource leave its node, and returns in the middle of its stop.
func moveAway(c *Cluster) {
	c.constrain(c.Machine("n1"), retunedResource, "n3")
	c.Run(c.Now + 2*time.Second)
}

func restartDaemon(c *Cluster, node string, fault Kind) {
	f := Fault{Kind: fault, Node: node}
	c.Inject(f)
	c.Run(c.Now + 200*time.Millisecond)
	c.Repair(f)
}

// wantOutcome checks where the resource ends up, and how often a node was fenced.
func wantOutcome(t *testing.T, c *Cluster, owner string, fencings int) {
	t.Helper()
	c.Run(c.Now + time.Minute)
	if got := strings.Join(c.Agents.Owners(retunedResource), " "); got != owner || len(c.Fencings(0)) != fencings || len(c.Broken()) > 0 {
		t.Errorf("owner %q, want %q; fencings %v, want %d; broken: %v", got, owner, c.Fencings(0), fencings, c.Broken())
	}
}

func TestSimRestartedDaemonForgetsNothing(t *testing.T) {
	for _, node := range []string{"n2", "far"} {
		for _, fault := range []Kind{DaemonKill, JournalLost} {
			lost := map[Kind]int{JournalLost: 1}[fault]
			run := func(name, onFail string, test func(*testing.T, *Cluster)) {
				t.Run(fmt.Sprint(node, " ", fault, " ", name), func(t *testing.T) { test(t, volumeCluster(t, node, onFail, 0)) })
			}
			run("idle", "fence", func(t *testing.T, c *Cluster) {
				since := c.Now
				restartDaemon(c, node, fault)
				if wantOutcome(t, c, node, 0); len(c.Changes(since)) > 0 {
					t.Errorf("changes: %v", c.Changes(since))
				}
				c.Inject(Fault{Kind: Crash, Resource: retunedResource}) // its monitor runs again
				wantOutcome(t, c, node, 0)
			})
			for _, code := range []int{190, ocfError} { // degraded, and an ignored failure
				run(fmt.Sprint("after a monitor returned ", code), "fence", func(t *testing.T, c *Cluster) {
					c.Edit("n1", func(error) {}, edit(cib.OpModify, "resources", `<op id="retuned-monitor" on-fail="ignore"/>`))
					c.Inject(Fault{Kind: OpFails, Resource: retunedResource, Op: "monitor", Code: code, Times: map[int]int{ocfError: 1}[code]})
					c.Run(c.Now + 30*time.Second)
					restartDaemon(c, node, fault)
					if wantOutcome(t, c, node, 0); !slices.ContainsFunc(c.Activity(node), func(a lrm.Activity) bool { return a.Rsc == retunedResource }) {
						t.Error("the resource is not monitored")
					}
				})
			}
			run("after a recovery", "fence", func(t *testing.T, c *Cluster) {
				c.Inject(Fault{Kind: Crash, Resource: retunedResource})
				c.Run(c.Now + 30*time.Second)
				restartDaemon(c, node, fault)
				wantOutcome(t, c, node, 0)
				if count, _ := cib.Transient(cib.NodeState(c.State("n1").CIB, node), "", "fail-count-retuned#monitor_5000"); count != "1" {
					t.Errorf("the fail count is %q", count)
				}
			})
			run("parameters changed later", "fence", func(t *testing.T, c *Cluster) {
				restartDaemon(c, node, fault)
				c.Run(c.Now + 20*time.Second)
				restartDaemon(c, node, DaemonKill)
				c.Run(c.Now + 20*time.Second)
				c.retune(Wish{By: "n1", Resource: retunedResource, Value: "second"})
				wantOutcome(t, c, node, 0)
			})
			run("during a stop", "fence", func(t *testing.T, c *Cluster) {
				moveAway(c)
				restartDaemon(c, node, fault)
				wantOutcome(t, c, "n3", lost)
			})
			run("during a stop that fails", "fence", func(t *testing.T, c *Cluster) {
				c.Inject(Fault{Kind: OpFails, Resource: retunedResource, Op: "stop", Times: 1})
				moveAway(c)
				restartDaemon(c, node, fault)
				wantOutcome(t, c, "n3", 1)
			})
			run("blocked", "block", func(t *testing.T, c *Cluster) {
				c.Inject(Fault{Kind: OpFails, Resource: retunedResource, Op: "stop", Times: 1})
				moveAway(c)
				for range 2 {
					c.Run(c.Now + 10*time.Second)
					restartDaemon(c, node, fault)
				}
				wantOutcome(t, c, "", 0)
			})
			run("parameters changed", "fence", func(t *testing.T, c *Cluster) {
				c.Edit("n1", func(error) {}, propertyEdit("maintenance-mode", "true"))
				c.retune(Wish{By: "n1", Resource: retunedResource, Value: "second"})
				c.Run(c.Now + time.Second)
				restartDaemon(c, node, fault)
				c.Run(c.Now + 2*time.Second)
				restartDaemon(c, node, DaemonKill)
				c.Run(c.Now + 2*time.Second)
				c.Edit("n1", func(error) {}, propertyEdit("maintenance-mode", "false"))
				wantOutcome(t, c, node, lost)
			})
		}
	}
}

// Members of an earlier release drop their record of a restarted node, so the new daemon must put
// it back before a probe can end the block.
func TestSimBlockSurvivesAnUpgradeWithoutJournal(t *testing.T) {
	for _, planned := range []bool{true, false} {
		c := volumeCluster(t, "n2", "block", 10)
		c.Edit("n1", func(error) {}, edit(cib.OpModify, "constraints", `<rsc_location id="home" resource-discovery="always"/>`))
		c.Inject(Fault{Kind: OpFails, Resource: retunedResource, Op: "stop", Times: 1})
		moveAway(c)
		c.Run(c.Now + 10*time.Second)
		m := c.Machine("n2")
		if m.journal.legacy = (&journal.Previous{Legacy: true}); planned {
			m.journal.legacy.History = cib.NodeState(c.State("n2").CIB, "n2").Child("lrm")
		}
		c.wish(Wish{Kind: Upgrade, Node: "n2"})
		wantOutcome(t, c, "", 0)
	}
}

// With no journal and no record elsewhere, only fencing shows that nothing is left on a node.
func TestSimUnknownHistoryIsFenced(t *testing.T) {
	for _, node := range []string{"n2", "far"} {
		c := volumeCluster(t, node, "fence", 0)
		c.Machine(node).loseJournal(false)
		for _, m := range c.Machines {
			m.KillDaemon()
		}
		for _, m := range c.All() {
			m.StartDaemon()
		}
		if wantOutcome(t, c, node, 1); len(c.Fencings(0)) == 1 && c.Fencings(0)[0].Target != node {
			t.Errorf("%s was not fenced", node)
		}
	}
}

// The members do not probe an unprobed resource on a remote node, so they must wait for its history.
func TestSimRemoteNodeOutlivesAllMembers(t *testing.T) {
	c := volumeCluster(t, "far", "fence", 0)
	c.constrain(c.Machine("n1"), retunedResource, "n3")
	c.Run(c.Now + 20*time.Millisecond)
	c.Inject(Fault{Kind: OpSlow, Resource: retunedResource, Op: "stop", By: 5 * time.Second})
	c.Inject(Fault{Kind: Blackout})
	c.Repair(Fault{Kind: Blackout})
	wantOutcome(t, c, "n3", 0)
}

func TestSimUnprobedResourceOutlivesACleanStop(t *testing.T) {
	c := volumeCluster(t, "n2", "fence", 0)
	c.laws.excused = true
	c.Edit("n1", func(error) {}, propertyEdit("maintenance-mode", "true"))
	c.Run(c.Now + time.Second)
	c.wish(Wish{Kind: Restart, Node: "n2", After: 20 * time.Second})
	if c.Run(c.Now + 15*time.Second); len(c.Running()) != 2 {
		t.Fatal("the daemon has not stopped")
	}
	c.Run(c.Now + 15*time.Second)
	c.constrain(c.Machine("n1"), retunedResource, "n3")
	c.Edit("n1", func(error) {}, propertyEdit("maintenance-mode", "false"))
	wantOutcome(t, c, "n3", 0)
}

// A resource that has failed on a remote node still needs its stop after all members have lost
// their status. A new probe would only find that it is not running.
func TestSimRemoteFailureOutlastsABlackout(t *testing.T) {
	c := volumeCluster(t, "far", "fence", 0)
	c.Edit("n1", func(error) {}, edit(cib.OpModify, "constraints", `<rsc_location id="home" resource-discovery="always"/>`))
	c.Run(c.Now + time.Second)
	blackout := Fault{Kind: Blackout}
	c.Inject(blackout)
	c.Inject(Fault{Kind: Crash, Resource: retunedResource})
	c.Run(c.Now + 10*time.Second)
	c.opts.Log = true
	c.Repair(blackout)
	c.Run(c.Now + time.Minute)
	if !strings.Contains(c.Story(), "retuned on far: stop: ok") {
		t.Error("the failed resource was not stopped")
	}
	wantOutcome(t, c, "far", 0)
}

// The pending record of the start is lost with the daemon, so no node knows how far it got.
func TestJournalIsLostBeforeStartIsReported(t *testing.T) {
	c := volumeCluster(t, "n2", "fence", 0)
	c.retune(Wish{By: "n1", Resource: retunedResource, Value: "second"})
	c.Run(c.Now + time.Second)
	c.Inject(Fault{Kind: DaemonMid, Node: "n2", Op: "agent"})
	if !c.RunWhile(func() bool { return c.Machine("n2").daemon != nil }, c.Now+time.Minute) {
		t.Fatal("the daemon has started no agent")
	}
	c.Edit("n1", func(error) {}, edit(cib.OpModify, "constraints", `<rsc_location id="home" node="n3"/>`))
	restartDaemon(c, "n2", JournalLost)
	wantOutcome(t, c, "n3", 1)
}
