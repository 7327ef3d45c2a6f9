package ownership

import (
	"slices"
	"strconv"

	"mainstay/cib"
)

// Revert gives items of root the form that they had Before. An item whose node or resource root
// lacks cannot return, and is listed as orphaned.
func Revert(root *cib.Elem, differences []Difference) (_ *cib.Elem, orphaned map[Key]bool) {
	if len(differences) == 0 {
		return root, nil
	}
	keys := map[Key]bool{}
	var items, constraints []Item // constraints come last, because they may refer to a reverted resource
	for _, d := range differences {
		keys[d.Key] = true
		if d.Section == "constraints" {
			constraints = append(constraints, d.Before...)
		} else {
			items = append(items, d.Before...)
		}
	}
	root = Without(root, func(i Item) bool { return keys[i.Key] })
	w := inserter{configuration: root.Child("configuration"), ids: map[string]bool{}}
	w.noteIDs(w.configuration)
	orphaned = map[Key]bool{}
	for _, i := range append(items, constraints...) {
		if !w.insert(i) {
			orphaned[i.Key] = true
		}
	}
	return root.Put(w.configuration), orphaned
}

// CopyAgentRecords returns into with the agents' records of from, instead of its own.
func CopyAgentRecords(into, from *cib.Elem) *cib.Elem {
	out, _ := Revert(into, slices.DeleteFunc(Compare(from, into), func(d Difference) bool {
		return d.Kind != AgentRecord || d.IsMark() && len(d.After) > 0
	}))
	return out
}

// inserter adds items to a configuration. It keeps their IDs and positions, so that loading an
// unchanged document changes nothing.
type inserter struct {
	configuration *cib.Elem
	ids           map[string]bool
}

func (w *inserter) noteIDs(e *cib.Elem) {
	e.Walk(func(k *cib.Elem) bool {
		if k.Name() != "node" { // a remote node has the ID of its resource
			w.ids[k.ID()] = true
		}
		return true
	})
}

func (w *inserter) insert(i Item) bool {
	section := w.configuration.Child(i.Section)
	if section == nil {
		section = cib.New(i.Section)
	}
	holder := findHolder(section, i)
	if holder == nil || slices.ContainsFunc(listResourceReferences(i), func(id string) bool { return !w.ids[id] }) {
		return false
	}
	w.configuration = w.configuration.Put(replaceHolder(section, holder, w.addToHolder(holder, i)))
	return true
}

func (w *inserter) addToHolder(holder *cib.Elem, i Item) *cib.Elem {
	if i.set == nil {
		w.noteIDs(i.Elem)
		return insertLike(holder, i.Elem, i.holder, i.Elem)
	}
	pair := w.withUnusedID(i.Elem)
	set := holder.ChildID(i.set.Name(), i.set.ID())
	if set != nil && isEquivalent(set.Child("rule"), i.set.Child("rule")) {
		return holder.Put(insertLike(set, pair, i.set, i.Elem))
	}
	set = w.withUnusedID(i.set.Drop(func(e *cib.Elem) bool { return e.Name() != "rule" }))
	return insertLike(holder, set.Append(pair), i.holder, i.set)
}

func (w *inserter) withUnusedID(e *cib.Elem) *cib.Elem {
	id := e.ID()
	if id == "" {
		return e
	}
	for n := 1; w.ids[id]; n++ {
		id = e.ID() + "-" + strconv.Itoa(n)
	}
	w.ids[id] = true
	return mapChildren(e.With("id", id), w.withUnusedID)
}

// insertLike puts e into parent, behind the nearest sibling that precedes original in its own parent.
func insertLike(parent, e, originalParent, original *cib.Elem) *cib.Elem {
	siblings, kids := originalParent.Kids(), parent.Kids()
	at := 0
	for _, s := range slices.Backward(siblings[:slices.Index(siblings, original)]) {
		at = 1 + slices.IndexFunc(kids, func(k *cib.Elem) bool {
			return k.Name() == s.Name() && k.ID() == s.ID() && k.Text() == s.Text()
		})
		if at > 0 {
			break
		}
	}
	if at == 0 { // a rule and the comments about parent stay first
		for at < len(kids) && (kids[at].Name() == "rule" || kids[at].Name() == cib.CommentName) {
			at++
		}
	}
	return parent.WithKids(slices.Insert(slices.Clone(kids), at, e))
}

// findHolder matches nodes as cib.MatchNodes does: by name, and otherwise by ID.
func findHolder(section *cib.Elem, i Item) *cib.Elem {
	switch {
	case i.Holder == "":
		return section
	case i.Section != "nodes":
		return findResource(section, i.Holder)
	}
	for node := range section.Named("node") {
		if node.Get("uname") == i.Holder {
			return node
		}
	}
	return section.ChildID("node", i.holder.ID())
}

func findResource(parent *cib.Elem, id string) *cib.Elem {
	for _, k := range parent.Kids() {
		if !isResource(k) {
			continue
		}
		if k.ID() == id {
			return k
		}
		if found := findResource(k, id); found != nil {
			return found
		}
	}
	return nil
}

func replaceHolder(e, old, updated *cib.Elem) *cib.Elem {
	switch {
	case e == old:
		return updated
	case e.Name() == "primitive" || isSet(e):
		return e
	}
	return mapChildren(e, func(k *cib.Elem) *cib.Elem { return replaceHolder(k, old, updated) })
}

// listResourceReferences returns the resources without which an item cannot exist.
func listResourceReferences(i Item) (ids []string) {
	if i.Section == "resources" && i.Holder != "" {
		return []string{i.Holder}
	}
	i.Elem.Walk(func(e *cib.Elem) bool {
		for _, name := range []string{"rsc", "with-rsc", "first", "then"} {
			if id := e.Get(name); id != "" {
				ids = append(ids, id)
			}
		}
		if e.Name() == "resource_ref" {
			ids = append(ids, e.ID())
		}
		return true
	})
	return ids
}
