package resolve

import (
	"cmp"
	"slices"

	"mainstay/cib"
	"mainstay/cib/option"
)

// Resource is a configured primitive, group, clone or bundle.
type Resource struct {
	ID     string
	Parent *Resource // the enclosing collection, or nil

	config        *Config
	own, template *cib.Elem
	expanded      *cib.Elem         // built on first use
	meta          map[string]string // built on first use
}

// Elem returns the resource's element with its template applied, or nil for a nil resource.
func (r *Resource) Elem() *cib.Elem {
	switch {
	case r == nil:
		return nil
	case r.template == nil:
		return r.own
	case r.expanded == nil:
		r.expanded = ApplyTemplate(r.own, r.template)
	}
	return r.expanded
}

// IsFenceDevice reports whether the resource is a primitive of class stonith.
func (r *Resource) IsFenceDevice() bool {
	return cmp.Or(r.own.Get("class"), r.template.Get("class")) == "stonith"
}

// Meta returns the effective meta-attributes, which the caller must not modify. Read them
// with the keys of package option. A nil resource has none.
func (r *Resource) Meta() map[string]string {
	if r == nil {
		return nil
	}
	if r.meta == nil {
		r.meta = MergeMeta(r.config.conf, r.Elem(), r.Parent.Meta(), *r.config.facts(nil))
	}
	return r.meta
}

// Disabled reports whether the resource's effective target-role is Stopped.
func (r *Resource) Disabled() bool { return option.TargetRole.Get(r.Meta()) == option.Stopped }

// OwnMeta returns the meta-attributes that an element itself sets, without inheritance
// and defaults.
func (c *Config) OwnMeta(e *cib.Elem) map[string]string { return MergeMeta(nil, e, nil, *c.facts(nil)) }

// MergeMeta computes the meta-attributes of the resource e, whose template has been applied.
// Its own take precedence over those of its parent, and those over rsc_defaults in conf.
func MergeMeta(conf, e *cib.Elem, parent map[string]string, f cib.Facts) map[string]string {
	describeAgent(&f, e)
	meta := map[string]string{}
	for _, a := range e.Attrs() { // old schemas have meta-attributes as XML attributes
		switch a.Name {
		case "id", "class", "provider", "type", "description":
		default:
			meta[a.Name] = a.Value
		}
	}
	f.MergeValues(meta, e, "meta_attributes", "")
	for name, value := range parent {
		if _, ok := meta[name]; !ok && name != "description" {
			meta[name] = value
		}
	}
	f.MergeValues(meta, conf.Child("rsc_defaults"), "meta_attributes", "")
	return meta
}

// describeAgent supplies the facts for rsc_expression.
func describeAgent(f *cib.Facts, e *cib.Elem) {
	f.IsRsc, f.Class, f.Provider, f.Type = true, e.Get("class"), e.Get("provider"), e.Get("type")
}

// Setting is the value of a meta-attribute and the place where it is configured.
type Setting struct {
	cib.Pair
	Owner *cib.Elem // the resource's element, its <template>, or <rsc_defaults>
}

// Setting finds where a meta-attribute is set for the resource itself. It ignores what
// the resource inherits from its parent.
func (r *Resource) Setting(spec option.Spec) (Setting, bool) {
	f := r.config.facts(nil)
	describeAgent(f, r.Elem())
	for _, name := range spec.Names() {
		for _, owner := range []*cib.Elem{r.Elem(), r.config.conf.Child("rsc_defaults")} {
			for _, pair := range f.Pairs(owner, "meta_attributes") {
				if pair.Name != name {
					continue
				}
				if slices.Contains(r.template.Kids(), pair.Set) {
					owner = r.template
				}
				return Setting{pair, owner}, true
			}
		}
	}
	return Setting{}, false
}

// Params returns the effective instance attributes on a node with the given attributes,
// or on no particular node if node is nil.
func (r *Resource) Params(node map[string]string) map[string]string {
	params := map[string]string{}
	for ; r != nil; r = r.Parent {
		r.config.facts(node).MergeValues(params, r.Elem(), "instance_attributes", "")
	}
	return params
}

// HasRules reports whether Params or Meta may depend on the time or the node.
func (r *Resource) HasRules() bool {
	if r.Parent != nil {
		return mayHaveRules(r.Elem()) || r.Parent.HasRules()
	}
	return mayHaveRules(r.Elem()) || mayHaveRules(r.config.conf.Child("rsc_defaults"))
}

func mayHaveRules(e *cib.Elem) bool {
	return e != nil && !e.Walk(func(e *cib.Elem) bool { return e.Name() != "rule" && e.Get("id-ref") == "" })
}
