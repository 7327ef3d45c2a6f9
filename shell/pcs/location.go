package pcs

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
)

// constraints has the commands about constraints.
type constraints struct{ *shell }

// constraintCommands are those about constraints between two, and all together.
func constraintCommands() []command {
	return append(pairCommands(), []command{
		{path: "constraint", options: "full all output-format", usage: "[config] [--full]", run: (*shell).constraints},
		{path: "constraint config", options: "full all output-format", usage: "-", run: (*shell).constraints},
		replaced("constraint show", "constraint config", (*shell).constraints),
		replaced("constraint list", "constraint config", (*shell).constraints),
		{path: "constraint location", maxArgs: unlimited, options: "full all output-format", usage: "<resource> prefers|avoids <node>[=<score>]... | <resource> rule [id=<rule id>] [role=Promoted|Unpromoted] [constraint-id=<id>] [score=<score> | score-attribute=<attribute>] <expression>", run: by(constraints.location)},
		{path: "constraint location config", maxArgs: unlimited, options: "full all output-format", usage: "[resources [<resource>...]] | [nodes [<node>...]] [--full]", run: (*shell).locations},
		replaced("constraint location show", "constraint location config", (*shell).locations),
		replaced("constraint location list", "constraint location config", (*shell).locations),
		{path: "constraint location add", maxArgs: unlimited, usage: "<id> <resource> <node> [score=<score>] [resource-discovery=<option>]", run: by(constraints.addLocation)},
		{path: "constraint location delete", maxArgs: unlimited, usage: "<id>...", run: by(constraints.deleteLocation)},
		{path: "constraint location remove", maxArgs: unlimited, usage: "<id>...", run: by(constraints.deleteLocation)},
		{path: "constraint delete", maxArgs: unlimited, usage: "<constraint id>...", run: by(constraints.deleteConstraints)},
		{path: "constraint remove", maxArgs: unlimited, usage: "<constraint id>...", run: by(constraints.deleteConstraints)},
		replaced("constraint rm", "constraint delete", by(constraints.deleteConstraints)),
		{path: "constraint ref", maxArgs: unlimited, usage: "<resource>...", run: by(constraints.refs)},
		{path: "constraint rule add", maxArgs: unlimited, usage: "<constraint id> [id=<rule id>] [role=Promoted|Unpromoted] [score=<score>] <expression>", run: by(constraints.addRule)},
		{path: "constraint rule delete", maxArgs: 1, usage: "<rule id>", run: by(constraints.deleteRule)},
		{path: "constraint rule remove", maxArgs: 1, usage: "<rule id>", run: by(constraints.deleteRule)},
	}...)
}

// target is the resource of a location constraint: a name or a pattern.
type target struct{ attr, value string }

// parseTarget reads a resource: regexp%PATTERN, resource%NAME, %NAME or NAME.
func parseTarget(word string) target {
	if pattern, ok := strings.CutPrefix(word, "regexp%"); ok {
		return target{"rsc-pattern", pattern}
	}
	return target{"rsc", strings.TrimPrefix(strings.TrimPrefix(word, "resource%"), "%")}
}

// rscTarget is parseTarget for a new constraint.
func (s constraints) rscTarget(word string) (target, error) {
	t := parseTarget(word)
	if t.attr == "rsc" {
		return t, s.constrainable(t.value)
	}
	return t, nil
}

// constrainable tells what is wrong with a resource in a constraint.
func (s *shell) constrainable(id string) error {
	p := s.exact(id)
	if p == nil {
		return fmt.Errorf("Resource '%s' does not exist", id)
	}
	up := p.Up.Elem
	if p.Elem.Name() == "primitive" && up.Name() == "group" && p.Up.Up != nil {
		up = p.Up.Up.Elem
	}
	if s.opt.has("force") || up.Name() != "clone" && up.Name() != "master" && up.Name() != "bundle" {
		return nil
	}
	return fmt.Errorf("%s is a %s resource, you should use the %s id: %s when adding constraints. Use --force to override.",
		id, cloneWord(up), map[bool]string{true: "bundle", false: "clone"}[up.Name() == "bundle"], up.ID())
}

// cloneWord is what pcs calls a kind of clone.
func cloneWord(e *cib.Elem) string {
	if e.Name() == "bundle" {
		return "bundle"
	}
	return "clone"
}

