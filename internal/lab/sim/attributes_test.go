package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"mainstay/attr"
	"mainstay/cib"
	"mainstay/engine"
	"mainstay/ops"
)

// withPingRule returns an idle cluster with a promoted database and a resource that needs pingd.
func withPingRule(t *testing.T, seed uint64, o Options) *Cluster {
	t.Helper()
	rule, err := cib.ParseString(`<rsc_location id="connected" rsc="www"><rule id="r" score="-INFINITY">` +
		`<expression id="e" attribute="pingd" operation="not_defined"/></rule></rsc_location>`)
	if err != nil {
		t.Fatal(err)
	}
	root := rich(t)
	conf := root.Child("configuration")
	o.Token, o.CIB = time.Second, root.Put(conf.Put(conf.Child("constraints").Append(rule)))
	c := newTest(t, seed, o)
	c.Boot()
	mustSettle(t, c)
	for _, m := range c.Machines {
		m.say("pingd", "1")
	}
	c.Run(c.Now + 20*time.Second)
	if mustSettle(t, c); len(c.Agents.Owners("www")) != 1 {
		t.Fatal("www does not run")
	}
	return c
}

func mustSettle(t *testing.T, c *Cluster) {
	t.Helper()
	if !c.Settle(time.Minute) || len(c.Broken()) > 0 {
		t.Fatalf("the cluster does not become idle: %v", c.Broken())
	}
}

// restartAlone restarts a daemon so that its first membership has no other node, and sets the
// attribute "early" in that membership.
func restartAlone(t *testing.T, c *Cluster, m *Machine) {
	t.Helper()
	m.KillDaemon()
	c.Run(c.Now + 500*time.Millisecond)
	cut := Fault{Kind: LinkCut, Node: m.Name, Link: AllLinks}
	c.Inject(cut)
	m.StartDaemon()
	if !c.RunWhile(func() bool { s := c.State(m.Name); return s == nil || !s.Synced || len(s.View.Members) != 1 }, c.Now+2*time.Second) {
		t.Fatalf("%s formed no membership alone", m.Name)
	}
	m.say("early", "1")
	c.Run(c.Now + 10*time.Millisecond)
	c.Repair(cut)
}

func setAttribute(t *testing.T, c *Cluster, on string, set ops.SetAttribute) {
	t.Helper()
	c.Ask(on, set, func(r engine.Reply) {
		if r.Err != nil {
			t.Error(r.Err)
		}
	})
	c.Run(c.Now + 100*time.Millisecond)
}

// wantAttribute checks on every running node the value in the CIB and the value held outside it.
func wantAttribute(t *testing.T, c *Cluster, node, name, written, held string) {
	t.Helper()
	for _, m := range c.Running() {
		s, outside := c.State(m.Name), ""
		if i := slices.IndexFunc(s.Attributes, func(a attr.Attribute) bool { return a.Node == node && a.Name == name }); i >= 0 {
			outside = s.Attributes[i].Value
		}
		if inside, _ := cib.Transient(cib.NodeState(s.CIB, node), "", name); inside != written || outside != held {
			t.Fatalf("%s: %s of %s is %q in the CIB and %q outside, want %q and %q", m.Name, name, node, inside, outside, written, held)
		}
	}
}

func wantUndisturbed(t *testing.T, c *Cluster, since time.Duration) {
	t.Helper()
	if mustSettle(t, c); len(c.Changes(since))+len(c.Fencings(since)) > 0 {
		t.Fatalf("resources changed: %v, fencing: %v", c.Changes(since), c.Fencings(since))
	}
}

func TestRestartedDaemonStartsAlone(t *testing.T) {
	for _, o := range []Options{{Nodes: 3}, {Nodes: 2}, {Nodes: 3, Features: 8}, {Nodes: 2, Features: 8}} {
		t.Run(fmt.Sprintf("%d nodes from version %d", o.Nodes, o.Features), func(t *testing.T) {
			eachSeed(t, func(t *testing.T, seed uint64) {
				c := withPingRule(t, seed, o)
				for i := range c.Machines {
					m, since := c.Machines[(i+int(seed))%o.Nodes], c.Now
					if o.Features != 0 { // an upgrade from a release that saved nothing
						m.KillDaemon()
						m.features, m.notes.attributes = 0, nil
					}
					restartAlone(t, c, m)
					wantUndisturbed(t, c, since)
					wantAttribute(t, c, m.Name, "pingd", "1", "")
					wantAttribute(t, c, m.Name, "early", "1", "")
				}
			})
		})
	}
}

