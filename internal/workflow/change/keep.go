package change

import (
	"slices"

	"mainstay/cib"
	"mainstay/internal/pure/ownership"
)

// Load is Parse for a document that enters a cluster: it changes only what the scope allows. The
// text is the complete definition of the option sets named in redefined, instead of adding to them.
func Load(root *cib.Elem, text []byte, replace bool, scope ownership.Scope, redefined ...string) *Change {
	c := Parse(withEmptySets(root, redefined), text, replace)
	if c.After == nil {
		return c
	}
	current := root
	if !replace {
		current = c.applyDeletions(root, scope)
	}
	// The second test shows that the text itself states maintenance mode.
	if ownership.IsHandover(root, c.After) && ownership.IsHandover(root, Parse(root, text, true).After) {
		after, report := ownership.ImportHandover(current, c.After, scope)
		return c.conclude(root, after, report, ownership.ScopeExact)
	}
	after, report := ownership.Import(current, c.After, scope)
	return c.conclude(root, after, report, scope)
}

// Propose returns the change from root to another CIB, as far as the scope allows it.
func Propose(root, proposed *cib.Elem, scope ownership.Scope) *Change {
	after, report := ownership.Import(root, proposed, scope)
	return new(Change).conclude(root, after, report, scope)
}

func withEmptySets(root *cib.Elem, ids []string) *cib.Elem {
	for _, name := range []string{"crm_config", "rsc_defaults", "op_defaults"} {
		for _, set := range root.Path("configuration", name).Kids() {
			if slices.Contains(ids, set.ID()) {
				configuration := root.Child("configuration")
				root = root.Put(configuration.Put(configuration.Child(name).Put(set.WithKids(nil))))
			}
		}
	}
	return root
}

// applyDeletions returns root without the bans that delete statements have named, and refuses those
// that name a record.
func (c *Change) applyDeletions(root *cib.Elem, scope ownership.Scope) *cib.Elem {
	remaining := c.After.Path("configuration", "constraints")
	return ownership.Without(root, func(i ownership.Item) bool {
		if i.Kind == ownership.Intent || i.Section != "constraints" || remaining.ChildID(i.Elem.Name(), i.Name) != nil {
			return false
		}
		if i.Kind == ownership.AgentRecord && scope != ownership.ScopeExact {
			c.fail(cib.Problem{ID: i.Name, Msg: "cannot delete " + i.Name + ": it is an agent's record",
				Remedy: "if no stale replica can be promoted without it, use --exact"})
		}
		return i.Kind == ownership.OperatingState
	})
}

func (c *Change) conclude(root, after *cib.Elem, report ownership.Report, scope ownership.Scope) *Change {
	c.After = after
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
	return c
}
