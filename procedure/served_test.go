package procedure_test

import (
	"testing"

	"mainstay/ops"
	"mainstay/procedure"
)

func TestOnlyVerifiedStepsCountAsServed(t *testing.T) {
	var served []ops.Served
	for i, x := range []struct {
		state    ops.Progress
		node     string
		verified []string
		want     int
	}{
		{ops.ProgressPassed, "n1", nil, 0}, {ops.ProgressCanceled, "n1", []string{"port"}, 0},
		{ops.ProgressPassed, "n1", []string{"port"}, 1}, {ops.ProgressPassed, "n1", []string{"port"}, 1},
		{ops.ProgressPassed, "n2", []string{"port"}, 2}, {ops.ProgressFailed, "n2", []string{"port"}, 1},
	} {
		step := ops.ProcedureStep{Kind: ops.StepSwitch, State: x.state, Node: x.node, Services: []string{"web"},
			Verified: x.verified, Served: []ops.ServedResource{{Resource: "web", Node: x.node}}}
		served = procedure.UpdateServed(served, ops.Procedure{Steps: []ops.ProcedureStep{step}})
		if len(served) != x.want {
			t.Fatalf("after drill %d: got %v, want %d probes", i, served, x.want)
		}
	}
}
