package pcs

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
)

// fencing has the commands about fence devices and levels.
type fencing struct{ *shell }

// stonithCommands are those about fencing.
func stonithCommands() []command {
	return []command{
		{path: "stonith", options: "hide-inactive", usage: "[status [<resource id>] [node=<node>] [--hide-inactive]]", run: by(overview.stonithStatus)},
		{path: "stonith status", maxArgs: 2, options: "hide-inactive", usage: "-", run: by(overview.stonithStatus)},
		{path: "stonith show", maxArgs: unlimited, options: "full hide-inactive output-format", usage: "-", run: by(overview.stonithShow)},
		{path: "stonith config", maxArgs: unlimited, options: "output-format", usage: "[--output-format text|cmd|json] [<stonith id>]...", run: configOf(true)},
		{path: "stonith create", maxArgs: unlimited, options: "group before after clone master disabled no-default-ops agent-validation wait", usage: "<stonith id> <stonith device type> [stonith device options] [op <operation action> <operation options>...] [meta <meta options>...] [--group <group id>] [--disabled] [--wait[=n]]", run: by(fencing.createStonith)},
		{path: "stonith update", maxArgs: unlimited, options: "agent-validation wait", usage: "<stonith id> [stonith options] [op <operation action> <operation options>...] [meta <meta options>...] [--wait[=n]]", run: updateOf(true)},
		{path: "stonith delete", maxArgs: unlimited, options: "wait", usage: "<stonith id>", run: by(resources.remove)},
		{path: "stonith remove", maxArgs: unlimited, options: "wait", usage: "<stonith id>", run: by(resources.remove)},
		{path: "stonith enable", maxArgs: unlimited, options: "wait", usage: "<stonith id>... [--wait[=n]]", run: by(resources.enable)},
		{path: "stonith disable", maxArgs: unlimited, options: "safe brief no-strict simulate wait", usage: "<stonith id>... [--wait[=n]]", run: (*shell).disable},
		{path: "stonith meta", maxArgs: unlimited, options: "wait", usage: "<stonith id> <meta options> [--wait[=n]]", run: by(resources.setMeta)},
		{path: "stonith op add", maxArgs: unlimited, usage: "<stonith id> <operation action> [operation properties]", run: by(resources.addOp)},
		{path: "stonith op delete", maxArgs: unlimited, usage: "<stonith id> <operation action> [<operation properties>...] | <operation id>", run: by(resources.deleteOp)},
		{path: "stonith op remove", maxArgs: unlimited, usage: "<stonith id> <operation action> [<operation properties>...] | <operation id>", run: by(resources.deleteOp)},
		{path: "stonith list", maxArgs: 1, options: "nodesc", usage: "[filter] [--nodesc]", run: by(resources.listStonith), apart: true},
		{path: "stonith describe", maxArgs: 1, options: "full", usage: "<stonith agent> [--full]", run: by(resources.describeStonith), apart: true},
		{path: "stonith level", options: "output-format", usage: "[config]", run: by(fencing.levels)},
		{path: "stonith level config", options: "output-format", usage: "-", run: by(fencing.levels)},
		{path: "stonith level add", maxArgs: unlimited, usage: "<level> <target> <stonith id>... [id=<level id>]", run: by(fencing.addLevel)},
		{path: "stonith level delete", maxArgs: unlimited, usage: "<level> [target <target>] [stonith <stonith id>...]", run: by(fencing.deleteLevel)},
		{path: "stonith level remove", maxArgs: unlimited, usage: "<level> [target <target>] [stonith <stonith id>...]", run: by(fencing.deleteLevel)},
		{path: "stonith level clear", maxArgs: unlimited, usage: "[target <target> | stonith <stonith id>...]", run: by(fencing.clearLevels)},
		{path: "stonith level verify", run: (*shell).verifyLevels},
		{path: "stonith fence", maxArgs: 1, options: "off", usage: "<node> [--off]", run: by(nodes.fence), apart: true},
		{path: "stonith confirm", maxArgs: 1, options: "yes", usage: "<node> [--yes]", run: by(nodes.confirm), apart: true},
		{path: "stonith history", maxArgs: 1, usage: "[show [<node>]]", run: by(nodes.fenceHistory), apart: true},
		{path: "stonith history show", maxArgs: 1, usage: "-", run: by(nodes.fenceHistory), apart: true},
		{path: "stonith history cleanup", maxArgs: 1, usage: "[<node>]", run: by(nodes.cleanupHistory), apart: true},
		{path: "stonith history update", run: by(nodes.updateHistory), apart: true},
		{path: "stonith cleanup", maxArgs: 4, options: "strict full node", usage: "[<resource id | stonith id>] [node=<node>] [operation=<operation> [interval=<interval>]] [--strict]", run: by(resources.cleanup)},
		{path: "stonith refresh", maxArgs: 2, options: "strict full node", usage: "[<resource id | stonith id>] [node=<node>] [--strict]", run: by(resources.refresh)},
		{path: "stonith failcount", options: "full", usage: "[show [<resource id>] [node=<node>]] [--full]", run: by(resources.failcount)},
		{path: "stonith failcount show", maxArgs: 4, options: "full", usage: "-", run: by(resources.failcount)},
	}
}

