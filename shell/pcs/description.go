package pcs

import (
	"fmt"
	"slices"

	"mainstay/cib"
)

// describable are the elements that have a description attribute.
var describable = []string{"acl_permission", "acl_role", "alert", "bundle", "clone", "group", "master", "node", "primitive", "recipient"}

func elementCommands() []command {
	return []command{{path: "cib element description", maxArgs: 2, usage: "<element id> [<description>]", run: (*shell).describeElement}}
}

// describeElement prints or sets the description of an element; an empty text removes it.
func (s *shell) describeElement(args []string) error {
	if err := need(args, 1, 2, "cib element description"); err != nil {
		return err
	}
	found := false
	var visit func(*cib.Elem) *cib.Elem
	visit = func(e *cib.Elem) *cib.Elem {
		if e.ID() == args[0] && slices.Contains(describable, e.Name()) {
			if found = true; len(args) == 2 {
				return withAttrs(e, []pair{{"description", args[1]}})
			}
			s.print("%s\n", e.Get("description"))
		}
		for i, k := range e.Kids() {
			if changed := visit(k); changed != k {
				return e.WithKids(slices.Replace(slices.Clone(e.Kids()), i, i+1, changed))
			}
		}
		return e
	}
	if configuration := visit(s.root.Child("configuration")); len(args) == 2 {
		s.root = s.root.Put(configuration)
	}
	if !found {
		return fmt.Errorf("'%s' does not exist, or is not one of %s", args[0], quote(describable))
	}
	return nil
}
