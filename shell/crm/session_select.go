package crm

import (
	"path"
	"slices"
	"strings"

	"mainstay/cib"
)

// objectTypes are the keywords that "type:" accepts.
const objectTypes = "node primitive group clone ms bundle rsc_template location colocation order rsc_ticket " +
	"property rsc_defaults op_defaults fencing_topology role user acl_target acl_group tag alert"

// selectObjects returns the objects that the arguments of show, edit, save and filter select,
// in the order of Format. "and" intersects what precedes it with the next argument; all other
// arguments add to the selection. Without arguments, everything is selected.
func (s *Session) selectObjects(args []string) ([]*cib.Elem, []cib.Problem) {
	all := Objects(s.work)
	if len(args) == 0 {
		return all, nil
	}
	var problems []cib.Problem
	chosen := map[*cib.Elem]bool{}
	for i, arg := range args {
		if arg == "and" || arg == "or" {
			continue
		}
		matches, mayBeEmpty := s.selector(arg)
		intersect, found := i > 0 && args[i-1] == "and", false
		for _, e := range all {
			hit := matches(e)
			found = found || hit
			chosen[e] = hit && (chosen[e] || !intersect) || chosen[e] && !intersect
		}
		if !found && !mayBeEmpty {
			problems = append(problems, s.noObject(arg))
		}
	}
	return slices.DeleteFunc(all, func(e *cib.Elem) bool { return !chosen[e] }), problems
}

// selector returns the test for one argument, and whether it may match nothing.
func (s *Session) selector(arg string) (matches func(*cib.Elem) bool, mayBeEmpty bool) {
	switch kind, name, qualified := strings.Cut(arg, ":"); {
	case arg == "changed":
		changed := s.changed()
		return func(e *cib.Elem) bool { return slices.Contains(changed, nameOf(e)) }, true
	case kind == "type" && slices.Contains(strings.Fields(objectTypes), name):
		refs := references(s.work)
		return func(e *cib.Elem) bool {
			return e.Name() == name || strings.Contains("\n"+formatObject(e, refs), "\n"+name+" ") // comments may precede it
		}, true
	case qualified && kind == "tag":
		tag := s.work.Path("configuration", "tags").ChildID("tag", name)
		return func(e *cib.Elem) bool { return e.Name() != "node" && tag.ChildID("obj_ref", e.ID()) != nil }, true
	case qualified && kind == "related":
		return func(e *cib.Elem) bool { return matchesName(name, e) || isRelated(e, name) }, true
	}
	return func(e *cib.Elem) bool { return matchesName(arg, e) }, false
}

// matchesName reports whether a shell pattern matches an object's name or, for a node, its ID.
func matchesName(pattern string, e *cib.Elem) bool {
	return MatchGlob(pattern, nameOf(e)) || e.Name() == "node" && MatchGlob(pattern, e.ID())
}

// MatchGlob reports whether a shell pattern matches a name. A malformed pattern matches only itself.
func MatchGlob(pattern, name string) bool {
	ok, _ := path.Match(pattern, name)
	return ok || pattern == name
}

// isRelated reports whether an object contains a resource or refers to it, or is a primitive
// with that class or provider, or with that text in its type.
func isRelated(e *cib.Elem, name string) bool {
	if e.Name() == "primitive" {
		agent := e.Get("type")
		if strings.Contains(name, ":") {
			agent = strings.Replace(e.Get("class")+":"+e.Get("provider")+":"+agent, "::", ":", 1)
		}
		return name != "" && (name == e.Get("class") || name == e.Get("provider") || strings.Contains(strings.ToLower(agent), strings.ToLower(name)))
	}
	return !e.Walk(func(k *cib.Elem) bool {
		if isResource(k.Name()) || k.Name() == "resource_ref" || k.Name() == "obj_ref" {
			return k.ID() != name
		}
		return !slices.ContainsFunc([]string{"rsc", "with-rsc", "first", "then"}, func(a string) bool { return name != "" && k.Get(a) == name })
	})
}

// cutKeyword removes a keyword from the front of args.
func cutKeyword(args []string, keyword string) ([]string, bool) {
	if len(args) > 0 && args[0] == keyword {
		return args[1:], true
	}
	return args, false
}

// render writes the selected objects as text or XML. Values of the attributes that match one
// of the patterns in hidden are replaced by asterisks.
func (s *Session) render(args []string, xml bool, hidden []string) (string, []cib.Problem) {
	objects, problems := s.selectObjects(args)
	if xml {
		conf := s.work.Child("configuration")
		if len(args) > 0 {
			conf = keepObjects(conf, objects)
		}
		return "<?xml version=\"1.0\" ?>\n" + obscure(s.work.WithKids([]*cib.Elem{conf}), hidden).String(), problems
	}
	if len(hidden) > 0 && len(objects) > 0 {
		objects = obscure(cib.New("objects").WithKids(objects), hidden).Kids()
	}
	var b strings.Builder
	refs := references(s.work)
	for _, e := range objects {
		b.WriteString(formatObject(e, refs))
	}
	return b.String(), problems
}

