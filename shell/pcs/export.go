package pcs

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
)

// This file builds the commands of "--output-format=cmd", which recreate a configuration.

// attrPairs returns those of the named attributes that an element has.
func attrPairs(e *cib.Elem, names ...string) []pair {
	var out []pair
	for _, name := range names {
		if v := e.Get(name); v != "" {
			out = append(out, pair{name, v})
		}
	}
	return out
}

// shellAttrs is attrPairs for a shell.
func shellAttrs(e *cib.Elem, names ...string) string { return shellPairs(attrPairs(e, names...)) }

// exportSet returns the pairs in an element's first set of a kind. Commands cannot express
// further sets or rules.
func (s *shell) exportSet(e *cib.Elem, kind string) string {
	for set := range e.Named(kind) {
		if set != e.Child(kind) {
			s.warn("Warning: set '%s' of '%s' is omitted, because pcs commands can create only one set", set.ID(), e.ID())
		} else if set.Child("rule") != nil {
			s.warn("Warning: the rule of set '%s' is omitted, because pcs commands cannot create it", set.ID())
		}
	}
	return shellPairs(sorted(pairsIn(e.Child(kind))))
}

// appendIfAny appends a command, unless it has no arguments.
func appendIfAny(commands []string, command, arguments string) []string {
	if arguments == "" {
		return commands
	}
	return append(commands, continued(command, arguments))
}

// exportResources returns the commands that create resources, members first.
func (s *shell) exportResources(list []*cib.Elem) []string {
	var bundles, plain, groups, clones []string
	bundled := map[*cib.Elem]bool{}
	for _, e := range withMembers(list) {
		members := idsOf(slices.Values(inner(e)))
		switch e.Name() {
		case "bundle":
			bundles = append(bundles, s.exportBundle(e))
			for _, k := range inner(e) {
				bundled[k], bundles = true, append(bundles, s.exportPrimitive(k, e.ID())...)
			}
		case "group":
			groups = appendIfAny(groups, "pcs resource group add "+e.ID(), shellQuote(members...))
			groups = appendIfAny(groups, "pcs resource meta "+e.ID(), s.exportSet(e, "meta_attributes"))
		case "clone", "master":
			verb := map[string]string{"clone": "clone", "master": "promotable"}[e.Name()]
			clones = append(clones, continued("pcs resource "+verb+" "+shellQuote(append(members, e.ID())...), labelled("meta", s.exportSet(e, "meta_attributes"))))
		default:
			if !bundled[e] {
				plain = append(plain, s.exportPrimitive(e, "")...)
			}
		}
	}
	return slices.Concat(bundles, plain, groups, clones)
}

func (s *shell) exportPrimitive(e *cib.Elem, bundle string) []string {
	if e.Get("template") != "" {
		s.warn("Warning: resource '%s' is omitted, because pcs commands cannot create templates", e.ID())
		return nil
	}
	area, name := "resource", agentOf(e).String()
	if isStonith(e) {
		area, name = "stonith", e.Get("type")
	}
	lines := []string{s.exportSet(e, "instance_attributes")}
	for op := range e.Child("operations").Named("op") {
		if len(lines) == 1 {
			lines = append(lines, "op")
		}
		ps := attrPairs(op, "interval", "id", "start-delay", "interval-origin", "timeout", "enabled", "record-pending", "role", "on-fail", "description")
		lines = append(lines, "  "+op.Get("name")+" "+shellPairs(append(ps, pairsOf(op, "instance_attributes")...)))
	}
	lines = append(lines, labelled("meta", s.exportSet(e, "meta_attributes")), labelled("bundle", bundle))
	create := continued("pcs "+area+" create --no-default-ops --force -- "+shellQuote(e.ID(), name), lines...)
	return appendIfAny([]string{create}, "pcs resource utilization "+e.ID(), s.exportSet(e, "utilization"))
}

func (s *shell) exportBundle(e *cib.Elem) string {
	box, network := boxOf(e), e.Child("network")
	lines := []string{"container " + box.Name(),
		"  " + shellAttrs(box, "image", "replicas", "replicas-per-host", "promoted-max", "masters", "run-command", "network", "options"),
		labelled("network", shellAttrs(network, "ip-range-start", "control-port", "host-interface", "host-netmask", "add-host"))}
	for m := range network.Named("port-mapping") {
		lines = append(lines, "port-map "+shellAttrs(m, "port", "internal-port", "range"))
	}
	for m := range e.Child("storage").Named("storage-mapping") {
		lines = append(lines, "storage-map "+shellAttrs(m, "source-dir", "source-dir-root", "target-dir", "options"))
	}
	return continued("pcs resource bundle create "+e.ID(), append(lines, labelled("meta", s.exportSet(e, "meta_attributes")))...)
}

// exportConstraints returns the commands that create constraints.
func (s *shell) exportConstraints(list []*cib.Elem) []string {
	var out []string
	for _, kind := range constraintKinds {
		var plain, sets []string
		for _, c := range list {
			switch reason := findInexpressible(c); {
			case c.Name() != "rsc_"+kind:
			case reason != "":
				s.warn("Warning: constraint '%s' is omitted, because pcs commands cannot express its %s", c.ID(), reason)
			case c.Child("resource_set") != nil:
				sets = append(sets, exportSetConstraint(kind, c))
			case kind == "location":
				plain = append(plain, exportLocation(c)...)
			default:
				plain = append(plain, exportPairConstraint(kind, c))
			}
		}
		out = slices.Concat(out, plain, sets)
	}
	return out
}

