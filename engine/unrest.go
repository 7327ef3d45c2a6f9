package engine

import (
	"mainstay/member"
	"mainstay/ops"
)

// unrestAlarm is the kind of the alarm that the cluster does not come to rest.
const unrestAlarm = "restless"

// restless raises the alarm that the coordinator plans the same again and again, or
// ends it if there is no such plan. All members have it, since an operator asks any of
// them. It ends with the view: the control then counts anew.
func (e *Engine) restless(from member.NodeID, plan string) {
	if from != e.replica.Coordinator() {
		return
	}
	e.published.outdated = true
	e.alarms.clear(unrestAlarm)
	if plan != "" {
		e.alarms.raise(ops.Alarm{Kind: unrestAlarm, Text: "transition loop: the cluster keeps repeating the same actions: " + plan,
			Remedy: "the actions are paused until something changes; find the trigger with \"mainstay history\" and fix it. Common causes: a rule on an attribute that the resource itself sets, resource-stickiness lower than the colocation scores, or an optional colocation with a promoted role without influence=false"}, e.now)
	}
}
