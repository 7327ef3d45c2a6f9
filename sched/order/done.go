package order

import (
	"slices"

	"mainstay/sched/model"
)

// waitsForNothing reports whether a stop or demotion is ordered after a stop or demotion that has
// nothing left to do. Pacemaker treats such an action of a clone as impossible, and blocks what
// follows. A transition that is aborted between the two would then leave an address on the former
// primary, and that node unable to shut down. Starts and promotions keep Pacemaker's behavior.
func waitsForNothing(first, then *model.Action) bool {
	if first.Rsc == nil || !isStopOrDemote(then.Task) {
		return false
	}
	task := first.Task
	if model.IsNotify(task) {
		task = model.NotifyTask(first)
	}
	if task = baseTask(task); !isStopOrDemote(task) {
		return false
	}
	subject := first.Rsc
	if task == "demote" && subject.Kind == model.Bundle && subject.Bundle.Child != nil {
		subject = subject.Bundle.Child
	}
	// An operator who has taken all instances out of management expects their dependents to stay.
	managed := false
	for _, r := range subject.Prims(nil) {
		if awaitsProbe(r) || mayNeed(r, task) {
			return false
		}
		managed = managed || r.Managed
	}
	return managed
}

func isStopOrDemote(task string) bool { return task == "stop" || task == "demote" }

// awaitsProbe reports whether this transition may yet find a primitive active. The plan that
// follows every transition then decides.
func awaitsProbe(r *model.Resource) bool {
	return slices.ContainsFunc(r.Named("monitor", 0).Listed(), func(probe *model.Action) bool {
		return probe.Runnable && !probe.Optional
	})
}

// mayNeed reports whether a primitive may still need a stop or a demotion.
func mayNeed(r *model.Resource, task string) bool {
	if len(r.RunningOn) == 0 {
		return false
	}
	isStandby := r.Role == model.RoleUnpromoted && len(r.RunningOn) == 1 && !(r.Failed && r.RoleInDoubt)
	return task == "stop" || !isStandby
}