// findInexpressible names a part of a constraint that no command can create, if it has one.
func findInexpressible(c *cib.Elem) string {
	unsupported := []string{"role", "rsc-instance", "with-rsc-instance", "first-instance", "then-instance"}
	var found []pair
	for set := range c.Named("resource_set") {
		if c.Name() == "rsc_location" {
			return "resource sets"
		}
		found = slices.Concat(found, attrPairs(set, "ordering", "score", "kind"), attrPairs(c, "influence", "require-all"))
		if c.Name() == "rsc_order" {
			unsupported = append(unsupported, "score")
		}
	}
	if found = append(found, attrPairs(c, unsupported...)...); len(found) > 0 {
		return "option '" + found[0].name + "'"
	}
	if c.Child("lifetime") != nil {
		return "lifetime"
	}
	return ""
}

func exportLocation(c *cib.Elem) []string {
	target := "resource%" + c.Get("rsc")
	if pattern := c.Get("rsc-pattern"); pattern != "" {
		target = "regexp%" + pattern
	}
	if c.Child("rule") == nil {
		words := shellQuote(c.ID(), target, c.Get("node"), "score="+cmp.Or(c.Get("score"), "INFINITY"))
		return []string{continued("pcs -- constraint location add "+words, shellAttrs(c, "resource-discovery"))}
	}
	var out []string
	for rule := range c.Named("rule") { // each further rule becomes a constraint of its own
		ps := attrPairs(rule, "id")
		if len(out) == 0 {
			ps = append(ps, pair{"constraint-id", c.ID()})
		}
		ps = slices.Concat(ps, attrPairs(c, "resource-discovery"), attrPairs(rule, "role", "score", "score-attribute"))
		out = append(out, continued("pcs -- constraint location "+shellQuote(target)+" rule", shellPairs(ps), shellQuote(ruleString(rule))))
	}
	return out
}

// constraintOptions are the attributes that commands take as options, for all kinds.
var constraintOptions = []string{"id", "symmetrical", "require-all", "score", "kind", "influence", "node-attribute", "loss-policy"}

func exportPairConstraint(kind string, c *cib.Elem) string {
	words := map[string][]string{
		"colocation": {"add", c.Get("rsc-role"), c.Get("rsc"), "with", c.Get("with-rsc-role"), c.Get("with-rsc")},
		"order":      {c.Get("first-action"), c.Get("first"), "then", cmp.Or(c.Get("then-action"), c.Get("first-action")), c.Get("then")},
		"ticket":     {"add", c.Get("ticket"), c.Get("rsc-role"), c.Get("rsc")},
	}[kind]
	return continued("pcs -- constraint "+kind+" "+shellQuote(words...), shellAttrs(c, constraintOptions...))
}

func exportSetConstraint(kind string, c *cib.Elem) string {
	var lines []string
	for set := range c.Named("resource_set") {
		lines = append(lines, strings.TrimSpace("set "+shellQuote(idsOf(set.Named("resource_ref"))...)+" "+shellAttrs(set, "sequential", "require-all", "action", "role")))
	}
	options := append(attrPairs(c, constraintOptions...), attrPairs(c, "ticket")...)
	return continued("pcs -- constraint "+kind, append(lines, "setoptions "+shellPairs(options))...)
}

// exportDefaults returns the commands that create sets of defaults.
func exportDefaults(section string, sets []*cib.Elem) []string {
	var out []string
	for _, set := range sets {
		rule := ""
		if e := set.Child("rule"); e != nil {
			rule = "rule " + shellQuote(ruleString(e))
		}
		out = append(out, continued("pcs -- "+defaultsPath(section)+" set create "+shellAttrs(set, "id", "score"), labelled("meta", shellPairs(sorted(pairsIn(set)))), rule))
	}
	return out
}

// exportLevels returns the commands that create the fencing levels, or those that use one of
// some devices.
func (s *shell) exportLevels(devices []string) []string {
	var out []string
	for _, kind := range []pair{{"target", ""}, {"target-pattern", "regexp%"}, {"target-attribute", "attrib%"}} {
		for e := range s.conf("fencing-topology").Named("fencing-level") {
			own := strings.Split(e.Get("devices"), ",")
			wanted := len(devices) == 0 || slices.ContainsFunc(own, func(d string) bool { return slices.Contains(devices, d) })
			if l := levelOf(e); l.attrs[0].name == kind.name && wanted {
				words := slices.Concat([]string{strconv.Itoa(number(e)), kind.value + l.title()}, own, []string{"id=" + e.ID()})
				out = append(out, "pcs stonith level add --force -- "+shellQuote(words...))
			}
		}
	}
	return out
}

// exportAlerts returns the commands that create the alerts.
func (s *shell) exportAlerts() []string {
	var out []string
	add := func(command string, e *cib.Elem) {
		out = append(out, continued(command+" "+shellAttrs(e, "path", "value", "id", "description"),
			labelled("options", s.exportSet(e, "instance_attributes")), labelled("meta", s.exportSet(e, "meta_attributes"))))
	}
	for alert := range s.conf("alerts").Named("alert") {
		if add("pcs -- alert create", alert); alert.Child("select") != nil {
			s.warn("Warning: the event filter of alert '%s' is omitted, because pcs commands cannot create it", alert.ID())
		}
		for recipient := range alert.Named("recipient") {
			add("pcs -- alert recipient add "+alert.ID(), recipient)
		}
	}
	return out
}