// keepObjects reduces a configuration to some of its objects. A member whose parent is not
// among them appears directly in its section.
func keepObjects(conf *cib.Elem, objects []*cib.Elem) *cib.Elem {
	var outermost func(e *cib.Elem) []*cib.Elem
	outermost = func(e *cib.Elem) (found []*cib.Elem) {
		for _, k := range e.Kids() {
			if slices.Contains(objects, k) {
				found = append(found, k)
			} else {
				found = append(found, outermost(k)...)
			}
		}
		return found
	}
	var sections []*cib.Elem
	for _, section := range conf.Kids() {
		kids := outermost(section)
		switch {
		case slices.Contains(objects, section):
			sections = append(sections, section)
		case len(kids) > 0 || slices.Contains([]string{"crm_config", "nodes", "resources", "constraints"}, section.Name()):
			sections = append(sections, section.WithKids(kids))
		}
	}
	return conf.WithKids(sections)
}

func obscure(e *cib.Elem, patterns []string) *cib.Elem {
	if e.Name() == "nvpair" && slices.ContainsFunc(patterns, func(p string) bool { return MatchGlob(p, e.Get("name")) }) {
		return e.With("value", "******")
	}
	if len(patterns) == 0 || len(e.Kids()) == 0 {
		return e
	}
	kids := slices.Clone(e.Kids())
	for i, k := range kids {
		kids[i] = obscure(k, patterns)
	}
	return e.WithKids(kids)
}

func (s *Session) show(args []string) Reply {
	var hidden, rest []string
	for _, arg := range args {
		if pattern, ok := strings.CutPrefix(arg, "obscure:"); ok {
			hidden = append(hidden, pattern)
		} else {
			rest = append(rest, arg)
		}
	}
	if hidden == nil {
		hidden = strings.FieldsFunc(s.Obscure, func(r rune) bool { return r == '|' || r == ' ' })
	}
	rest, xml := cutKeyword(rest, "xml")
	text, problems := s.render(rest, xml, hidden)
	if xml && len(problems) > 0 {
		text = ""
	}
	return Reply{Text: text, Problems: problems}
}

func (s *Session) save(args []string) Reply {
	args, xml := cutKeyword(args, "xml")
	file, selection := args[len(args)-1], args[:len(args)-1]
	text, problems := s.render(selection, xml, nil)
	if len(problems) > 0 { // earlier builds took the file first
		if other, wrong := s.render(args[1:], xml, nil); len(wrong) == 0 {
			return Reply{Effect: SaveFile{Name: args[0], Text: other}}
		}
		return Reply{Problems: problems}
	}
	return Reply{Effect: SaveFile{Name: file, Text: text}}
}

func (s *Session) edit(args []string) Reply { return s.editWith("", args) }

func (s *Session) filter(args []string) Reply { return s.editWith(args[0], args[1:]) }

func (s *Session) editWith(program string, args []string) Reply {
	args, xml := cutKeyword(args, "xml")
	text, problems := s.render(args, xml, nil)
	if len(problems) > 0 {
		return Reply{Problems: problems[:1]}
	}
	e := EditText{Text: text, XML: xml, Filter: program}
	if len(args) > 0 {
		objects, _ := s.selectObjects(args)
		if len(objects) == 0 { // an empty list of names would stand for the whole configuration
			return failed("no object matches "+strings.Join(args, " "), "")
		}
		for _, o := range objects {
			e.Names = append(e.Names, nameOf(o))
		}
	}
	return Reply{Effect: e}
}

// editedXML replaces the objects of an EditText by those of a document. Objects that are no
// longer in it are deleted, and new ones are added to their section.
func (s *Session) editedXML(e EditText, text string) Reply {
	if len(e.Names) == 0 {
		return s.LoadedXML(text, Replace)
	}
	var confs [2]*cib.Elem
	for i, doc := range []string{e.Text, text} {
		root, err := cib.Parse([]byte(doc))
		if err != nil {
			return failed(err.Error(), "")
		}
		if confs[i] = root.Child("configuration"); confs[i] == nil {
			return failed("the XML has no <configuration> element", "keep the elements that enclose the objects")
		}
	}
	conf := s.work.Child("configuration")
	for _, before := range confs[0].Kids() {
		after, section := confs[1].Child(before.Name()), conf.Child(before.Name())
		for _, old := range before.Kids() {
			section = replaceObject(section, old, after.ChildID(old.Name(), old.ID()))
		}
		conf = conf.Put(section)
	}
	for _, after := range confs[1].Kids() {
		for _, added := range after.Kids() {
			if added.Name() == cib.CommentName || confs[0].Child(after.Name()).ChildID(added.Name(), added.ID()) != nil {
				continue
			}
			section := conf.Child(after.Name())
			if section == nil {
				section = cib.New(after.Name())
			}
			conf = conf.Put(section.Append(added))
		}
	}
	return s.take(s.work.Put(conf))
}

// replaceObject replaces, at any depth, the element with the name and ID of old. A nil
// replacement removes it.
func replaceObject(e, old, replacement *cib.Elem) *cib.Elem {
	var kids []*cib.Elem
	for _, k := range e.Kids() {
		if k.Name() != old.Name() || k.ID() != old.ID() || k.Name() == cib.CommentName {
			kids = append(kids, replaceObject(k, old, replacement))
		} else if replacement != nil {
			kids = append(kids, replacement)
		}
	}
	if slices.Equal(kids, e.Kids()) {
		return e
	}
	return e.WithKids(kids)
}
