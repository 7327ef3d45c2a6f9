package control

import (
	"time"

	"mainstay/graph"
	"mainstay/sched"
	"mainstay/transit"
)

// overtime is how long the last operations of an aborted transition are waited for before
// the control looks whether something else could be done. A database may take minutes to
// start, and another service that failed meanwhile must not be down for as long.
const overtime = time.Second

// linger has the control look beyond an aborted transition, if it lasts.
func (c *Control) linger() {
	if c.late == 0 && c.transit.Aborting() {
		c.late = c.now.Mono + overtime
	}
}

// overtake gives an aborted transition up of which nothing but starts and stops is under
// way, if a new plan has something to do that needs none of them. As in a new view the
// scheduler plans with what is under way, nodes answer the new orders for it, and its end
// makes for another plan if nobody waits for it any more.
func (c *Control) overtake() {
	busy := c.transit.InFlight()
	for _, a := range busy {
		if !c.underWay(a) {
			c.linger() // it is a matter of a moment, or nothing can be planned without it
			return
		}
	}
	res := c.planner.Schedule(sched.Input{CIB: sched.Unreached(c.input()), Now: c.now.Wall, Unproven: c.unproven})
	for _, e := range newTransit().Step(c.now.Mono, transit.Start{Graph: res.Graph}) {
		if d, ok := e.(transit.Dispatch); ok && !concerned(busy, d.Action) {
			c.rounds.unfinished()
			c.giveUp("something else is to be done")
			c.become(Idle)
			return
		}
	}
}

// concerned tells whether an action is about a resource that something is under way for on
// the same node. The instances of a clone have one name, and need not wait for each other.
func concerned(busy []*graph.Action, a *graph.Action) bool {
	for _, b := range busy {
		if a.Rsc != nil && a.Rsc.ID == b.Rsc.ID && a.Node == b.Node {
			return true
		}
	}
	return false
}

// underWay tells whether an action is a start or stop that has begun.
func (c *Control) underWay(a *graph.Action) bool {
	return a.Kind == graph.Resource && a.Rsc != nil && (a.Task == "start" || a.Task == "stop") && c.begun(a)
}
