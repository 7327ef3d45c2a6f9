package sim

import (
	"strings"
	"testing"
	"time"
)

// TestSimYears has clusters live for a while, quiet time left out.
func TestSimYears(t *testing.T) {
	eachSeed(t, func(t *testing.T, seed uint64) {
		r, totals := Live(seed, Year/36, *logs, nil)
		for _, x := range r.Problems {
			t.Errorf("seed %d: %s", seed, x)
		}
		if t.Failed() {
			t.Logf("seed %d\n%s", seed, r.Story)
		}
		t.Logf("seed %d: %s", seed, totals)
		if totals.Years < 1.0/36 && !t.Failed() {
			t.Errorf("seed %d: it lived for %v years only", seed, totals.Years)
		}
	})
}

// The same seed gives the same life, and a life can be ended from outside.
func TestLivesAreTheSame(t *testing.T) {
	_, x := Live(2, Year/50, false, nil)
	_, y := Live(2, Year/50, false, nil)
	if x.Hash != y.Hash || x.String() != y.String() || x.Played == 0 {
		t.Errorf("two lives of one seed differ:\n%s%s", x, y)
	}
	if _, z := Live(2, 100*Year, false, func() bool { return true }); z.Years > 1 {
		t.Errorf("it was ended at once and lived %v years", z.Years)
	}
	var sum Totals
	sum.Add(x)
	sum.Add(y)
	if sum.Clusters != 2 || sum.Years != 2*x.Years || sum.Struck[LinkCut] != 2*x.Struck[LinkCut] || !strings.Contains(sum.String(), "of 2 clusters") {
		t.Errorf("the sum of two lives: %s", sum)
	}
}

// A date of the wall clock that comes while nothing else happens is seen when it is
// due: a failure expires after hours that are skipped.
func TestTimeIsSkipped(t *testing.T) {
	c := settled(t)
	for _, m := range c.Machines {
		before := m.Wall()
		c.skipped += time.Hour
		if m.Wall().Sub(before) != time.Hour {
			t.Errorf("%s: an hour was skipped, and the clock moved by %v", m.Name, m.Wall().Sub(before))
		}
	}
}

// An alarm about something that happened ends by itself after a while that was played; a
// cluster that comes to rest before has nothing wrong.
func TestRestOutlivesAlarms(t *testing.T) {
	l := &life{Cluster: settled(t), todo: newEvents()}
	f := Fault{Kind: Corrupt, Share: 0.02}
	l.Inject(f)
	if !l.RunWhile(func() bool { return len(l.alarmed()) == 0 }, l.Now+time.Minute) {
		t.Fatal("damaged packets raise no alarm")
	}
	dead := Fault{Kind: Dead, Node: "n2"} // so that the rest comes late
	l.Inject(dead)
	l.in(2*ripe, func() {
		l.Repair(f)
		l.Repair(dead)
	})
	for _, p := range l.rest() {
		t.Error(p)
	}
}

// A cluster is not judged between a repair and the return of the daemon that waited for it.
func TestRestWaitsForWhatWasRepaired(t *testing.T) {
	l := &life{Cluster: settled(t), todo: newEvents()}
	dead := &trouble{fault: Fault{Kind: Dead, Node: "n2"}}
	l.open = append(l.open, dead)
	l.Inject(dead.fault)
	l.run(time.Minute)
	l.Machine("n2").bootTime = time.Minute
	l.in(time.Second, func() { l.repair(dead) })
	if problems := l.rest(); problems != nil || len(l.Running()) < len(l.Machines) {
		t.Errorf("judged with %d daemons: %v", len(l.Running()), problems)
	}
}

// A time.Duration ends at 292 years.
func TestTotalsCountAThousandYears(t *testing.T) {
	_, one := Live(2, Year/50, false, nil)
	var sum Totals
	for range 50 * 1000 {
		sum.Add(one)
	}
	if sum.Years < 1000 {
		t.Errorf("50,000 lives of %.3f years make %.1f", one.Years, sum.Years)
	}
}
