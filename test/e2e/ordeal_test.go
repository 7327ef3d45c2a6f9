//go:build e2e

package e2e

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/internal/lab/playground"
)

var (
	ordealFor  = flag.Duration("ordeal", 0, "how long TestOrdeal goes on; 0: one round")
	ordealSeed = flag.Uint64("seed", 0, "what TestOrdeal draws its faults from; 0: the time")
)

// ordeal is a cluster whose nodes have systemd, and a small disk each for the daemon's state.
type ordeal struct {
	*rig
	disks string   // a file system for each node is mounted below
	acked []string // properties whose setting was acknowledged in this round, as XML has them
}

func newOrdeal(t *testing.T) *ordeal {
	t.Helper()
	disks := t.TempDir()
	for i := range playground.DefaultNodes {
		disk := filepath.Join(disks, fmt.Sprint("node", i+1))
		if err := errors.Join(os.Mkdir(disk, 0o755), unix.Mount("none", disk, "tmpfs", 0, "size=128m,mode=750")); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() {
			if err := unix.Unmount(disk, unix.MNT_DETACH); err != nil {
				t.Error(err)
			}
		})
	}
	return &ordeal{rig: newRig(t, playground.Options{Systemd: true, States: disks}, 30*time.Millisecond), disks: disks}
}

// TestOrdeal has faults befall the nodes that nobody has thought of together, round after
// round: several at a time, drawn by a seed. When they are mended the cluster comes to rest,
// and the laws are checked from outside.
func TestOrdeal(t *testing.T) {
	seed := *ordealSeed
	if seed == 0 {
		seed = uint64(time.Now().Unix())
	}
	t.Logf("seed %d", seed)
	g := newOrdeal(t)
	g.tryClock(t)
	begin := time.Now()
	for round := uint64(1); round == 1 || time.Since(begin) < *ordealFor; round++ {
		rng := rand.New(rand.NewPCG(seed, round))
		story := g.round(t, drawBlows(rng, g.Nodes()))
		story += g.harmlessStall(t, rng)
		t.Logf("round %d, %.0f s:\n%s", round, time.Since(begin).Seconds(), story)
		if t.Failed() {
			t.Fatalf("seed %d, round %d broke a law; again: make ordeal SEED=%d", seed, round, seed)
		}
	}
	for _, n := range g.Nodes() {
		g.eventually(t, 3*time.Minute, "all alarms end on "+n, func() bool {
			s, err := g.StatusOf(g.ctx, n)
			return err == nil && len(s.Node.Alarms) == 0
		})
	}
}

// harmlessStall checks invariant 11 on the idle cluster. A quarter of the tolerance is left for
// the time that this process needs to end the stall.
func (g *ordeal) harmlessStall(t *testing.T, rng *rand.Rand) (story string) {
	t.Helper()
	node, network := oneOf(rng, g.Nodes()...), rng.IntN(2) == 0
	length := time.Duration(rng.Int64N(int64(g.look(t).Node.StallTolerance * 3 / 4))).Round(time.Millisecond)
	g.stall(t, node, network, length)
	return fmt.Sprintf("            %s stalls for %v (network: %v)\n", node, length, network)
}

// tryClock fails if the daemons do not feel the steps of their clocks.
func (g *ordeal) tryClock(t *testing.T) {
	t.Helper()
	for _, n := range g.Nodes() {
		g.run(t, n, "ln", "-s", "1h", skewLink)
	}
	g.cluster(t, time.Minute, "a clock to jump (the program needs the build tag skew)", alarm("clock jump", true))
	for _, n := range g.Nodes() {
		g.run(t, n, "rm", skewLink)
	}
}

// round lets blows fall, mends all, and looks at the laws; it returns what happened when.
func (g *ordeal) round(t *testing.T, blows []blow) (story string) {
	t.Helper()
	type moment struct {
		at    time.Duration
		what  string
		do    deed
		mends bool
	}
	var todo []moment
	for _, b := range blows {
		todo = append(todo, moment{b.after, b.what, b.do, false})
		if b.mend != nil {
			todo = append(todo, moment{b.after + b.long, "mended: " + b.what, b.mend, true})
		}
	}
	slices.SortStableFunc(todo, func(a, b moment) int { return int(a.at - b.at) })
	defer func() {
		if t.Failed() {
			t.Log(story)
		}
	}()
	begin := time.Now()
	var again []deed
	for _, m := range todo {
		select {
		case <-time.After(time.Until(begin.Add(m.at))):
		case <-g.ctx.Done():
			t.Fatal(g.ctx.Err())
		}
		story += fmt.Sprintf("%8.3f s  %s", time.Since(begin).Seconds(), m.what)
		if err := m.do(t, g); err != nil { // on a node that is off, say
			story += fmt.Sprintf(" (%v)", err)
			if m.mends {
				again = append(again, m.do)
			}
		}
		story += "\n"
	}
	for _, mend := range again { // the node may have been frozen
		_ = mend(t, g) // or it has booted since, and there is nothing to mend
	}
	g.mend(t)
	g.mainstay(t, "resource", "cleanup")
	g.rows(t, time.Now()) // what was killed last is missed by the next monitor only
	g.cluster(t, 2*time.Minute, "rest", g.rested)
	g.laws(t, begin)
	g.oneHistory(t)
	return story + fmt.Sprintf("%8.3f s  at rest\n", time.Since(begin).Seconds())
}

// mend ends what the blows left behind, and waits until all nodes are members that stay.
func (g *ordeal) mend(t *testing.T) {
	t.Helper()
	g.FailFencing(0, 0)
	if err := errors.Join(g.Heal(""), g.PowerOn()); err != nil {
		t.Fatal(err)
	}
	for _, n := range g.Nodes() {
		g.eventually(t, 3*time.Minute, "systemd runs the daemon of "+n, func() bool {
			// A node that shuts down refuses this.
			return g.quietly(n, "systemctl", "start", "mainstay") == nil
		})
	}
	g.cluster(t, 2*time.Minute, "all members to be back", members(len(g.Nodes()), true))
}

// oneHistory checks that all nodes come to have the same CIB, with all that was acknowledged.
func (g *ordeal) oneHistory(t *testing.T) {
	t.Helper()
	var copies []string
	g.eventually(t, time.Minute, "law 4: all nodes have the same CIB", func() bool {
		copies = nil
		for _, n := range g.Nodes() {
			text, err := g.Exec(g.ctx, n, "cibadmin", "--query")
			if err != nil {
				return false
			}
			copies = append(copies, string(text))
		}
		return len(slices.Compact(copies)) == 1
	})
	for _, pair := range g.acked {
		if !strings.Contains(copies[0], pair) {
			t.Errorf("law 5: %s was acknowledged and is gone", pair)
		}
	}
	g.acked = nil
}

// quietly runs a command in a node that may be off, or frozen.
func (g *rig) quietly(node string, args ...string) error {
	ctx, cancel := context.WithTimeout(g.ctx, 5*time.Second)
	defer cancel()
	out, err := g.Exec(ctx, node, args...)
	if err != nil {
		return fmt.Errorf("%w: %s", err, strings.TrimSpace(string(out)))
	}
	return nil
}
