package control

import (
	"slices"
	"strconv"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched"
	"mainstay/transit"
)

// Pacemaker waits for the operations of an aborted transition, and then sends their
// post-notifications. The control abandons a transition instead when the membership changes or
// other actions are waiting, and the scheduler plans no notifications for a start or promotion
// that is already pending. Agents depend on them, for example to join a broker to its cluster or
// to point replicas at a new primary. The control therefore keeps these notifications, and adds
// them to the first transition after the operations have succeeded.

// progress is the state of the operations that a notification reports.
type progress int

const (
	succeeded progress = iota
	inProgress
	unsuccessful // failed, cancelled, or lost with its node
)

// checkProgress returns the worst state of some operations.
func (c *Control) checkProgress(operations ...*graph.Action) progress {
	worst := succeeded
	for _, a := range operations {
		last := lastOperation(c.root, a)
		switch {
		case !reachable(c.root, a):
			return unsuccessful
		case slices.ContainsFunc(c.queued, func(q queuedOrder) bool { return sameResourceAndNode(q.action, a) && q.action.Task == a.Task }):
			worst = inProgress
		case last.Get("operation") != a.Task:
			return unsuccessful
		case pending(last):
			worst = inProgress
		case last.Get("op-status") != strconv.Itoa(int(agent.Done)) || last.Get("rc-code") != strconv.Itoa(a.TargetRC()):
			return unsuccessful
		}
	}
	return worst
}

// lastOperation returns the latest non-recurring operation of an action's resource on its node.
func lastOperation(root *cib.Elem, a *graph.Action) *cib.Elem {
	return historyOf(root, a.Node, a.Rsc.ID).ChildID("lrm_rsc_op", a.Rsc.ID+"_last_0")
}

// reachable reports whether the nodes that execute and route an action are still members.
func reachable(root *cib.Elem, a *graph.Action) bool {
	isMember := func(node string) bool {
		state := cib.NodeState(root, node)
		return state != nil && state.Get("in_ccm") != "false" && state.Get("crmd") != "offline"
	}
	return isMember(a.Node) && (a.Router == "" || isMember(a.Router))
}

// notificationsDue discards the notifications that will never be sent, and reports whether
// another one can be sent now.
func (c *Control) notificationsDue() bool {
	c.owed = slices.DeleteFunc(c.owed, func(o transit.Owed) bool {
		return !reachable(c.root, o.Notify) || c.checkProgress(o.After...) == unsuccessful
	})
	return slices.ContainsFunc(c.owed, func(o transit.Owed) bool { return c.checkProgress(o.After...) == succeeded })
}

// addOwedNotifications returns a plan that sends the notifications that are due before any other
// action of their clones. The scheduler's result is not modified, because it may be cached.
func (c *Control) addOwedNotifications(res *sched.Result) *sched.Result {
	c.owed = slices.DeleteFunc(c.owed, func(o transit.Owed) bool { return plannedAgain(res.Graph, o) })
	if !c.notificationsDue() {
		return res
	}
	id := 0
	for _, a := range slices.Concat(res.Graph.Actions, res.Graph.Never) {
		id = max(id, a.ID)
	}
	g, first := *res.Graph, map[string][]int{}
	g.Actions = nil
	c.owed = slices.DeleteFunc(c.owed, func(o transit.Owed) bool {
		if c.checkProgress(o.After...) != succeeded {
			return false
		}
		id++
		notify, rsc := *o.Notify, primitiveID(o.Notify.Rsc.ID)
		notify.ID, notify.Inputs = id, slices.Clone(first[rsc+" on "+notify.Node])
		g.Actions = append(g.Actions, &notify)
		first[rsc], first[rsc+" on "+notify.Node] = append(first[rsc], id), []int{id}
		return true
	})
	for _, a := range res.Graph.Actions {
		if a.Kind == graph.Resource && a.Rsc != nil && len(first[primitiveID(a.Rsc.ID)]) > 0 {
			later := *a
			later.Inputs = slices.Concat(a.Inputs, first[primitiveID(a.Rsc.ID)])
			a = &later
		}
		g.Actions = append(g.Actions, a)
	}
	extended := *res
	extended.Graph = &g
	return &extended
}

// plannedAgain reports whether a graph repeats a stop or demotion that a notification waits for.
// The graph then has its own notifications for it.
func plannedAgain(g *graph.Graph, o transit.Owed) bool {
	return slices.ContainsFunc(o.After, func(old *graph.Action) bool {
		return (old.Task == "stop" || old.Task == "demote") && slices.ContainsFunc(g.Actions, func(a *graph.Action) bool {
			return a.Task == old.Task && a.Rsc != nil && sameResourceAndNode(a, old)
		})
	})
}
