package control

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"mainstay/cib/option"
	"mainstay/graph"
	"mainstay/sched"
	"mainstay/transit"
)

// awaitedOperation was in progress when its transition was abandoned, and later plans would not wait
// for it. The scheduler treats a start or promotion of a clone instance as finished, because Pacemaker
// does not run it before then, and it knows no exclusion. The control therefore defers such actions.
type awaitedOperation struct {
	action     *graph.Action
	dependents []string // primitives that must not be started or promoted yet
	excluded   exclusion
	instance   *pendingInstance // nil unless it starts or promotes a clone instance
	deadline   time.Duration    // when a result is no longer expected
}

// rememberUnfinished keeps what later transitions need to know about the active one.
func (c *Control) rememberUnfinished() {
	c.awaited = c.findAwaited()
	c.keepNotifications(c.transit.Active(), true)
}

// findAwaited returns what c.awaited would be if the active transition were abandoned.
func (c *Control) findAwaited() []awaitedOperation {
	awaited, owed := slices.Clone(c.awaited), c.transit.Owed()
	exclusions := exclusionFinder{root: c.root, now: c.now.Wall}
	for _, a := range c.transit.InFlight() {
		op := awaitedOperation{action: a, excluded: exclusions.find(a)}
		if (a.Task == "start" || a.Task == "promote") && isInstance(a) {
			op.dependents = c.listDependents(a, owed)
			op.instance = cmp.Or(c.findInstance(a), &pendingInstance{action: a})
		} else if op.excluded.isEmpty() {
			continue
		}
		timeout := time.Duration(atoi(a.Attr("CRM_meta_timeout"))) * time.Millisecond
		op.deadline = c.now.Mono + timeout + c.duration(option.ClusterDelay)
		awaited = append(awaited, op)
	}
	return awaited
}

func (op awaitedOperation) concerns(a *graph.Action) bool {
	return operationOf(op.action) == operationOf(a)
}

// findInstance returns the instance of an action that is awaited already, as when a plan has repeated its order.
func (c *Control) findInstance(a *graph.Action) *pendingInstance {
	for _, op := range c.awaited {
		if op.instance != nil && op.concerns(a) {
			return op.instance
		}
	}
	return nil
}

// listDependents returns the primitives whose activation waits for that of a clone instance.
func (c *Control) listDependents(a *graph.Action, owed []transit.Owed) (ids []string) {
	for _, b := range c.transit.Dependents(a) {
		if activates(b) {
			ids = append(ids, primitiveID(b.Rsc.ID))
		}
	}
	for _, o := range owed {
		if slices.Contains(o.After, a) { // the notification precedes the clone's next step
			return append(ids, primitiveID(a.Rsc.ID))
		}
	}
	return ids
}

// activates reports whether an action starts or promotes a resource, or announces that.
func activates(a *graph.Action) bool { return performs(a, "start") || performs(a, "promote") }

// performs reports whether an action is that task of a resource, or a notification about it.
func performs(a *graph.Action, task string) bool {
	return a.Kind == graph.Resource && a.Rsc != nil &&
		(a.Task == task || a.Task == "notify" && a.Attr("CRM_meta_notify_operation") == task)
}

func (c *Control) stillAwaited(op awaitedOperation) bool {
	return c.now.Mono < op.deadline && c.checkProgress(operationOf(op.action)) == inProgress && (op.action.Router == "" || isMember(c.root, op.action.Router))
}

// deferral is what has to wait for some operations.
type deferral struct {
	activations map[string]bool    // of primitives
	stops       map[string]bool    // of primitives
	migrations  map[operation]bool // their migrate_to
	migrating   []string           // the primitives of those, and of migrations that follow a deferred activation
	instances   []*pendingInstance
	exclusions  []exclusion
	running     map[operation]bool // a plan repeats their orders in order to get their results
}

func (d deferral) isEmpty() bool {
	return len(d.activations)+len(d.stops)+len(d.migrations)+len(d.exclusions) == 0
}

func (d deferral) covers(a *graph.Action) bool {
	return activates(a) && d.activations[primitiveID(a.Rsc.ID)] ||
		vacates(a) && d.stops[primitiveID(a.Rsc.ID)] ||
		a.Task == "migrate_to" && changesState(a) && d.migrations[operationOf(a)] ||
		slices.ContainsFunc(d.exclusions, func(x exclusion) bool { return x.covers(a) }) && !d.running[operationOf(a)]
}

