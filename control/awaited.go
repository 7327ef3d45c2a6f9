package control

import (
	"slices"
	"time"

	"mainstay/cib/option"
	"mainstay/graph"
	"mainstay/sched"
)

// awaitedOperation is a start or promotion of a clone instance that was in progress when its
// transition was abandoned. The scheduler treats such an operation as finished, because Pacemaker
// does not run it before then. The control therefore defers what was waiting for the operation.
type awaitedOperation struct {
	action     *graph.Action
	dependents []string      // primitives that must not be started or promoted yet
	deadline   time.Duration // when a result is no longer expected
}

// rememberUnfinished keeps what later transitions need to know about the active one.
func (c *Control) rememberUnfinished() {
	c.awaited = c.findAwaited()
	c.keepNotifications(c.transit.Active(), true)
}

// findAwaited returns what c.awaited would be if the active transition were abandoned.
func (c *Control) findAwaited() []awaitedOperation {
	awaited, owed := slices.Clone(c.awaited), c.transit.Owed()
	for _, a := range c.transit.InFlight() {
		if a.Task != "start" && a.Task != "promote" || a.Attr("CRM_meta_clone") == "" {
			continue
		}
		limit := time.Duration(atoi(a.Attr("CRM_meta_timeout")))*time.Millisecond + c.duration(option.ClusterDelay)
		op := awaitedOperation{action: a, deadline: c.now.Mono + limit}
		for _, b := range c.transit.Dependents(a) {
			if activates(b) {
				op.dependents = append(op.dependents, primitiveID(b.Rsc.ID))
			}
		}
		for _, o := range owed {
			if slices.Contains(o.After, a) { // the notification precedes the clone's next step
				op.dependents = append(op.dependents, primitiveID(a.Rsc.ID))
				break
			}
		}
		awaited = append(awaited, op)
	}
	return awaited
}

// activates reports whether an action starts or promotes a resource, or announces that.
func activates(a *graph.Action) bool {
	task := a.Task
	if task == "notify" {
		task = a.Attr("CRM_meta_notify_operation")
	}
	return a.Kind == graph.Resource && a.Rsc != nil && (task == "start" || task == "promote")
}

func (c *Control) stillAwaited(op awaitedOperation) bool {
	return c.now.Mono < op.deadline && c.checkProgress(operationOf(op.action)) == inProgress && (op.action.Router == "" || isMember(c.root, op.action.Router))
}

// listDeferred returns the primitives that have to wait.
func (c *Control) listDeferred(awaited []awaitedOperation) map[string]bool {
	deferred := map[string]bool{}
	for _, op := range awaited {
		if c.stillAwaited(op) {
			for _, id := range op.dependents {
				deferred[id] = true
			}
		}
	}
	return deferred
}

// deferDependents removes the actions that have to wait from a plan, and reports whether any
// resource has to. The result of the awaited operation causes the next plan.
func (c *Control) deferDependents(res *sched.Result) (*sched.Result, bool) {
	c.awaited = slices.DeleteFunc(c.awaited, func(op awaitedOperation) bool { return !c.stillAwaited(op) })
	deferred := c.listDeferred(c.awaited)
	if len(deferred) == 0 {
		return res, false
	}
	for _, op := range c.awaited {
		c.recheckIn(op.deadline - c.now.Mono)
	}
	reduced := *res
	reduced.Graph = withoutActivations(res.Graph, deferred)
	if len(c.ledger.owed) > 0 { // the next DC would not send them
		reduced.Graph.Actions = slices.DeleteFunc(reduced.Graph.Actions, c.isOwnShutdown)
	}
	return &reduced, true
}

// withoutActivations returns a graph without the starts and promotions of some primitives, and
// without the actions that wait for those.
func withoutActivations(g *graph.Graph, primitives map[string]bool) *graph.Graph {
	next, removed := map[int][]int{}, map[int]bool{}
	var queue []int
	for _, a := range g.Actions {
		for _, input := range a.Inputs {
			next[input] = append(next[input], a.ID)
		}
		if activates(a) && primitives[primitiveID(a.Rsc.ID)] {
			queue = append(queue, a.ID)
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		if id := queue[0]; !removed[id] {
			removed[id], queue = true, append(queue, next[id]...)
		}
	}
	reduced := *g
	reduced.Actions = slices.DeleteFunc(slices.Clone(g.Actions), func(a *graph.Action) bool { return removed[a.ID] })
	return &reduced
}
