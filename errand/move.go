package errand

import (
	"slices"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/pure/ownership"
)

// clearForMove removes an earlier move and the ban of the destination. Other bans stay, unless a move
// without a destination would have nowhere to go, as when a resource returns within a pair. An agent's
// ban always stays, because it keeps a node with diverged data out.
func clearForMove(root *cib.Elem, rsc, node string, away bool) []cib.Edit {
	edits, ids := intent.Clear(root, rsc, "")
	constraints := map[string]ownership.Item{}
	for _, i := range ownership.List(root) {
		if i.Section == "constraints" {
			constraints[i.Name] = i
		}
	}
	banOf := func(node string) string { return intent.Ban(rsc, node, intent.Placing{}).Elem.ID() }
	hasDestination := !away || slices.ContainsFunc(intent.Nodes(root), func(n string) bool {
		return n != node && !slices.Contains(ids, banOf(n))
	})
	return slices.DeleteFunc(edits, func(e cib.Edit) bool {
		c := constraints[e.Elem.ID()]
		on := intent.LocationNode(c.Elem)
		bansOtherNode := c.Kind == ownership.OperatingState && on != node && c.Name == banOf(on)
		return c.Kind == ownership.AgentRecord || bansOtherNode && hasDestination
	})
}
