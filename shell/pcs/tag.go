package pcs

import (
	"slices"
	"strings"

	"mainstay/cib"
)

// tags has the commands about tags.
type tags struct{ *shell }

// tagCommands are those about tags.
func tagCommands() []command {
	return []command{
		{path: "tag", maxArgs: unlimited, options: "output-format", usage: "[config [<tag id>...]]", run: by(tags.tags)},
		{path: "tag config", maxArgs: unlimited, options: "output-format", usage: "-", run: by(tags.tags)},
		replaced("tag list", "tag config", by(tags.tags)),
		{path: "tag create", maxArgs: unlimited, usage: "<tag id> <id> [<id>]...", run: by(tags.createTag)},
		{path: "tag delete", maxArgs: unlimited, usage: "<tag id>...", run: by(tags.deleteTags)},
		{path: "tag remove", maxArgs: unlimited, usage: "<tag id>...", run: by(tags.deleteTags)},
		{path: "tag update", maxArgs: unlimited, options: "before after", usage: "<tag id> [add <id> [<id>]... [--before <id> | --after <id>]] [remove <id> [<id>]...]", run: by(tags.updateTag)},
	}
}

// tags shows tags with what they name.
func (s tags) tags(args []string) error {
	list := slices.Collect(s.conf("tags").Named("tag"))
	for _, id := range args {
		if s.conf("tags").ChildID("tag", id) == nil {
			s.fault("tag '%s' does not exist", id)
		}
	}
	if err := s.verdict(); err != nil {
		return err
	}
	list = slices.DeleteFunc(list, func(t *cib.Elem) bool { return len(args) > 0 && !slices.Contains(args, t.ID()) })
	return s.show(views{
		text: func() error {
			if len(list) == 0 {
				s.warn(" No tags defined")
			}
			for _, t := range list {
				s.print("%s\n", strings.Join(append([]string{t.ID()}, idsOf(t.Named("obj_ref"))...), "\n  "))
			}
			return nil
		},
		json: func() any { return object{"tags": objects(slices.Values(list), tagJSON)} },
		cmd: func() (out []string) {
			for _, t := range list {
				out = append(out, "pcs -- tag create "+t.ID()+" "+shellQuote(idsOf(t.Named("obj_ref"))...))
			}
			return out
		},
	})
}

// tagged checks that what a tag shall name is there.
func (s tags) tagged(ids []string) {
	for i, id := range ids {
		if slices.Contains(ids[:i], id) {
			s.fault("Ids to add must be unique, duplicate ids: '%s'", id)
		}
		if s.exact(id) == nil {
			s.fault("bundle/clone/group/resource '%s' does not exist", id)
		}
	}
}

// createTag makes a tag.
func (s tags) createTag(args []string) error {
	if err := need(args, 2, -1, "tag create"); err != nil {
		return err
	}
	s.newID(args[0], "id")
	s.tagged(args[1:])
	if err := s.verdict(); err != nil {
		return err
	}
	t := cib.New("tag", attr("id", args[0]))
	for _, id := range args[1:] {
		t = t.Append(cib.New("obj_ref", attr("id", id)))
	}
	s.putConf(s.conf("tags").Append(t))
	return nil
}

// deleteTags removes tags.
func (s tags) deleteTags(args []string) error {
	if len(args) == 0 {
		return usageError{"tag delete"}
	}
	for _, id := range args {
		if s.conf("tags").ChildID("tag", id) == nil {
			s.fault("tag '%s' does not exist", id)
		}
		for _, c := range s.conf("constraints").Kids() {
			if names(c, id) {
				s.fault("Tag '%s' cannot be removed because it is referenced in constraint '%s'", id, c.ID())
			}
		}
	}
	if err := s.verdict(); err != nil {
		return err
	}
	s.drop("tags", func(e *cib.Elem) bool { return slices.Contains(args, e.ID()) })
	for _, id := range args {
		s.forgetPermissions(id)
	}
	return nil
}

// updateTag changes what a tag names.
func (s tags) updateTag(args []string) error {
	if len(args) == 0 {
		return usageError{"tag update"}
	}
	head, parts := split(args[1:], "add", "remove")
	if len(head) > 0 || len(parts) == 0 {
		return usageError{"tag update"}
	}
	t := s.conf("tags").ChildID("tag", args[0])
	if t == nil {
		return s.refuse("tag '%s' does not exist", args[0])
	}
	var add, drop []string
	for _, p := range parts {
		if p.key == "add" {
			add = append(add, p.words...)
		} else {
			drop = append(drop, p.words...)
		}
	}
	if len(add) == 0 {
		if err := s.opt.allow("f"); err != nil {
			return err
		}
	}
	s.tagged(add)
	for _, id := range add {
		if t.ChildID("obj_ref", id) != nil && !s.opt.has("before") && !s.opt.has("after") {
			s.fault("Cannot add reference id already in the tag '%s': '%s'", args[0], id)
		}
	}
	var missing []string
	for _, id := range drop {
		if t.ChildID("obj_ref", id) == nil {
			missing = append(missing, id)
		}
	}
	if len(missing) > 0 {
		s.fault("Tag '%s' does not contain %s: %s", args[0], map[bool]string{true: "id", false: "ids"}[len(missing) == 1], quote(missing))
	}
	if err := s.verdict(); err != nil {
		return err
	}
	kids := slices.DeleteFunc(slices.Clone(t.Kids()), func(r *cib.Elem) bool {
		return slices.Contains(drop, r.ID()) || slices.Contains(add, r.ID())
	})
	at := len(kids)
	if side := s.opt.get("before") + s.opt.get("after"); side != "" {
		i := slices.IndexFunc(kids, func(r *cib.Elem) bool { return r.ID() == side })
		if i < 0 {
			return s.refuse("There is no id '%s' in the tag '%s', cannot put ids next to it in the tag", strings.TrimSpace(side), args[0])
		}
		if at = i; s.opt.has("after") {
			at++
		}
	}
	var refs []*cib.Elem
	for _, id := range add {
		refs = append(refs, cib.New("obj_ref", attr("id", id)))
	}
	kids = slices.Insert(kids, at, refs...)
	if len(kids) == 0 {
		return s.refuse("Tag '%s' cannot be left without any ids", args[0])
	}
	s.putConf(replaceKid(s.conf("tags"), t.WithKids(kids)))
	return nil
}
