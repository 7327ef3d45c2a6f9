package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

const takeoverTarget = 600 * time.Millisecond

// addressRig is the sample cluster with a stateless address that follows its clone.
type addressRig struct {
	*Cluster
	t      *testing.T
	began  time.Duration
	holder string
}

// newAddressRig applies pairs of old and new text to the configuration. The seed picks the holder.
func newAddressRig(t *testing.T, seed uint64, nodes int, edits ...string) *addressRig {
	t.Helper()
	text := strings.NewReplacer("</resources>", `<primitive id="vip" class="ocf" provider="heartbeat" type="IPaddr2">
<meta_attributes id="vip-m"><nvpair id="vip-s" name="move-on-suspicion" value="true"/></meta_attributes>
<operations><op id="vip-monitor" name="monitor" interval="1s" timeout="10m"/></operations></primitive></resources>`,
		"<constraints>", fmt.Sprintf(`<constraints><rsc_colocation id="vip-with" rsc="vip" with-rsc="cl" score="INFINITY"/>
<rsc_location id="vip-at" rsc="vip" node="n%d" score="10"/>`, 1+int(seed)%nodes)).Replace(string(Sample(nodes).AppendXML(nil, false)))
	c := tolerant(t, seed, nodes, parse(strings.NewReplacer(edits...).Replace(text)))
	g := &addressRig{Cluster: c, t: t}
	g.converge()
	return g
}

func unfenced() []string { return []string{`-enabled" value="true"`, `-enabled" value="false"`} }

func (g *addressRig) failf(format string, args ...any) {
	g.t.Helper()
	var story strings.Builder
	for _, e := range g.Entries(g.began) {
		if e.Kind == "view" || e.Kind == "suspect" || strings.Contains(e.Text, "vip") {
			fmt.Fprintln(&story, e.At, e.Node, e.Text)
		}
	}
	g.t.Fatalf("%s\n%s", fmt.Sprintf(format, args...), &story)
}

// converge checks that one node holds the address, that the CIB agrees, and that nothing failed.
func (g *addressRig) converge() {
	g.t.Helper()
	g.Run(g.Now + 5*time.Second)
	awaitQuiet(g.t, g.Cluster)
	holders := g.Agents.Owners("vip")
	if len(holders) != 1 || len(g.mistaken()) > 0 {
		g.failf("the address is on %v: %v", holders, g.mistaken())
	}
	if strings.Contains(g.State(holders[0]).CIB.String(), "fail-count-vip") {
		g.failf("the address has a fail count")
	}
	g.holder = holders[0]
}

// lose injects a fault and returns the one other node that has the address in time.
func (g *addressRig) lose(kind Kind, victim string, lostBefore ...string) string {
	g.t.Helper()
	g.began = g.Now
	g.Inject(Fault{Kind: kind, Node: victim, Link: AllLinks})
	g.Run(g.Now + takeoverTarget)
	others := slices.DeleteFunc(g.Agents.Owners("vip"), func(n string) bool { return n == victim || slices.Contains(lostBefore, n) })
	if len(others) != 1 {
		g.failf("after %s of %s, the address is on %v", kind, victim, g.Agents.Owners("vip"))
	}
	return others[0]
}

// keeps checks that a successor has held the address without interruption.
func (g *addressRig) keeps(successor string) {
	g.t.Helper()
	g.converge()
	for _, c := range g.Changes(g.began + takeoverTarget) {
		if c.Service == "vip" && (c.Machine == successor || c.Role == Started) {
			g.failf("after the takeover by %s: %+v", successor, c)
		}
	}
}

func (g *addressRig) othersUndisturbed() {
	g.t.Helper()
	if len(g.Fencings(g.began)) > 0 || slices.ContainsFunc(g.Changes(g.began), func(c Change) bool { return c.Service != "vip" }) {
		g.failf("side effects: %v %v", g.Fencings(g.began), g.Changes(g.began))
	}
}

func TestTakeoverOnNodeLoss(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, edits := range [][]string{nil, unfenced()} {
			for _, kind := range []Kind{Freeze, Pause, Dead, LinkCut} {
				nodes := []int{2, 3, 3, 5}[seed%4]
				if kind == LinkCut {
					nodes = max(nodes, 3) // either half of a pair may survive
				}
				g := newAddressRig(t, seed, nodes, edits...)
				victim := g.holder
				successor := g.lose(kind, victim)
				if kind == LinkCut && g.Agents.Role("vip", victim) != Stopped {
					g.failf("%s is isolated and keeps the address", victim)
				}
				g.Run(g.Now + 30*time.Second)
				g.Repair(Fault{Kind: kind, Node: victim, Link: AllLinks})
				g.keeps(successor)
			}
		}
	})
}

func TestTakeoverOutlastsStall(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		g := newAddressRig(t, seed, 2+int(seed%2))
		for _, kind := range []Kind{Freeze, Pause, LinkCut} {
			victim := g.holder
			successor := g.lose(kind, victim)
			g.Run(g.Now + 2*time.Second)
			g.Repair(Fault{Kind: kind, Node: victim, Link: AllLinks})
			if g.Run(g.Now + 300*time.Millisecond); g.Agents.Role("vip", victim) != Stopped {
				g.failf("%s keeps the address after %s", victim, kind)
			}
			g.keeps(successor)
			g.othersUndisturbed()
		}
	})
}

