package view

import (
	"strings"

	"mainstay/cib"
	"mainstay/status"
)

// XMLResource is one resource as crm_mon --output-as=xml writes it, with or without what is inactive inside of it.
func XMLResource(f *Frame, r *status.Resource, inactive bool) *cib.Elem {
	s := newScreen(f, Options{Inactive: inactive})
	s.asXML = true
	return s.xmlResource(r)
}

// ResourceLines describes one resource without titles and bullets: a line for an
// instance, several for a collection.
func ResourceLines(f *Frame, r *status.Resource) string {
	s := newScreen(f, Options{})
	s.resource(r)
	var b strings.Builder
	for line := range strings.Lines(s.out.String()) {
		if text, ok := strings.CutPrefix(strings.TrimLeft(line, " "), "* "); ok {
			b.WriteString(text)
		}
	}
	return b.String()
}

// ResourceWords describes an instance without the node that it is on.
func ResourceWords(f *Frame, r *status.Resource) string {
	s := newScreen(f, Options{Inactive: true, NoPlaces: true})
	return s.line(r, s.called(r), spot(r), false)
}
