package cib

import (
	"cmp"
	"slices"
	"sort"
)

// MergeValues adds to dst, of each name that it does not have yet, the value that
// counts in the name-value sets called name below an element: of those whose rules
// hold the set called first, then by score; of equals, the last in the document.
func (f *Facts) MergeValues(dst map[string]string, owner *Elem, name, first string) {
	f.eachPair(owner, name, first, func(p Pair) {
		if _, set := dst[p.Name]; !set {
			dst[p.Name] = p.Value
		}
	})
}

// Pair is a name-value pair with its references resolved.
type Pair struct {
	Name, Value string
	Set         *Elem // the set that contains it
}

// Pairs lists the pairs that MergeValues considers, highest precedence first.
func (f *Facts) Pairs(owner *Elem, name string) []Pair {
	var pairs []Pair
	f.eachPair(owner, name, "", func(p Pair) { pairs = append(pairs, p) })
	return pairs
}

func (f *Facts) eachPair(owner *Elem, name, first string, visit func(Pair)) {
	for _, set := range f.sets(owner, name, first) {
		if !RulesHold(set, f) {
			continue
		}
		for nv := range set.Named("nvpair") {
			key := nv.Get("name")
			if ref := nv.Get("id-ref"); ref != "" {
				nv = f.find(ref)
				key = cmp.Or(key, nv.Get("name"))
			}
			if v, ok := nv.Lookup("value"); ok && key != "" && v != "#default" {
				visit(Pair{key, v, set})
			}
		}
	}
}

// Finder returns a function for Facts.Find that looks up elements below conf by id. It
// builds its index on first use and is not safe for concurrent use.
func Finder(conf *Elem) func(id string) *Elem {
	var byID map[string]*Elem
	return func(id string) *Elem {
		if byID == nil {
			byID = map[string]*Elem{}
			conf.Walk(func(e *Elem) bool {
				if id := e.ID(); id != "" && byID[id] == nil {
					byID[id] = e
				}
				return true
			})
		}
		return byID[id]
	}
}

// sets returns the sets of a name in the order in which they count.
func (f *Facts) sets(owner *Elem, name, first string) []*Elem {
	var out []*Elem
	for k := range owner.Named(name) {
		if ref := k.Get("id-ref"); ref != "" {
			if k = f.find(ref); k == nil || k.Name() != name {
				continue
			}
		}
		out = append(out, k)
	}
	if len(out) < 2 {
		return out
	}
	slices.Reverse(out)
	score := func(e *Elem) int {
		if first != "" && e.ID() == first {
			return Infinity + 1
		}
		n, _ := ParseScore(e.Get("score"))
		return n
	}
	sort.SliceStable(out, func(i, j int) bool { return score(out[i]) > score(out[j]) })
	return out
}

func (f *Facts) find(id string) *Elem {
	if f.Find == nil {
		return nil
	}
	return f.Find(id)
}