func TestAttributesSurviveRestartOfAllDaemons(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		c := withPingRule(t, seed, Options{Nodes: 1 + int(seed%3)})
		setAttribute(t, c, "n1", ops.SetAttribute{Name: "lsn", Value: "42", Private: true})
		setAttribute(t, c, "n1", ops.SetAttribute{Name: "slow", Value: "7", Delay: new(ops.InMillis(time.Minute))})
		since := c.Now
		for _, m := range c.Machines {
			m.KillDaemon()
		}
		for _, m := range c.Machines {
			m.StartDaemon()
		}
		wantUndisturbed(t, c, since)
		wantAttribute(t, c, "n1", "lsn", "", "42")
		wantAttribute(t, c, "n1", "slow", "", "7")
		c.Run(c.Now + time.Minute)
		wantAttribute(t, c, "n1", "slow", "7", "")
	})
}

func TestPrivateAttributesEndWithTheirNode(t *testing.T) {
	for _, f := range []Fault{{Kind: PowerLoss, Node: "n2"}, {Kind: Leave, Node: "n2"}, {Kind: LinkCut, Node: "n2", Link: AllLinks}} {
		c := settled(t)
		for _, node := range []string{"n1", "n2", "compute.example.org"} {
			setAttribute(t, c, "n2", ops.SetAttribute{Node: node, Name: "lsn", Value: "42", Private: true})
			wantAttribute(t, c, node, "lsn", "", "42")
		}
		c.Inject(f)
		c.Run(c.Now + 20*time.Second)
		c.Repair(f)
		c.whole = true
		mustSettle(t, c)
		wantAttribute(t, c, "n1", "lsn", "", "42")
		wantAttribute(t, c, "n2", "lsn", "", "")
		setAttribute(t, c, "n2", ops.SetAttribute{Name: "lsn", Value: "43"})
		wantAttribute(t, c, "n2", "lsn", "", "43")
	}
}

func TestDampenedValuesAreWrittenTogetherAfterDCFailure(t *testing.T) {
	c := settled(t)
	dc, start := c.planner(), c.Now
	rest := slices.DeleteFunc(slices.Clone(c.Machines), func(m *Machine) bool { return m == dc })
	a, b := rest[0].Name, rest[1].Name
	setAttribute(t, c, dc.Name, ops.SetAttribute{Node: a, Name: "pingd", Value: "1", Delay: new(ops.InMillis(30 * time.Second))})
	c.Inject(Fault{Kind: Dead, Node: dc.Name})
	c.Run(start + 29*time.Second)
	setAttribute(t, c, b, ops.SetAttribute{Name: "pingd", Value: "2"})
	wantAttribute(t, c, a, "pingd", "", "1")
	wantAttribute(t, c, b, "pingd", "", "2")
	c.Run(start + 31*time.Second)
	wantAttribute(t, c, a, "pingd", "1", "")
	wantAttribute(t, c, b, "pingd", "2", "")
}

func TestAttributesAreReplicatedAfterTheLastUpgrade(t *testing.T) {
	c := settledRich(t, Options{Features: 8})
	for _, m := range c.Machines {
		m.KillDaemon()
		m.features = 0
		m.StartDaemon()
		mustSettle(t, c)
		if m.Name != "n3" && len(c.State("n3").Attributes) > 0 {
			t.Fatal("an old member was sent attributes")
		}
		setAttribute(t, c, m.Name, ops.SetAttribute{Name: "lsn", Value: m.Name, Private: true})
		setAttribute(t, c, m.Name, ops.SetAttribute{Name: "slow", Value: "1", Delay: new(ops.InMillis(time.Second))})
		c.Run(c.Now + 2*time.Second)
		wantAttribute(t, c, m.Name, "slow", "1", "")
	}
	for _, m := range c.Machines {
		wantAttribute(t, c, m.Name, "lsn", "", m.Name)
	}
}
