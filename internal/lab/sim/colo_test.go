package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/colo"
)

// bootGuest brings up a cluster of two, three or four hosts with a protected guest.
func bootGuest(t *testing.T, seed uint64) *protectedGuest {
	t.Helper()
	root := parse(`<cib validate-with="pacemaker-4.0" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config>` +
		pairs("cluster_property_set", "cib-bootstrap-options", "stonith-enabled", "true", "dc-deadtime", "5s") + `</crm_config><nodes/><resources>` +
		`<primitive id="switch" class="stonith" type="fence_sim">` + pairs("instance_attributes", "sw", "pcmk_host_list", "n1 n2 n3 n4", "device", "switch") + `</primitive>` +
		`<clone id="vm-pair">` + pairs("meta_attributes", "pair", "promotable", "true", "failure-timeout", "30s") +
		`<primitive id="vm" class="ocf" provider="mainstay" type="colo"><operations><op id="m1" name="monitor" interval="11s"/>` +
		`<op id="m2" name="monitor" interval="10s" role="Promoted"/></operations></primitive></clone></resources><constraints/></configuration><status/></cib>`)
	g := newProtectedGuest(newTest(t, seed, Options{Nodes: 2 + int(seed%3), Token: time.Second, CIB: root, Plain: true, Forgetful: true, Log: *logs}))
	g.Boot()
	g.awaitProtection(t, "at first")
	return g
}

// record is that of a guest that is protected, and that all hosts know as such.
func (g *protectedGuest) record() (r colo.Record, ok bool) {
	if len(g.Running()) < len(g.Machines) || !g.Quiet() {
		return r, false
	}
	v, _ := colo.Read(g.State("n1").CIB, "vm")
	k := g.keeper(v.Record.Primary)
	return v.Record, v.Heir() && v.Yield != v.Record.Offer && k != nil && k.pair.Health().Phase == colo.Protected && k.qemu != nil && k.replicates()
}

func (g *protectedGuest) awaitProtection(t *testing.T, when string) (r colo.Record) {
	t.Helper()
	if !g.RunWhile(func() (ok bool) { r, ok = g.record(); return !ok }, g.Now+10*time.Minute) {
		t.Fatalf("seed %d: the guest is not protected %s: %v", g.Seed, when, g.Broken())
	}
	return r
}

// guestFault is something that befalls a host of the guest; begin returns what mends it.
type guestFault struct {
	name  string
	begin func(node string) (mend func())
}

func (g *protectedGuest) faults() []guestFault {
	of := func(kind Kind) guestFault {
		return guestFault{string(kind), func(node string) func() {
			f := Fault{Kind: kind, Node: node, Link: AllLinks}
			g.Inject(f)
			return func() { g.Repair(f) }
		}}
	}
	edit := func(node string, edits ...cib.Edit) { g.Edit(node, func(error) {}, edits...) }
	return []guestFault{of(PowerLoss), of(Freeze), of(LinkCut), of(Leave),
		{"QEMU ends", func(node string) func() {
			if k := g.keeper(node); k != nil && k.qemu != nil {
				k.qemu = nil
				k.soon(50*time.Millisecond, func() { k.step(colo.Exited{Why: "killed"}) })
			}
			return func() {}
		}},
		{"the keeper ends", func(node string) func() {
			if k := g.keeper(node); k != nil {
				k.qemu = nil
				delete(g.keepers, node)
			}
			return func() {}
		}},
		{"the daemon is replaced", func(node string) func() {
			g.Machine(node).KillDaemon()
			g.after(200*time.Millisecond, g.Machine(node).StartDaemon)
			return func() {}
		}},
		{"replication is cut", func(string) func() {
			g.severed = true
			return func() { g.severed = false }
		}},
		{"a failover is asked for", func(node string) func() {
			if s := g.State(node); s != nil {
				v, _ := colo.Read(s.CIB, "vm")
				edit(node, colo.Failover(s.CIB, "vm", v.Record)...)
			}
			return func() {}
		}},
	}
}

