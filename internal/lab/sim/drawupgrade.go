package sim

import (
	"math/rand/v2"
	"slices"
	"time"
)

// withUpgrade turns a usual profile into a rolling upgrade from a release. It removes what that
// release did not have.
func (p Profile) withUpgrade(version int, fencing FenceMethod) Profile {
	p.UpgradeFrom, p.Fencing, p.MixedOutage = version, fencing, true
	p.QuorumDevice = false // staggered boots lose changes before message version 11
	if predates(version, sinceRemotes) {
		p.Remotes, p.Guests, p.Measured = false, false, false
	}
	return p
}

// anyUpgrade lets a seed choose the release and the fencing method.
func (p Profile) anyUpgrade(seed uint64) Profile {
	d := &drawer{rng: rand.New(rand.NewPCG(seed, 0x72656c65617365))}
	return p.withUpgrade(pick(d, Releases()...), pick(d, ByDevices, ByWatchdogs, BySBD))
}

// mixedOutage upgrades the nodes in random order, and has one of them fail after the first
// upgrade and before the last.
func (d *drawer) mixedOutage(s *Scenario) {
	d.rng = rand.New(rand.NewPCG(s.Seed, 0x75706772616465))
	var upgrades []*Step
	for i := range s.Steps {
		if s.Steps[i].Wish.Kind == Upgrade {
			upgrades = append(upgrades, &s.Steps[i])
		}
	}
	for i, node := range d.rng.Perm(len(d.nodes)) {
		upgrades[i].Wish.Node = d.nodes[node]
	}
	first, last := upgrades[0], upgrades[len(upgrades)-1]
	outage := Step{At: d.time(first.At, last.At), For: d.time(time.Second, 45*time.Second),
		Fault: Fault{Kind: pick(d, PowerLoss, Freeze, Pause, LinkCut, LinkCut), Node: pick(d, d.nodes...)}}
	if outage.Fault.Kind == LinkCut {
		outage.Fault.Link, outage.Fault.OneWay = AllLinks, d.rng.IntN(4) == 0
	}
	// The last upgrade can come during the wait for a watchdog, or after the recovery.
	last.At = max(last.At, outage.At+d.time(time.Millisecond, time.Minute))
	s.Steps = slices.Concat(s.Steps, []Step{outage})
}
