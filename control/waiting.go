package control

import (
	"slices"

	"mainstay/graph"
)

// DependsOn reports whether a restart of a node's daemon would set the DC back: it is about to
// plan, or it waits for an action on that node.
func (c *Control) DependsOn(node string) bool {
	switch c.state {
	case Idle, Holding:
		return false
	case Transition, Aborting:
		return slices.ContainsFunc(c.transit.InFlight(), func(a *graph.Action) bool {
			return a.Node == node || a.Router == node
		})
	}
	return true
}