func TestTakeoverUnderRandomStalls(t *testing.T) {
	dependent := []string{"</constraints>", `<rsc_order id="vip-first" first="vip" then="web"/></constraints>`}
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, edits := range [][]string{nil, dependent} {
			g := newAddressRig(t, seed, []int{2, 3, 3, 5}[seed%4], edits...)
			for range 5 {
				g.began = g.Now
				what := g.stall()
				g.Run(g.Now + 500*time.Millisecond + time.Duration(g.rng.Int64N(int64(4*time.Second))))
				what += g.stall()
				g.converge()
				g.othersUndisturbed()
				twoFrozen := strings.Count(what, string(Freeze)) > 1 // to the third node, that looks like isolation
				for _, outage := range g.Outages("vip", Started, g.began) {
					if outage.Long() > takeoverTarget && !twoFrozen {
						g.failf("%s: nobody holds the address in %+v", what, outage)
					}
				}
			}
		}
	})
}

func TestTakeoverEndsWithQuorum(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		for _, pause := range []time.Duration{time.Second, time.Minute} { // the successor is a claimant, or the owner
			g := newAddressRig(t, seed, 3)
			first := g.holder
			second := g.lose(map[bool]Kind{true: Freeze, false: Dead}[pause == time.Second], first)
			g.Run(g.Now + pause)
			last := g.lose(Freeze, second, first)
			if g.Run(g.Now + 3*testTolerance); g.Agents.Role("vip", last) != Stopped {
				g.failf("%s keeps the address without quorum", last)
			}
		}
	})
}

func TestTakeoverAndDaemonRestarts(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		g := newAddressRig(t, seed, 3)
		restart := func(node string) {
			g.Inject(Fault{Kind: DaemonKill, Node: node})
			g.Run(g.Now + 2*time.Second)
			g.Repair(Fault{Kind: DaemonKill, Node: node})
		}
		g.began = g.Now
		restart(g.holder)
		if g.converge(); len(g.Changes(g.began)) > 0 {
			g.failf("a restart of the daemon caused %v", g.Changes(g.began))
		}
		victim := g.holder
		restart(g.lose(Freeze, victim))
		g.Run(g.Now + time.Duration(seed%2)*30*time.Second)
		g.Repair(Fault{Kind: Freeze, Node: victim})
		if g.converge(); len(g.Outages("vip", Started, g.began)) > 0 {
			g.failf("outages: %v", g.Outages("vip", Started, g.began))
		}
	})
}

func TestTakeoverConvergesAfterAnyFaults(t *testing.T) {
	kinds := []Kind{Freeze, Pause, PowerLoss, DaemonKill, LinkCut, LinkCut, Leave}
	eachSeed(t, func(t *testing.T, seed uint64) {
		g := newAddressRig(t, seed, 2+int(seed%4))
		wait := func() { g.Run(g.Now + time.Duration(g.rng.ExpFloat64()*float64(2*time.Second))) }
		faults := []Fault{{Kind: Reorder, Share: 0.1}}
		g.Inject(faults[0])
		for range 4 {
			targets := append(g.Agents.Owners("vip"), g.Machines[g.rng.IntN(len(g.Machines))].Name)
			f := Fault{Kind: kinds[g.rng.IntN(len(kinds))], Node: targets[g.rng.IntN(len(targets))], Link: AllLinks, OneWay: g.rng.IntN(2) == 0}
			g.Inject(f)
			faults = append(faults, f)
			wait()
		}
		for range 2 { // a node that was asked to leave does so when it can
			for _, f := range faults {
				g.Repair(f)
				wait()
			}
			g.Run(g.Now + time.Minute)
		}
		g.converge()
	})
}

// The stop that confirms a takeover must not wait in the old holder's action queue.
func TestTakeoverFromBusyNode(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		g := newAddressRig(t, seed, 3)
		victim := g.holder
		if seed%2 == 0 {
			mustEdit(t, g.Cluster, propertyEdit("node-action-limit", "2"))
		}
		queueSlowStarts(t, g.Cluster, victim)
		successor := g.lose(Freeze, victim)
		g.Run(g.Now + 400*time.Millisecond)
		g.Repair(Fault{Kind: Freeze, Node: victim})
		g.Run(g.Now + 3*time.Minute) // the queue drains
		g.keeps(successor)
	})
}

// A monitor takes seconds if the interface has no carrier.
func TestTakeoverInterruptsMonitor(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		g := newAddressRig(t, seed, 3)
		victim := g.holder
		g.Inject(Fault{Kind: OpSlow, Resource: "vip", Op: "monitor", Node: victim, Times: 1, By: 8 * time.Second})
		g.Run(g.Now + 1500*time.Millisecond)
		successor := g.lose(LinkCut, victim)
		if g.Agents.Role("vip", victim) != Stopped {
			g.failf("%s is isolated and keeps the address", victim)
		}
		g.Run(g.Now + 2*time.Second)
		g.Repair(Fault{Kind: LinkCut, Node: victim, Link: AllLinks})
		g.keeps(successor)
	})
}
