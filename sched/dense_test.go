package sched

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mainstay/cib"
)

// antiColocated has n resources that avoid each other, and each prefer one of three nodes.
func antiColocated(n int, score string, bothWays bool) *cib.Elem {
	lines := []string{"nodes n0 n1 n2", "option stonith-enabled false"}
	for i := range n {
		lines = append(lines, fmt.Sprintf("rsc r%d", i), fmt.Sprintf("location l%d r%[1]d n%d 10", i, i%3))
		for j := range n {
			if j < i || bothWays && j > i {
				lines = append(lines, fmt.Sprintf("colocation c%d-%d r%[1]d r%[2]d %s", i, j, score))
			}
		}
	}
	return tell(strings.Join(lines, "\n"))
}

func TestLargeAntiColocation(t *testing.T) {
	for _, c := range []struct {
		score       string
		bothWays    bool
		least, most int // starts on each node
	}{{"-100", false, 1, 48}, {"-100", true, 1, 48}, {"-INFINITY", false, 1, 1}} {
		starts := map[string]int{}
		for _, a := range Schedule(Input{CIB: antiColocated(50, c.score, c.bothWays)}).Graph.Work() {
			if a.Task == "start" {
				starts[a.Node]++
			}
		}
		a, b, d := starts["n0"], starts["n1"], starts["n2"]
		if min(a, b, d) < c.least || max(a, b, d) > c.most || a+b+d != c.most+2*c.least {
			t.Errorf("%+v: starts %v", c, starts)
		}
	}
}

func TestCancelledPlannerIsReusable(t *testing.T) {
	in := Input{CIB: antiColocated(12, "-100", false)}
	want := planText(Schedule(in))
	for limit := range 40 {
		var p Planner
		polls := 0
		if p.ScheduleUnless(in, func() bool { polls++; return polls > limit }) != nil {
			t.Fatalf("poll %d did not cancel the plan", limit)
		}
		if got := planText(p.Schedule(in)); got != want {
			t.Fatalf("after a cancellation at poll %d:\n%s\nwant:\n%s", limit, got, want)
		}
	}
}

func BenchmarkAntiColocated(b *testing.B) {
	for _, n := range []int{21, 28, 50, 100} {
		for _, score := range []string{"-100", "-INFINITY"} {
			b.Run(fmt.Sprint(n, "/", score), func(b *testing.B) {
				in := Input{CIB: antiColocated(n, score, false)}
				for b.Loop() {
					Schedule(in)
				}
			})
		}
	}
}

// The set is large enough for memoization, and for weights to underflow.
func TestAntiColocationScores(t *testing.T) {
	want := []int{-8282, 4, -3148, -3149, -377, 4, 4, -168, -377} // of r0 to r2, from Pacemaker 3.0.0
	var got []int
	for _, s := range Schedule(Input{CIB: antiColocated(19, "-100", false), Options: Options{Scores: true}}).Scores[:len(want)] {
		got = append(got, s.Amount)
	}
	if !slices.Equal(got, want) {
		t.Errorf("scores %v, want %v", got, want)
	}
}
