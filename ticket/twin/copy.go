package twin

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
)

// Copy is a configuration that took over objects of another one.
type Copy struct {
	After *cib.Elem
	Taken []string // objects, in the order in which they were taken
	Notes []string // what an operator should look at
}

// copier is a copy that is being made.
type copier struct {
	there  *cib.Elem
	out    *Copy
	chosen []*cib.Elem // resources and templates
}

// Take has a configuration take over objects of another one, with the templates that they
// use and the constraints that tie them together. Set gives parameters other values:
// RESOURCE.PARAMETER.
func Take(here, there *cib.Elem, ids []string, set map[string]string) (*Copy, error) {
	common, own := Common(there)
	c := &copier{there: Align(common, here), out: &Copy{After: here}}
	for _, id := range ids {
		switch err := c.choose(id); {
		case err != nil && slices.Contains(own, id):
			return nil, fmt.Errorf("cannot copy %s: it is specific to the other site's nodes", id)
		case err != nil:
			return nil, err
		}
	}
	if err := c.set(set); err != nil {
		return nil, err
	}
	for _, e := range c.chosen {
		if err := c.put("resources", e); err != nil {
			return nil, err
		}
	}
	if err := c.tie(); err != nil {
		return nil, err
	}
	c.look(here)
	return c.out, nil
}

// choose finds an object: of a resource within another one, the outer one.
func (c *copier) choose(id string) error {
	conf := c.there.Child("configuration")
	for _, r := range conf.Child("resources").Kids() {
		if !r.Walk(func(e *cib.Elem) bool { return e.ID() != id || !resource(e) }) {
			c.add(r)
			return nil
		}
	}
	for _, section := range sections()[1:] {
		if e := childID(conf.Child(section), id); e != nil {
			return c.put(section, e)
		}
	}
	return fmt.Errorf("%q not found at the other site\n  remedy: run \"mainstay site diff\" to list its objects", id)
}

// resource tells whether an element is a resource or a template.
func resource(e *cib.Elem) bool {
	return slices.Contains([]string{"primitive", "group", "clone", "master", "bundle", "template"}, e.Name())
}

// add chooses a resource, after the templates that it uses.
func (c *copier) add(r *cib.Elem) {
	r.Walk(func(e *cib.Elem) bool {
		if t := childID(c.there.Path("configuration", "resources"), e.Get("template")); t != nil {
			c.add(t)
		}
		return true
	})
	if !slices.ContainsFunc(c.chosen, func(o *cib.Elem) bool { return o.ID() == r.ID() }) {
		c.chosen = append(c.chosen, r)
	}
}

func childID(section *cib.Elem, id string) *cib.Elem {
	for _, k := range section.Kids() {
		if id != "" && k.ID() == id {
			return k
		}
	}
	return nil
}

// set gives parameters of what was chosen other values.
func (c *copier) set(values map[string]string) error {
	left := map[string]bool{}
	for name := range values { //order: a set
		left[name] = true
	}
	whole := cib.New("cib").Append(cib.New("configuration").Append(cib.New("resources").WithKids(c.chosen)))
	whole = each(whole, func(rsc string, nv *cib.Elem) *cib.Elem {
		name := rsc + "." + nv.Get("name")
		if v, ok := values[name]; ok {
			delete(left, name)
			return nv.With("value", v)
		}
		return nv
	})
	c.chosen = whole.Path("configuration", "resources").Kids()
	for _, name := range sorted(left) {
		return fmt.Errorf("parameter %s not found in the copied objects\n  remedy: use RESOURCE.PARAMETER=VALUE", name)
	}
	return nil
}

func sorted(set map[string]bool) []string {
	var out []string
	for name := range set { //order: sorted below
		out = append(out, name)
	}
	slices.Sort(out)
	return out
}

// put replaces an object here, or adds it.
func (c *copier) put(section string, e *cib.Elem) error {
	conf := c.out.After.Child("configuration")
	s := conf.Child(section)
	if s == nil {
		s = cib.New(section)
	}
	kids := slices.Clone(s.Kids())
	at := slices.IndexFunc(kids, func(k *cib.Elem) bool { return k.ID() == e.ID() })
	if at >= 0 {
		kids = slices.Delete(kids, at, at+1)
	} else {
		at = len(kids)
	}
	for _, k := range kids {
		if id := inBoth(k, e); section == "resources" && id != "" {
			return fmt.Errorf("%s is part of %s at the other site, but part of %s here\n  remedy: remove it from %s first", id, e.ID(), k.ID(), k.ID())
		}
	}
	c.out.Taken = append(c.out.Taken, e.ID())
	c.out.After = c.out.After.Put(conf.Put(s.WithKids(slices.Insert(kids, at, e))))
	return nil
}

