package sim

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"mainstay/engine"
)

// Histories drawn from the whole of everything are alike: a little of each fault,
// of each wish and of each kind of resource. So a mixed history first draws what there is
// in it, few kinds or many (Groce et al., "Swarm Testing", ISSTA 2012): where nothing but
// crashes and standby happen, they happen often enough to meet.

// Guide chooses the profiles of a search. Where a history met something that none had met before,
// others like it may take further: of every sixteen seeds eight have the mix of such a one.
type Guide struct {
	Met  map[engine.Met]int // of all histories
	like []uint64           // seeds whose histories met something new, the last ones
}

// maxLike is how many of those are remembered.
const maxLike = 32

// Next is the seed whose mix a seed is played with: its own, or another's.
func (g *Guide) Next(seed uint64) uint64 {
	if len(g.like) == 0 || seed/8%2 == 0 || ForSeed(seed).Operated { // eight in a row are of all kinds (Usual)
		return seed
	}
	return g.like[seed%uint64(len(g.like))]
}

// Learn takes in how a history went that had a seed's mix.
func (g *Guide) Learn(like uint64, r Result) {
	if g.Met == nil {
		g.Met = map[engine.Met]int{}
	}
	before := len(g.Met)
	for m, n := range r.Met { //order: sums
		g.Met[m] += n
	}
	if len(g.Met) > before && !slices.Contains(g.like, like) && !ForSeed(like).Operated { // which has no mix
		g.like = append(g.like, like)
		g.like = g.like[max(0, len(g.like)-maxLike):]
	}
}

// String tells how many pairs of state and event were met, and which were not although
// both the state and the event were.
func (g *Guide) String() string {
	states, events := map[string]map[string]bool{}, map[string]map[string]bool{}
	for m := range g.Met { //order: sets
		if states[m.Room] == nil {
			states[m.Room], events[m.Room] = map[string]bool{}, map[string]bool{}
		}
		states[m.Room][m.State], events[m.Room][m.Event] = true, true
	}
	out := fmt.Sprintf("met: %d pairs of state and event\n", len(g.Met))
	for _, room := range slices.Sorted(maps.Keys(states)) {
		var never []string
		for _, s := range slices.Sorted(maps.Keys(states[room])) {
			for _, e := range slices.Sorted(maps.Keys(events[room])) {
				if g.Met[engine.Met{Room: room, State: s, Event: e}] == 0 {
					never = append(never, s+" × "+e)
				}
			}
		}
		out += fmt.Sprintf("  never in %s: %s\n", room, cmp.Or(strings.Join(never, ", "), "none"))
	}
	return out
}

// some draws a few or many of a list.
func some[T any](rng *rand.Rand, list []T) []T {
	n := min(len(list), []int{1, 2, 3, 4, 6, 9, 14, len(list)}[rng.IntN(8)])
	out := slices.Clone(list)
	rng.Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
	return out[:n]
}

// mix draws what a history is made of, and narrows its profile.
func (d *drawer) mix(rng *rand.Rand) {
	p := &d.profile
	d.items = some(rng, itemKinds)
	p.Ties = []int{2, 5, 5, 20}[rng.IntN(4)]
	p.Pace = []time.Duration{200 * time.Millisecond, 2 * time.Second, 0, 0}[rng.IntN(4)]
	p.Split = rng.IntN(2) == 0
	apart := []Kind{DiskHang, DeviceLies, Leave, Shutdown, Silent, NamesHang, PlannerSlow, JournalLost} // drawn elsewhere, or not at all
	p.Kinds = some(rng, slices.DeleteFunc(Kinds(), func(k Kind) bool { return slices.Contains(apart, k) }))
	p.Wishes = some(rng, wishesAtRandom)
	p.Mid = p.Mid || slices.Contains(p.Kinds, PowerMid) || slices.Contains(p.Kinds, DaemonMid)
	p.Together = rng.IntN(3) == 0
	if rng.IntN(2) == 0 {
		p.Ops = some(rng, []string{"start", "stop", "monitor", "promote", "demote"})
	}
	if rng.IntN(4) == 0 {
		p.Items, p.Steps = 1+rng.IntN(10), 1+rng.IntN(30)
	}
}

// itemKinds are the kinds of resources, as often as they are drawn.
var itemKinds = []string{"primitive", "primitive", "primitive", "group", "clone", "unique", "promotable"}

// wishesAtRandom are the wishes that are drawn, as often as they are.
var wishesAtRandom = []WishKind{Standby, Unstandby, Unstandby, Maintenance, Prefer, Prefer, Property, Stop, Start, Cleanup, Restart, Restart, FenceNode, Swap, Swap, Add, Remove}
