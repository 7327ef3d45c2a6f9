package attr

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"
)

// group is three machines that share a status section and an ordered queue of effects.
type group struct {
	machines []*Machine
	status   map[[2]string]string
	queue    []func()
	now      time.Duration
	ring     uint64
}

func newGroup() *group {
	g := &group{status: map[[2]string]string{}, now: time.Second}
	for i := range 3 {
		g.machines = append(g.machines, New(Config{Self: fmt.Sprint("n", i), Present: func(node, _, name string) (string, bool) {
			v, ok := g.status[[2]string{node, name}]
			return v, ok
		}}))
	}
	g.reform(0)
	return g
}

// reform starts a membership in which everything that was in flight is lost.
func (g *group) reform(writer int) {
	g.ring, g.queue = g.ring+1, nil
	for i, m := range g.machines {
		g.step(m, Joined{Ring: g.ring, Replicate: true, Merged: true, Writer: i == writer})
	}
}

func (g *group) step(m *Machine, in Input) {
	for _, x := range m.Step(g.now, in) {
		g.queue = append(g.queue, func() { g.deliver(m, x) })
	}
}

func (g *group) broadcast(in Input) {
	for _, m := range g.machines {
		g.step(m, in)
	}
}

func (g *group) deliver(from *Machine, x Effect) {
	switch x := x.(type) {
	case Share:
		g.broadcast(x)
	case Write:
		for _, c := range x.Changes {
			key := [2]string{x.Node, c.Name}
			if g.status[key] = c.Value; c.Delete {
				delete(g.status, key)
			}
			g.step(from, Reached{x.Node, c})
		}
	}
}

// run lets time pass and delivers up to n effects.
func (g *group) run(d time.Duration, n int) {
	g.now += d
	g.broadcast(Tick{})
	for ; n > 0 && len(g.queue) > 0; n-- {
		next := g.queue[0]
		g.queue = g.queue[1:]
		next()
	}
}

// Whatever is lost and whoever writes, the last value that a node sets prevails.
func TestLastValuePrevails(t *testing.T) {
	for seed := range uint64(2000) {
		r, g, want := rand.New(rand.NewPCG(seed, 0)), newGroup(), map[[2]string]string{}
		for range 60 {
			switch m := g.machines[r.IntN(3)]; r.IntN(10) {
			case 0:
				g.reform(r.IntN(3))
			case 1:
				g.step(m, Flush{})
			case 2, 3, 4, 5:
				g.run(time.Second, r.IntN(8))
			default:
				name, value := []string{"private", "slow", "plain"}[r.IntN(3)], []string{"", "1", "2"}[r.IntN(3)]
				g.step(m, Set{Name: name, Value: value, Delete: value == "", Private: name == "private", Delay: map[string]time.Duration{"slow": 2 * time.Second}[name]})
				want[[2]string{m.cfg.Self, name}] = value
			}
		}
		for range 3 {
			g.run(time.Minute, 1000)
		}
		for _, m := range g.machines {
			if !m.table.Equal(g.machines[0].table) || m.Wake() != 0 {
				t.Fatalf("seed %d: no convergence:\n%v\n%v", seed, m.table, g.machines[0].table)
			}
		}
		for key, value := range want {
			got := g.status[key]
			if rec, _ := g.machines[0].table.record(key[0], key[1]); !rec.Written {
				got += rec.Change.Value
			}
			if got != value {
				t.Fatalf("seed %d: %v is %q, want %q", seed, key, got, value)
			}
		}
	}
}

func TestMergeDoesNotReviveValuesOfAFencedNode(t *testing.T) {
	for keep, want := range map[bool]int{false: 0, true: 1} {
		g := newGroup()
		g.step(g.machines[2], Set{Name: "lsn", Value: "42", Private: true})
		g.step(g.machines[2], Set{Name: "slow", Value: "1", Delay: time.Hour})
		g.run(0, 100)
		g.step(g.machines[0], Forget{Node: "n2", KeepPrivate: keep}) // the others are partitioned
		g.reform(0)
		g.run(0, 100)
		for _, m := range g.machines {
			if got := m.Attributes(); len(got) != want {
				t.Errorf("KeepPrivate=%v: %s holds %v", keep, m.cfg.Self, got)
			}
		}
	}
}
