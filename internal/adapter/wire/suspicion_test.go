package wire

import (
	"strings"
	"testing"
	"time"
)

func tolerantLab(t testing.TB, seed uint64, tolerance time.Duration) *lab {
	l := newLab(t, seed, 3, 2, func(c *Config) { c.Tolerance, c.Margin = tolerance, unforeseen })
	l.run(time.Second + time.Duration(seed)*19*time.Millisecond)
	return l
}

// A tolerance of 90 s is more than a heartbeat can report.
func TestStallOnlyRaisesSuspicion(t *testing.T) {
	for _, tolerance := range []time.Duration{time.Second, 8 * time.Second, 90 * time.Second} {
		for seed := range uint64(8) {
			l := tolerantLab(t, seed, tolerance)
			l.nodes[3].freeze(tolerance)
			l.run(tolerance + time.Second)
			l.want(1, "suspect 3", 1)
			l.want(1, "cleared 3", 1)
			l.want(3, "suspect", 0)
			for _, cut := range []bool{true, false} {
				l.cutBoth(1, 2, 0, cut)
				l.cutBoth(1, 2, 1, cut)
				l.run(tolerance)
			}
			l.want(1, "cleared 2", 1)
			l.noLoss()

			l.cut(1, 2, 0, true)
			l.cut(1, 2, 1, true)
			l.run(tolerance + time.Second)
			l.want(1, "silence 2", 1)
			l.want(2, "silence 1", 1)
		}
	}
}

func TestOnlySuspectsAreGivenUp(t *testing.T) {
	l := tolerantLab(t, 1, 8*time.Second)
	l.nodes[3].kill(false)
	l.run(suspicionBeat + unforeseen + 5*time.Millisecond)
	l.nodes[1].step(GiveUp{2})
	l.nodes[1].step(GiveUp{3})
	l.want(1, "silence 2", 0)
	l.want(1, "silence 3", 1)
}

func TestRefusalDoesNotShortenTheTolerance(t *testing.T) {
	l := tolerantLab(t, 1, 8*time.Second)
	l.nodes[3].kill(true)
	l.run(8 * time.Second)
	l.want(1, "suspect 3 host-up=true", 1)
	l.noLoss()
	l.run(VerdictMargin + 5*time.Millisecond)
	l.want(1, "unreachable 3", 1)
}

// Node 3 stands for an older release, which gives its peers up after the token timeout.
func TestShortestToleranceIsInForce(t *testing.T) {
	l := newLab(t, 1, 3, 2, func(c *Config) {
		if c.Self != 3 {
			c.Tolerance, c.Margin = 8*time.Second, unforeseen
		}
	})
	l.run(time.Second)
	l.limits(time.Second, time.Second)
	if why := l.nodes[1].mux.LimitReason(); !strings.Contains(why, "node 3") {
		t.Errorf("the reason is %q", why)
	}
	upgraded := l.nodes[3].mux.cfg
	upgraded.Tolerance, upgraded.Margin = 5*time.Second, unforeseen
	l.nodes[3].step(Reconfigure{upgraded})
	l.run(time.Second)
	l.limits(5*time.Second+VerdictMargin, 5*time.Second+VerdictMargin)
	l.noLoss()

	l.nodes[3].kill(false)
	for _, want := range []time.Duration{5 * time.Second, 8 * time.Second} {
		l.run(lostPeerCounts)
		if got := l.nodes[1].mux.Tolerance(); got != want {
			t.Errorf("at %v the tolerance is %v, want %v", l.now, got, want)
		}
	}
}

// Payloads are enough for the ring to merge, so a second partition must be noticed from then on.
func TestPartitionRightAfterMerge(t *testing.T) {
	l := tolerantLab(t, 1, 2*time.Second)
	partition := func(cut bool, length time.Duration) {
		l.cutBoth(1, 2, 0, cut)
		l.cutBoth(1, 2, 1, cut)
		l.nodes[1].step(Outgoing{To: 2, Data: []byte("announcement")})
		l.run(length)
	}
	partition(true, 20*time.Second+100*time.Millisecond)
	partition(false, 5*time.Millisecond)
	partition(true, 3*time.Second)
	l.want(1, "silence 2", 2)
	l.want(2, "silence 1", 2)
}
