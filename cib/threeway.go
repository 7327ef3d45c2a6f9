package cib

import (
	"fmt"
	"slices"
)

// MergeChanges makes in the configuration of now what changed from base to changed.
// Where now has changed the same thing in another way it stays, and is listed.
func MergeChanges(base, changed, now *Elem) (merged *Elem, conflicts []string) {
	m := &threeWay{}
	conf := m.merge(base.Child("configuration"), changed.Child("configuration"), now.Child("configuration"), "")
	return now.Put(conf), m.conflicts
}

type threeWay struct{ conflicts []string }

func (m *threeWay) conflict(in string, format string, args ...any) {
	m.conflicts = append(m.conflicts, fmt.Sprintf(format, args...)+in)
}

// merge takes an element over from "theirs" as far as they changed it. Each of the
// three may be nil: it is not there.
func (m *threeWay) merge(base, theirs, ours *Elem, in string) *Elem {
	switch {
	case theirs.Equal(base) || theirs.Equal(ours):
		return ours
	case ours.Equal(base):
		return theirs
	case theirs == nil:
		m.conflict(in, "%s was removed by your change, but modified in the cluster", Label(ours))
		return ours
	case ours == nil:
		m.conflict(in, "%s was modified by your change, but removed from the cluster", Label(theirs))
		return nil
	}
	if _, ok := ours.Lookup("id"); ok {
		in = " (in " + Label(ours) + ")"
	}
	out := ours
	for _, a := range slices.Concat(base.Attrs(), theirs.Attrs()) {
		was, had := base.Lookup(a.Name)
		want, has := theirs.Lookup(a.Name)
		if now, is := ours.Lookup(a.Name); was == want && had == has || now == want && is == has {
			continue
		} else if now != was || is != had {
			if out.Get(a.Name) == now && a.Value == want { // said once
				m.conflict(in, "%s is %q in your change, but %q in the cluster", a.Name, want, now)
			}
			continue
		}
		if has {
			out = out.With(a.Name, want)
		} else {
			out = out.Without(a.Name)
		}
	}
	return out.WithKids(m.kids(base, theirs, ours, in))
}

// kids merges the children, which are known by name and id. A child that only they have comes
// behind the sibling that it follows there.
func (m *threeWay) kids(base, theirs, ours *Elem, in string) []*Elem {
	var out []*Elem
	for _, k := range ours.Kids() {
		if e := m.merge(counterpart(base, k), counterpart(theirs, k), k, in); e != nil {
			out = append(out, e)
		}
	}
	for i, k := range theirs.Kids() {
		if counterpart(ours, k) != nil {
			continue
		}
		e := m.merge(counterpart(base, k), k, nil, in)
		if e == nil {
			continue
		}
		at := len(out)
		if i > 0 {
			before := theirs.Kids()[i-1]
			if n := slices.IndexFunc(out, func(o *Elem) bool { return sameThing(o, before) }); n >= 0 {
				at = n + 1
			}
		}
		out = slices.Insert(out, at, e)
	}
	if isReordered(base, theirs) && !isReordered(base, ours) {
		takeOrder(out, theirs)
	}
	return out
}

func indexOfKid(parent, kid *Elem) int {
	return slices.IndexFunc(parent.Kids(), func(k *Elem) bool { return sameThing(k, kid) })
}

// isReordered reports whether the children that two elements share are in a different order.
func isReordered(base, changed *Elem) bool {
	var positions []int
	for _, k := range changed.Kids() {
		if at := indexOfKid(base, k); at >= 0 {
			positions = append(positions, at)
		}
	}
	return !slices.IsSorted(positions)
}

// takeOrder sorts the children that a model also has as it does; the others keep their places.
func takeOrder(kids []*Elem, model *Elem) {
	var slots []int
	var shared []*Elem
	for i, k := range kids {
		if indexOfKid(model, k) >= 0 {
			slots, shared = append(slots, i), append(shared, k)
		}
	}
	slices.SortStableFunc(shared, func(a, b *Elem) int { return indexOfKid(model, a) - indexOfKid(model, b) })
	for i, at := range slots {
		kids[at] = shared[i]
	}
}

func sameThing(a, b *Elem) bool {
	return a.Name() == b.Name() && a.ID() == b.ID() && (a.Name() != CommentName || a.Text() == b.Text())
}

func counterpart(parent, kid *Elem) *Elem {
	for _, k := range parent.Kids() {
		if sameThing(k, kid) {
			return k
		}
	}
	return nil
}