// createStonith makes a fence device.
func (s fencing) createStonith(args []string) error {
	if err := need(args, 2, -1, "stonith create"); err != nil {
		return err
	}
	c := &creation{id: args[0], name: agent.Name{Class: "stonith", Type: strings.TrimPrefix(args[1], "stonith:")}}
	if err := s.readCreation(c, args[2:]); err != nil {
		return err
	}
	if err := s.metadata(c); err != nil {
		return err
	}
	if c.meta.Unfences() {
		c.metas = append(without(c.metas, "provides"), pair{"provides", "unfencing"})
	}
	if s.validID(c.id, "stonith name"); s.wrong > 0 {
		return errDone
	}
	if s.taken(c.id) {
		return fmt.Errorf("'%s' already exists", c.id)
	}
	s.judgeParams(c.name, c.meta, c.params, "stonith")
	s.checkUnique(c.id, c.name, c.meta, c.params, c.params)
	s.askAgent(c.name, c.params)
	if v, ok := value(c.params, "action"); ok && v != "" {
		s.doubt("stonith option 'action' is deprecated and should not be used, use 'pcmk_off_action', 'pcmk_reboot_action' instead")
	}
	return s.finish(c)
}

// level is what a fencing level is for.
type level struct{ attrs []pair }

// title is the target as it is shown.
func (l level) title() string {
	if v, ok := value(l.attrs, "target-attribute"); ok {
		w, _ := value(l.attrs, "target-value")
		return v + "=" + w
	}
	return l.attrs[0].value
}

// levelOf is the target of a configured level.
func levelOf(e *cib.Elem) level {
	for _, a := range []string{"target", "target-pattern"} {
		if v := e.Get(a); v != "" {
			return level{[]pair{{a, v}}}
		}
	}
	return level{[]pair{{"target-attribute", e.Get("target-attribute")}, {"target-value", e.Get("target-value")}}}
}

// same tells whether two targets are one.
func (l level) same(o level) bool { return slices.Equal(l.attrs, o.attrs) }

// readTarget reads a target: NODE, regexp%PATTERN or attrib%NAME=VALUE.
func readTarget(word string) (level, error) {
	if p, ok := strings.CutPrefix(word, "regexp%"); ok {
		return level{[]pair{{"target-pattern", p}}}, nil
	}
	if p, ok := strings.CutPrefix(word, "attrib%"); ok {
		name, v, ok := strings.Cut(p, "=")
		if !ok {
			return level{}, fmt.Errorf("missing value of '%s' option", p)
		}
		return level{[]pair{{"target-attribute", name}, {"target-value", v}}}, nil
	}
	return level{[]pair{{"target", strings.TrimPrefix(strings.TrimPrefix(word, "node%"), "%")}}}, nil
}

