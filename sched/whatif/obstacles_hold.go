package whatif

import (
	"strings"

	"mainstay/cib"
	"mainstay/internal/pure/evidence"
	"mainstay/internal/pure/fenceloop"
	"mainstay/internal/pure/ownership"
)

// heldOrFailed finds the holds of a resource before its failures, because they need more than a cleanup.
func (q *question) heldOrFailed(of relation) (out []Obstacle) {
	for _, r := range listHolds(q.in.CIB, of.id, q.node) {
		out = append(out, Obstacle{Text: r.Describe(), First: r.Repair() + ", then run", Command: r.Command(),
			Harm: Repair, remove: func(root *cib.Elem) *cib.Elem { return Forget(root, of.id, r.Node) }})
	}
	if q.node != "" && out != nil {
		return out
	}
	return append(out, q.failed(of)...)
}

// listHolds returns the holds of a primitive on one node, or on all.
func listHolds(root *cib.Elem, id, node string) (out []fenceloop.Record) {
	for _, r := range fenceloop.List(root) {
		if r.IsHeld() && r.Primitive() == id && (node == "" || r.Node == node) {
			out = append(out, r)
		}
	}
	return out
}

// releaseHolds predicts a cleanup after a successful repair. Nothing probes a node that is down.
func releaseHolds(root *cib.Elem, id, node string) *cib.Elem {
	for _, r := range listHolds(root, id, node) {
		if r.NeedsProbe() && evidence.IsDown(cib.NodeState(root, r.Node)) {
			continue
		}
		if next, err := cib.Apply(root, fenceloop.Record{Key: r.Key}.Edits(root)); err == nil {
			root = next // the cluster would keep the hold after an error too
		}
	}
	return root
}

// findReleased returns a resource that a restore holds in one CIB but not in the other, or "".
func findReleased(before, after *cib.Elem) string {
	remaining := after.Path("configuration", "constraints")
	for c := range before.Path("configuration", "constraints").Named("rsc_location") {
		if strings.HasPrefix(c.ID(), ownership.RestoreHoldPrefix) && remaining.ChildID(c.Name(), c.ID()) == nil {
			return c.Get("rsc")
		}
	}
	return ""
}
