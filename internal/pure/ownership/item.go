// Package ownership decides who may change each element of the configuration.
//
// One document holds the administrator's intent, the operating state, the records of agents and the
// records of the cluster. A saved document has old copies of all four, and an old promotion score
// can promote a stale replica. These rules apply wherever a document enters the cluster:
//
//   - It changes intent, and the operating state that it states.
//   - It changes agents' records only on request. Their absence is a record too, so it adds none.
//   - It never changes the cluster's records.
//   - An element that is a record in either the document or the cluster counts as a record.
//
// Records are recognized by name (classify.go), or because an agent wrote them (marks.go).
package ownership

import (
	"slices"

	"mainstay/cib"
)

// Kind says who owns an item. A greater kind is better protected.
type Kind int

// The kinds.
const (
	Intent         Kind = iota
	OperatingState      // standby, maintenance mode, bans and target roles
	Derived             // properties that describe the cluster, such as dc-version
	AgentRecord
	ClusterRecord // procedures and errands with their bans and standbys, and counts of fencing
)

// String implements fmt.Stringer.
func (k Kind) String() string {
	return [...]string{"intent", "operating state", "derived property", "agent record", "cluster record"}[k]
}

// Key identifies an item across versions. Tools choose different IDs for the same attribute, so
// attributes are identified by name.
type Key struct {
	Section string
	Holder  string // the node's name or the resource's ID; empty directly below a section
	Set     string // element name of an attribute's set; empty for other items
	Name    string // an attribute's name, otherwise the ID
}

// String names the item for the operator.
func (k Key) String() string {
	switch {
	case k.Holder == "":
		return k.Name
	case k.Section == "nodes":
		return k.Name + " on " + k.Holder
	}
	return k.Name + " of " + k.Holder
}

// Item is a unit of ownership: an attribute, a constraint, an errand's set or a generated resource.
type Item struct {
	Key
	Kind Kind
	Elem *cib.Elem

	holder, set *cib.Elem
}

// IsRecord reports whether an agent or the cluster has written the item.
func (i Item) IsRecord() bool { return i.Kind >= AgentRecord }

// List returns the items of a CIB in document order. A key occurs once for each set that has it.
func List(root *cib.Elem) []Item { return newClassifier(root).list(root) }

// Without returns a CIB without the selected items, and without the sets that this empties.
func Without(root *cib.Elem, selected func(Item) bool) *cib.Elem {
	return newClassifier(root).drop(root, selected)
}

// WithoutRecords returns a CIB without the records of agents and of the cluster.
func WithoutRecords(root *cib.Elem) *cib.Elem { return Without(root, Item.IsRecord) }

// WithoutEmptySets removes the sets that remain when their last attribute is deleted. They have no
// effect, so comparisons ignore them.
func WithoutEmptySets(e *cib.Elem) *cib.Elem {
	return mapChildren(e, func(k *cib.Elem) *cib.Elem {
		switch {
		case k.Name() == "status":
			return k
		case isSet(k) && len(k.Kids()) == 0 && k.Get("id-ref") == "":
			return nil
		}
		return WithoutEmptySets(k)
	})
}

func (c classifier) list(root *cib.Elem) (items []Item) {
	c.drop(root, func(i Item) bool {
		items = append(items, i)
		return false
	})
	return items
}

func (c classifier) drop(root *cib.Elem, selected func(Item) bool) *cib.Elem {
	before := root.Child("configuration")
	after := mapChildren(before, func(section *cib.Elem) *cib.Elem {
		return filter{c, section.Name(), selected}.applyToHolder(section, "")
	})
	if after == before {
		return root
	}
	return root.Put(after)
}

// filter removes the selected items from one section.
type filter struct {
	classifier
	section  string
	selected func(Item) bool
}

func (f filter) applyToHolder(holder *cib.Elem, name string) *cib.Elem {
	return mapChildren(holder, func(e *cib.Elem) *cib.Elem {
		switch {
		case e.Name() == cib.CommentName:
		case f.section == "constraints", isSet(e) && isOfErrand(e), e.Name() == "clone" && isPairID(e.ID()):
			return f.applyToItem(Item{Key: Key{f.section, name, "", e.ID()}, Elem: e, holder: holder})
		case isSet(e):
			return f.applyToSet(holder, name, e)
		case e.Name() == "node":
			return f.applyToHolder(e, e.Get("uname"))
		case isResource(e):
			return f.applyToHolder(e, e.ID())
		}
		return e
	})
}

func (f filter) applyToSet(holder *cib.Elem, name string, set *cib.Elem) *cib.Elem {
	conditional := set.Child("rule") != nil
	rest := mapChildren(set, func(pair *cib.Elem) *cib.Elem {
		key := Key{f.section, name, set.Name(), pair.Get("name")}
		if key.Name == "" || conditional && isOperatingState(key) { // a maintenance window is intent
			return pair
		}
		return f.applyToItem(Item{Key: key, Elem: pair, holder: holder, set: set})
	})
	if rest != set && len(rest.Kids()) == 0 && !f.referenced[set.ID()] {
		return nil
	}
	return rest
}

func (f filter) applyToItem(i Item) *cib.Elem {
	if i.Kind = f.classify(i); f.selected(i) {
		return nil
	}
	return i.Elem
}

// mapChildren replaces each child, or removes it if the result is nil. It returns e if none changes.
func mapChildren(e *cib.Elem, replace func(*cib.Elem) *cib.Elem) *cib.Elem {
	kids := make([]*cib.Elem, 0, len(e.Kids()))
	for _, k := range e.Kids() {
		if k = replace(k); k != nil {
			kids = append(kids, k)
		}
	}
	if slices.Equal(kids, e.Kids()) {
		return e
	}
	return e.WithKids(kids)
}

// The element names of sets.
const (
	attributeSet   = "instance_attributes"
	metaSet        = "meta_attributes"
	propertySet    = "cluster_property_set"
	utilizationSet = "utilization"
)

func isSet(e *cib.Elem) bool {
	return slices.Contains([]string{attributeSet, metaSet, propertySet, utilizationSet}, e.Name())
}

func isResource(e *cib.Elem) bool {
	return slices.Contains([]string{"primitive", "group", "clone", "master", "bundle"}, e.Name())
}