// levels shows the fencing levels.
func (s fencing) levels([]string) error {
	return s.show(views{text: s.printing(func() string { return s.levelsText("") }), json: s.levelsJSON, cmd: func() []string { return s.exportLevels(nil) }})
}

// levelsText are the fencing levels by target.
func (s *shell) levelsText(indent string) string {
	var targets []level
	for e := range s.conf("fencing-topology").Named("fencing-level") {
		if l := levelOf(e); !slices.ContainsFunc(targets, l.same) {
			targets = append(targets, l)
		}
	}
	rank := func(l level) int {
		return slices.Index([]string{"target", "target-pattern", "target-attribute"}, l.attrs[0].name)
	}
	slices.SortStableFunc(targets, func(a, b level) int {
		if d := rank(a) - rank(b); d != 0 {
			return d
		}
		return strings.Compare(a.title(), b.title())
	})
	b := ""
	for _, t := range targets {
		word := "Target: "
		if t.attrs[0].name == "target-pattern" {
			word = "Target (regexp): "
		}
		b += indent + word + t.title() + "\n"
		var list []*cib.Elem
		for e := range s.conf("fencing-topology").Named("fencing-level") {
			if levelOf(e).same(t) {
				list = append(list, e)
			}
		}
		slices.SortStableFunc(list, func(a, b *cib.Elem) int { return number(a) - number(b) })
		for _, e := range list {
			b += indent + "  Level " + e.Get("index") + " - " + e.Get("devices") + "\n"
		}
	}
	return b
}

// number is a level's place in the order, 0 if it is none.
func number(e *cib.Elem) int {
	n, err := strconv.Atoi(e.Get("index"))
	if err != nil {
		return 0
	}
	return n
}

// devices reads fence devices, one a word; commas are the old way.
func (s fencing) devices(words []string) []string {
	var out []string
	for _, w := range words {
		if strings.Contains(w, ",") {
			s.warn("Deprecation Warning: Delimiting stonith devices with ',' is deprecated and will be removed. Please use a space to delimit stonith devices.")
		}
		out = append(out, strings.Split(w, ",")...)
	}
	return out
}

// maxLevel is the highest fencing level.
const maxLevel = 9

// levelNumber judges the number of a level.
func (s fencing) levelNumber(word string) int {
	n, err := strconv.Atoi(word)
	if err != nil || n < 1 {
		s.fault("'%s' is not a valid level value, use a positive integer", word)
	}
	return n
}

// addLevel makes a fencing level.
func (s fencing) addLevel(args []string) error {
	if err := need(args, 3, -1, "stonith level add"); err != nil {
		return err
	}
	t, err := readTarget(args[1])
	if err != nil {
		return err
	}
	id, words := "", args[2:]
	if given, ok := strings.CutPrefix(words[len(words)-1], "id="); ok && len(words) > 1 {
		id, words = given, words[:len(words)-1]
		s.newID(id, "id")
	}
	devices := s.devices(words)
	n := s.levelNumber(args[0])
	if n > maxLevel {
		s.fault("'%d' is not a valid level value, use 1..%d", n, maxLevel)
	}
	if t.attrs[0].name == "target" && s.node(t.attrs[0].value) == nil {
		s.doubt("Node '%s' does not appear to exist in configuration", t.attrs[0].value)
	}
	var missing []string
	for _, d := range devices {
		if p := s.exact(d); p == nil || !isStonith(p.Elem) {
			missing = append(missing, d)
		}
	}
	if len(missing) > 0 {
		s.doubt("Stonith resource(s) %s do not exist", quote(missing))
	}
	if err := s.verdict(); err != nil {
		return err
	}
	for e := range s.conf("fencing-topology").Named("fencing-level") {
		if levelOf(e).same(t) && number(e) == n && e.Get("devices") == strings.Join(devices, ",") {
			return s.refuse("Fencing level for '%s' at level '%d' with device(s) %s already exists", t.title(), n, quote(devices))
		}
	}
	id = orElse(id, s.fresh("fl-"+idWord(t.attrs[0].value)+"-"+strconv.Itoa(n)))
	e := cib.New("fencing-level", attr("id", id), attr("index", strconv.Itoa(n)), attr("devices", strings.Join(devices, ",")))
	for _, p := range t.attrs {
		e = e.With(p.name, p.value)
	}
	s.putConf(s.conf("fencing-topology").Append(e))
	return nil
}

