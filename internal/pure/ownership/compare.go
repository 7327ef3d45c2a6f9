package ownership

import (
	"slices"

	"mainstay/cib"
)

// Difference is an item that differs between two CIBs.
type Difference struct {
	Key
	Kind          Kind
	Before, After []Item // empty where the item is absent
}

// Compare lists the items that differ: those of before in document order, and then the new ones.
func Compare(before, after *cib.Elem) []Difference {
	return slices.DeleteFunc(pairItems(before, after), Difference.isUnchanged)
}

func pairItems(before, after *cib.Elem) []Difference {
	c := newClassifier(before, after)
	var all []Difference
	index := map[Key]int{}
	entry := func(i Item) *Difference {
		if _, ok := index[i.Key]; !ok {
			index[i.Key] = len(all)
			all = append(all, Difference{Key: i.Key})
		}
		d := &all[index[i.Key]]
		d.Kind = max(d.Kind, i.Kind)
		return d
	}
	for _, i := range c.list(before) {
		d := entry(i)
		d.Before = append(d.Before, i)
	}
	for _, i := range c.list(after) {
		d := entry(i)
		d.After = append(d.After, i)
	}
	return all
}

func (d Difference) isUnchanged() bool {
	return slices.EqualFunc(d.Before, d.After, func(a, b Item) bool { return a.Elem.Equal(b.Elem) }) &&
		!d.ChangesMeaning()
}

// ChangesMeaning reports whether more differs than IDs and the order of XML attributes.
func (d Difference) ChangesMeaning() bool {
	return !slices.EqualFunc(d.Before, d.After, func(a, b Item) bool {
		return isEquivalent(a.Elem, b.Elem) && isEquivalent(a.set.Child("rule"), b.set.Child("rule"))
	})
}

func isEquivalent(a, b *cib.Elem) bool {
	if a.Equal(b) {
		return true
	}
	for _, attr := range slices.Concat(a.Attrs(), b.Attrs()) {
		if attr.Name == "id" && a.Name() != "resource_ref" {
			continue
		}
		if a.Get(attr.Name) != b.Get(attr.Name) {
			return false
		}
	}
	return a.Name() == b.Name() && slices.EqualFunc(a.Kids(), b.Kids(), isEquivalent)
}

// item returns any version of the item.
func (d Difference) item() Item {
	if len(d.Before) > 0 {
		return d.Before[0]
	}
	return d.After[0]
}

// hasHolderIn reports whether a CIB has the item's node or resources.
func (d Difference) hasHolderIn(root *cib.Elem) bool {
	if d.Section == "nodes" {
		return findHolder(root.Path("configuration", "nodes"), d.item()) != nil
	}
	return !slices.ContainsFunc(listResourceReferences(d.item()), func(id string) bool {
		return findResource(root.Path("configuration", "resources"), id) == nil
	})
}
