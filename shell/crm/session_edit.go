package crm

import (
	"slices"

	"mainstay/cib"
)

// dropRemovedOptions deletes the options that an editor has removed from their sets. An update only adds to a set.
func dropRemovedOptions(root *cib.Elem, shown, edited []Statement) *cib.Elem {
	sections := map[string]string{"property": "crm_config", "rsc_defaults": "rsc_defaults", "op_defaults": "op_defaults"}
	for _, st := range shown {
		conf := root.Child("configuration")
		section := conf.Child(sections[st.Kind])
		for _, set := range section.Kids() {
			if set.ID() != st.ID {
				continue
			}
			root = root.Put(conf.Put(section.Put(set.Drop(func(pair *cib.Elem) bool {
				setsIt := func(x Statement) bool { return x.Kind == st.Kind && x.ID == st.ID && x.sets(pair.Get("name")) }
				return setsIt(st) && !slices.ContainsFunc(edited, setsIt)
			}))))
		}
	}
	return root
}

func (st Statement) sets(name string) (found bool) {
	st.Elem.Walk(func(e *cib.Elem) bool {
		found = found || name != "" && e.Name() == "nvpair" && e.Get("name") == name
		return !found
	})
	return found
}