// levelFilter reads what levels are meant: "target T", "stonith S…", or the old words.
func (s fencing) levelFilter(args []string, old string) (targets []level, devices []string, err error) {
	if len(args) == 0 {
		return nil, nil, nil
	}
	if args[0] != "target" && args[0] != "stonith" {
		s.warn("Deprecation Warning: Syntax '%s", old)
		t, err := readTarget(args[0])
		if err == nil && s.exact(t.title()) == nil {
			targets = append(targets, t)
			args = args[1:]
		}
		return targets, s.devices(args), err
	}
	_, parts := split(args, "target", "stonith")
	for _, p := range parts {
		if p.key == "stonith" && len(p.words) > 0 {
			devices = append(devices, s.devices(p.words)...)
			continue
		}
		if len(p.words) != 1 {
			return nil, nil, usageError{"stonith level"}
		}
		t, err := readTarget(p.words[0])
		if err != nil {
			return nil, nil, err
		}
		targets = append(targets, t)
	}
	return targets, devices, nil
}

// dropLevels removes levels; 0 means any number.
func (s fencing) dropLevels(n int, targets []level, devices []string) int {
	return s.drop("fencing-topology", func(e *cib.Elem) bool {
		if e.Name() != "fencing-level" || n > 0 && number(e) != n {
			return false
		}
		if len(targets) > 0 && !slices.ContainsFunc(targets, levelOf(e).same) {
			return false
		}
		return len(devices) == 0 || e.Get("devices") == strings.Join(devices, ",")
	})
}

// deleteLevel removes fencing levels.
func (s fencing) deleteLevel(args []string) error {
	if len(args) == 0 {
		return usageError{"stonith level delete"}
	}
	n := s.levelNumber(args[0])
	targets, devices, err := s.levelFilter(args[1:], "pcs stonith level delete | remove <level> [<target>] [<stonith id>...]' is deprecated and will be removed. Please use 'pcs stonith level delete | remove <level> [target <target>] [stonith <stonith id>...]'.")
	if err == nil {
		err = s.verdict()
	}
	if err != nil {
		return err
	}
	if s.dropLevels(n, targets, devices) > 0 {
		return nil
	}
	words := "Fencing level"
	if len(targets) > 0 {
		words += " for '" + targets[0].title() + "'"
	}
	words += fmt.Sprintf(" at level '%d'", n)
	if len(devices) > 0 {
		words += " with device(s) " + quote(devices)
	}
	return s.refuse("%s does not exist", words)
}

// clearLevels removes all levels, or those of a target or of devices.
func (s fencing) clearLevels(args []string) error {
	targets, devices, err := s.levelFilter(args, "pcs stonith level clear [<target> | <stonith id(s)>] is deprecated and will be removed. Please use 'pcs stonith level clear [target <target>] | [stonith <stonith id>...]'.")
	if err != nil {
		return err
	}
	if s.dropLevels(0, targets, devices) == 0 && len(targets) > 0 && args[0] == "target" {
		return s.refuse("Fencing level for '%s' does not exist", targets[0].title())
	}
	return nil
}

// verifyLevels checks that what levels name is there.
func (s *shell) verifyLevels([]string) error {
	for e := range s.conf("fencing-topology").Named("fencing-level") {
		var missing []string
		for _, d := range strings.Split(e.Get("devices"), ",") {
			if p := s.exact(d); p == nil || !isStonith(p.Elem) {
				missing = append(missing, d)
			}
		}
		if len(missing) > 0 {
			s.fault("Stonith resource(s) %s do not exist", quote(missing))
		}
		if t := e.Get("target"); t != "" && s.node(t) == nil {
			s.fault("Node '%s' does not appear to exist in configuration", t)
		}
	}
	return s.verdict()
}
