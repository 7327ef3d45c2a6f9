package cib

import (
	"maps"
	"slices"
	"sync"
)

// indexFrom is the number of children from which an index is cheaper than a search, a copy and a hash.
const indexFrom = 64

// PutIndexed is Put for an element with many children that change one at a time, such as the
// history of a node. With n children, it takes amortized O(√n) time instead of O(n), and so does
// ChildID on the result. The result is a draft if it has many children.
func (e *Elem) PutIndexed(kid *Elem) *Elem {
	if e.index == nil && len(e.kids) < indexFrom {
		return e.Put(kid)
	}
	c := e.Drafted()
	if c.index == nil {
		c.index, c.kids = newKidsIndex(e.kids), nil
	}
	c.index = c.index.put(kid)
	return c
}

// kidsIndex is an immutable list of children: a base that successive versions share, and the few
// changes made since. The plain list is built only for a version whose reader asks for it.
type kidsIndex struct {
	base      []*Elem
	positions map[kidKey]int // in base, of the first child with each key
	changes   []kidChange    // in order; a position beyond the base appends
	length    int
	list      func() []*Elem
}

type kidKey struct{ name, id string }

type kidChange struct {
	kid      *Elem
	position int32
	tag      uint16 // tagOf the id
}

func newKidsIndex(kids []*Elem) *kidsIndex {
	positions := make(map[kidKey]int, len(kids))
	for i, k := range slices.Backward(kids) {
		positions[kidKey{k.name, k.ID()}] = i
	}
	return &kidsIndex{base: kids, positions: positions, length: len(kids)}
}

// find returns the first child with a name and an id, or -1 and nil.
func (x *kidsIndex) find(name, id string) (int, *Elem) {
	tag := tagOf(id)
	for _, c := range slices.Backward(x.changes) {
		if c.tag == tag && c.kid.name == name && c.kid.ID() == id {
			return int(c.position), c.kid
		}
	}
	if i, ok := x.positions[kidKey{name, id}]; ok {
		return i, x.base[i]
	}
	return -1, nil
}

func (x *kidsIndex) put(kid *Elem) *kidsIndex {
	if n := len(x.changes); n*n > 4*x.length {
		x = x.compact()
	}
	next := &kidsIndex{base: x.base, positions: x.positions, length: x.length}
	position, _ := x.find(kid.name, kid.ID())
	if position < 0 {
		position = next.length
		next.length++
	}
	next.changes = slices.Concat(x.changes, []kidChange{{kid, int32(position), tagOf(kid.ID())}})
	next.list = sync.OnceValue(next.flatten)
	return next
}

// compact moves the changes into a new base. It avoids list, whose lock a reader with a lower
// priority than the event loop may hold.
func (x *kidsIndex) compact() *kidsIndex {
	next := &kidsIndex{base: x.flatten(), positions: x.positions, length: x.length}
	if x.length > len(x.base) {
		next.positions = maps.Clone(x.positions)
		for i := len(x.base); i < x.length; i++ {
			next.positions[kidKey{next.base[i].name, next.base[i].ID()}] = i
		}
	}
	return next
}

func (x *kidsIndex) flatten() []*Elem {
	kids := make([]*Elem, x.length)
	copy(kids, x.base)
	for _, c := range x.changes {
		kids[c.position] = c.kid
	}
	return kids
}
