package chaos

import (
	"testing"
	"time"
)

func TestReportedOutageMustCoverTheClients(t *testing.T) {
	const patch = "peer: patch"
	for _, c := range []struct {
		steps, output string
		violations    int
	}{
		{patch, "PASSED", 1},
		{patch, "down for about 30.0 s\ndown for at most 7.5 s\nPASSED", 1},
		{patch, "down for 0.5 s\nCOMPLETED", 1},
		{patch, "down for 7.5 s\ndown for 7.5 s\nPASSED", 0},
		{patch, "not measured: how long the commits of pg were blocked\nCOMPLETED", 0},
		{patch, "RUNNING", 0},
		{patch + "\nnode: !power-cut", "PASSED", 0},
	} {
		r := verdictCase{setup: "pair/paf", steps: c.steps, output: c.output}.record(t)
		r.Stored = nil
		r.Writes = []Write{{1, at(-60), true}, {2, at(11), true}, {3, at(15), false}, {4, at(31), true}, {5, at(90), true}}
		if got := r.Judge(); len(got) != c.violations {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestStartedPatchMustHaveReport(t *testing.T) {
	const heading = "Latest rolling maintenance, started by root on "
	for output, violations := range map[string]int{
		"mainstay: this node knows of no rolling maintenance": 1,
		heading + at(9).Format(time.DateTime) + ":":           1,
		heading + at(10).Format(time.DateTime) + ":":          0,
	} {
		r := verdictCase{setup: "pair/paf", steps: "peer: patch",
			output: `Started. Follow it with "mainstay patch status --wait".`}.record(t)
		r.Actions = append(r.Actions,
			Action{Step: Step{Command: "mainstay patch status"}, Begin: at(30), End: at(31), Output: output})
		if got := r.Judge(); len(got) != violations {
			t.Errorf("%s: got %q", output, got)
		}
	}
}
