package sim

import (
	"math/rand/v2"
	"slices"
	"time"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/member"
)

// quorumDeviceSection configures the quorum device of a generated cluster.
const quorumDeviceSection = "quorum {\n provider: corosync_votequorum\n device {\n model: net\n net {\n host: 192.0.2.9\n algorithm: ffsplit\n }\n }\n}\n"

// staggeredBoots gives a cluster a quorum device, and adds a total power failure after which the
// wrong half boots first: the one that was off while the other half acknowledged changes.
func (d *drawer) staggeredBoots(s *Scenario, end time.Duration) {
	d.rng = rand.New(rand.NewPCG(s.Seed, 0x717569636b))
	s.Options.QuorumDevice = true
	nodes := slices.Clone(d.nodes)
	d.rng.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	outdated, current := nodes[:len(nodes)/2], nodes[len(nodes)/2:]

	begin := d.time(0, end+10*time.Second)
	changed := begin + s.Options.Tolerance + d.time(5*time.Second, 15*time.Second)
	blackout := changed + d.time(0, 3*time.Second)
	firstBoot := blackout + d.time(time.Second, 10*time.Second)
	secondBoot := firstBoot + d.time(0, pick(d, 5*time.Second, 30*time.Second))
	for _, n := range outdated {
		s.Steps = append(s.Steps, Step{At: begin, For: firstBoot - begin, Fault: Fault{Kind: Dead, Node: n}})
	}
	for _, n := range current {
		s.Steps = append(s.Steps, Step{At: blackout, For: secondBoot - blackout, Fault: Fault{Kind: Dead, Node: n}})
	}
	change := func(by []string, at time.Duration) {
		w := d.wishOf([]WishKind{Prefer})
		w.By = pick(d, by...)
		s.Steps = append(s.Steps, Step{At: at, Wish: w})
	}
	for range d.between(1, 3) {
		change(current, changed-d.time(0, 2*time.Second))
	}
	if d.rng.IntN(3) == 0 { // both halves have changes
		change(outdated, d.time(firstBoot, secondBoot))
	}
	// All faults are repaired soon after the last step, which would switch both halves on together.
	s.Steps = append(s.Steps, Step{At: secondBoot, Wish: Wish{Kind: Get, By: outdated[0], Name: inProperty}})
}

// forks detects that two partitions have changed the same configuration independently. Only then
// may an acknowledged change be superseded, and only if a copy of it is kept.
type forks struct {
	seen map[cib.Version]sighting // of each epoch since all nodes were together
	held map[string]int           // the epoch that each node published last
}

// sighting is the <configuration> of an epoch, and a view that had it. The configuration is nil if
// the view made several changes in one step, and so never published that epoch.
type sighting struct {
	config *cib.Elem
	view   member.View
}

func (a sighting) contradicts(b sighting) bool {
	if a.config == nil || b.config == nil {
		return !slices.ContainsFunc(a.view.Members, b.view.Has)
	}
	return a.config != b.config && !a.config.Equal(b.config)
}

// record reports whether a sighting contradicts the previous one of its epoch.
func (f *forks) record(v cib.Version, now sighting) bool {
	before, known := f.seen[v]
	f.seen[v] = now
	return known && before.contradicts(now)
}

// forked reports whether a node has another history than one seen under the same epochs.
func (c *Cluster) forked(m *Machine, s *engine.State) bool {
	if c.witness == nil || c.up == 0 || !s.Synced {
		return false
	}
	f, v := &c.witness.forks, cib.VersionOf(s.CIB)
	v.NumUpdates = 0
	if f.seen == nil || len(s.View.Members) == len(c.Machines) {
		*f = forks{seen: map[cib.Version]sighting{}, held: map[string]int{}}
		for _, n := range c.conf.Nodes {
			f.held[n.Name] = v.Epoch
		}
	}
	inherited := 0
	for _, n := range c.conf.Nodes {
		if s.View.Has(n.ID) {
			inherited = max(inherited, f.held[n.Name])
		}
	}
	f.held[m.Name] = v.Epoch
	known := f.seen[v].config != nil // then a comparison decides
	found := f.record(v, sighting{s.CIB.Child("configuration"), s.View})
	for v.Epoch--; !known && inherited > 0 && v.Epoch > inherited; v.Epoch-- {
		found = f.record(v, sighting{view: s.View}) || found
	}
	return found
}
