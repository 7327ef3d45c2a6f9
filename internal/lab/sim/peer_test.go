package sim

// These tests keep what the comparison with a live Pacemaker (test/shells) has shown.

import (
	"slices"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/ops"
)

func failCount(c *Cluster, node, operation string) string {
	count, _ := cib.Transient(cib.NodeState(c.State(node).CIB, node), "", "fail-count-"+operation)
	return count
}

// An abort while the last members of a cloned group start must not cost the notification.
func TestNotificationOutlivesAbort(t *testing.T) {
	root := adding(many(3, 0), "resources", `<clone id="all">`+pairs("meta_attributes", "all-m", "notify", "true")+
		`<group id="pair">`+primitive("first", 10, "")+primitive("last", 10, "")+`</group></clone>`)
	slow := Model{Took: map[string]time.Duration{"": 50 * time.Millisecond, "start": 2 * time.Second}}
	f := farm{newTest(t, 1, Options{Nodes: 3, Token: time.Second, CIB: root, Log: *logs, Models: map[string]Model{"last": slow}}), t}
	f.Boot()
	f.until("n1", "start")
	f.wait(time.Second)
	f.wish(Wish{Kind: Property, By: "n1", Name: "batch-limit", Value: "50"})
	f.until("n1", "notify")
}

// Pacemaker does not count the failure of an action with on-fail=ignore. The count of a failed
// start would ban the resource from its node.
func TestIgnoredStartFailureIsNotCounted(t *testing.T) {
	root := adding(many(3, 0), "resources", `<primitive id="app" class="ocf" provider="sim" type="Dummy"><operations>`+
		`<op id="app-start" name="start" interval="0" on-fail="ignore"/></operations></primitive>`)
	c := newTest(t, 1, Options{Nodes: 3, Token: time.Second, CIB: root, Log: *logs})
	c.Inject(Fault{Kind: OpFails, Resource: "app", Op: "start", Times: 1})
	c.Boot()
	c.Run(c.Now + 30*time.Second)
	failures := 0
	for _, node := range []string{"n1", "n2", "n3"} {
		if count := failCount(c, node, "app#start_0"); count != "" {
			t.Errorf("the fail count on %s is %s", node, count)
		}
		if _, ok := cib.Transient(cib.NodeState(c.State(node).CIB, node), "", "last-failure-app#start_0"); ok {
			failures++
		}
	}
	if failures != 1 {
		t.Errorf("%d nodes have a last failure, want 1", failures)
	}
}

// A node that outlives its fencing, as with a device that cuts only its storage, must not stay a member.
func TestFencingReaction(t *testing.T) {
	for _, reaction := range []string{"stop", "panic"} {
		for _, target := range []string{"n1", "n2", "n3"} {
			root := adding(many(3, 0), "crm_config", pairs("cluster_property_set", "reaction", "fence-reaction", reaction))
			c := newTest(t, 1, Options{Nodes: 3, Token: time.Second, CIB: root, Log: *logs, GoOn: true})
			c.Boot()
			c.Settle(quietLimit)
			m := c.Machine(target)
			boots := m.boots
			requester := slices.DeleteFunc([]string{"n1", "n2"}, func(n string) bool { return n == target })[0]
			c.Inject(Fault{Kind: DeviceLies, Times: 1})
			c.wish(Wish{Kind: FenceNode, By: requester, Node: target})
			c.Run(c.Now + time.Minute)
			rebooted, running := m.boots > boots, m.daemon != nil
			if want := reaction == "panic"; rebooted != want || running != want || !m.Powered() {
				t.Errorf("%s, %s: rebooted %v, daemon running %v, powered %v", reaction, target, rebooted, running, m.Powered())
			}
			if s := c.State(requester); slices.ContainsFunc(s.Alarms, func(a ops.Alarm) bool { return a.Source == target }) {
				t.Errorf("%s, %s: alarms %v", reaction, target, s.Alarms)
			}
		}
	}
}

// The instances learn that a promotion has ended, also if it failed.
func TestFailedPromotionIsAnnounced(t *testing.T) {
	root := adding(many(3, 0), "resources", `<clone id="all">`+pairs("meta_attributes", "all-m", "notify", "true", "promotable", "true")+
		primitive("db", 0, "")+`</clone>`)
	root = adding(root, "constraints", `<rsc_location id="where" rsc="all" role="Promoted" node="n1" score="100"/>`)
	root = adding(root, "nodes", `<node id="1" uname="n1">`+pairs("instance_attributes", "n1-a", "master-db", "5")+`</node>`)
	f := farm{newTest(t, 1, Options{Nodes: 3, Token: time.Second, CIB: root, Log: *logs}), t}
	f.Inject(Fault{Kind: OpFails, Resource: "db", Op: "promote", Times: 1})
	f.Boot()
	f.until("n1", "promote")
	f.until("n2", "notify")
	for _, p := range f.Machine("n2").running { //order: all are checked
		if !slices.Contains(p.cmd.Env, "OCF_RESKEY_CRM_meta_notify_type=post") || !slices.Contains(p.cmd.Env, "OCF_RESKEY_CRM_meta_notify_operation=promote") {
			t.Errorf("the next notification is not post-promote: %v", p.cmd.Env)
		}
	}
}

func TestFailedMigrationIsNotCounted(t *testing.T) {
	root := adding(many(3, 0), "resources", primitive("app", 10, pairs("meta_attributes", "app-m", "allow-migrate", "true")))
	f := farm{newTest(t, 1, Options{Nodes: 3, Token: time.Second, CIB: root, Log: *logs}), t}
	f.Boot()
	f.Settle(quietLimit)
	source := f.Agents.Owners("app")[0]
	f.Inject(Fault{Kind: OpFails, Resource: "app", Op: "migrate_to", Times: 1})
	f.wish(Wish{Kind: Standby, By: "n1", Node: source})
	f.until(source, "migrate_to")
	f.wait(10 * time.Second)
	f.wantAt(slices.DeleteFunc([]string{"n1", "n2", "n3"}, func(n string) bool { return n == source })...)
	if count := failCount(f.Cluster, source, "app#migrate_to_0"); count != "" {
		t.Errorf("the fail count is %s", count)
	}
}

// A node that reboots without being fenced must not get its old attributes back: a stale promotion
// score would have the promoted instance demoted in its favor.
func TestRebootClearsAttributes(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		root := adding(many(3, 0), "crm_config", pairs("cluster_property_set", "unfenced", "stonith-enabled", "false"))
		c := newTest(t, seed, Options{Nodes: 3, Token: time.Second, CIB: root, Log: *logs})
		c.Boot()
		mustSettle(t, c)
		score := func() string {
			value, _ := cib.Transient(cib.NodeState(c.State("n1").CIB, "n2"), "", "score")
			return value
		}
		c.Machine("n2").say("score", "100")
		if c.Run(c.Now + 20*time.Second); score() != "100" {
			t.Fatalf("seed %d: the attribute was not set", seed)
		}
		faults := []Fault{{Kind: PowerLoss, Node: "n2"}, {Kind: LinkCut, Node: "n2", Link: AllLinks}}
		c.Inject(faults[0])
		c.Inject(faults[1])
		for _, f := range faults {
			c.Run(c.Now + 20*time.Second)
			c.Repair(f)
		}
		if c.Run(c.Now + 20*time.Second); score() != "" || len(c.State("n1").View.Members) != 3 {
			t.Errorf("seed %d: the attribute is %q with the members %v", seed, score(), c.State("n1").View.Members)
		}
	})
}
