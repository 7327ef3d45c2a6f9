package forecast

import (
	"mainstay/graph"
	"mainstay/sched"
	"mainstay/status"
)

// Recover returns the transitions for a CIB in which a node has just been lost. The daemon asks this
// periodically for every node, so it ends after a first transition that completes the recovery.
func (f *Forecaster) Recover(in sched.Input, lost string) []*sched.Result {
	first := f.planner.Schedule(prepare(in))
	if completesRecovery(first, lost) {
		return []*sched.Result{first}
	}
	return f.follow(in, first).Plans
}

// completesRecovery reports whether a plan replaces each lost promoted instance, starts everything
// for which it has found a node, and otherwise only moves resources that are not cloned.
func completesRecovery(plan *sched.Result, lost string) bool {
	missing := map[string]int{} // actions, by task
	for i := range plan.Summary {
		l := &plan.Summary[i]
		switch {
		case l.Leave || l.Resource == "":
			continue
		case l.Blocked:
			return false
		case l.Verb == "Promote" && l.From != "":
			continue
		case (l.Verb == "Start" || l.Verb == "Move") && l.Resource == BaseID(l.Resource) && l.ToRole == status.Started:
		case l.From != lost || l.To == "" && l.Reason != "node availability":
			return false
		}
		if l.To != "" {
			missing["start"]++
		}
		if l.FromRole == status.Promoted {
			missing["promote"]++
		}
	}
	for _, a := range plan.Graph.Work() {
		if a.Kind == graph.Cluster && (a.Task != "stonith" || a.Node != lost) {
			return false
		}
		missing[a.Task]--
	}
	return missing["start"] == 0 && missing["promote"] <= 0
}
