package control

import (
	"slices"

	"mainstay/cib"
	"mainstay/graph"
)

// Held is an input: the nodes that a fence device may be about to take down. Nothing is
// started or promoted on them.
type Held struct{ Nodes []string }

func (Held) input() {}

// setHeld asks for a new plan if the last one avoided a node that is now released, or uses one
// that is now held.
func (c *Control) setHeld(nodes []string) {
	before := c.held
	if c.held = nodes; c.state == NotCoordinator {
		return
	}
	for _, node := range before {
		if !slices.Contains(nodes, node) && slices.Contains(c.avoided, node) {
			c.rounds.begin()
			c.want("fencing of " + node + " finished")
		}
	}
	for _, node := range nodes {
		if !slices.Contains(before, node) && activatesUnfenced(c.transit.Active(), node) {
			c.want("fencing of " + node + " started")
		}
	}
}

// activatesUnfenced reports whether a graph activates a resource on a node that it does not fence first.
func activatesUnfenced(g *graph.Graph, node string) bool {
	has := func(tasks ...string) bool {
		return slices.ContainsFunc(g.Actions, func(a *graph.Action) bool { return a.Node == node && slices.Contains(tasks, a.Task) })
	}
	return g != nil && has("start", "promote", "migrate_from") && !has("stonith")
}

// markHeld flags the held nodes in the scheduler's input.
func (c *Control) markHeld(root *cib.Elem) *cib.Elem {
	for _, node := range c.held {
		if ns := cib.NodeState(root, node); ns != nil {
			root = root.Put(root.Child("status").Put(ns.With("fencing-pending", "1")))
		}
	}
	return root
}
