package setting

import (
	"mainstay/cib"
	"mainstay/sched/model"
)

// Memory is what was unpacked in former calls. Nothing in it is ever changed once it is
// there: what a later phase changes (histories being judged, a resource's state, the
// properties of an action) is copied out first. A value that depends on more than one
// element is kept only while all of these are the same; one that depends on the time or on
// node attributes, by a rule, is not kept at all.
type Memory struct {
	Conf     *cib.Elem                 // the configuration of this call
	still    bool                      // it has no rules outside of constraints: time does not change what resources are
	find     func(id string) *cib.Elem // its elements; nil if nobody asked yet
	defaults *cib.Elem                 // its op_defaults
	plainOps bool                      // op_defaults hold always

	last map[model.OpName]map[string]string // the properties that an operation was read with last

	calls  int
	fresh  map[*cib.Elem]*known // what was used since the last turn
	former map[*cib.Elem]*known // what was used before that
}

// Begin prepares for a call.
func (m *Memory) Begin(conf *cib.Elem) {
	m.calls++
	if m.Conf != conf || m.fresh == nil {
		m.Conf, m.find, m.last = conf, nil, map[model.OpName]map[string]string{}
		m.still = isStill(conf)
		m.defaults = conf.Child("op_defaults")
		m.plainOps = plainSets(m.defaults, "meta_attributes")
	} else if m.calls%ForgetAfter != 0 {
		return
	}
	m.former, m.fresh = m.fresh, map[*cib.Elem]*known{}
}

// of returns what is known of an element.
func (m *Memory) of(e *cib.Elem) *known {
	if k := m.fresh[e]; k != nil {
		return k
	}
	k := m.former[e]
	if k == nil {
		k = &known{}
	}
	m.fresh[e] = k
	return k
}

// known is what follows from one element of the configuration.
type known struct {
	sets     map[setKey]setValue
	template *cib.Elem // with which expanded was made
	expanded *cib.Elem

	model            *model.Resource // a resource as its element, and those around it, make it
	modelIn, modelUp *cib.Elem

	ops     few[model.OpName, *model.Operation]
	opsIn   *cib.Elem // the op_defaults by which ops were made
	digests few[DigestName, string]
	plain   *bool // its operations hold always
}

// few is a map for a handful of keys. One of Go's takes room for eight, for each of thousands of resources.
type few[K comparable, V any] []entry[K, V]

type entry[K comparable, V any] struct {
	key   K
	value V
}

// of is the value of a key; it is made if there is none.
func (f *few[K, V]) of(key K, made func() V) V {
	for i := range *f {
		if e := &(*f)[i]; e.key == key {
			return e.value
		}
	}
	value := made()
	*f = append(*f, entry[K, V]{key, value})
	return value
}

type setKey struct{ name, first string }

type setValue struct {
	plain  bool // the same at any time, on any node
	values map[string]string
}

// DigestName tells apart the digests of a resource's parameters: those of which operation,
// and which of them.
type DigestName struct {
	Op         model.OpName
	Kind, List string
}

// ForgetAfter is after how many calls what was not used is forgotten.
const ForgetAfter = 200

// isStill tells whether a configuration means the same at any time and whatever
// the status says: no rules but in constraints.
func isStill(conf *cib.Elem) bool {
	for _, k := range conf.Kids() {
		if k.Name() != "constraints" && !k.Walk(func(e *cib.Elem) bool { return e.Name() != "rule" }) {
			return false
		}
	}
	return true
}

// plainSets tells whether the sets of a name below an element are the same at
// any time and on any node, and stand there themselves.
func plainSets(owner *cib.Elem, name string) bool {
	for set := range owner.Named(name) {
		if set.Get("id-ref") != "" {
			return false
		}
		for _, k := range set.Kids() {
			if k.Name() == "rule" || k.Get("id-ref") != "" || k.Get("name") == "interval-origin" {
				return false
			}
		}
	}
	return true
}

// Still tells whether time does not change what resources are.
func (p *Reader) Still() bool { return p.memo.still }

// Modelled fills a resource in from what the same element made before, if
// nothing that matters to it changed since.
func (p *Reader) Modelled(r *model.Resource, e *cib.Elem) bool {
	if !p.memo.still {
		return false
	}
	k := p.memo.of(e)
	if k.model == nil || k.modelIn != p.Conf || k.modelUp != parentElem(r) {
		return false
	}
	idx, id, parent := r.Idx, r.ID, r.Parent
	*r = *k.model
	r.Idx, r.ID, r.Parent = idx, id, parent
	return true
}

// KeepModel remembers a resource that has just been read from its element.
func (p *Reader) KeepModel(r *model.Resource, e *cib.Elem) {
	if !p.memo.still {
		return
	}
	for up := r; up != nil; up = up.Parent {
		if up.Kind == model.Bundle {
			return
		}
	}
	k := p.memo.of(e)
	m := *r
	m.Parent = nil
	k.model, k.modelIn, k.modelUp = &m, p.Conf, parentElem(r)
}

func parentElem(r *model.Resource) *cib.Elem {
	if r.Parent == nil {
		return nil
	}
	return r.Parent.Elem
}
