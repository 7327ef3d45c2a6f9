package procedure

import (
	"slices"

	"mainstay/ops"
)

// UpdateServed returns the successful client probes that count after another procedure. A failed step
// voids those of its services on the node to which it switched, or everywhere if it had no single target.
func UpdateServed(served []ops.Served, p ops.Procedure) []ops.Served {
	served, steps := slices.Clone(served), slices.Clone(p.Steps)
	if p.FinalMove != nil {
		steps = append(steps, *p.FinalMove)
	}
	for _, s := range steps {
		switch {
		case s.State == ops.ProgressFailed:
			served = slices.DeleteFunc(served, func(old ops.Served) bool {
				return slices.Contains(s.Services, old.Resource) && (s.Kind != ops.StepSwitch || s.Node == "" || s.Node == old.Node)
			})
		case s.State == ops.ProgressPassed && len(s.Verified) > 0:
			for _, x := range s.Served {
				isReplaced := func(old ops.Served) bool { return old.Resource == x.Resource && old.Node == x.Node }
				served = append(slices.DeleteFunc(served, isReplaced), ops.Served(x))
			}
		}
	}
	return served
}