// inBoth is a resource that is in both of two objects, "" if there is none.
func inBoth(a, b *cib.Elem) string {
	in := map[string]bool{}
	a.Walk(func(e *cib.Elem) bool { in[e.ID()] = in[e.ID()] || resource(e); return true })
	found := ""
	b.Walk(func(e *cib.Elem) bool {
		if resource(e) && in[e.ID()] {
			found = e.ID()
		}
		return found == ""
	})
	return found
}

// tie takes over the constraints about what was chosen whose other resources are here.
func (c *copier) tie() error {
	here := resourceIDs(c.out.After.Path("configuration", "resources"))
	chosen := resourceIDs(cib.New("resources").WithKids(c.chosen))
	for _, x := range c.there.Path("configuration", "constraints").Kids() {
		about := mentioned(x)
		if !slices.ContainsFunc(about, func(id string) bool { return chosen[id] }) || slices.Contains(c.out.Taken, x.ID()) {
			continue
		}
		if i := slices.IndexFunc(about, func(id string) bool { return !here[id] }); i >= 0 {
			c.note("%s is not copied: %s does not exist at this site", x.ID(), about[i])
			continue
		}
		if err := c.put("constraints", x); err != nil {
			return err
		}
	}
	return nil
}

func (c *copier) note(format string, args ...any) {
	c.out.Notes = append(c.out.Notes, fmt.Sprintf(format, args...))
}

func resourceIDs(section *cib.Elem) map[string]bool {
	out := map[string]bool{}
	section.Walk(func(e *cib.Elem) bool {
		if resource(e) {
			out[e.ID()] = true
		}
		return true
	})
	return out
}

// look finds what a copy cannot know: addresses and secrets of a place, and services that
// would run at both sites at once.
func (c *copier) look(here *cib.Elem) {
	was := resourceIDs(here.Path("configuration", "resources"))
	whole := cib.New("cib").Append(cib.New("configuration").Append(cib.New("resources").WithKids(c.chosen)))
	each(whole, func(rsc string, nv *cib.Elem) *cib.Elem {
		name, value := rsc+"."+nv.Get("name"), nv.Get("value")
		switch {
		case strings.HasPrefix(value, "lrm://"):
			c.note("%s is a secret and is not copied; set it with: cibsecret set %s %s", name, rsc, nv.Get("name"))
		case isAddress(value) && !was[rsc]:
			c.note("%s=%s is the other site's address; to use a different one, add --set %s=ADDRESS", name, value, name)
		}
		return nv
	})
	tied := c.ticketed()
	for _, r := range c.chosen {
		if r.Name() != "template" && r.Name() != "clone" && r.Name() != "master" && r.Name() != "bundle" && !within(r, tied) {
			c.note("%s does not depend on a ticket, so it will run at both sites; to prevent this, run: mainstay crm configure rsc_ticket NAME TICKET: %s", r.ID(), r.ID())
		}
	}
}

// ticketed are the resources that need a ticket, themselves or by what they have to be with.
func (c *copier) ticketed() map[string]bool {
	out := map[string]bool{}
	constraints := c.out.After.Path("configuration", "constraints")
	for _, d := range resolve.AsWritten(c.out.After).TicketDependencies() {
		out[d.Resource] = true
	}
	for more := true; more; {
		more = false
		for x := range constraints.Named("rsc_colocation") {
			if rsc := x.Get("rsc"); out[x.Get("with-rsc")] && !out[rsc] && strings.HasSuffix(x.Get("score"), "INFINITY") && x.Get("score")[0] != '-' {
				out[rsc], more = true, true
			}
		}
	}
	return out
}

// within tells whether a resource, or one in it, is in a set.
func within(r *cib.Elem, set map[string]bool) bool {
	return !r.Walk(func(e *cib.Elem) bool { return !resource(e) || !set[e.ID()] })
}
