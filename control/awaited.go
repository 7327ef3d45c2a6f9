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
	isInstance bool          // it starts or promotes a clone instance
	join       *join         // nil unless it starts a clone instance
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
	exclusions := exclusionFinder{root: c.root, now: c.now.Wall}
	for _, a := range c.transit.InFlight() {
		op := awaitedOperation{action: a, excluded: exclusions.find(a)}
		if (a.Task == "start" || a.Task == "promote") && a.Attr("CRM_meta_clone") != "" {
			op.dependents, op.isInstance = c.listDependents(a, owed), true
			if a.Task == "start" {
				op.join = cmp.Or(c.findJoin(a), &join{start: a})
			}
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

// findJoin returns the join of a start that is awaited already, as when a plan has repeated its order.
func (c *Control) findJoin(start *graph.Action) *join {
	for _, op := range c.awaited {
		if op.join != nil && op.concerns(start) {
			return op.join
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

// listMigrating returns the primitives whose live migration waits.
func (d deferral) listMigrating() (ids []string) {
	for op := range d.migrations { //order: sorted below
		ids = append(ids, primitiveID(op.rsc))
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// findDeferral returns what has to wait in a plan for those operations that are still in progress.
func (c *Control) findDeferral(awaited []awaitedOperation, plan *sched.Result) deferral {
	d := deferral{activations: map[string]bool{}, migrations: map[operation]bool{}, running: map[operation]bool{}}
	var joins []*join
	var instances []*graph.Action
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
		if op.isInstance {
			instances = append(instances, op.action)
		}
		if op.join != nil {
			joins = append(joins, op.join)
		}
	}
	for _, a := range findPrematureActivations(c.root, c.now, instances, plan) {
		if a.Task == "migrate_to" {
			d.migrations[operationOf(a)] = true
		} else {
			d.activations[primitiveID(a.Rsc.ID)] = true
		}
	}
	if len(joins) > 0 {
		stops := peerStops{root: c.root, now: c.now, cluster: plan.Status}
		d.stops = stops.findHeld(joins, d.findPostponed(plan.Graph), d.removeFrom(plan.Graph))
	}
	return d
}

// deferDependents removes the actions that have to wait from a plan, and reports whether any
// resource has to. The result of the awaited operation causes the next plan.
func (c *Control) deferDependents(res *sched.Result) (*sched.Result, bool) {
	c.awaited = slices.DeleteFunc(c.awaited, func(op awaitedOperation) bool { return !c.stillAwaited(op) })
	for _, op := range c.awaited {
		if op.join != nil {
			op.join.limitDelay(res.Status, c.now.Mono)
		}
	}
	deferred := c.findDeferral(c.awaited, res)
	if deferred.isEmpty() {
		return res, false
	}
	for _, op := range c.awaited {
		c.recheckIn(op.deadline - c.now.Mono)
		if op.join != nil && op.join.yieldsAt > c.now.Mono {
			c.recheckIn(op.join.yieldsAt - c.now.Mono)
		}
	}
	if len(deferred.stops) > 0 {
		c.emit(Note{"info", describeHeldStops(deferred.stops, c.awaited)})
	}
	if ids := deferred.listMigrating(); len(ids) > 0 {
		c.emit(Note{"info", "migrating " + strings.Join(ids, ", ") + " waits for a clone's start or promotion"})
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