// location makes preferences and rules, or shows them.
func (s constraints) location(args []string) error {
	switch {
	case len(args) == 0:
		return s.locations(nil)
	case len(args) < 3:
		return usageError{"constraint location"}
	}
	if err := s.opt.allow("f"); err != nil {
		return err
	}
	switch args[1] {
	case "prefers", "avoids":
		return s.prefer(args[0], args[1] == "avoids", args[2:])
	case "rule":
		return s.locationRule(args[0], args[2:])
	}
	return usageError{"constraint location"}
}

// prefer puts scores on nodes for a resource.
func (s constraints) prefer(rsc string, avoid bool, nodes []string) error {
	if err := s.knownNodes(nodes); err != nil {
		return err
	}
	t, err := s.rscTarget(rsc)
	if err != nil {
		return err
	}
	type want struct{ node, score string }
	var list []want
	for _, n := range nodes {
		node, score, ok := strings.Cut(n, "=")
		if !ok {
			score = "INFINITY"
		}
		if avoid {
			if score = strings.TrimPrefix("-"+strings.TrimPrefix(score, "+"), "--"); score == "-0" {
				score = "0"
			}
		}
		if _, err := cib.ParseScore(score); err != nil {
			return fmt.Errorf("invalid score '%s', use integer or INFINITY or -INFINITY", score)
		}
		list = append(list, want{node, score})
	}
	for _, w := range list {
		id := s.fresh(idWord("location-" + t.value + "-" + w.node + "-" + w.score))
		s.putLocation(t, cib.New("rsc_location", attr("id", id), attr(t.attr, t.value), attr("node", w.node), attr("score", w.score)))
	}
	return nil
}

// knownNodes refuses nodes that the cluster does not have, where a cluster can be asked.
func (s constraints) knownNodes(words []string) error {
	for _, w := range words {
		node, _, _ := strings.Cut(w, "=")
		switch {
		case s.node(node) != nil:
		case s.opt.has("f"): // the file may be older than the node
			s.warn("Warning: Node '%s' does not appear to exist in configuration", node)
		default:
			s.doubt("Node '%s' does not appear to exist in configuration", node)
		}
	}
	if s.wrong > 0 {
		return errDone
	}
	return nil
}

// putLocation adds a constraint in the place of one of the same resource and node.
func (s constraints) putLocation(t target, e *cib.Elem) {
	s.drop("constraints", func(c *cib.Elem) bool {
		return c.Name() == "rsc_location" && c.Get(t.attr) == t.value && c.Get("node") == e.Get("node") && e.Get("node") != "" &&
			c.Child("rule") == nil && c.Get("role") == e.Get("role")
	})
	s.putConf(s.conf("constraints").Append(e))
}

// addLocation makes a preference with an id.
func (s constraints) addLocation(args []string) error {
	if err := need(args, 3, -1, "constraint location add"); err != nil {
		return err
	}
	if err := s.knownNodes(args[2:3]); err != nil {
		return err
	}
	t, err := s.rscTarget(args[1])
	if err != nil {
		return err
	}
	if s.validID(args[0], "constraint id"); s.wrong > 0 {
		return errDone
	}
	score, opts, err := parseScoreAndOptions(args[3:])
	if err != nil {
		return err
	}
	e := cib.New("rsc_location", attr("id", args[0]), attr(t.attr, t.value), attr("node", args[2]), attr("score", score))
	for _, p := range opts {
		if p.name != "resource-discovery" {
			return fmt.Errorf("bad option '%s', allowed options are: resource-discovery", p.name)
		}
		e = e.With(p.name, p.value)
	}
	s.drop("constraints", func(c *cib.Elem) bool { return c.Name() == "rsc_location" && c.ID() == args[0] })
	if s.taken(args[0]) {
		return fmt.Errorf("id '%s' is already in use, please specify another one", args[0])
	}
	s.putLocation(t, e)
	return nil
}

