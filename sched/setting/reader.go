// Package setting reads what is configured for resources and operations: attribute sets,
// templates, defaults, digests of parameters. It remembers what it read in former calls.
package setting

import (
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/sched/model"
)

// Reader reads what is configured, by the help of what it read in former calls.
type Reader struct {
	*model.World
	memo      *Memory
	Templates map[string]*cib.Elem
}

// New reads the configuration of a world.
func New(w *model.World, m *Memory) *Reader { return &Reader{World: w, memo: m} }

// Find returns the configured element with an id, or nil.
func (p *Reader) Find(id string) *cib.Elem {
	if p.memo.find == nil {
		p.memo.find = cib.Finder(p.Conf)
	}
	return p.memo.find(id)
}

// Deref follows id-ref.
func (p *Reader) Deref(e *cib.Elem) *cib.Elem {
	return resolve.Deref(e, p.Find)
}

// Values merges name-value sets: of each name, the first value counts. The
// caller must not change the result.
func (p *Reader) Values(owner *cib.Elem, name string, f *cib.Facts, first string) map[string]string {
	if owner == nil || owner.Child(name) == nil {
		return nil
	}
	k, key := p.memo.of(owner), setKey{name, first}
	s, ok := k.sets[key]
	if ok && s.plain {
		return s.values
	}
	out := map[string]string{}
	p.Merge(out, owner, name, f, first)
	if !ok {
		if k.sets == nil {
			k.sets = map[setKey]setValue{}
		}
		s.plain = plainSets(owner, name)
		if s.plain {
			s.values = out
		}
		k.sets[key] = s
	}
	return out
}

// Merge adds to dst what it does not have yet.
func (p *Reader) Merge(dst map[string]string, owner *cib.Elem, name string, f *cib.Facts, first string) {
	f.Find = p.Find
	f.Next = &p.Recheck
	f.MergeValues(dst, owner, name, first)
}

// AsksNode tells whether the rules of an element's attribute sets ask about node attributes.
func (p *Reader) AsksNode(e *cib.Elem, set string) bool {
	found := false
	for k := range e.Named(set) {
		if t := p.Deref(k); t.Child("rule") != nil {
			found = true
		}
	}
	return found
}

// Facts are what rules may ask about: of a node, too, if there is one.
func (p *Reader) Facts(n *model.Node) *cib.Facts {
	f := &cib.Facts{Now: p.Now, Find: p.Find, Next: &p.Recheck}
	if n != nil {
		f.Node = func(name string) (string, bool) { v, ok := n.Attrs[name]; return v, ok }
	}
	return f
}
