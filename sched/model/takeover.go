package model

import (
	"strconv"

	"mainstay/cib/option"
	"mainstay/cib/resolve"
)

// TakenOverBy is the online node that last took a stateless address over on suspicion, or nil.
// The address is there, whatever the history says.
func (w *World) TakenOverBy(r *Resource) *Node {
	if !option.MoveOnSuspicion.GetOr(r.Meta, false) {
		return nil
	}
	var holder *Node
	name, latest := resolve.TakeoverAttribute(r.ID), 0
	for _, n := range w.Nodes {
		if term, err := strconv.Atoi(n.Attrs[name]); err == nil && n.Online && term > latest {
			holder, latest = n, term
		}
	}
	return holder
}
