package incident

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

var seeds = flag.Uint64("seeds", 40, "number of simulated clusters")

// simulation applies random faults to resources, nodes, the network and the receiver.
type simulation struct {
	*testCluster
	rand     *rand.Rand
	faulty   bool     // nodes and the network fail too
	required []string // subjects that the receiver must hear of
}

func TestSimulation(t *testing.T) {
	for seed := range *seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := simulation{testCluster: newTestCluster([]int{2, 3, 5}[seed%3]), rand: rand.New(rand.NewPCG(seed, 0)),
				faulty: seed%4 != 0}
			for _, n := range s.nodes {
				n.skew = time.Duration(s.rand.IntN(5000)) * time.Millisecond
			}
			for i := range 150 {
				s.act(fmt.Sprint("r", i))
				s.wait(time.Duration(s.rand.IntN(14)) * time.Second)
			}
			s.repairAll()
			s.check(t)
		})
	}
}

func (s *simulation) act(subject string) {
	n := s.nodes[s.rand.IntN(len(s.nodes))]
	switch choice := s.rand.IntN(16); {
	case choice == 0:
		s.fail(subject)
		if n.machine != nil && s.isQuorate(n) {
			s.wait(mergeTimeout + shortDelay + 2*time.Second)
			s.required = append(s.required, subject)
		}
	case choice == 1:
		s.failBriefly(subject)
		s.required = append(s.required, subject)
	case choice == 2:
		s.fail(subject) // the next fault may hit any stage of its incident
	case choice < 6:
		s.fail("flapping")
	case choice < 9:
		s.repairResources()
	case !s.faulty:
	case choice == 9:
		s.powerOff(n)
	case choice < 12:
		s.restart(n)
	case choice < 14:
		n.side = s.rand.IntN(3) / 2
		s.regroup()
	default:
		route := []string{"up", "down", "hanging"}[s.rand.IntN(3)]
		for _, affected := range s.nodes[:n.id] {
			affected.route = route
		}
	}
}

func (s *simulation) repairResources() {
	for name, p := range s.problems {
		if !p.Event {
			delete(s.problems, name)
		}
	}
}

// repairAll restores the route of only one node, and not that of the sender.
func (s *simulation) repairAll() {
	s.repairResources()
	for _, n := range s.nodes {
		n.side = 0
		if n.machine == nil {
			s.restart(n)
		}
	}
	if s.faulty {
		s.nodes[1].route = "up"
		s.regroup()
	}
	s.wait(3 * time.Minute)
	for range 40 { // minutes, in which only timers are left to expire
		s.wait(5 * time.Second)
		s.now = s.now.Add(55 * time.Second)
	}
}

func (s *simulation) check(t *testing.T) {
	states, heard := map[string][]string{}, map[string]int{}
	for _, m := range s.received {
		for _, n := range m.Incidents {
			if !slices.Contains(states[n.ID], n.State) {
				heard[n.Subject]++
			} else if !s.faulty {
				t.Errorf("%q was sent twice without a fault", n.Summary)
			}
			states[n.ID] = append(states[n.ID], n.State)
		}
	}
	for _, subject := range s.required {
		if heard[subject] == 0 || !s.faulty && heard[subject] > 2 {
			t.Errorf("%d notices about %s", heard[subject], subject)
		}
	}
	for id, list := range states {
		if list[len(list)-1] == stateOpen {
			t.Errorf("the receiver is left to believe that incident %s is open: %v", id, list)
		}
	}
	if limit := 8 * len(s.nodes); heard["flapping"] > limit || !s.faulty && heard["flapping"] > 8 {
		t.Errorf("%d notices about a flapping resource", heard["flapping"])
	}
	for _, n := range s.nodes {
		if d := n.machine.Describe(s.now); len(d.Open) > 0 || d.Receivers[0].Waiting > 0 || len(n.updates) > 0 {
			t.Errorf("node %d has not converged: %+v", n.id, d)
		}
	}
}
