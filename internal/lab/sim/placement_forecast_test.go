package sim

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/pure/forecast"
	"mainstay/status"
)

// TestForecastMatchesPlacement disturbs generated clusters, and compares each forecast with the
// nodes on which the simulated agents run in the end.
func TestForecastMatchesPlacement(t *testing.T) {
	const seeds = 24
	effects := 0
	for seed := range uint64(seeds) {
		d := newDrawer(rand.New(rand.NewPCG(seed, 1)), Profile{Nodes: 3 + int(seed%2)})
		options := d.options()
		options.Plain, options.Shared = true, true
		c, err := NewCluster(seed, options)
		if err != nil {
			t.Fatal(err)
		}
		x := &trial{Cluster: c, draw: d, number: seed, victim: pick(d, d.nodes...)}
		x.Boot()
		x.awaitIdle(t)
		root, now := x.State(x.victim).CIB, x.Machine(x.victim).Wall()
		o, err := forecast.After(root, now, x.disturb(t, root))
		if err != nil {
			t.Fatal(err)
		}
		x.awaitIdle(t)
		x.comparePlacement(t, o.Status)
		effects += len(o.Effects())
	}
	if effects < seeds {
		t.Errorf("only %d effects in %d clusters: the changes test too little", effects, seeds)
	}
}

func (x *trial) awaitIdle(t *testing.T) {
	x.Run(x.Now + 15*time.Second)
	if !x.Settle(upLimit) {
		t.Fatalf("seed %d: the cluster does not settle", x.number)
	}
}

// disturb changes the cluster, and returns the same change for a forecast.
func (x *trial) disturb(t *testing.T, root *cib.Elem) forecast.Change {
	check := func(err error) {
		if err != nil {
			t.Errorf("seed %d: %v", x.number, err)
		}
	}
	switch x.number % 3 {
	case 0:
		x.Edit(x.victim, check, intent.SetNode(intent.Node(root, x.victim), intent.Params, "standby", "on").Edits...)
		return forecast.Standby(x.victim)
	case 1:
		top := intent.Outermost(intent.Resource(root, pick(x.draw, x.draw.all...))).Elem.ID()
		x.Edit(x.victim, check, intent.Put(root, intent.Ban(top, x.victim, intent.Placing{})))
		return forecast.Ban(x.victim, top)
	}
	x.Inject(Fault{Kind: Dead, Node: x.victim})
	return forecast.NodeLoss(x.victim)
}

func (x *trial) comparePlacement(t *testing.T, predicted *status.Cluster) {
	asSet := func(nodes []string) []string { return slices.Compact(slices.Sorted(slices.Values(nodes))) }
	for _, s := range Services(x.opts.CIB) {
		for role, least := range map[status.Role]Role{"": Started, status.Promoted: Promoted} {
			got, want := asSet(predicted.Active(s.ID, role)), asSet(x.holders(s.ID, least))
			if !slices.Equal(got, want) {
				t.Errorf("seed %d: %s %s was predicted on %v, but is on %v", x.number, s.ID, role, got, want)
			}
		}
	}
}
