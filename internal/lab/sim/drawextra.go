package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
)

// extend draws what a mixed history has besides: each kind is in one history of four. It has
// random numbers of its own, so that the rest of a history is the same with and without.
func (d *drawer) extend(s *Scenario) {
	kinds := rand.New(rand.NewPCG(d.profile.Mix, 0x6578747261))
	d.rng = rand.New(rand.NewPCG(s.Seed, 0x6578747261))
	end := time.Duration(0)
	for _, st := range s.Steps {
		end = max(end, st.At)
	}
	for _, x := range []struct {
		draw func() Step
		fits bool
	}{
		{d.shutdown, !d.profile.Calm},
		{d.lacking, !d.profile.Calm},
		{d.load, !d.profile.NoWish && !predates(d.profile.UpgradeFrom, sinceQuorumRule)},
		{d.stale, !d.profile.NoWish},
	} {
		if kinds.IntN(4) > 0 || !x.fits {
			continue
		}
		for range d.between(1, 3) {
			st := x.draw()
			st.At = d.time(0, end)
			s.Steps = append(s.Steps, st)
		}
	}
	if kinds.IntN(4) == 0 {
		s.Options.CIB = d.otherDevices(s.Options.CIB)
	}
	d.fenceMethod(&s.Options, kinds.IntN(8))
	s.Options.Measured = d.profile.Measured && s.Options.Token == time.Second
	if d.profile.Tolerant && !s.Options.Measured {
		// Short ones too, or most faults would end before anybody acts on them.
		s.Options.Tolerance = []time.Duration{2 * time.Second, 3630 * time.Millisecond, 8030 * time.Millisecond}[kinds.IntN(3)]
		if kinds.IntN(2) == 0 {
			hangDisks(s.Steps)
		}
		s.Options.CIB = d.liars(s.Options.CIB, kinds.IntN(6))
	}
	if d.profile.Guests {
		d.guests(s, end)
	}
	if d.profile.Remotes {
		d.remotes(s, end)
	}
	if d.profile.Names {
		d.names(s, end)
	}
	if d.profile.Planners {
		d.slowPlanners(s, end)
	}
	if d.profile.QuorumDevice {
		d.staggeredBoots(s, end)
	}
	if d.profile.Restarts {
		d.restarts(s, end)
	}
	if d.profile.MixedOutage {
		d.mixedOutage(s)
	}
	slices.SortStableFunc(s.Steps, func(a, b Step) int { return int(a.At - b.At) })
	for i := range s.Steps {
		s.Steps[i].Number = i + 1
	}
}

// hangDisks has the disks that were to fail hang instead.
func hangDisks(steps []Step) {
	for i := range steps {
		if f := &steps[i].Fault; f.Kind == DiskBroken || f.Kind == DiskFull {
			f.Kind = DiskHang
		}
	}
}

// names draws changes of the nodelist that need a name server, and one that fails around each.
func (d *drawer) names(s *Scenario, end time.Duration) {
	for i := range d.between(1, 3) {
		at := d.time(0, end)
		s.Steps = append(s.Steps,
			Step{At: at, Fault: Fault{Kind: NamesHang, Node: pick(d, d.nodes...)}, For: d.time(time.Second, 30*time.Second)},
			Step{At: at + d.time(0, time.Second), Wish: Wish{Kind: Rename, By: pick(d, d.nodes...), Node: pick(d, d.nodes...), Value: fmt.Sprint("zone", i)}})
	}
}

func (d *drawer) shutdown() Step {
	return Step{Fault: Fault{Kind: Shutdown, Node: pick(d, d.nodes...), By: d.time(0, pick(d, 300*time.Millisecond, 10*time.Second))}, For: d.time(time.Second, 30*time.Second)}
}

// lacking draws an agent that lacks an action, or says that something that it needs is not there.
func (d *drawer) lacking() Step {
	const unconfigured = 6
	return Step{Fault: Fault{Kind: OpFails, Resource: pick(d, d.all...), Op: pick(d, "start", "monitor", "promote", "demote", "notify", "migrate_to", "reload"),
		Node: pick(d, "", pick(d, d.nodes...)), Code: d.between(ocfMissing-1, unconfigured)}, For: d.time(time.Second, 30*time.Second)}
}

func (d *drawer) load() Step {
	return Step{Wish: Wish{Kind: Load, By: pick(d, d.nodes...), Value: pick(d, "0", "1", "100")}}
}

func (d *drawer) stale() Step {
	d.notes++
	return Step{Wish: Wish{Kind: Stale, By: pick(d, d.nodes...), Value: pick(d, "1", "2", "3")}}
}

// otherDevices has the fence devices lack actions, or wait for a time that each draws.
func (d *drawer) otherDevices(root *cib.Elem) *cib.Elem {
	doc := string(root.AppendXML(nil, false))
	if d.rng.IntN(3) > 0 {
		doc = strings.ReplaceAll(doc, `type="fence_sim"`, `type="`+bareAgent+`"`)
	}
	if d.rng.IntN(3) > 0 {
		for _, id := range append([]string{"switch"}, d.nodes...) {
			set := `<instance_attributes id="` + id + `-p">`
			if id != "switch" {
				set = `<instance_attributes id="fence-` + id + `-p">`
			}
			doc = strings.Replace(doc, set, set+`<nvpair id="`+id+`-wait" name="pcmk_delay_max" value="`+pick(d, "1s", "3s", "8s")+`"/>`, 1)
		}
	}
	return parse(doc)
}
