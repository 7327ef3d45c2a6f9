package tools

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"mainstay/cib"
	"mainstay/intent"
	"mainstay/internal/face"
	"mainstay/ops"
)

// kind is the kind of set that -m and -z choose.
func (o *resourceOptions) kind() intent.Kind {
	switch {
	case o.meta:
		return intent.Meta
	case o.utilization:
		return intent.Utilization
	}
	return intent.Params
}

// getParameter prints a value: the resource's own, or for meta attributes also that
// of a collection around it or a default.
func (o *resourceOptions) getParameter(w *world, p *cib.Place) error {
	value, ok := lookUp(w, p, o.kind(), o.arg)
	if !ok && o.meta && p.Elem.Name() != "clone" && intent.Outermost(p).Elem.Name() == "clone" {
		value, ok = map[string]string{"globally-unique": "false", "resource-stickiness": "1"}[o.arg] // a clone's defaults for its instances
	}
	if all, _ := activeOn(w, o.rsc); len(all) > 1 && (p.Elem.Name() != "primitive" || len(w.of(o.rsc)) == 1) {
		o.note("%s is active on more than one node, returning the default value for %s", o.rsc, o.arg)
	}
	if !ok {
		name := w.numbered(p.Elem.ID())
		if inst := w.of(o.rsc); p.Elem.Name() == "primitive" && len(inst) > 0 {
			name = w.numbered(inst[0].Name)
		}
		o.note("Attribute '%s' not found for '%s'", o.arg, name)
		return nil
	}
	o.printf("%s\n", value)
	o.add(element("list", "name", "attributes", "count", "1").WithKids([]*cib.Elem{named("item", o.arg, value)}))
	return nil
}

// lookUp finds a value that holds for a resource.
func lookUp(w *world, p *cib.Place, kind intent.Kind, name string) (string, bool) {
	root := w.root
	tmpl := root.Path("configuration", "resources").ChildID("template", p.Elem.Get("template"))
	for at := p; at != nil; at = intent.Parent(at) {
		if v, ok := ownValue(w, at.Elem, kind, name); ok {
			return v, true
		}
		if at == p && tmpl != nil {
			if v, ok := ownValue(w, tmpl, kind, name); ok {
				return v, true
			}
		}
		if kind != intent.Meta {
			return "", false
		}
	}
	pair, ok := intent.GetOption(root, intent.RscDefaults, name)
	return pair.Value, ok
}

// ownValue finds a value in the sets of an element: in that with the highest score, of
// several the last, among those whose rules hold.
func ownValue(w *world, e *cib.Elem, kind intent.Kind, name string) (value string, ok bool) {
	best := 0
	for set := range e.Named(string(kind)) {
		if set.Child("rule") != nil && !cib.RulesHold(set, &cib.Facts{Now: w.f.Now}) {
			continue
		}
		score, err := cib.ParseScore(set.Get("score"))
		if err != nil {
			score = 0 // as one without
		}
		for nv := range set.Named("nvpair") {
			if nv.Get("name") == name && (!ok || score >= best) {
				value, ok, best = nv.Get("value"), true, score
			}
		}
	}
	return value, ok
}

// changeParameter is --set-parameter and --delete-parameter.
func (o *resourceOptions) changeParameter(ctx context.Context, w *world, p *cib.Place) error {
	verb := "update"
	if o.command == "delete-parameter" {
		verb = "delete"
	}
	if o.kind() == intent.Params && verb == "update" && !o.force {
		if err := o.notMeta(p); err != nil {
			return err
		}
	}
	_, own := intent.OfResource(p, o.kind()).Get(o.arg)
	if up := intent.Parent(p); (o.meta || o.utilization && verb == "update") && !o.force && !own && up != nil && up.Elem.Name() != "group" {
		parent, bundled := up.Elem.ID(), up.Elem.Name() == "bundle"
		if bundled { // where the parent is what the bundle makes of it, and not configured
			parent += bundleClone(up.Elem)
		}
		o.tell("Performing %s of '%s' on '%s', the parent of '%s'\n", verb, o.arg, parent, o.rsc)
		if bundled && verb == "delete" { // there is nothing
			return nil
		} else if bundled {
			return fail(face.NoSuch)
		}
		p = up
	}
	if k := o.childWith(p); k != nil && !o.force {
		o.tell("A value for '%s' already exists in child '%s', performing %s on that instead of '%s'\n", o.arg, k.Elem.ID(), verb, p.Elem.ID())
		p = k
	}
	places := []*cib.Place{p}
	if o.recursive && o.meta && verb == "update" {
		places = o.dependants(w, places)
	}
	if o.meta && verb == "update" { // members that say otherwise are told, too
		var all []*cib.Place
		for _, at := range places {
			all = append(append(all, o.saying(at)...), at)
		}
		places = all
	}
	o.tellSeveralAround(p, verb == "update")
	var edits []cib.Edit
	var done []func()
	for _, at := range places {
		more, told, err := o.changeAt(at)
		if err != nil {
			return err
		}
		edits, done = append(edits, more...), append(done, told)
	}
	if err := o.env.Edit(ctx, w.root, edits); err != nil {
		return o.invalid(err)
	}
	for _, told := range done {
		told()
	}
	return nil
}

