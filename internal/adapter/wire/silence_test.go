package wire

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/member"
)

// The default pause, and the limit that follows from it in a calm network at most.
const unforeseen, calmLimit = 300 * time.Millisecond, 480 * time.Millisecond

// measuredLab is a cluster that measures how long nodes are silent.
func measuredLab(t testing.TB, seed uint64, nodes, links int) *lab {
	return newLab(t, seed, nodes, links, func(c *Config) { c.Pause = unforeseen })
}

// limits checks after which silence nodes give each other up.
func (l *lab) limits(least, most time.Duration) {
	l.t.Helper()
	for id, n := range l.nodes {
		if got := n.mux.Limit(); got < least || got > most {
			l.t.Errorf("node %d gives others up after %v, want %v to %v", id, got, least, most)
		}
	}
}

// noLoss checks that nobody was given up.
func (l *lab) noLoss() {
	l.t.Helper()
	for id := range l.nodes {
		l.want(id, "silence", 0)
		l.want(id, "unreachable", 0)
	}
}

func TestDeathIsNoticedSoonInACalmNetwork(t *testing.T) {
	var took []time.Duration
	for seed := range uint64(11) {
		l := measuredLab(t, seed, 3, 2)
		l.run(acquaintance + time.Second + time.Duration(seed)*19*time.Millisecond)
		l.noLoss()
		l.limits(unforeseen*3/2, calmLimit)
		died := l.now
		l.nodes[3].kill(false)
		for l.nodes[1].count("silence 3") == 0 || l.nodes[2].count("silence 3") == 0 {
			l.run(time.Millisecond)
		}
		took = append(took, l.now-died)
	}
	slices.Sort(took)
	t.Logf("noticed after %v to %v, median %v", took[0], took[len(took)-1], took[len(took)/2])
	if m := took[len(took)/2]; m > 410*time.Millisecond || took[0] < unforeseen {
		t.Errorf("a death was noticed after %v", took)
	}
}

// TestTokenCountsUntilAllKnow: a cluster that is new, one of whose members is new, or
// does not measure, is as patient as its configuration says.
func TestTokenCountsUntilAllKnow(t *testing.T) {
	l := measuredLab(t, 1, 3, 2)
	l.run(acquaintance - time.Second)
	l.limits(time.Second, time.Second)
	l.run(2 * time.Second)
	l.limits(0, calmLimit)

	l.nodes[2].kill(false)
	l.run(100 * time.Millisecond)
	l.nodes[2].start()
	l.run(time.Second)
	l.noLoss()
	l.limits(time.Second, time.Second)
	l.run(acquaintance)
	l.limits(0, calmLimit)

	l.run(20 * time.Millisecond)
	if why, want := l.nodes[1].mux.LimitReason(), "a healthy node recently sent no heartbeat for 151ms"; why != want {
		t.Errorf("the reason is %q, want %q", why, want)
	}
	l.measure(0, 3) // as an older version
	if why := l.nodes[1].mux.LimitReason(); !strings.HasPrefix(why, "a node does not report heartbeat delays") {
		t.Errorf("the reason is %q", why)
	}
	l.limits(time.Second, time.Second)
	l.run(10 * time.Minute)
	l.limits(time.Second, time.Second)
	l.measure(unforeseen, 3)
	l.run(acquaintance - time.Second)
	l.limits(time.Second, time.Second)
	l.run(2 * time.Second)
	l.limits(0, calmLimit)
	l.noLoss()
}

// measure has nodes take over another configuration, one after the other.
func (l *lab) measure(pause time.Duration, ids ...member.NodeID) {
	for _, id := range ids {
		c := l.nodes[id].cfg
		c.Pause = pause
		l.nodes[id].step(Reconfigure{c})
		l.run(320 * time.Millisecond)
	}
}

// TestMeasuringBeginsAtRunTime: what was seen while heartbeats were rare says nothing.
func TestMeasuringBeginsAtRunTime(t *testing.T) {
	l := newLab(t, 2, 3, 2, nil)
	l.run(2 * acquaintance)
	l.measure(unforeseen, 1, 2, 3)
	l.run(acquaintance - time.Second)
	l.limits(time.Second, time.Second)
	l.run(2 * time.Second)
	l.limits(0, calmLimit)
	l.measure(0, 1, 2, 3)
	l.limits(time.Second, time.Second)
	l.noLoss()
}

// TestPausesAreNoFalseAlarm draws pauses of up to 300 ms, rare or frequent, on networks
// that lose packets and are slow.
func TestPausesAreNoFalseAlarm(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short")
	}
	for seed := range uint64(12) {
		l := measuredLab(t, seed, 2+int(seed%3), 1+int(seed%2))
		l.loss = []float64{0, 0, 0.01, 0.05}[l.rng.IntN(4)]
		l.latency = time.Duration(l.rng.Int64N(int64(50 * time.Millisecond)))
		l.jitter = 1 + l.latency/5
		often := []time.Duration{2 * time.Second, 30 * time.Second, 10 * time.Minute}[l.rng.IntN(3)]
		for _, id := range slices.Sorted(maps.Keys(l.nodes)) {
			l.pauses(l.nodes[id], often, 300*time.Millisecond)
		}
		l.run(15 * time.Minute)
		l.noLoss()
		if t.Failed() {
			t.Fatalf("seed %d: %d nodes, loss %.2f, latency %v, a pause every %v or so", seed, len(l.nodes), l.loss, l.latency, often)
		}
	}
}