// findDeferral returns what has to wait in a plan for those operations that are still in progress.
func (c *Control) findDeferral(awaited []awaitedOperation, plan *sched.Result) deferral {
	d := deferral{activations: map[string]bool{}, migrations: map[operation]bool{}, running: map[operation]bool{}}
	for _, op := range awaited {
		if !c.stillAwaited(op) {
			continue
		}
		for _, id := range op.dependents {
			d.activations[id] = true
		}
		if !op.excluded.isEmpty() {
			d.exclusions, d.running[operationOf(op.action)] = append(d.exclusions, op.excluded), true
		}
		if op.instance != nil {
			d.instances = append(d.instances, op.instance)
		}
	}
	if len(d.instances) == 0 {
		return d
	}
	for _, a := range findPrematureActivations(c.root, c.now, d.instances, plan) {
		if a.Task == "migrate_to" {
			d.migrations[operationOf(a)] = true
		} else {
			d.activations[primitiveID(a.Rsc.ID)] = true
		}
	}
	d.migrating = d.listMigrating(c.root, plan.Graph)
	stops := peerStops{root: c.root, now: c.now, cluster: plan.Status}
	d.stops = stops.findHeld(d.instances, d.findPostponed(plan.Graph), d.removeFrom(plan.Graph))
	return d
}

// deferDependents removes the actions that have to wait from a plan, and reports whether any
// resource has to. The result of the awaited operation causes the next plan.
func (c *Control) deferDependents(res *sched.Result) (*sched.Result, bool) {
	c.awaited = slices.DeleteFunc(c.awaited, func(op awaitedOperation) bool { return !c.stillAwaited(op) })
	for _, op := range c.awaited {
		if op.instance != nil {
			op.instance.limitDelay(res.Status, c.now.Mono)
		}
	}
	deferred := c.findDeferral(c.awaited, res)
	if deferred.isEmpty() {
		return res, false
	}
	for _, op := range c.awaited {
		c.recheckIn(op.deadline - c.now.Mono)
		if op.instance != nil && op.instance.yieldsAt > c.now.Mono {
			c.recheckIn(op.instance.yieldsAt - c.now.Mono)
		}
	}
	if len(deferred.stops) > 0 {
		c.emit(Note{"info", describeHeldStops(deferred.stops, c.awaited)})
	}
	if ids := deferred.migrating; len(ids) > 0 {
		c.emit(Note{"info", "migrating " + strings.Join(ids, ", ") + " waits for " + describeInstances(c.awaited)})
	}
	reduced := *res
	reduced.Graph = deferred.removeFrom(res.Graph)
	if len(c.ledger.owed) > 0 { // the next DC would not send them
		reduced.Graph.Actions = slices.DeleteFunc(reduced.Graph.Actions, c.isOwnShutdown)
	}
	return &reduced, true
}

// removeFrom returns a graph without the deferred actions, and without those that wait for them.
func (d deferral) removeFrom(g *graph.Graph) *graph.Graph {
	reduced, delayed := *g, d.findDelayed(g)
	reduced.Actions = slices.DeleteFunc(slices.Clone(g.Actions), func(a *graph.Action) bool { return delayed[a.ID] })
	return &reduced
}

// findPostponed returns the primitives with a start that is deferred, or waits for a deferred action.
func (d deferral) findPostponed(g *graph.Graph) map[string]bool {
	delayed, postponed := d.findDelayed(g), map[string]bool{}
	for _, a := range g.Actions {
		if delayed[a.ID] && a.Task == "start" && changesState(a) {
			postponed[primitiveID(a.Rsc.ID)] = true
		}
	}
	return postponed
}

// findDelayed returns the IDs of the deferred actions, and of those that wait for them.
func (d deferral) findDelayed(g *graph.Graph) map[int]bool { return findFollowers(g, d.covers) }

// findFollowers returns the IDs of the matching actions, and of those that wait for them.
func findFollowers(g *graph.Graph, matches func(*graph.Action) bool) map[int]bool {
	next, removed := map[int][]int{}, map[int]bool{}
	var queue []int
	for _, a := range g.Actions {
		for _, input := range a.Inputs {
			next[input] = append(next[input], a.ID)
		}
		if matches(a) {
			queue = append(queue, a.ID)
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		if id := queue[0]; !removed[id] {
			removed[id], queue = true, append(queue, next[id]...)
		}
	}
	return removed
}
