package control

import (
	"slices"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched"
)

// A loop of plans may be halted at any point, also between the stop of a service and its
// start. So that no service waits out the pause, the control plans with everything held
// where it runs for as long as the pause lasts.

// standstill is the trigger of such a plan.
const standstill = "transition loop detected; keeping running resources in place"

// planStandstill repeats a job with a pinned CIB.
func (c *Control) planStandstill(j job) {
	j.purpose, j.planner, j.root, j.foreseen = forStandstill, new(sched.Planner), pinned(j.input), false
	j.constrained = false
	c.submit(&j)
}

// adoptStandstill executes such a plan, unless it is empty or these plans loop, too.
func (c *Control) adoptStandstill(j *job, res *sched.Result, stale func(*graph.Action) bool) {
	if doing := todo(res.Graph); len(doing) > 0 {
		if _, n := c.rounds.try(doing); n == 0 {
			j.trigger = standstill
			c.begin(j, res, stale)
			return
		}
	}
	c.become(Idle)
}

// pinned gives every resource infinite stickiness. That does not hold a promoted role, so
// optional colocations lose their influence, too. It says so in the CIB, not by a flag
// of the scheduler, so that the saved input explains and reproduces the plan.
func pinned(root *cib.Elem) *cib.Elem {
	return root.Put(pin(root.Child("configuration")))
}

func pin(e *cib.Elem) *cib.Elem {
	if e.Name() == "primitive" || e.Name() == "bundle" {
		return overrideMeta(e, e.ID()+"-restless", "resource-stickiness", "INFINITY")
	}
	if e.Name() == "rsc_colocation" && !mandatory(e) {
		return e.With("influence", "false")
	}
	kids := make([]*cib.Elem, len(e.Kids()))
	for i, k := range e.Kids() {
		kids[i] = pin(k)
	}
	return e.WithKids(kids)
}

// mandatory tells whether a colocation, or one of its sets, has an infinite score. Without
// influence its dependent could be left with no node to run on.
func mandatory(e *cib.Elem) bool {
	score, _ := cib.ParseScore(e.Get("score"))
	return max(score, -score) >= cib.Infinity || slices.ContainsFunc(e.Kids(), mandatory)
}