// pauses has a node stand still now and then.
func (l *lab) pauses(n *labNode, often, most time.Duration) {
	l.after(time.Duration(l.rng.ExpFloat64()*float64(often)), func() {
		d := time.Duration(l.rng.Int64N(int64(most)))
		n.freeze(d)
		l.after(d, func() { l.pauses(n, often, most) })
	})
}

// TestFirstPauseIsNoFalseAlarm: a machine that never stood still does so for 300 ms, at
// every moment between two heartbeats.
func TestFirstPauseIsNoFalseAlarm(t *testing.T) {
	for after := 0; after < 150; after += 7 {
		l := measuredLab(t, 5, 3, 2)
		l.run(acquaintance + time.Second + time.Duration(after)*time.Millisecond)
		l.nodes[2].freeze(300 * time.Millisecond)
		l.run(5 * time.Second)
		l.noLoss()
		l.limits(600*time.Millisecond, 760*time.Millisecond)
	}
}

// TestFalseAlarmIsLearnedFrom: a pause that nothing foretold costs one false alarm, and
// no second.
func TestFalseAlarmIsLearnedFrom(t *testing.T) {
	l := measuredLab(t, 6, 3, 2)
	l.run(acquaintance + time.Second)
	l.nodes[2].freeze(700 * time.Millisecond)
	l.run(5 * time.Second)
	l.want(1, "silence 2", 1)
	l.want(2, "silence", 0)
	l.every(time.Minute, func() bool { l.nodes[2].freeze(700 * time.Millisecond); return true })
	l.run(time.Hour)
	l.want(1, "silence 2", 1)
	l.limits(time.Second, time.Second)
}

// TestEndedDaemonMayComeBack: a host that refuses packets has power; its daemon has as
// long to be back as where nothing is measured.
func TestEndedDaemonMayComeBack(t *testing.T) {
	l := measuredLab(t, 7, 3, 2)
	l.run(acquaintance + time.Second)
	l.nodes[2].kill(true)
	l.run(450 * time.Millisecond)
	l.nodes[2].start()
	l.run(time.Second)
	l.noLoss()
}

func TestSilencesAreForgotten(t *testing.T) {
	var s silences
	const day = 24 * time.Hour
	s.add(time.Hour, 400*time.Millisecond)
	for d := time.Hour; d < 40*day; d += time.Hour {
		s.add(d, 60*time.Millisecond)
		switch got := s.longest(d); {
		case d < memory && got != 400*time.Millisecond:
			t.Fatalf("after %v the longest silence is %v", d, got)
		case d >= 2*memory && got != 60*time.Millisecond:
			t.Fatalf("after %v the longest silence is still %v", d, got)
		}
	}
	if got := s.longest(80 * day); got != 0 {
		t.Errorf("after a month without a word the longest silence is %v", got)
	}
}

func TestSilenceIsAnnouncedHalfway(t *testing.T) {
	l := measuredLab(t, 1, 2, 2)
	l.run(10 * time.Second)
	l.want(1, "overdue", 0)
	l.nodes[2].kill(false)
	l.run(550 * time.Millisecond)
	l.want(1, "overdue 2", 1)
	l.want(1, "silence", 0)
	l.run(time.Second)
	l.want(1, "overdue 2", 1)
	l.want(1, "silence 2", 1)
}

// With the least margin a death is noticed at the floor. Members may take over a larger one in turn.
func TestSmallMarginReachesTheFloor(t *testing.T) {
	l := newLab(t, 1, 3, 2, func(c *Config) { c.Pause = 100 * time.Millisecond })
	l.run(acquaintance + time.Second)
	l.limits(leastLimit, leastLimit)
	l.measure(time.Second, 1, 2, 3)
	l.run(time.Minute)
	l.limits(time.Second, time.Second)
	l.noLoss()
}

// A lost heartbeat is asked for at once: it adds little to the limit, and no fencing is prepared.
func TestLostHeartbeatCostsLittle(t *testing.T) {
	l := measuredLab(t, 1, 3, 2)
	l.loss = 0.002
	l.run(2 * acquaintance)
	l.limits(unforeseen*3/2+10*time.Millisecond, calmLimit)
	l.want(1, "overdue", 0)
}

func TestMembersBeatTogether(t *testing.T) {
	l := measuredLab(t, 1, 3, 2)
	l.run(time.Second)
	l.nodes[2].freeze(330 * time.Millisecond) // out of step
	l.run(time.Minute)
	for id, n := range l.nodes {
		if d := (n.mux.beat - l.nodes[1].mux.beat).Abs(); d > 5*time.Millisecond {
			t.Errorf("node %d beats %v apart from node 1", id, d)
		}
	}
}
