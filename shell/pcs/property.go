package pcs

import (
	"errors"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
)

// properties has the commands about cluster options.
type properties struct{ *shell }

// optionCommands are those about cluster options and defaults.
func optionCommands() []command {
	return []command{
		{path: "property", options: "all defaults node output-format", usage: "[config [<property> | --all | --defaults]]", run: (*shell).properties},
		{path: "property config", maxArgs: unlimited, options: "all defaults node output-format", usage: "-", run: (*shell).properties},
		replaced("property show", "property config", (*shell).properties),
		replaced("property list", "property config", (*shell).properties),
		{path: "property defaults", maxArgs: unlimited, options: "full", usage: "[<property>...] [--full]", run: by(properties.showDefaults), apart: true},
		{path: "property describe", maxArgs: unlimited, options: "full output-format", usage: "[<property>...] [--full] [--output-format text|json]", run: by(properties.describe), apart: true},
		{path: "property set", maxArgs: unlimited, options: "node", usage: "<property>=[<value>] ... [--force]", run: by(properties.setProperty)},
		{path: "property unset", maxArgs: unlimited, options: "node", usage: "<property> ...", run: by(properties.unsetProperty)},
	}
}

// defaultsCommands are those about defaults, which are the same for resources and for
// fence devices.
func defaultsCommands(area string) []command {
	return []command{
		{path: area + " defaults", maxArgs: unlimited, options: "full all no-expire-check no-check-expired output-format", usage: "[config] [--full] | <name>=<value>...", run: defaultsOf("rsc_defaults", area+" defaults")},
		{path: area + " defaults config", options: "full all no-expire-check no-check-expired output-format", usage: "-", run: showDefaults("rsc_defaults")},
		{path: area + " defaults update", maxArgs: unlimited, usage: "<name>=<value>...", run: updateDefaults("rsc_defaults")},
		{path: area + " defaults set create", maxArgs: unlimited, usage: "[<set options>] [meta [<name>=<value>]...] [rule <expression>]", run: createDefaults("rsc_defaults")},
		{path: area + " defaults set update", maxArgs: unlimited, usage: "<set id> [meta [<name>=<value>]...]", run: updateDefaultSet("rsc_defaults")},
		{path: area + " defaults set delete", maxArgs: unlimited, usage: "[<set id>]...", run: deleteDefaultSet("rsc_defaults")},
		{path: area + " defaults set remove", maxArgs: unlimited, usage: "[<set id>]...", run: deleteDefaultSet("rsc_defaults")},
		{path: area + " op defaults", maxArgs: unlimited, options: "full all no-expire-check no-check-expired output-format", usage: "[config] [--full] | <name>=<value>...", run: defaultsOf("op_defaults", area+" op defaults")},
		{path: area + " op defaults config", options: "full all no-expire-check no-check-expired output-format", usage: "-", run: showDefaults("op_defaults")},
		{path: area + " op defaults update", maxArgs: unlimited, usage: "<name>=<value>...", run: updateDefaults("op_defaults")},
		{path: area + " op defaults set create", maxArgs: unlimited, usage: "[<set options>] [meta [<name>=<value>]...] [rule <expression>]", run: createDefaults("op_defaults")},
		{path: area + " op defaults set update", maxArgs: unlimited, usage: "<set id> [meta [<name>=<value>]...]", run: updateDefaultSet("op_defaults")},
		{path: area + " op defaults set delete", maxArgs: unlimited, usage: "[<set id>]...", run: deleteDefaultSet("op_defaults")},
		{path: area + " op defaults set remove", maxArgs: unlimited, usage: "[<set id>]...", run: deleteDefaultSet("op_defaults")},
	}
}

// own are the options that the cluster writes itself and pcs does not offer.
var own = []string{"cluster-infrastructure", "cluster-name", "dc-version", "have-watchdog", "last-lrm-refresh"}

// properties shows cluster options.
func (s *shell) properties(args []string) error {
	if orElse(s.opt.get("output-format"), "text") != "text" && (len(args) > 0 || s.opt.has("all") || s.opt.has("defaults")) {
		return errors.New("Cannot use '--output-format' with properties, '--all' or '--defaults'")
	}
	sets := s.conf("crm_config").Named("cluster_property_set")
	return s.show(views{text: func() error { return s.printProperties(args) }, cmd: s.exportProperties,
		json: func() any {
			return object{"nvsets": objects(sets, func(set *cib.Elem) object { return setJSON(set, s.ruleStatus(set.Child("rule"))) })}
		}})
}

