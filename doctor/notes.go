package doctor

import (
	"slices"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/internal/pure/ownership"
	"mainstay/ops"
	"mainstay/status"
)

// note records a deliberate choice. A finding with the same ID replaces it.
func (d *diagnosis) note(c Check, subject, summary, consequence string) {
	f := c.Finding(subject, summary, consequence, "None, if this is intended.")
	f.Severity = ops.SeverityNote
	if !slices.ContainsFunc(d.notes, func(n ops.Finding) bool { return n.ID == f.ID }) {
		d.notes = append(d.notes, f)
	}
}

// isPinned reports whether the administrator has confined a resource to one node. A resource that
// merely depends on a pinned one is not pinned, because that is easily overlooked.
func (d *diagnosis) isPinned(r *resolve.Resource, home string) bool {
	var pins []resolve.Location
	for ; r != nil; r = r.Parent {
		for _, l := range r.Locations() {
			if !l.PromotedOnly && testsOnlyNames(l.Constraint) && d.isIntent(l.Constraint) {
				pins = append(pins, l)
			}
		}
	}
	return len(pins) > 0 && !slices.ContainsFunc(d.cluster.Nodes, func(n status.Node) bool {
		excludes := func(l resolve.Location) bool {
			score, applies := l.Score(map[string]string{"#uname": n.Name})
			return applies && score <= -cib.Infinity
		}
		return n.Name != home && n.Kind != status.Guest && !slices.ContainsFunc(pins, excludes)
	})
}

// testsOnlyNames reports whether a constraint is independent of the time and of the nodes' state.
func testsOnlyNames(constraint *cib.Elem) bool {
	only := true
	constraint.Walk(func(e *cib.Elem) bool {
		testsState := e.Name() == "expression" && e.Get("attribute") != "#uname"
		only = only && !testsState && e.Name() != "date_expression" && e.Get("id-ref") == ""
		return only
	})
	return only
}

func (d *diagnosis) isIntent(constraint *cib.Elem) bool {
	if d.owners == nil {
		d.owners = map[string]ownership.Kind{}
		for _, item := range ownership.List(d.state.CIB) {
			if item.Section == "constraints" {
				d.owners[item.Name] = item.Kind
			}
		}
	}
	owner, isListed := d.owners[constraint.ID()]
	return !isListed || owner == ownership.Intent
}
