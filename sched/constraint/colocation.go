package constraint

import (
	"strings"

	"mainstay/cib"
	"mainstay/sched/model"
	"mainstay/sched/value"
)

func (p *Binder) unpackColocation(e *cib.Elem) {
	score := 0
	if v, ok := e.Lookup("score"); ok {
		score = p.scoreOf(e.ID(), v)
	}
	if sets := p.readSets(e); sets != nil {
		var last *rscSet
		for _, s := range sets {
			p.colocSet(e, s, score)
			if last != nil {
				p.colocSets(e, last, s, score)
			}
			last = s
		}
		return
	}
	if p.manifold(e.Get("rsc")) && p.manifold(e.Get("with-rsc")) {
		p.Warn(e.ID(), "colocation between two tags or templates is not supported and is ignored", "use resource sets")
		return
	}
	deps, prims := p.refs(e.ID(), e.Get("rsc")), p.refs(e.ID(), e.Get("with-rsc"))
	dr, pr := model.ParseRole(e.Get("rsc-role")), model.ParseRole(e.Get("with-rsc-role"))
	p.CheckRole(e.ID(), e.Get("rsc-role"))
	p.CheckRole(e.ID(), e.Get("with-rsc-role"))
	for _, d := range deps {
		for _, w := range prims {
			p.colocate(e, e.ID(), d, w, dr, pr, score)
		}
	}
}

func (p *Binder) colocate(e *cib.Elem, id string, d, w *model.Resource, dr, pr model.Role, score int) {
	if d == w {
		p.Warn(e.ID(), d.ID+" cannot be colocated with itself; the constraint is ignored", "specify another resource or remove the constraint")
		return
	}
	infl := d.Critical
	if v, ok := e.Lookup("influence"); ok {
		infl = value.Flag(v, infl)
	}
	p.prefs.Colocate(&model.Colocation{ID: id, Dep: d, Prim: w, Score: score, Attr: e.Get("node-attribute"), DepRole: dr, PrimRole: pr, Influence: infl, Explicit: true})
}

// colocSet colocates the members of a set with each other.
func (p *Binder) colocSet(e *cib.Elem, s *rscSet, score int) {
	if v, ok := s.elem.Lookup("score"); ok {
		score, _ = cib.ParseScore(v)
	}
	if score == 0 || !s.sequential {
		return
	}
	for i := 1; i < len(s.members); i++ {
		switch {
		case score < 0:
			// Nobody with anybody: against each of those before.
			for j := 0; j < i; j++ {
				p.colocate(e, s.id, s.members[i], s.members[j], s.role, s.role, score)
			}
		case strings.EqualFold(s.elem.Get("ordering"), "listed"):
			p.colocate(e, s.id, s.members[i-1], s.members[i], s.role, s.role, score)
		default:
			p.colocate(e, s.id, s.members[i], s.members[i-1], s.role, s.role, score)
		}
	}
}

// colocSets colocates a set with the one after it.
func (p *Binder) colocSets(e *cib.Elem, a, b *rscSet, score int) {
	if len(a.members) == 0 || len(b.members) == 0 {
		return
	}
	deps, prims := a.members, b.members
	if a.sequential {
		deps = deps[:1]
	}
	if b.sequential {
		prims = prims[len(prims)-1:]
	}
	for _, d := range deps {
		for _, w := range prims {
			p.colocate(e, e.ID(), d, w, a.role, b.role, score)
		}
	}
}
