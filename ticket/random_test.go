package ticket

import (
	"flag"
	"testing"
	"time"
)

var (
	flagSeed  = flag.Int64("ticket.seed", 0, "replay one seed of TestRandomFaults, with a trace")
	flagSeeds = flag.Int64("ticket.seeds", 300, "how many seeds TestRandomFaults tries")
	flagFrom  = flag.Int64("ticket.from", 1, "the first of them")
)

// TestRandomFaults has members, links, clocks and people do what they may, and looks
// whether the ticket is ever in use at two sites; and whether it finds an owner in time
// when all is well again.
func TestRandomFaults(t *testing.T) {
	first, last := *flagFrom, *flagFrom+*flagSeeds-1
	if testing.Short() {
		last = min(last, first+49)
	}
	if *flagSeed != 0 {
		first, last = *flagSeed, *flagSeed
	}
	grants := 0
	for seed := first; seed <= last && !t.Failed(); seed++ {
		grants += randomFaults(t, seed)
		if t.Failed() {
			t.Errorf("replay it with -run TestRandomFaults -ticket.seed %d -v", seed)
		}
	}
	t.Logf("the clusters got the ticket %d times", grants)
	if first != last && grants < 3*int(last-first) {
		t.Errorf("the clusters got the ticket only %d times: the faults leave nothing to look at", grants)
	}
}

// kinds of configuration.
var (
	simMembers = [][2]int{{2, 1}, {3, 0}, {2, 3}, {3, 2}}
	simExtras  = []string{
		"expire = 12\ntimeout = 1\nretries = 3\n",
		"expire = 12\ntimeout = 1\nretries = 3\nacquire-after = 5\n",
		"expire = 600\n",
		"expire = 60\ntimeout = 2\nacquire-after = 30\nbefore-acquire-handler = /bin/true\n",
		"expire = 3\ntimeout = 200ms\nretries = 3\n",
	}
)

func randomFaults(t *testing.T, seed int64) int {
	size := simMembers[seed%int64(len(simMembers))]
	s := newSim(t, seed, size[0], size[1], simExtras[seed%int64(len(simExtras))])
	if *flagSeed != 0 {
		s.trace = func(format string, args ...any) {
			t.Logf("%12v "+format, append([]any{s.now - time.Hour}, args...)...)
		}
	}
	for _, n := range s.nodes {
		s.start(n)
	}
	s.run(time.Second)
	s.ask(s.nodes[0], AskGrant, Wait|WaitGrant)
	if !s.until(s.bound(), func() bool { return s.owner() != nil }) {
		t.Errorf("seed %d: not granted at the beginning", seed)
	}
	revokes := seed%3 == 0
	s.wild, s.loss = seed%2 == 0, []float64{0, 0.05, 0.3}[seed%3]
	for range 60 {
		s.run(time.Duration(s.rng.Int63n(int64(s.set().Expire))))
		s.fault(revokes)
	}
	s.heal()
	well := func() bool { return s.owner() != nil && s.owner().m != nil }
	if revokes {
		s.run(s.bound())
		if !well() {
			s.ask(s.nodes[0], AskGrant, 0)
		}
	}
	if !s.until(s.bound(), well) {
		t.Errorf("seed %d: the ticket has no owner %v after the last fault", seed, s.bound())
	}
	s.run(2 * s.set().Expire)
	if !t.Failed() && !well() {
		t.Errorf("seed %d: the ticket lost its owner although nothing happened", seed)
	}
	return s.grants
}

// fault has something happen.
func (s *sim) fault(revokes bool) {
	n := s.nodes[s.rng.Intn(len(s.nodes))]
	if s.rng.Intn(3) == 0 && s.owner() != nil {
		n = s.owner()
	}
	site := s.nodes[s.rng.Intn(2)]
	switch s.rng.Intn(11) {
	case 0, 1:
		s.cutOff(n, true)
	case 2:
		s.cutOff(n, false)
	case 3:
		if n.m != nil {
			s.kill(n)
		} else {
			s.start(n)
		}
	case 4:
		if n.m != nil {
			s.kill(n)
		}
		s.start(n)
	case 5:
		from, to := s.rng.Intn(len(s.nodes)), s.rng.Intn(len(s.nodes))
		s.cut[[2]int{from, to}] = !s.cut[[2]int{from, to}] // one way only
	case 6:
		n.faulty = !n.faulty
	case 9:
		s.powerLost(n)
	case 10:
		if revokes && site.m != nil { // a move whose client is gone at once
			s.step(site, Left{s.askFor(site, AskRevoke, HandOver, s.conf.Members[s.rng.Intn(2)].ID)})
		}
	case 7:
		if revokes && s.memoryLost(n) {
			return
		}
		fallthrough
	case 8:
		if revokes && site.m != nil {
			if s.rng.Intn(2) == 0 {
				s.ask(site, AskRevoke, 0)
			} else {
				s.step(site, Left{s.ask(site, AskGrant, 0)})
			}
		}
	}
}

// memoryLost cuts the power of a whole site, or an arbitrator's disk is exchanged. Two at a
// time are more than a majority can bear.
func (s *sim) memoryLost(n *node) bool {
	if s.now < s.blankUntil {
		return false
	}
	s.trace("%d loses its memory", n.i+1)
	s.blankUntil = s.now + 2*s.bound()
	n.memory = nil
	s.powerLost(n)
	return true
}

// powerLost cuts the power of a whole site, or an arbitrator's, and gives it back. Files
// are still there; processes are not.
func (s *sim) powerLost(n *node) {
	s.trace("%d loses its power", n.i+1)
	s.kill(n)
	n.power++
	n.granted, n.stopped, n.endBy, n.busy = false, s.now, 0, 0
	s.start(n)
}

// heal ends all faults.
func (s *sim) heal() {
	s.trace("all is well")
	s.wild, s.loss = false, 0
	clear(s.cut)
	for _, n := range s.nodes {
		if n.faulty = false; n.m == nil {
			s.start(n)
		}
	}
}
