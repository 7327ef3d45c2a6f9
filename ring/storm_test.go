package ring

import (
	"fmt"
	"testing"
	"time"
)

// checkCalm panics if a node gathers members again and again. Such a storm feeds itself and
// ends when the faults do, so the checks at the end would miss it.
func (s *sim) checkCalm(n *simNode) {
	l := n.life
	if uint64(len(l.gathers)) == n.m.stats.Gathers {
		return
	}
	l.gathers = append(l.gathers, s.now)
	most := 30 + len(s.nodes)
	if i := len(l.gathers) - 1 - most; i >= 0 && s.now-l.gathers[i] < 100*time.Millisecond {
		panic(fmt.Sprintf("node %d gathers more than %d times in %v", n.id, most, s.now-l.gathers[i]))
	}
}

// keepOut makes one node strike another and gather without it.
func (s *sim) keepOut(by, of int) {
	m := s.node(by).m
	m.strike(m.peer(s.node(of).id), "the test says so")
	s.notHeard(by, of)
}

// TestKeptOutByOne: a node that one member keeps out does not answer every join of the other
// members with a view of its own. Its rising ring numbers would abort each of their commits,
// if a round trip takes about joinGap.
func TestKeptOutByOne(t *testing.T) {
	for seed := range int64(100) {
		size := 3 + int(seed%5)
		s := up(t, seed, size, Config{})
		s.base = time.Duration(20+s.rng.Intn(600)) * time.Microsecond
		for range 1 + s.rng.Intn(2) {
			pair := s.rng.Perm(size)
			s.keepOut(pair[0]+1, pair[1]+1)
		}
		s.run(DefaultToken / 4)
		for _, n := range s.nodes {
			if got := n.m.Stats().Gathers; got > 10 {
				t.Errorf("seed %d, %d nodes, latency %v: node %d gathered %d times", seed, size, s.base, n.id, got)
			}
		}
		s.finish(t, seed)
	}
}

// TestFaultsWhileGathering lets faults and accusations come within milliseconds of each other,
// so that they meet the short phases between two views.
func TestFaultsWhileGathering(t *testing.T) {
	for seed := *flagFrom; seed < *flagFrom+int64(*flagSeeds) && !t.Failed(); seed++ {
		runBurst(t, seed)
	}
}

func runBurst(t *testing.T, seed int64) {
	ended := false
	defer func() { // also on a panic
		if !ended || t.Failed() {
			t.Logf("to replay this test: go test ./ring -run %s -ring.from %d -ring.seeds 1 -ring.trace", t.Name(), seed)
		}
	}()
	s := up(t, seed, 3+int(seed%5), Config{Token: 500 * time.Millisecond})
	if *flagTrace {
		s.trace = t.Logf
	}
	s.weather = func(*simLink) {}
	s.base = time.Duration(20+s.rng.Intn(700)) * time.Microsecond
	s.jitter = time.Duration(1+s.rng.Intn(50)) * time.Microsecond
	for range 2 + s.rng.Intn(6) {
		pair := s.rng.Perm(len(s.nodes))
		by, of := pair[0]+1, pair[1]+1
		switch {
		case s.rng.Intn(3) == 0:
			s.fault()
		case !s.node(by).up || s.node(by).m.peer(s.node(of).id) == nil:
		case s.rng.Intn(2) == 0:
			s.keepOut(by, of)
		default:
			s.notHeard(by, of)
		}
		s.run(time.Duration(s.rng.Intn(3000)) * time.Microsecond)
	}
	s.run(2 * s.cfg.Token)
	s.finish(t, seed)
	ended = true
}
