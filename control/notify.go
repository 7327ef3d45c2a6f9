package control

import (
	"slices"
	"strconv"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/graph"
	"mainstay/replica"
	"mainstay/sched"
)

// Pacemaker waits for the operations of an aborted transition and then sends their
// post-notifications, and it does not abort when a node leaves or is fenced as planned. The control
// abandons a transition whenever the membership changes or other actions are waiting, and the
// scheduler plans no notifications for what has already happened. Agents depend on them, for
// example to remove a peer from their own cluster or to point replicas at a new primary.
//
// The control therefore keeps the undelivered ones in a ledger, and decides about each operation
// that they report when it adopts the next plan. One that has succeeded is announced, and one in
// progress is waited for. Any other is dropped: the scheduler sees that it has not happened, and
// plans it again with its own notifications.

// progress is the state of an operation that a notification reports.
type progress int

const (
	succeeded progress = iota
	inProgress
	unsuccessful // not begun, failed, cancelled, or lost with its node
)

// checkProgress returns the state of an operation according to the CIB.
func (c *Control) checkProgress(op operation) progress {
	last := lastOperation(c.root, op)
	switch {
	case !isMember(c.root, op.node):
		if deactivates(op.task) && isKnownStopped(c.root, op) {
			return succeeded
		}
		return unsuccessful
	case slices.ContainsFunc(c.queued, func(q queuedOrder) bool { return operationOf(q.action) == op }):
		return inProgress
	case last.Get("operation") != op.task:
		return unsuccessful
	case pending(last):
		return inProgress
	case last.Get("op-status") != strconv.Itoa(int(agent.Done)) || last.Get("rc-code") != strconv.Itoa(int(agent.OK)):
		return unsuccessful
	}
	return succeeded
}

func operationOf(a *graph.Action) operation { return operation{a.Task, a.Node, a.Rsc.ID} }

// lastOperation returns the latest non-recurring operation of the same resource on the same node.
func lastOperation(root *cib.Elem, op operation) *cib.Elem {
	return historyOf(root, op.node, op.rsc).ChildID("lrm_rsc_op", op.rsc+"_last_0")
}

// isKnownStopped reports whether a node that is offline has left cleanly or was fenced, and does
// not run an operation's resource.
func isKnownStopped(root *cib.Elem, op operation) bool {
	down := cib.NodeState(root, op.node).Get("expected") == "down" || isRemote(root, op.node)
	return down && !replica.Holds(historyOf(root, op.node, op.rsc))
}

func isMember(root *cib.Elem, node string) bool {
	state := cib.NodeState(root, node)
	return state != nil && state.Get("in_ccm") != "false" && state.Get("crmd") != "offline"
}

// checkAnnouncement is checkProgress with a memory of successes.
func (c *Control) checkAnnouncement(x announcement) progress {
	if c.ledger.hasSucceeded(x) {
		return succeeded
	}
	state := c.checkProgress(x.operation)
	if state != succeeded {
		return state
	}
	if !deactivates(x.task) { // before a restart, the history shows the previous start
		if key, err := ParseKey(lastOperation(c.root, x.operation).Get("transition-key")); err != nil || key.UUID != c.cfg.UUID || key.Transition < x.since {
			return unsuccessful
		}
	}
	if c.ledger.succeeded == nil {
		c.ledger.succeeded = map[operation]bool{}
	}
	c.ledger.succeeded[x.operation] = true
	return succeeded
}

// selectAnnouncements returns the operations of a notification that are in one of some states.
func (c *Control) selectAnnouncements(o owedNotification, states ...progress) []announcement {
	return slices.DeleteFunc(slices.Clone(o.announces), func(x announcement) bool { return !slices.Contains(states, c.checkAnnouncement(x)) })
}

// keepNotifications records what a graph that has ended has not delivered.
func (c *Control) keepNotifications(g *graph.Graph, abandoned bool) {
	c.ledger.collect(g, c.transit.InFlight(), abandoned)
	c.notificationsDue() // notes the successes while the CIB shows them
}

// notificationsDue reports whether an owed notification can be sent now.
func (c *Control) notificationsDue() bool {
	due, states := false, map[operation]progress{} // all instances are told about the same operations
	for _, o := range c.ledger.owed {
		var seen [unsuccessful + 1]bool
		for _, x := range o.announces {
			state, known := states[x.operation]
			if !known {
				state = c.checkAnnouncement(x)
				states[x.operation] = state
			}
			seen[state] = true
		}
		due = due || seen[succeeded] && !seen[inProgress]
	}
	return due
}

