package resolve

import (
	"cmp"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
)

// Location is a location constraint, or one of its rules, applied to one resource.
type Location struct {
	Constraint   *cib.Elem
	Rule         *cib.Elem // nil if the constraint names a node
	PromotedOnly bool
	Reference    string // the id that the constraint refers to; for a clone, it may be that of its child

	target
}

// Locations lists the constraints on the resource itself, in document order.
func (r *Resource) Locations() []Location {
	if r == nil {
		return nil
	}
	c := r.config
	if c.locations == nil { // one pass for all: large clusters have thousands of constraints
		c.locations = map[*Resource][]Location{}
		for e := range c.conf.Child("constraints").Named("rsc_location") {
			for _, t := range c.targets(e) {
				c.addLocation(Location{Constraint: e, Reference: t.reference, target: t})
			}
		}
	}
	return c.locations[r]
}

func (c *Config) addLocation(l Location) {
	add := func(rule *cib.Elem) {
		role := cmp.Or(rule.Get("role"), l.set.Get("role"), l.Constraint.Get("role"))
		l.Rule, l.PromotedOnly = rule, option.ParseRole(role) == option.Promoted
		c.locations[l.resource] = append(c.locations[l.resource], l)
	}
	if l.Constraint.Get("node") != "" && l.fixedScore() != "" {
		add(nil)
		return
	}
	for rule := range l.Constraint.Named("rule") {
		if rule = Deref(rule, c.find); rule != nil {
			add(rule)
		}
	}
}

func (l Location) fixedScore() string { return cmp.Or(l.set.Get("score"), l.Constraint.Get("score")) }

// Score returns the score for a node with the given attributes, and whether the constraint
// applies to that node.
func (l Location) Score(node map[string]string) (int, bool) {
	if l.Rule == nil {
		score, _ := cib.ParseScore(l.fixedScore()) // validation reports invalid scores
		return score, strings.EqualFold(l.Constraint.Get("node"), node["#uname"])
	}
	f := l.resource.config.facts(node)
	f.Match, f.Meta = l.submatches, lookupIn(l.resource.Meta())
	f.Param = func(name string) (string, bool) { return lookupIn(l.resource.Params(node))(name) }
	return RuleScore(l.Constraint, l.Rule, f)
}

// RuleScore evaluates a rule of a location constraint for the node that f describes. It
// returns the score and whether the rule holds.
func RuleScore(constraint, rule *cib.Elem, f *cib.Facts) (int, bool) {
	if !cib.EvalRule(rule, f) {
		return 0, false
	}
	text := cmp.Or(rule.Get("score"), constraint.Get("score"))
	if name := rule.Get("score-attribute"); name != "" && rule.Get("score") == "" {
		var ok bool
		if text, ok = f.Node(name); !ok {
			return -cib.Infinity, true
		}
	}
	score, _ := cib.ParseScore(text) // an invalid score counts as its leading integer
	return score, true
}

// AllowedOn reports whether the location scores of the resource and its collections allow a
// node with the given attributes. Like Pacemaker's fencer, it ignores resource-discovery.
func (r *Resource) AllowedOn(node map[string]string) bool {
	total, named := 0, false
	for up := r; up != nil; up = up.Parent {
		for _, l := range up.Locations() {
			if score, ok := l.Score(node); ok && !l.PromotedOnly {
				total, named = cib.AddScores(total, score), true
			}
		}
	}
	return total >= 0 && (named || option.SymmetricCluster.Get(r.config.options))
}

// HasLocationRules reports whether AllowedOn may change with the time or node attributes.
func (r *Resource) HasLocationRules() bool {
	ruled := func(l Location) bool { return mayHaveRules(l.Constraint) }
	return r != nil && (slices.ContainsFunc(r.Locations(), ruled) || r.Parent.HasLocationRules())
}