// parseScoreAndOptions reads [SCORE | score=SCORE] and other NAME=VALUE words.
func parseScoreAndOptions(words []string) (score string, others []pair, err error) {
	if len(words) > 0 && !strings.Contains(words[0], "=") {
		words = append([]string{"score=" + words[0]}, words[1:]...)
	}
	opts, err := pairs(words)
	score, given := value(opts, "score")
	if !given {
		score = "INFINITY"
	}
	if err == nil && (score == "" || !isScore(score)) {
		err = fmt.Errorf("invalid score '%s', use integer or INFINITY or -INFINITY", score)
	}
	return score, without(opts, "score"), err
}

// deleteLocation removes constraints by their IDs.
func (s constraints) deleteLocation(args []string) error {
	if err := need(args, 1, -1, "constraint location delete"); err != nil {
		return err
	}
	for _, id := range args {
		if s.drop("constraints", func(c *cib.Elem) bool { return c.Name() == "rsc_location" && c.ID() == id }) == 0 {
			return fmt.Errorf("resource location id: %s not found.", id)
		}
		s.forgetPermissions(id)
	}
	return nil
}

// locationRule makes a constraint with a rule.
func (s constraints) locationRule(rsc string, words []string) error {
	t, err := s.rscTarget(rsc)
	if err != nil {
		return err
	}
	opts, words := ruleOptions(words)
	id, named := value(opts, "constraint-id")
	if named {
		if s.newID(id, "constraint id"); s.wrong > 0 {
			return errDone
		}
	} else {
		id = s.fresh(idWord("location-" + t.value))
	}
	rule, err := s.locationRuleElem(opts, words, id)
	if err != nil {
		return err
	}
	if err := s.twinRule(t, rule); err != nil {
		return err
	}
	e := cib.New("rsc_location", attr("id", id), attr(t.attr, t.value))
	if v, ok := value(opts, "resource-discovery"); ok {
		e = e.With("resource-discovery", v)
	}
	s.putConf(s.conf("constraints").Append(e.Append(rule)))
	return nil
}

// twinRule refuses a rule that a resource has already, whatever its score.
func (s constraints) twinRule(t target, rule *cib.Elem) error {
	if s.opt.has("force") {
		return nil
	}
	expressions := func(rule *cib.Elem) string {
		_, text, _ := strings.Cut(ruleText(rule, "", false, false), "\n")
		return text + rule.Get("boolean-op")
	}
	text := ""
	for c := range s.conf("constraints").Named("rsc_location") {
		for r := range c.Named("rule") {
			if c.Get(t.attr) == t.value && expressions(r) == expressions(rule) {
				text += "\n  Constraint: " + c.ID() + "\n" + strings.TrimSuffix(ruleText(r, "    ", true, false), "\n")
			}
		}
	}
	if text == "" {
		return nil
	}
	return fmt.Errorf("duplicate constraint already exists, use --force to override%s", text)
}

// ruleOptions takes the options off the head of a rule.
func ruleOptions(words []string) ([]pair, []string) {
	var opts []pair
	for len(words) > 0 {
		name, v, ok := strings.Cut(words[0], "=")
		if !ok || !slices.Contains([]string{"id", "role", "score", "score-attribute", "constraint-id", "resource-discovery"}, name) {
			break
		}
		opts, words = append(opts, pair{name, v}), words[1:]
	}
	return opts, words
}

// locationRuleElem makes the rule of a constraint.
func (s constraints) locationRuleElem(opts []pair, words []string, constraint string) (*cib.Elem, error) {
	id, named := value(opts, "id")
	if named {
		if s.newID(id, "rule id"); s.wrong > 0 {
			return nil, errDone
		}
	} else {
		id = constraint + "-rule"
	}
	for _, p := range opts {
		if first, _ := value(opts, p.name); first != p.value {
			return nil, unexpected(p.name + "=" + p.value)
		}
	}
	role, hasRole := value(opts, "role")
	if hasRole {
		role = s.role(role)
		if s.wrong > 0 {
			return nil, errDone
		}
	}
	rule, err := s.rule(words, id, ruleOfLocation)
	if err != nil {
		return nil, err
	}
	if hasRole {
		rule = rule.With("role", role)
	}
	score, hasScore := value(opts, "score")
	by, hasBy := value(opts, "score-attribute")
	switch {
	case hasScore && hasBy:
		return nil, fmt.Errorf("can not specify both score and score-attribute")
	case hasBy:
		rule = rule.With("score-attribute", by)
	default:
		if !hasScore {
			score = "INFINITY"
		}
		if _, err := cib.ParseScore(score); err != nil {
			return nil, fmt.Errorf("invalid score '%s', use integer or INFINITY or -INFINITY", score)
		}
		rule = rule.With("score", score)
	}
	return rule, nil
}