// bundleClone ends the name of the clone that a bundle makes of its primitive.
func bundleClone(bundle *cib.Elem) string {
	for _, k := range bundle.Kids() {
		if n := cmp.Or(k.Get("promoted-max"), k.Get("masters")); n != "" && n != "0" {
			return "-master"
		}
	}
	return "-clone"
}

// invalid is an error of a change after which the configuration would not be valid, in the peer's
// words; what is wrong stands among the errors.
func (o *resourceOptions) invalid(err error) error {
	var p *ops.Problem
	if face.CodeOf(err) != face.BadData {
		return err
	}
	if errors.As(err, &p) {
		for _, d := range append([]string{p.Msg}, p.Details...) {
			o.env.Errorf("  %s\n", d)
		}
	}
	return fail(face.BadConfig)
}

// notMeta refuses a parameter that is called like a meta attribute of the resource or of what it is in:
// most likely that was meant.
func (o *resourceOptions) notMeta(p *cib.Place) error {
	if outer := intent.Outermost(p).Elem; outer != p.Elem && outer.Name() != "group" { // the peer does not look into clones
		return nil
	}
	for at := p; at != nil; at = intent.Parent(at) {
		if there, ok := intent.OfResource(at, intent.Meta).Only(o.arg); ok {
			o.warnf("WARNING: There is already a meta attribute for '%s' called '%s' (id=%s)\n         Delete '%s' first or use the force option to override\n",
				at.Elem.ID(), o.arg, there.ID, there.ID)
			return fail(face.Multiple)
		}
	}
	return nil
}

// childWith is what is inside of a clone and has what is to be changed, which the clone itself has
// not; utilization no collection has.
func (o *resourceOptions) childWith(p *cib.Place) *cib.Place {
	_, own := intent.OfResource(p, intent.Meta).Get(o.arg)
	if name := p.Elem.Name(); name != "clone" && (name != "group" || !o.utilization) || !o.utilization && (!o.meta || own) {
		return nil
	}
	for i, e := range p.Elem.Kids() {
		if !intent.IsResource(e) {
			continue
		}
		k := p.Kid(i)
		if _, ok := intent.OfResource(k, o.kind()).Get(o.arg); ok {
			return k
		}
		if deeper := o.childWith(k); deeper != nil {
			return deeper
		}
	}
	return nil
}

// saying lists what is inside of a collection and has the meta attribute that is to be changed.
func (o *resourceOptions) saying(p *cib.Place) []*cib.Place {
	var out []*cib.Place
	for i, e := range p.Elem.Kids() {
		if !intent.IsResource(e) {
			continue
		}
		k := p.Kid(i)
		out = append(out, o.saying(k)...)
		if _, ok := intent.OfResource(k, intent.Meta).Get(o.arg); ok {
			out = append(out, k)
		}
	}
	return out
}

// tellSeveralAround lists the values of the same name wherever the peer looks for them.
func (o *resourceOptions) tellSeveralAround(p *cib.Place, update bool) {
	outer, all := intent.Outermost(p), []intent.Kind{intent.Params, intent.Meta, intent.Utilization}
	_, own := intent.OfResource(p, o.kind()).Get(o.arg)
	switch {
	case !update && !own && !o.force:
		o.tellSeveral(outer, all...)
	case o.meta, o.utilization && update:
		o.tellSeveral(outer, o.kind())
	case update: // among the meta attributes first, then in sets of all kinds
		if !o.force {
			o.tellSeveral(outer, intent.Meta)
		}
		o.tellSeveral(outer, all...)
	}
}