func (s *shell) printProperties(args []string) error {
	all, unset := s.opt.has("all"), s.opt.has("defaults")
	if len(args) > 0 && (all || unset) || all && unset {
		return usageError{"property"}
	}
	show := map[string]string{}
	if all || unset {
		for _, d := range propertyDefaults() {
			show[d.name] = d.value
			if !unset { // it may be set under another name
				show[d.name] = option.Text(d.name).Get(cib.OptionsAsWritten(s.root))
			}
		}
	}
	if !unset {
		for set := range s.conf("crm_config").Named("cluster_property_set") {
			for nv := range set.Named("nvpair") {
				show[nv.Get("name")] = nv.Get("value")
			}
		}
	}
	if len(args) > 0 {
		named := map[string]string{}
		for _, name := range args {
			v, ok := show[name]
			if !ok {
				v, ok = option.Lookup(option.Text(name), show)
			}
			if !ok {
				v, ok = value(propertyDefaults(), name)
			}
			if ok {
				named[name] = v
			}
		}
		show = named
	}
	s.print("Cluster Properties:\n")
	var names []string
	for name := range show {
		names = append(names, name)
	}
	slices.Sort(names)
	for _, name := range names {
		s.print(" %s: %s\n", name, show[name])
	}
	if !unset {
		s.warnAliasConflicts(names...)
	}
	s.nodeProperties(args)
	return nil
}

// nodeProperties shows the permanent attributes of nodes, as 0.9 does below the options.
func (s *shell) nodeProperties(args []string) {
	if len(args) > 0 {
		return
	}
	var lines []string
	for n := range s.conf("nodes").Named("node") {
		if ps := pairsOf(n, "instance_attributes"); len(ps) > 0 && s.opt.has("node") {
			lines = append(lines, " "+n.Get("uname")+": "+joined(ps))
		}
	}
	if len(lines) > 0 {
		s.print("Node Attributes:\n%s\n", strings.Join(lines, "\n"))
	}
}

// setProperty gives cluster options values; an empty one removes an option.
func (s properties) setProperty(args []string) error {
	if len(args) == 0 {
		return usageError{"property set"}
	}
	ps, err := pairs(args)
	if err != nil {
		return err
	}
	if node := s.opt.get("node"); node != "" {
		return s.setNodePairs(node, "instance_attributes", "", ps)
	}
	set := s.conf("crm_config").ChildID("cluster_property_set", cib.BootstrapSet)
	var absent, unknown []string
	for _, p := range ps {
		if _, there := value(pairsIn(set), p.name); p.value == "" && !there {
			absent = append(absent, p.name)
		}
		if p.value == "" {
			continue
		}
		o, known := cib.ClusterOption(p.name)
		if !known || slices.Contains(own, p.name) {
			unknown = append(unknown, p.name)
			continue
		}
		s.checkOption(o, p)
	}
	s.absentOptions(absent)
	s.unknownOptions("cluster property", unknown, offered())
	if err := s.verdict(); err != nil {
		return err
	}
	s.putPairs("crm_config", "cluster_property_set", cib.BootstrapSet, ps)
	var names []string
	for _, p := range ps {
		names = append(names, p.name)
	}
	s.warnAliasConflicts(names...)
	return nil
}

// warnAliasConflicts warns once about each option that has different values under its two names.
func (s *shell) warnAliasConflicts(names ...string) {
	options, warned := cib.OptionsAsWritten(s.root), map[string]bool{}
	for _, name := range names {
		if conflict := cib.AliasConflict(options, name); conflict != "" && !warned[conflict] {
			warned[conflict] = true
			s.warn("Warning: %s", conflict)
		}
	}
}