// TestGuestSurvives: no single fault of either host makes a protected guest boot again,
// and it gets a new secondary without help.
func TestGuestSurvives(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		g, rng := bootGuest(t, seed), rand.New(rand.NewPCG(seed, 1))
		faults := g.faults()
		for _, i := range rng.Perm(len(faults))[:4] {
			r, f := g.awaitProtection(t, "before a fault"), faults[i]
			node := []string{r.Primary, r.Secondary}[rng.IntN(2)]
			if len(g.Machines) == 2 && f.name == string(LinkCut) {
				continue // each may fence the other at the same moment
			}
			g.tell("scenario: %s: %s", node, f.name)
			mend := f.begin(node)
			g.Run(g.Now + 20*time.Second)
			told := g.told
			if g.Run(g.Now + 4*time.Second); g.told == told {
				t.Fatalf("seed %d: %s of %s: the guest answers no more: %v", seed, f.name, node, g.Broken())
			}
			mend()
			if g.awaitProtection(t, "after "+f.name); g.boots != 1 {
				t.Fatalf("seed %d: %s of %s: the guest booted again", seed, f.name, node)
			}
		}
	})
}

// TestGuestHasOneSurvivor lets faults overlap, in every phase of the pair. The guest may have to boot
// again; but clients never hear two of it, nor one that lacks what they were told.
func TestGuestHasOneSurvivor(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		g, rng := bootGuest(t, seed), rand.New(rand.NewPCG(seed, 2))
		g.flaky = 0.2
		faults := append(g.faults(), guestFault{"blackout", func(string) func() {
			g.Inject(Fault{Kind: Blackout})
			return func() { g.Repair(Fault{Kind: Blackout}) }
		}})
		upTo := func(d time.Duration) time.Duration { return time.Duration(rng.Int64N(int64(d))) }
		strike := func(at time.Duration, node string) {
			f, lasts := faults[rng.IntN(len(faults))], upTo(15*time.Second)
			g.At(at, fmt.Sprintf("%s: %s for %v", node, f.name, lasts), func() { g.after(lasts, f.begin(node)) })
		}
		// Most phases are too short to be met by chance.
		end := g.Now + 2*time.Minute
		g.entered = func(node string) {
			if g.Now < end && rng.IntN(8) == 0 {
				strike(g.Now+upTo(400*time.Millisecond), node)
			}
		}
		for at := g.Now; at < end; at += upTo(25 * time.Second) {
			strike(at, g.Machines[rng.IntN(len(g.Machines))].Name)
		}
		slow := Fault{Kind: DeviceSlow, By: upTo(12 * time.Second)} // leaves both sides of a split time to act
		g.Inject(slow)
		g.Run(end + 30*time.Second)
		g.Repair(slow)
		g.flaky = 0
		for _, m := range g.Machines {
			m.PowerOn()
			m.StartDaemon()
		}
		g.awaitProtection(t, "when all is mended")
	})
}

// TestGuestInADuel splits two nodes, which both keep quorum, and fencing takes long. The
// primary loses, so it must not have answered anybody meanwhile.
func TestGuestInADuel(t *testing.T) {
	g := bootGuest(t, 3)
	r := g.awaitProtection(t, "at first")
	g.Inject(Fault{Kind: DeviceSlow, By: 10 * time.Second})
	g.Inject(Fault{Kind: LinkCut, Node: r.Primary, Link: AllLinks})
	told := g.told
	g.Run(g.Now + 9*time.Second)
	g.Inject(Fault{Kind: Dead, Node: r.Primary})
	g.commands = slices.DeleteFunc(g.commands, func(c *command) bool { return c.target != r.Primary }) // its own never arrived
	if g.told != told {
		t.Fatalf("%d answers before fencing has decided", g.told-told)
	}
	if g.Run(g.Now + 30*time.Second); len(g.Broken()) > 0 || g.told == told || g.boots != 1 {
		t.Errorf("%d answers since, %d boots: %v", g.told-told, g.boots, g.Broken())
	}
}