// tellSeveral lists the values that what is to be changed has in several places of a collection.
func (o *resourceOptions) tellSeveral(outer *cib.Place, kinds ...intent.Kind) {
	var all []intent.Pair
	outer.Elem.Walk(func(set *cib.Elem) bool {
		for nv := range set.Named("nvpair") {
			if slices.Contains(kinds, intent.Kind(set.Name())) && nv.Get("name") == o.arg && (o.pairID == "" || nv.ID() == o.pairID) {
				all = append(all, intent.Pair{ID: nv.ID(), Value: nv.Get("value")})
			}
		}
		return true
	})
	if len(all) > 1 {
		o.listMatches(all)
	}
}

// changeAt is what changes a parameter of one resource, and what is to be said then.
func (o *resourceOptions) changeAt(p *cib.Place) (edits []cib.Edit, told func(), err error) {
	h, id := intent.OfResource(p, o.kind()), p.Elem.ID()
	if o.setName != "" {
		h = h.In(o.setName)
	}
	all := slices.DeleteFunc(h.All(), func(x intent.Pair) bool {
		return x.Name != o.arg || o.pairID != "" && x.ID != o.pairID
	})
	if len(all) > 1 {
		if !o.meta && o.command != "set-parameter" { // else they were listed
			o.listMatches(all)
		}
		if !o.force {
			o.listMatches(all) // twice, as the peer; or thrice
			if o.utilization && o.command == "set-parameter" || o.meta {
				o.listMatches(all)
			}
		}
		return nil, nil, fail(face.Multiple)
	}
	if o.command == "delete-parameter" {
		if len(all) == 0 {
			return nil, func() {}, nil
		}
		pair, _ := h.In(all[0].SetID).Unset(o.arg)
		return pair.Edits, func() { o.tell("Deleted '%s' option: id=%s name=%s\n", id, pair.ID, o.arg) }, nil
	}
	if len(all) == 1 {
		pair := h.In(all[0].SetID).Set(o.arg, o.value)
		return pair.Edits, func() { o.tell("Set '%s' option: id=%s name=%s value=%s\n", id, pair.ID, o.arg, o.value) }, nil
	}
	pair := h.In(o.freshSet(id)).Add(o.pairID, o.arg, o.value)
	name := pair.ID
	if o.pairID != "" { // as the peer has it of an id that it was told
		name = "(null)"
	}
	return pair.Edits, func() {
		o.tell("Set '%s' option: id=%s set=%s name=%s value=%s\n", id, name, pair.SetID, o.arg, o.value)
	}, nil
}

// freshSet is the id of the set that a new parameter goes into.
func (o *resourceOptions) freshSet(id string) string {
	if o.setName != "" {
		return o.setName
	}
	return id + "-" + string(o.kind())
}

// tell prints what was done, unless told to be quiet.
func (o *resourceOptions) tell(format string, args ...any) {
	if !o.quiet {
		o.printf(format, args...)
	}
}

// listMatches lists the pairs that could be meant.
func (o *resourceOptions) listMatches(all []intent.Pair) {
	o.tell("Multiple attributes match name=%s\n", o.arg)
	for _, x := range all {
		o.tell("  Value: %s \t(id=%s)\n", x.Value, x.ID)
	}
	o.tell("\n")
}

// dependants adds to some resources those that are placed with them, at any remove.
func (o *resourceOptions) dependants(w *world, from []*cib.Place) []*cib.Place {
	for i := 0; i < len(from); i++ {
		for _, c := range colocations(w.root) {
			with, rsc := intent.Resource(w.root, c.with), intent.Resource(w.root, c.rsc)
			if with == nil || rsc == nil || with.Elem != from[i].Elem || c.score <= 0 {
				continue
			}
			if !slices.ContainsFunc(from, func(p *cib.Place) bool { return p.Elem == rsc.Elem }) {
				from = append(from, rsc)
			}
		}
	}
	return from
}

// deleteResource is --delete.
func (o *resourceOptions) deleteResource(ctx context.Context, w *world) error {
	if o.rsc == "" {
		return refuse(face.Usage, "Must supply a resource id with -r")
	}
	if o.kindOf == "" {
		return refuse(face.NoSuch, "You need to specify a resource type with -t")
	}
	p, err := intent.NeedResource(w.root, o.rsc)
	if err != nil {
		return err
	}
	if p.Elem.Name() != o.kindOf || p.Elem.ID() != o.rsc {
		return nil
	}
	err = edit(ctx, o.env, []cib.Edit{{Op: cib.OpDelete, Scope: "resources", Elem: element(o.kindOf, "id", o.rsc)}})
	return o.invalid(err)
}
