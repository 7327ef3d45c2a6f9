package procedure

import (
	"slices"
	"strings"

	"mainstay/ops"
)

// beforeMove is in the reason of a step whose probe failed where the service already ran.
const beforeMove = "before anything has moved"

// UpdateFailures returns the steps that count as failed after another procedure. A step's result replaces
// earlier ones for the same node and the same service or fence devices. A move whose client probe has
// a result counts as a switch.
func UpdateFailures(failed []ops.ProcedureStep, drill ops.Procedure) []ops.ProcedureStep {
	failed = slices.Clone(failed)
	for _, s := range listTrials(drill) {
		if s.State != ops.ProgressPassed && s.State != ops.ProgressFailed {
			continue
		}
		failed = slices.DeleteFunc(failed, func(old ops.ProcedureStep) bool {
			sameService := len(old.Services) > 0 && slices.Contains(s.Services, old.Services[0])
			return old.Kind == s.Kind && old.Node == s.Node && slices.Equal(old.Devices, s.Devices) && (s.Kind != ops.StepSwitch || sameService)
		})
		if s.State == ops.ProgressFailed {
			failed = append(failed, s)
		}
	}
	return failed
}

// listTrials returns the steps that say something about a failover to their node.
func listTrials(p ops.Procedure) (trials []ops.ProcedureStep) {
	for _, s := range p.Steps {
		if s.Kind != ops.StepPatch && !strings.Contains(s.Detail, beforeMove) {
			trials = append(trials, s)
		}
		trials = append(trials, listMoves(s)...)
	}
	if p.FinalMove != nil {
		trials = append(trials, listMoves(*p.FinalMove)...)
	}
	return trials
}

func listMoves(s ops.ProcedureStep) (moves []ops.ProcedureStep) {
	for _, x := range s.Served {
		moves = append(moves, ops.ProcedureStep{Kind: ops.StepSwitch, State: ops.ProgressPassed, Node: x.Node,
			Services: []string{x.Resource}})
	}
	if x := s.Unserved; x != nil {
		moves = append(moves, ops.ProcedureStep{Kind: ops.StepSwitch, State: ops.ProgressFailed, Node: x.Node,
			Services: []string{x.Resource}, Detail: s.Detail, Unserved: x})
	}
	return moves
}
