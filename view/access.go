package view

import (
	"slices"
	"strings"

	"mainstay/cib"
)

// Marking is how Access tells rights apart.
type Marking string

// The values of cibadmin --show-access.
const (
	ByText      Marking = "text"      // a banner above an element whose right is not its parent's
	ByNamespace Marking = "namespace" // a prefix on such an element
	ByColor     Marking = "color"     // an ANSI color on every tag
)

// right is what an account may do with an element, in the words of each marking.
type right struct{ name, banner, color string }

var (
	writable = right{"writable", "WRITABLE", "\x1b[32m"}
	readable = right{"readable", "READABLE", "\x1b[34m"}
	denied   = right{"denied", "~DENIED~", "\x1b[31m"}
)

// marker writes elements with their rights.
type marker struct {
	strings.Builder
	how    Marking
	rights func(*cib.Place) (read, write bool)
	flat   bool
}

// Access writes parts of a CIB, marked with what its access lists grant an account. flat leaves
// out the children of the parts.
func Access(root *cib.Elem, parts []*cib.Place, who cib.Account, how Marking, flat bool) string {
	m := &marker{how: how, rights: cib.Rights(root, who), flat: flat}
	m.WriteString("<!-- ACLs as evaluated for user " + who.Name + " -->\n")
	if len(parts) == 1 {
		m.element(parts[0], right{}, "")
		return m.String()
	}
	m.WriteString("<xpath-query>\n")
	for _, at := range parts {
		m.element(at, right{}, "  ")
	}
	return m.String() + "</xpath-query>\n"
}

func (m *marker) rightAt(at *cib.Place) right {
	switch read, write := m.rights(at); {
	case write:
		return writable
	case read:
		return readable
	}
	return denied
}

// kids are the children of an element that are shown.
func (m *marker) kids(at *cib.Place) []*cib.Place {
	if m.flat {
		return nil
	}
	out := make([]*cib.Place, len(at.Elem.Kids()))
	for i := range out {
		out[i] = at.Kid(i)
	}
	return out
}

// element writes a subtree. outer is the right of its parent, or zero if that is not shown.
func (m *marker) element(at *cib.Place, outer right, indent string) {
	name, own := at.Elem.Name(), m.rightAt(at)
	if name == cib.CommentName {
		m.WriteString(indent + "<!-- " + at.Elem.Text() + " -->\n\n")
		return
	}
	begin, end, top := indent, "\n", outer == right{}
	switch {
	case m.how == ByColor:
		begin, end = indent+own.color, "\x1b[0m\n"
	case own == outer:
	case m.how == ByNamespace:
		name = "pcmk-access-" + own.name + ":" + name
	default:
		if !top {
			m.WriteString(indent + "\n")
		}
		m.WriteString(indent + "vvv---[ " + own.banner + " ]---vvv\n")
	}
	m.WriteString(begin + "<" + name)
	for _, a := range at.Elem.Attrs() {
		m.WriteString(" " + a.Name + `="` + string(cib.AppendEscaped(nil, a.Value)) + `"`)
	}
	if top && m.how == ByNamespace {
		m.declare(at)
	}
	kids := m.kids(at)
	if len(kids) == 0 {
		m.WriteString("/>" + end)
		return
	}
	m.WriteString(">\n")
	for _, k := range kids {
		m.element(k, own, indent+"  ")
	}
	m.WriteString(begin + "</" + name + ">" + end)
}

// declare writes the namespaces that a subtree uses.
func (m *marker) declare(at *cib.Place) {
	for _, r := range []right{writable, readable, denied} {
		if m.occurs(r, at) {
			m.WriteString(" xmlns:pcmk-access-" + r.name + `="http://clusterlabs.org/ns/pacemaker/access/` + r.name + `"`)
		}
	}
}

func (m *marker) occurs(r right, at *cib.Place) bool {
	return m.rightAt(at) == r || slices.ContainsFunc(m.kids(at), func(k *cib.Place) bool { return m.occurs(r, k) })
}
