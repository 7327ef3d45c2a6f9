package constraint

import (
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/sched/model"
	"mainstay/sched/report"
	"mainstay/status"
)

func (p *Binder) unpackLocation(e *cib.Elem) {
	if sets := p.readSets(e); sets != nil {
		for _, s := range sets {
			for _, r := range s.members {
				p.oneLocation(e, r, s.role, s.elem.Get("score"), nil)
			}
		}
		return
	}
	if pattern := e.Get("rsc-pattern"); pattern != "" {
		p.patternLocation(e, pattern)
		return
	}
	for _, r := range p.refs(e.ID(), e.Get("rsc")) {
		p.oneLocation(e, r, model.RoleUnknown, "", nil)
	}
}

// patternLocation is for every resource whose id matches (or, after "!", does not).
func (p *Binder) patternLocation(e *cib.Elem, pattern string) {
	compiled, err := resolve.CompilePattern(pattern)
	if err != nil {
		p.Reject(e.ID(), "rsc-pattern is not a valid regular expression: "+err.Error(), "correct the pattern")
		return
	}
	p.About.Pattern = true
	for _, r := range p.Top {
		if m, ok := compiled.Match(r.ID); ok {
			p.oneLocation(e, r, model.RoleUnknown, "", m)
		}
	}
}

// oneLocation adds the preference of one resource.
func (p *Binder) oneLocation(e *cib.Elem, r *model.Resource, rl model.Role, setScore string, match []string) {
	discover := model.DiscoverAlways
	switch e.Get("resource-discovery") {
	case "never":
		discover = model.DiscoverNever
	case "exclusive":
		discover = model.DiscoverExclusive
	}
	if rl == model.RoleUnknown {
		rl = model.ParseRole(e.Get("role"))
		p.CheckRole(e.ID(), e.Get("role"))
	}
	name, score := e.Get("node"), e.Get("score")
	if setScore != "" {
		score = setScore
	}
	if name != "" && score != "" {
		n := p.NodeByName(name)
		if n == nil {
			p.Warn(e.ID(), "node "+name+" does not exist; the constraint has no effect", "correct the name or remove the constraint")
			return
		}
		v := p.scoreOf(e.ID(), score)
		l := p.slabs.locs.One()
		*l = model.Location{ID: e.ID(), Rsc: r, Role: everyRole(rl), Discover: discover, Cause: report.CauseLocation}
		l.At = append(p.slabs.scores.List(1), model.NodeScore{Node: n, Score: v})
		p.prefs.AddLocation(l)
		p.noteBans(e.ID(), l)
		return
	}
	for k := range e.Named("rule") {
		if rule := p.settings.Deref(k); rule != nil {
			p.ruleLocation(e, rule, r, rl, discover, match)
		}
	}
}

// ruleLocation prefers the nodes for which a rule holds.
func (p *Binder) ruleLocation(e, rule *cib.Elem, r *model.Resource, rl model.Role, discover model.Discovery, match []string) {
	if v := rule.Get("role"); v != "" {
		rl = model.ParseRole(v)
	}
	l := &model.Location{ID: e.ID(), Rsc: r, Role: everyRole(rl), Discover: discover, Cause: report.CauseLocation}
	for _, n := range p.Nodes {
		f := &cib.Facts{Now: p.Now, Find: p.settings.Find, Next: &p.Recheck, Match: match}
		f.Node = func(name string) (string, bool) { return ruleAttr(n, name) }
		f.Param = func(name string) (string, bool) { v, ok := p.settings.ParamsOn(r, n)[name]; return v, ok }
		f.Meta = func(name string) (string, bool) { v, ok := r.Meta[name]; return v, ok }
		if score, ok := resolve.RuleScore(e, rule, f); ok {
			l.At = append(l.At, model.NodeScore{Node: n, Score: score})
		}
	}
	p.prefs.AddLocation(l)
	p.noteBans(rule.ID(), l)
}

// noteBans keeps for the status what a location forbids, or advises against: under the
// name of its rule, if it has one.
func (p *Binder) noteBans(id string, l *model.Location) {
	for _, a := range l.At {
		if a.Score < 0 {
			p.Bans = append(p.Bans, status.Ban{ID: id, Resource: l.Rsc.ID, Node: a.Node.Name, Score: a.Score, PromotedOnly: l.Role == model.RolePromoted})
		}
	}
}

// ruleAttr looks a node attribute up for a rule. A guest node's attributes are
// its own here, even if the resource says that its host's count.
func ruleAttr(n *model.Node, name string) (string, bool) {
	v, ok := n.Attrs[name]
	return v, ok
}

// everyRole: nothing can be promoted that was not unpromoted first, so a
// location for the started or the unpromoted role holds in every role.
func everyRole(rl model.Role) model.Role {
	if rl == model.RoleUnpromoted {
		return model.RoleUnknown
	}
	return model.Started(rl)
}
