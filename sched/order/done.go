package order

import "mainstay/sched/model"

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
	// An operator who works on an unmanaged resource expects its dependents to stay.
	managed := false
	for _, r := range first.Rsc.Prims(nil) {
		if mayNeed(r, task) {
			return false
		}
		managed = managed || r.Managed
	}
	return managed
}

func isStopOrDemote(task string) bool { return task == "stop" || task == "demote" }

// mayNeed reports whether a primitive may still need a stop or a demotion. A failed or multiply
// active instance may be promoted whatever its role says: a failed demotion leaves it Unpromoted.
func mayNeed(r *model.Resource, task string) bool {
	if len(r.RunningOn) == 0 {
		return false
	}
	return task == "stop" || r.Role == model.RolePromoted || r.Failed || len(r.RunningOn) > 1
}
