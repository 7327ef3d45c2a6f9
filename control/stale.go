package control

import (
	"time"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched"
	"mainstay/transit"
)

// A change of the CIB cancels the plan that is being computed. If changes arrived faster than
// plans, nothing would ever be done. So after freeRestarts the scheduler is allowed to finish,
// and those actions begin that the changes cannot have affected. The rest is planned again.
const (
	freeRestarts    = 2
	firstProtection = 10 * time.Second
	maxDoublings    = 10
)

// protection is how long the next job may run on after a change. It is finite because the change
// may remove what makes planning slow, and doubles so that any plan completes eventually.
func (c *Control) protection() time.Duration {
	if c.restarts < freeRestarts {
		return 0
	}
	return firstProtection << min(c.restarts-freeRestarts, maxDoublings)
}

// restartDue is when the running job is to be cancelled because of a change; 0 if it is not.
func (c *Control) restartDue() time.Duration {
	if c.job == nil || c.trigger == "" {
		return 0
	}
	return c.job.protectedUntil
}

// validate decides whether a finished plan is usable. If only a part is, stale tells the other actions.
func (c *Control) validate(j *job, res *sched.Result) (stale func(*graph.Action) bool, usable bool) {
	expired := res.RecheckAt.After(j.at) && !c.now.Wall.Before(res.RecheckAt)
	if expired || c.hold != 0 || c.unproven != j.unproven {
		return nil, false
	}
	if c.trigger == "" && c.root == j.basis {
		c.restarts = 0
		return nil, true
	}
	if c.restarts < freeRestarts {
		c.restarts++
		return nil, false
	}
	root := c.input()
	impact := sched.ImpactOf(j.input, root)
	if impact.None() {
		return nil, true
	}
	stale = func(a *graph.Action) bool { return invalidated(a, impact, root) }
	return stale, !impact.Cluster && len(firstActions(transit.Start{Graph: res.Graph, Omit: stale})) > 0
}

// invalidated reports whether an action may be wrong after a change to some resources.
func invalidated(a *graph.Action, impact sched.Impact, root *cib.Elem) bool {
	switch {
	case a.Kind == graph.Pseudo:
		return impact.AllResources
	case a.Task == "stonith": // only a lost member is fenced regardless of resources
		return isRemote(root, a.Node) || cib.NodeState(root, a.Node).Get("in_ccm") != "false"
	}
	return a.Rsc == nil || impact.Affects(a.Rsc.ID)
}

// firstActions lists the actions that a graph begins with.
func firstActions(start transit.Start) (first []*graph.Action) {
	for _, e := range newTransit(Config{}).Step(0, start) {
		if d, ok := e.(transit.Dispatch); ok {
			first = append(first, d.Action)
		}
	}
	return first
}
