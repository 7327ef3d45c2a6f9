package change

import (
	"slices"

	"mainstay/cib"
	"mainstay/internal/pure/ownership"
)

// Load is Parse for a document that enters a cluster: it changes only what the scope allows.
func Load(root *cib.Elem, text []byte, replace bool, scope ownership.Scope) *Change {
	c := Parse(root, text, replace)
	if c.After == nil {
		return c
	}
	if ownership.IsHandover(root, c.After) {
		scope = ownership.ScopeExact
	}
	current := root
	if !replace { // only a delete statement removes a constraint, so the text has named it
		remaining := c.After.Path("configuration", "constraints")
		current = ownership.Without(root, func(i ownership.Item) bool {
			isBan := i.Kind == ownership.OperatingState && i.Section == "constraints"
			return isBan && remaining.ChildID(i.Elem.Name(), i.Name) == nil
		})
	}
	c.confine(root, current, scope)
	return c
}

// Propose returns the change from root to another CIB, as far as the scope allows it.
func Propose(root, proposed *cib.Elem, scope ownership.Scope) *Change {
	c := &Change{After: proposed}
	c.confine(root, root, scope)
	return c
}

func (c *Change) confine(root, current *cib.Elem, scope ownership.Scope) {
	var report ownership.Report
	c.After, report = ownership.Import(current, c.After, scope)
	c.Notes, c.Problems = report.Notes(), slices.Concat(c.Problems, report.Problems())
	// The operating state is settled now. The daemon checks the records again, because it sees
	// those that ACLs hide from this user.
	if c.Scope = scope; scope == ownership.ScopeIntent {
		c.Scope = ownership.ScopeState
	}
	c.Edits = nil
	if patch := cib.DiffUnversioned(root, c.After); patch != nil {
		c.Edits = []cib.Edit{{Op: cib.OpPatch, Elem: patch}}
	}
}
