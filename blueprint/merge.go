package blueprint

import (
	"fmt"
	"slices"

	"mainstay/cib"
	"mainstay/cib/resolve"
)

// Merge puts the cloud's part, as a document of its own, into a configuration. Of a
// resource that is there already only the parameters are the cloud's: timeouts, roles and
// whatever else its operator has set stay.
func Merge(root, part *cib.Elem) (*cib.Elem, []cib.Problem) {
	m := merger{want: map[string]*cib.Elem{}, have: map[string]bool{}, existing: resolve.AsWritten(root)}
	for _, set := range root.Path("configuration", "op_defaults").Kids() {
		m.hasDefaultTimeout = m.hasDefaultTimeout ||
			slices.ContainsFunc(set.Kids(), func(pair *cib.Elem) bool { return pair.Get("name") == "timeout" })
	}
	part.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if isResource(e) {
			m.want[e.ID()] = e
		}
		return true
	})
	root.Path("configuration", "resources").Walk(func(e *cib.Elem) bool {
		if isResource(e) {
			m.have[e.ID()] = true
		}
		return true
	})
	conf := root.Child("configuration")
	resources := m.adopt(conf.Child("resources"))
	for _, e := range part.Path("configuration", "resources").Kids() {
		if isResource(e) && !m.have[e.ID()] {
			resources = resources.Append(e)
		}
	}
	constraints := conf.Child("constraints")
	for _, e := range part.Path("configuration", "constraints").Kids() {
		if old := constraints.ChildID(e.Name(), e.ID()); old == nil {
			constraints = constraints.Append(e)
		} else if !old.Equal(e) {
			constraints = constraints.Put(e)
		}
	}
	return root.Put(conf.Put(resources).Put(constraints)), m.problems
}

func isResource(e *cib.Elem) bool {
	return slices.Contains([]string{"primitive", "group", "clone"}, e.Name())
}

// merger knows the resources of both documents.
type merger struct {
	want     map[string]*cib.Elem
	have     map[string]bool
	existing *resolve.Config
	problems []cib.Problem

	hasDefaultTimeout bool // it may allow a stop more time than we would
}

// adopt gives the resources below an element the parameters that the cloud wants, and
// groups their new members.
func (m *merger) adopt(e *cib.Elem) *cib.Elem {
	kids := slices.Clone(e.Kids())
	for i, k := range kids {
		if !isResource(k) {
			continue
		}
		kids[i] = m.adopt(k)
		want := m.want[k.ID()]
		if want == nil {
			continue
		}
		if k.Name() != want.Name() || k.Get("type") != want.Get("type") {
			m.problems = append(m.problems, cib.Problem{ID: k.ID(), Severity: cib.Error,
				Msg:    fmt.Sprintf("the OpenStack configuration needs the ID %s for %s, but another resource already uses it", k.ID(), described(want)),
				Remedy: "rename that resource: mainstay crm configure rename " + k.ID() + " NEW-NAME"})
			continue
		}
		switch k.Name() {
		case "primitive":
			kids[i] = withPacedStart(withMonitors(withParameters(kids[i], want), want), want)
			kids[i] = withPriority(kids[i], want, m.existing)
			if !m.hasDefaultTimeout {
				kids[i] = withStop(kids[i], want)
			}
		case "group":
			for member := range want.Named("primitive") {
				if !m.have[member.ID()] {
					kids[i] = insertMember(m.existing, kids[i], want, member)
				}
			}
		}
	}
	return e.WithKids(kids)
}

func described(e *cib.Elem) string {
	if t := e.Get("type"); t != "" {
		return "a resource of type " + t
	}
	return "a " + e.Name()
}

// withParameters sets parameters of a primitive by their names, in the set that has them.
func withParameters(e, want *cib.Elem) *cib.Elem {
	const set = "instance_attributes"
	if e.Child(set) == nil {
		if w := want.Child(set); w != nil {
			return e.Append(w)
		}
		return e
	}
	out := e.Child(set)
	for pair := range want.Child(set).Named("nvpair") {
		found := false
		kids := slices.Clone(out.Kids())
		for i, k := range kids {
			if k.Get("name") == pair.Get("name") {
				found = true
				kids[i] = k.With("value", pair.Get("value"))
			}
		}
		if !found {
			kids = append(kids, pair)
		}
		out = out.WithKids(kids)
	}
	return e.Put(out)
}

// withMonitors adds the wanted monitors whose check level the primitive does not have yet.
func withMonitors(e, want *cib.Elem) *cib.Elem {
	have := e.Child("operations")
	if have == nil {
		return e
	}
	for op := range want.Child("operations").Named("op") {
		level := findCheckLevel(op)
		if level != "" && !slices.ContainsFunc(have.Kids(), func(o *cib.Elem) bool {
			return findCheckLevel(o) == level || o.ID() == op.ID() || o.Get("name") == op.Get("name") && o.Get("interval") == op.Get("interval")
		}) {
			e = e.Put(e.Child("operations").Append(op))
		}
	}
	return e
}

// withStop adds the stop operation to a primitive that has none.
func withStop(e, want *cib.Elem) *cib.Elem {
	isStop := func(op *cib.Elem) bool { return op.Get("name") == "stop" }
	have, wanted := e.Child("operations"), want.Child("operations").Kids()
	if i := slices.IndexFunc(wanted, isStop); i >= 0 && have != nil && !slices.ContainsFunc(have.Kids(), isStop) {
		return e.Put(have.Append(wanted[i]))
	}
	return e
}

func findCheckLevel(op *cib.Elem) (level string) {
	op.Walk(func(e *cib.Elem) bool {
		if e.Name() == "nvpair" && e.Get("name") == "OCF_CHECK_LEVEL" {
			level = e.Get("value")
		}
		return true
	})
	return level
}
