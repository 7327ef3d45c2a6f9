package crm

import (
	"slices"

	"mainstay/cib"
)

// mergeNodes makes node statements that were entered as commands add to their nodes, as in crmsh.
// Only a file or an editor replaces a node's attributes, which include standby and agents' records.
func (s *Session) mergeNodes(sts []Statement) []Statement {
	var out []Statement
	for _, st := range sts {
		if st.Kind != "node" {
			out = append(out, st)
			continue
		}
		if i := slices.IndexFunc(out, func(o Statement) bool { return o.Kind == "node" && o.ID == st.ID }); i >= 0 {
			out[i].Elem = mergeNode(out[i].Elem, st.Elem)
			continue
		}
		for old := range s.work.Path("configuration", "nodes").Named("node") {
			if old.Get("uname") == st.ID || old.ID() == st.nodeID {
				comments, sets := splitComments(old)
				st.Elem, st.Comments = mergeNode(old.WithKids(sets), st.Elem), append(shown(comments), st.Comments...)
				break
			}
		}
		out = append(out, st)
	}
	return out
}

// mergeNode adds the attributes and utilization of update to a node.
func mergeNode(node, update *cib.Elem) *cib.Elem {
	for _, a := range update.Attrs() {
		node = node.With(a.Name, a.Value)
	}
	old, added := slices.Clone(node.Kids()), []*cib.Elem(nil)
	for _, set := range update.Kids() {
		if i := slices.IndexFunc(old, func(o *cib.Elem) bool { return extendsSet(set, o) }); i >= 0 {
			old[i] = mergeOptions(old[i], set)
		} else {
			added = append(added, set)
		}
	}
	return node.WithKids(append(old, added...))
}

// extendsSet reports whether a set of a statement stands for an existing one: it has its ID, or
// applies under the same conditions.
func extendsSet(set, old *cib.Elem) bool {
	if set.Name() != old.Name() || set.Get("id-ref") != old.Get("id-ref") {
		return false
	}
	if set.ID() != "" {
		return set.ID() == old.ID()
	}
	return set.Get("score") == old.Get("score") && set.Child("rule") == nil && old.Child("rule") == nil
}

// dropsLevels reports whether the fencing_topology statements lack a level that exists.
func (s *Session) dropsLevels(sts []Statement) bool {
	key := func(level *cib.Elem) (k [6]string) {
		for i, name := range []string{"index", "devices", "target", "target-pattern", "target-attribute", "target-value"} {
			k[i] = level.Get(name)
		}
		return k
	}
	stated := map[[6]string]bool{}
	for _, st := range sts {
		for level := range st.Elem.Named("fencing-level") {
			stated[key(level)] = true
		}
	}
	for level := range s.work.Path("configuration", "fencing-topology").Named("fencing-level") {
		if !stated[key(level)] {
			return true
		}
	}
	return false
}
