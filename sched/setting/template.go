package setting

import (
	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/cib/resolve"
)

// ExpandTemplate merges a primitive with the template that it names: its own
// parts last; of operations with the same name and interval, its own.
func (p *Reader) ExpandTemplate(e *cib.Elem) *cib.Elem {
	ref := e.Get("template")
	if ref == "" {
		return e
	}
	t := p.Templates[ref]
	if t == nil {
		p.Warn(e.ID(), "template "+ref+" does not exist", "define the template or refer to an existing one")
		return e
	}
	k := p.memo.of(e)
	if k.expanded == nil || k.template != t {
		k.expanded, k.template = resolve.ApplyTemplate(e, t), t
	}
	return k.expanded
}

// OwnMeta is a meta-attribute that stands in an element itself.
func (p *Reader) OwnMeta(e *cib.Elem, name string) string {
	return option.Text(name).Get(p.Values(e, "meta_attributes", &cib.Facts{Now: p.Now}, ""))
}
