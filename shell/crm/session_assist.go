package crm

import (
	"fmt"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/intent"
)

// freeNumberedID returns a prefix with the lowest number that makes it unique.
func (s *Session) freeNumberedID(prefix string) string {
	find := cib.Finder(s.work.Child("configuration"))
	for n := 1; ; n++ {
		if id := prefix + strconv.Itoa(n); find(id) == nil {
			return id
		}
	}
}

// WeakBond keeps primitives on one node without making them depend on each other: each is
// colocated with a new resource that is not monitored.
func (s *Session) WeakBond(ids []string) Reply {
	for _, id := range ids {
		if p, r := s.needPrimitive(id); p == nil {
			return r
		}
	}
	anchor, constraint := s.freeNumberedID("place-dummy-"), s.freeNumberedID("place-constraint-")
	r := s.Loaded(fmt.Sprintf("primitive %s ocf:heartbeat:Dummy\ncolocation %s inf: ( %s ) %[1]s\n", anchor, constraint, strings.Join(ids, " ")), Update)
	if !cib.HasErrors(r.Problems) {
		r.Text = fmt.Sprintf("INFO: created the resource %s and the colocation %s\n", anchor, constraint)
	}
	return r
}

// ShareTemplate makes primitives of one agent refer to a new template for that agent.
func (s *Session) ShareTemplate(ids []string) Reply {
	root := s.work
	var template *cib.Elem
	for _, id := range ids {
		if p, r := s.needPrimitive(id); p == nil {
			return r
		}
		p := intent.Resource(root, id)
		if p.Elem.Get("template") != "" {
			return failed(id+" already uses a template", "")
		}
		own, rest := cib.New("template").With("id", s.freeNumberedID("template-"+strings.ToLower(p.Elem.Get("type"))+"-")), p.Elem
		for _, name := range []string{"class", "provider", "type"} {
			if value := p.Elem.Get(name); value != "" {
				own, rest = own.With(name, value), rest.Without(name)
			}
		}
		if template != nil && !template.Equal(own) {
			return failed(ids[0]+" and "+id+" have different agents", "")
		}
		template, root = own, p.Set(rest.With("template", own.ID()))
	}
	conf := root.Child("configuration")
	r := s.take(root.Put(conf.Put(conf.Child("resources").Append(template))))
	if !cib.HasErrors(r.Problems) {
		r.Text = "INFO: created the template " + template.ID() + "\n"
	}
	return r
}
