package unpack

import (
	"slices"
	"sort"
	"strconv"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
	"mainstay/sched/model"
)

// ReadResources reads <resources>: templates first, then every collection
// and primitive, in order. counts, if there is one, tells which of the elements
// there count; then no resource implies a node.
func (p *Unpacker) ReadResources(counts func(*cib.Elem) bool) {
	p.ByRsc = map[string]*model.Resource{}
	p.settings.Templates = map[string]*cib.Elem{}
	p.Tagged = resolve.ReadTags(p.Conf)
	res := p.Conf.Child("resources")
	for t := range res.Named("template") {
		p.settings.Templates[t.ID()] = t
	}
	if counts == nil {
		p.implyGuests(res)
	}
	p.sortNodesByName()
	for _, e := range res.Kids() {
		if e.Name() == "template" || e.Name() == cib.CommentName {
			continue
		}
		if counts != nil && !counts(e) {
			continue
		}
		if r := p.MakeRsc(e, nil, ""); r != nil {
			r.Source = e
			p.Top = append(p.Top, r)
		}
	}
	p.linkConnections()
	sort.SliceStable(p.Top, func(i, j int) bool { return p.Top[i].Priority > p.Top[j].Priority })
}

// MakeRsc makes the resource that an element configures, and what is inside of
// it. suffix is ":0" and so on inside of a clone instance.
func (p *Unpacker) MakeRsc(e *cib.Elem, parent *model.Resource, suffix string) *model.Resource {
	x := p.settings.ExpandTemplate(e)
	if ref := e.Get("template"); ref != "" && e.Name() == "primitive" {
		if p.settings.Templates[ref] == nil {
			return nil
		}
		if suffix == "" || suffix == ":0" {
			p.Tagged[ref] = append(p.Tagged[ref], e.ID())
		}
	}
	r := p.Scratch.Resources.One()
	r.Idx, r.ID, r.Parent = len(p.All), e.ID()+suffix, parent
	if !p.settings.Modelled(r, e) {
		warned := p.Warned
		if !p.readRsc(r, x) {
			return nil
		}
		if p.Warned == warned { // else it must be said again
			p.settings.KeepModel(r, e)
		}
	}
	p.All = append(p.All, r)
	if top := r.CloneAround(); suffix != "" && top != nil && (top.Unique || top.Kind == model.Bundle) {
		r.Name = r.ID
	}
	p.ByRsc[r.ID] = r
	switch r.Kind {
	case model.Group:
		for _, k := range x.Kids() {
			if k.Name() == "primitive" {
				if m := p.MakeRsc(k, r, suffix); m != nil {
					r.Kids = append(r.Kids, m)
				}
			}
		}
	case model.Clone:
		p.makeInstances(r)
	case model.Bundle:
		p.makeBundle(r)
	}
	return r
}

// readRsc reads what an element says of a resource itself; false if it is none.
func (p *Unpacker) readRsc(r *model.Resource, x *cib.Elem) bool {
	r.Name, r.Elem, r.Ops = x.ID(), x, p.operations(x)
	r.Role, r.Unassigned, r.Managed, r.Critical = model.RoleStopped, true, true, true
	switch x.Name() {
	case "primitive":
		r.Kind, r.Class, r.Provider, r.Agent = model.Primitive, x.Get("class"), x.Get("provider"), x.Get("type")
	case "group":
		r.Kind = model.Group
	case "clone", "master":
		r.Kind = model.Clone
		r.Promotable = x.Name() == "master"
	case "bundle":
		r.Kind = model.Bundle
	default:
		return false
	}
	p.unpackMeta(r)
	r.Plain = r.Kind == model.Primitive && p.settings.IsPlain(r)
	return true
}

// operations returns the <operations> of a resource, which may be elsewhere.
func (p *Unpacker) operations(e *cib.Elem) *cib.Elem {
	ops := e.Child("operations")
	if ops == nil {
		return nil
	}
	return p.settings.Deref(ops)
}

// makeInstances makes the instances of a clone, numbered from 0.
func (p *Unpacker) makeInstances(r *model.Resource) {
	for _, k := range r.Elem.Kids() {
		if k.Name() == "primitive" || k.Name() == "group" {
			r.Clone.Child = k
		}
	}
	if r.Clone.Child == nil {
		p.Warn(r.ID, "the clone contains no resource", "add a primitive or a group to it")
		return
	}
	if r.Promotable && !p.allOfClass(r.Clone.Child, "ocf") {
		p.Reject(r.ID, "the clone cannot be promotable: only OCF agents support roles", "remove promotable, or use an OCF agent")
	}
	if r.Unique && !p.allOfClass(r.Clone.Child, "ocf", "stonith") {
		p.Reject(r.ID, "globally-unique is ignored: only OCF agents and fence devices support unique instances", "remove globally-unique")
		r.Unique, r.Clone.NodeMax = false, 1
		r.Clone.Max = min(r.Clone.Max, p.knownNodes())
	}
	for i := 0; i < r.Clone.Max; i++ {
		p.AddInstance(r)
	}
	if r.Clone.Max == 0 { // what is still active must be found; the others have no place
		if k := p.AddInstance(r); k != nil {
			k.Each(func(x *model.Resource) { x.Removed = true })
		}
	}
}

// allOfClass tells whether the agents of a clone's child are all of some classes.
func (p *Unpacker) allOfClass(child *cib.Elem, classes ...string) bool {
	ok := true
	child.Walk(func(e *cib.Elem) bool {
		if e.Name() == "primitive" {
			class := p.settings.ExpandTemplate(e).Get("class")
			ok = ok && slices.Contains(classes, class)
		}
		return true
	})
	return ok
}

// knownNodes is the number of nodes so far: a bundle's guests count once the
// bundle was read, or from the start if they are listed among the nodes.
func (p *Unpacker) knownNodes() int {
	known := 0
	for _, n := range p.Nodes {
		if !n.Bundled || n.Elem != nil || n.RemoteRsc != nil {
			known++
		}
	}
	return max(1, known)
}

// AddInstance makes one more instance of a clone.
func (p *Unpacker) AddInstance(r *model.Resource) *model.Resource {
	k := p.MakeRsc(r.Clone.Child, r, ":"+strconv.Itoa(len(r.Kids)))
	if k == nil {
		return nil
	}
	k.Each(func(x *model.Resource) {
		if r.Removed {
			x.Removed = true
		}
		x.Unique, x.Notify, x.Promotable = r.Unique, r.Notify, r.Promotable
	})
	r.Kids = append(r.Kids, k)
	return k
}

// FindFencing notes whether the cluster has means to fence, and whether "on" must be pressed before
// a node may run resources: one resource that provides or requires that makes it so for all.
func (p *Unpacker) FindFencing() {
	p.HaveFencing = p.Options.HaveWatchdog
	look := func(e *cib.Elem) bool {
		switch e.Name() {
		case "primitive", "template":
			p.HaveFencing = p.HaveFencing || e.Get("class") == "stonith"
		case "meta_attributes":
			p.HaveUnfencing = p.HaveUnfencing || slices.ContainsFunc(e.Kids(), asksUnfencing)
		}
		return true
	}
	p.Conf.Child("resources").Walk(look)
	p.Conf.Child("rsc_defaults").Walk(look)
}

func asksUnfencing(nv *cib.Elem) bool {
	pair := map[string]string{nv.Get("name"): nv.Get("value")}
	return option.Provides.Get(pair) == "unfencing" || option.Requires.Get(pair) == "unfencing"
}