// unsetProperty removes cluster options.
func (s properties) unsetProperty(args []string) error {
	if len(args) == 0 {
		return usageError{"property unset"}
	}
	ps := make([]pair, len(args))
	var absent []string
	set := s.conf("crm_config").ChildID("cluster_property_set", cib.BootstrapSet)
	for i, name := range args {
		ps[i] = pair{name: name}
		if _, there := value(pairsIn(set), name); !there {
			absent = append(absent, name)
		}
	}
	if node := s.opt.get("node"); node != "" {
		return s.setNodePairs(node, "instance_attributes", "", ps)
	}
	s.absentOptions(absent)
	if err := s.verdict(); err != nil {
		return err
	}
	s.putPairs("crm_config", "cluster_property_set", cib.BootstrapSet, ps)
	return nil
}

// absentOptions says that options cannot be removed, not being there.
func (s properties) absentOptions(names []string) {
	if len(names) == 0 {
		return
	}
	word, they := "property", "it is"
	if len(names) > 1 {
		word, they = "properties", "they are"
	}
	s.doubt("Cannot remove %s %s, %s not present in property set '%s'", word, quote(names), they, cib.BootstrapSet)
}

// unknownOptions says that options are not known, and which are.
func (s *shell) unknownOptions(what string, names, known []string) {
	switch len(names) {
	case 0:
		return
	case 1:
		s.doubt("invalid %s option %s, allowed options are: %s", what, quote(names), quote(known))
	default:
		s.doubt("invalid %s options: %s, allowed options are: %s", what, quote(names), quote(known))
	}
}

// offered are the cluster options that users may set.
func offered() []string {
	var out []string
	for _, d := range propertyDefaults() {
		if !slices.Contains(own, d.name) {
			out = append(out, d.name)
		}
	}
	return out
}

// checkOption judges the value of a cluster option.
func (s properties) checkOption(o cib.Option, p pair) {
	ok, want := true, ""
	switch o.Type {
	case cib.TypeBool:
		_, err := cib.ParseBool(p.value)
		ok, want = err == nil, "a pacemaker boolean value: '0', '1', 'false', 'n', 'no', 'off', 'on', 'true', 'y', 'yes'"
	case cib.TypeDuration:
		_, err := cib.ParseDuration(p.value)
		ok, want = err == nil, "time interval (e.g. 1, 2s, 3m, 4h, ...)"
	case cib.TypeScore:
		_, err := cib.ParseScore(p.value)
		ok, want = err == nil, "integer or INFINITY or -INFINITY"
	case cib.TypeInt:
		ok, want = isInteger(p.value), "an integer"
	case cib.TypeChoice:
		ok, want = slices.Contains(choices(p.name), p.value), quote(choices(p.name))
	}
	if !ok {
		s.doubt("'%s' is not a valid %s value, use %s", p.value, p.name, want)
	}
}

// isInteger tells whether a text is a whole number.
func isInteger(v string) bool {
	digits := strings.TrimLeft(v, "+-")
	return digits != "" && strings.Trim(digits, "0123456789") == "" && len(v)-len(digits) <= 1
}

// pairsIn lists the pairs of one set.
func pairsIn(set *cib.Elem) []pair {
	var out []pair
	for nv := range set.Named("nvpair") {
		out = append(out, pair{nv.Get("name"), nv.Get("value")})
	}
	return out
}

// putPairs gives the first set of a section values, in the order given.
func (s *shell) putPairs(section, tag, setID string, ps []pair) {
	sec := s.conf(section)
	set := sec.ChildID(tag, setID)
	if set == nil {
		set = sec.Child(tag)
	}
	fresh := set == nil
	if fresh {
		set = cib.New(tag, attr("id", s.fresh(setID)))
	}
	set = s.editedInOrder(set, ps)
	switch {
	case fresh && len(set.Kids()) == 0:
		return
	case fresh:
		sec = sec.Append(set)
	default:
		sec = replaceKid(sec, set)
	}
	s.putConf(sec)
}

// replaceKid exchanges the child with the same name and id.
func replaceKid(owner, kid *cib.Elem) *cib.Elem {
	kids := slices.Clone(owner.Kids())
	for i, k := range kids {
		if k.Name() == kid.Name() && k.ID() == kid.ID() {
			kids[i] = kid
			return owner.WithKids(kids)
		}
	}
	return owner.Append(kid)
}

// editedInOrder is edited, with new pairs in the order given.
func (s *shell) editedInOrder(set *cib.Elem, ps []pair) *cib.Elem {
	for _, p := range ps {
		set = s.edited(set, []pair{p}, cut)
	}
	return set
}
