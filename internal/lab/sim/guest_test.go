package sim

import (
	"strings"
	"testing"
	"time"
)

// inside has a virtual machine and a bundle, with a service in each.
const inside = `<primitive id="vm" class="ocf" provider="sim" type="Dummy"><meta_attributes id="vm-m"><nvpair id="vm-m-r" name="remote-node" value="g1"/></meta_attributes>` +
	`<operations><op id="vm-o" name="monitor" interval="10s"/></operations></primitive>` +
	`<primitive id="in" class="ocf" provider="sim" type="Dummy"><operations><op id="in-o" name="monitor" interval="5s"/></operations></primitive>` +
	`<bundle id="box"><podman image="x" replicas="2"/><network control-port="3121"/><primitive id="boxed" class="ocf" provider="sim" type="Dummy"/></bundle>`

// TestSimGuests: what runs inside of a guest runs again, once, when the guest died, fell
// silent, or lost its host; for the guest's sake nobody is fenced.
func TestSimGuests(t *testing.T) {
	doc := strings.Replace(string(Sample(3).AppendXML(nil, false)), "</resources><constraints>", inside+`</resources><constraints><rsc_location id="in-g1" rsc="in" node="g1" score="INFINITY"/>`, 1)
	for _, f := range []Fault{{Kind: Crash, Resource: "vm"}, {Kind: Silent, Resource: "vm"}, {Kind: Silent, Resource: "box-podman-0"}, {Kind: PowerLoss}, {Kind: DaemonKill}} {
		c := newTest(t, 1, Options{Nodes: 3, Token: time.Second, CIB: parse(doc), Log: *logs})
		c.Boot()
		if !c.Settle(time.Minute) {
			t.Fatalf("the cluster does not come up: %v", c.Broken())
		}
		if at := c.Agents.Owners("in"); len(at) != 1 || at[0] != "g1" {
			t.Fatalf("the service runs on %v", at)
		}
		moves := c.Agents.moves
		if f.Kind == PowerLoss || f.Kind == DaemonKill {
			f.Node = c.Agents.Owners("vm")[0]
		}
		c.Inject(f)
		if f.Kind == DaemonKill {
			c.Run(c.Now + 200*time.Millisecond)
			c.Repair(f)
		}
		c.Run(c.Now + 20*time.Second)
		c.Mend()
		if !c.Settle(quietLimit) {
			t.Fatalf("%s: the cluster does not become quiet: %v", f, c.Broken())
		}
		for _, p := range c.Verify() {
			t.Errorf("%s: %s", f, p)
		}
		if n := len(c.Fencings(0)); n > 0 && f.Kind != PowerLoss {
			t.Errorf("%s: %d fencings", f, n)
		}
		if f.Kind == DaemonKill && c.Agents.moves != moves {
			t.Errorf("%s: services were touched", f)
		}
	}
}

// TestSimWithGuests has everything happen to clusters with a virtual machine and a bundle
// in which services run.
func TestSimWithGuests(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		play(t, seed, Profile{Extra: true, Guests: true, NoWish: seed%2 == 0})
	})
}

// The service of a dead guest that cannot be started again starts elsewhere, once.
func TestDeadGuestIsForgotten(t *testing.T) {
	root := adding(adding(Sample(3), "resources", inside), "constraints", `<rsc_location id="in-g1" rsc="in" node="g1" score="INFINITY"/>`)
	c := newTest(t, 1, Options{Nodes: 3, Token: time.Second, CIB: root})
	c.Boot()
	c.Run(c.Now + 20*time.Second)
	c.Inject(Fault{Kind: OpFails, Resource: "vm", Op: "start"})
	c.Inject(Fault{Kind: Crash, Resource: "vm"})
	died := c.Now
	c.Run(c.Now + 20*time.Second)
	if away := c.Outages("in", Started, died); len(away) != 1 || away[0].Lasts {
		t.Errorf("the service was away %v", away)
	}
}