// pruneNotifications drops the notifications that have nothing to report, or whose instance no
// longer runs. It must be called only with a plan for the current CIB.
func (c *Control) pruneNotifications() {
	c.ledger.owed = slices.DeleteFunc(c.ledger.owed, func(o owedNotification) bool {
		return len(c.selectAnnouncements(o, succeeded, inProgress)) == 0 ||
			!isMember(c.root, o.notify.Node) || !replica.Holds(historyOf(c.root, o.notify.Node, o.notify.Rsc.ID))
	})
	c.ledger.forgetUnlisted(nil)
}

// addOwedNotifications returns a plan that includes the owed notifications, as far as it can. The
// scheduler's result is not modified, because it may be cached.
func (c *Control) addOwedNotifications(res *sched.Result) *sched.Result {
	if len(c.ledger.owed) == 0 {
		return res
	}
	g := *res.Graph
	g.Actions = slices.Clone(g.Actions)
	var due []*graph.Action
	var waiting, handedOver []owedNotification
	for _, o := range c.ledger.owed {
		unfinished := c.selectAnnouncements(o, inProgress, unsuccessful)
		o.announces = c.selectAnnouncements(o, succeeded, inProgress)
		switch {
		case mergeNotification(&g, o, unfinished):
		case len(c.selectAnnouncements(o, inProgress)) == 0:
			due = append(due, withAnnouncements(o.notify, o.announces))
		default:
			waiting = append(waiting, o)
			continue
		}
		handedOver = append(handedOver, o)
	}
	c.ledger.owed = waiting
	c.ledger.forgetUnlisted(handedOver)
	prependNotifications(&g, due)
	extended := *res
	extended.Graph = &g
	return &extended
}

// mergeNotification extends a graph's own notification by an owed one, if the graph repeats all of
// its unfinished stops or demotions. The agents then get what the uninterrupted transition had planned.
func mergeNotification(g *graph.Graph, o owedNotification, unfinished []announcement) bool {
	if len(unfinished) == 0 || !deactivates(notifiedTask(o.notify)) {
		return false
	}
	i := slices.IndexFunc(g.Actions, func(a *graph.Action) bool { return isPostNotification(a) && sameNotification(a, o.notify) })
	if i < 0 {
		return false
	}
	planned := readAnnouncements(g.Actions[i], 0)
	if slices.ContainsFunc(unfinished, func(x announcement) bool { return !lists(planned, x.operation) }) {
		return false
	}
	g.Actions[i] = withAnnouncements(g.Actions[i], union(o.announces, planned))
	return true
}

// prependNotifications adds notifications to a graph, before any other action of their clones.
func prependNotifications(g *graph.Graph, notifications []*graph.Action) {
	id := 0
	for _, a := range slices.Concat(g.Actions, g.Never) {
		id = max(id, a.ID)
	}
	first := map[string][]int{}
	for _, notify := range notifications {
		id++
		rsc := primitiveID(notify.Rsc.ID)
		notify.ID, notify.Inputs = id, first[rsc+" on "+notify.Node]
		first[rsc], first[rsc+" on "+notify.Node] = append(first[rsc], id), []int{id}
	}
	for i, a := range g.Actions {
		if a.Kind == graph.Resource && a.Rsc != nil && len(first[primitiveID(a.Rsc.ID)]) > 0 {
			g.Actions[i] = withInputs(a, first[primitiveID(a.Rsc.ID)])
		}
	}
	g.Actions = slices.Concat(notifications, g.Actions)
}

func withInputs(a *graph.Action, more []int) *graph.Action {
	later := *a
	later.Inputs = slices.Concat(a.Inputs, more)
	return &later
}

func (c *Control) isOwnShutdown(a *graph.Action) bool {
	return a.Task == "do_shutdown" && a.Node == c.cfg.Name
}

// leaveAfterNotifications returns a plan in which this node leaves only after all
// post-notifications, because the next DC would not know of them. Pacemaker's DC also completes its
// transition first.
func (c *Control) leaveAfterNotifications(res *sched.Result) *sched.Result {
	i := slices.IndexFunc(res.Graph.Actions, c.isOwnShutdown)
	if i < 0 {
		return res
	}
	var notifications []int
	for _, a := range res.Graph.Work() {
		if isPostNotification(a) {
			notifications = append(notifications, a.ID)
		}
	}
	g, extended := *res.Graph, *res
	g.Actions = slices.Clone(g.Actions)
	g.Actions[i], extended.Graph = withInputs(g.Actions[i], notifications), &g
	return &extended
}