// role reads a role in a constraint; old words become new ones.
func (s constraints) role(word string) string {
	switch strings.ToLower(word) {
	case "master":
		s.warn("Deprecation Warning: Role value '%s' is deprecated and should not be used, use 'Promoted' instead", word)
		return "Promoted"
	case "slave":
		s.warn("Deprecation Warning: Role value '%s' is deprecated and should not be used, use 'Unpromoted' instead", word)
		return "Unpromoted"
	}
	for _, r := range []string{"Started", "Stopped", "Promoted", "Unpromoted"} {
		if strings.EqualFold(r, word) {
			return r
		}
	}
	s.fault("invalid role value '%s', allowed values are: 'Promoted', 'Started', 'Stopped', 'Unpromoted'", word)
	return word
}

// addRule adds a rule to a constraint that has some.
func (s constraints) addRule(args []string) error {
	if err := need(args, 2, -1, "constraint rule add"); err != nil {
		return err
	}
	c := s.conf("constraints").ChildID("rsc_location", args[0])
	if c == nil {
		return fmt.Errorf("Unable to find constraint: %s", args[0])
	}
	opts, words := ruleOptions(args[1:])
	if extra := without(opts, "id", "role", "score", "score-attribute"); len(extra) > 0 {
		return unexpected(extra[0].name + "=" + extra[0].value)
	}
	rule, err := s.locationRuleElem(opts, words, args[0])
	if err != nil {
		return err
	}
	s.putConf(replaceKid(s.conf("constraints"), c.Without("node").Without("score").Append(rule)))
	return nil
}

// deleteRule removes a rule, and the constraint with its last one.
func (s constraints) deleteRule(args []string) error {
	if err := need(args, 1, 1, "constraint rule delete"); err != nil {
		return err
	}
	for c := range s.conf("constraints").Named("rsc_location") {
		if c.ChildID("rule", args[0]) == nil {
			continue
		}
		left := c.Drop(func(e *cib.Elem) bool { return e.ID() == args[0] })
		if left.Child("rule") == nil {
			s.warn("Removing Constraint: %s", c.ID())
			s.drop("constraints", func(e *cib.Elem) bool { return e.ID() == c.ID() })
			return nil
		}
		s.warn("Removing Rule: %s", args[0])
		s.putConf(replaceKid(s.conf("constraints"), left))
		return nil
	}
	return fmt.Errorf("unable to find rule with id: %s", args[0])
}

// deleteConstraints removes constraints, or rules, by their ids.
func (s constraints) deleteConstraints(args []string) error {
	if len(args) == 0 {
		return usageError{"constraint delete"}
	}
	bad := false
	for _, id := range args {
		if s.drop("constraints", func(c *cib.Elem) bool { return c.ID() == id }) > 0 {
			s.forgetPermissions(id)
			continue
		}
		if s.deleteRule([]string{id}) != nil {
			s.warn("Error: Unable to find constraint - '%s'", id)
			bad = true
		}
	}
	if bad {
		return errDone
	}
	return nil
}

// refs lists the constraints that name resources.
func (s constraints) refs(args []string) error {
	if len(args) == 0 {
		return usageError{"constraint ref"}
	}
	for _, id := range args {
		s.print("Resource: %s\n", id)
		found := false
		for _, tag := range []string{"rsc_colocation", "rsc_location", "rsc_order", "rsc_ticket"} {
			for c := range s.conf("constraints").Named(tag) {
				if names(c, id) {
					s.print("  %s\n", c.ID())
					found = true
				}
			}
		}
		if !found {
			s.print("  No Matches.\n")
		}
	}
	return nil
}

// names tells whether a constraint names a resource.
func names(c *cib.Elem, id string) bool {
	for _, a := range []string{"rsc", "with-rsc", "first", "then"} {
		if c.Get(a) == id {
			return true
		}
	}
	for set := range c.Named("resource_set") {
		if set.ChildID("resource_ref", id) != nil {
			return true
		}
	}
	return false
}
