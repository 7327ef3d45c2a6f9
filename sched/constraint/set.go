package constraint

import (
	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/value"
)

// rscSet is one <resource_set> of a constraint.
type rscSet struct {
	elem       *cib.Elem
	id         string
	sequential bool
	requireAll bool
	action     string
	role       model.Role
	members    []*model.Resource
}

// readSets reads the resource sets of a constraint; nil if it has none.
func (p *Binder) readSets(e *cib.Elem) []*rscSet {
	var out []*rscSet
	for k := range e.Named("resource_set") {
		s := p.settings.Deref(k)
		if s == nil {
			continue
		}
		set := &rscSet{elem: s, id: s.ID(), sequential: value.Flag(s.Get("sequential"), true), requireAll: value.Flag(s.Get("require-all"), true),
			action: s.Get("action"), role: model.ParseRole(s.Get("role"))}
		for ref := range s.Named("resource_ref") {
			set.members = append(set.members, p.refs(e.ID(), ref.ID())...)
		}
		if s.Child("resource_ref") == nil {
			p.Warn(s.ID(), "the resource set is empty and is ignored", "add resources to the set or remove it")
		}
		p.CheckRole(s.ID(), s.Get("role"))
		out = append(out, set)
	}
	return out
}
