package crm

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
)

// redirectConstraints makes constraints on the members of a new group or clone refer to it
// instead, as crmsh does. Constraints from later statements stay as they were written. It
// returns a line for each change.
func (s *Session) redirectConstraints(sts []Statement) string {
	var notes strings.Builder
	lines := definedAt(sts)
	for _, st := range sts {
		if !slices.Contains([]string{"group", "clone", "ms"}, st.Kind) {
			continue
		}
		conf := s.work.Child("configuration")
		var kept []*cib.Elem
		for _, c := range conf.Child("constraints").Kids() {
			next := c
			if lines[c.ID()] < st.Line {
				next = redirect(c, st.Children, st.ID)
			}
			if next == nil {
				fmt.Fprintf(&notes, "INFO: %s:%s deleted, because all of its resources are in %s\n", kindOfElem(c), c.ID(), st.ID)
				continue
			}
			if kept = append(kept, next); next != c {
				fmt.Fprintf(&notes, "INFO: %s:%s now refers to %s\n", kindOfElem(c), c.ID(), st.ID)
			}
		}
		if !slices.Equal(kept, conf.Child("constraints").Kids()) {
			s.work = s.work.Put(conf.Put(conf.Child("constraints").WithKids(kept)))
		}
	}
	return notes.String()
}

// redirect replaces members by their parent in a constraint. It returns nil if the constraint
// would then relate the parent to itself.
func redirect(c *cib.Elem, members []string, parent string) *cib.Elem {
	next, seen, resources := c, false, 0
	for _, name := range []string{"rsc", "with-rsc", "first", "then"} {
		if slices.Contains(members, c.Get(name)) {
			if seen {
				return nil
			}
			next, seen = next.With(name, parent), true
		}
	}
	if c.Child("resource_set") == nil {
		return next
	}
	var sets []*cib.Elem
	for _, set := range c.Kids() {
		var refs []*cib.Elem
		for _, ref := range set.Kids() {
			if ref.Name() == "resource_ref" && slices.Contains(members, ref.ID()) {
				if seen {
					continue
				}
				ref, seen = ref.With("id", parent), true
			}
			if refs = append(refs, ref); ref.Name() == "resource_ref" {
				resources++
			}
		}
		if len(refs) > 0 || set.Name() != "resource_set" {
			sets = append(sets, set.WithKids(refs))
		}
	}
	switch {
	case !seen:
		return c
	case resources < 2 && (c.Name() == "rsc_order" || c.Name() == "rsc_colocation"):
		return nil
	}
	return asPair(c.WithKids(sets))
}
