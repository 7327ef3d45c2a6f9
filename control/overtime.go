package control

import (
	"slices"
	"time"

	"mainstay/graph"
	"mainstay/sched"
	"mainstay/transit"
)

// overtime is how long the last operations of an aborted transition are waited for before
// the control looks whether something else could be done. A database may take minutes to
// start, and another service that failed meanwhile must not be down for as long.
const overtime = time.Second

// recoveryOvertime replaces overtime while a resource is down because of a failure.
const recoveryOvertime = 100 * time.Millisecond

// linger has the control look beyond an aborted transition, if it lasts.
func (c *Control) linger() {
	due := c.now.Mono + overtime
	if len(c.recovering) > 0 {
		due = c.now.Mono + recoveryOvertime
	}
	if c.transit.Aborting() && (c.late == 0 || due < c.late) {
		c.late = due
	}
}

// overtake gives an aborted transition up that waits for nothing but starts, stops and
// monitors, if a new plan has something to do that needs none of them. As in a new view the
// scheduler plans with what is under way, nodes answer the new orders for it, and its end
// makes for another plan if nobody waits for it any more.
func (c *Control) overtake() {
	queued, ok := c.queuedOrders()
	if !ok || c.job != nil {
		c.linger() // it is a matter of a moment, or nothing can be planned without it
		return
	}
	c.submit(c.newJob(forOvertaking, c.inputWith(queued)))
}

// overtakeFor continues overtake with the new plan. That is not executed, so it may be stale.
func (c *Control) overtakeFor(plan *sched.Result) {
	queued, ok := c.queuedOrders()
	if !ok {
		c.linger()
		return
	}
	g, busy := plan.Graph, c.transit.InFlight()
	deferred := c.findDeferral(c.findAwaited(), plan)
	if !deferred.isEmpty() {
		g = deferred.removeFrom(g)
	}
	isReady := func(a *graph.Action) bool { return !concerned(busy, a) }
	// Only the next plan reports held stops and migrations, and limits how long they delay a shutdown.
	isHolding := len(deferred.stops)+len(deferred.migrating) > 0
	if isHolding || slices.ContainsFunc(firstActions(transit.Start{Graph: g}), isReady) {
		c.queued = queued
		c.rounds.unfinished()
		c.giveUp("other actions are waiting")
		c.become(Idle)
	}
}

// concerned tells whether an action would wait for one that is under way: it is about the same
// resource on the same node. The instances of a clone have one name, and need not wait for each
// other. A stop does not wait for a monitor, which it ends.
func concerned(busy []*graph.Action, a *graph.Action) bool {
	return a.Rsc != nil && slices.ContainsFunc(busy, func(b *graph.Action) bool {
		return a.Rsc.ID == b.Rsc.ID && a.Node == b.Node && (a.Task != "stop" || !recurs(b))
	})
}

// underWay tells whether the records let the scheduler plan without an action's result. It is a
// monitor that has begun, or its resource starts or stops there: by this action, or by one of an
// earlier plan, at whose end the node drops this one.
func (c *Control) underWay(a *graph.Action) bool {
	if a.Kind != graph.Resource || a.Rsc == nil {
		return false
	}
	// A stop would pass a start that is still delayed. On a remote node the record does not show
	// whether it is, because it is written with the order.
	if !recurs(a) && atoi(a.Attr("CRM_meta_start_delay")) > 0 && (a.Router != "" || !c.begun(a)) {
		return false
	}
	last := historyOf(c.root, a.Node, a.Rsc.ID).ChildID("lrm_rsc_op", a.Rsc.ID+"_last_0")
	return pending(last) && (last.Get("operation") == "start" || last.Get("operation") == "stop") ||
		(recurs(a) || c.verifying.covers(a)) && c.begun(a)
}

func recurs(a *graph.Action) bool {
	return a.Task == "monitor" && atoi(a.Attr("CRM_meta_interval")) > 0
}
