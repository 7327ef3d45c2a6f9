package crmtools

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// argumentRules describe what a tool does with its command line. The zero value takes no
// operands and changes nothing. Lists are long option names, separated by spaces.
type argumentRules struct {
	ownOperands bool              // the tool uses or refuses operands itself
	changes     string            // options that change the cluster
	destructive string            // further changes, which a dropped argument could turn against the wrong target
	commands    string            // of these, the tool carries out only one
	lastWins    string            // each of these cancels those given before it
	needs       map[string]string // options that have an effect only beside one of some others
	excludes    map[string]string // options that have no effect beside one of some others
}

// rulesOf returns the rules of a tool.
func rulesOf(tool string) argumentRules {
	const setAttribute = "update attr-value delete delete-attr"
	switch tool {
	case "crm_error", "crm_report":
		return argumentRules{ownOperands: true}
	case "attrd_updater":
		const changes = "update old-update update-both update-delay delete"
		return argumentRules{changes: changes + " refresh", excludes: map[string]string{"all": changes}}
	case "crm_attribute", "crm_master", "crm_standby":
		return argumentRules{changes: setAttribute, commands: setAttribute + " query get-value list-options",
			needs: map[string]string{"all": "list-options"}}
	case "crm_failcount":
		return argumentRules{changes: "delete delete-attr", commands: "delete delete-attr query get-value"}
	case "crm_node":
		const queries = "cluster-id list name name-for-id partition quorum"
		return argumentRules{destructive: "remove", commands: "remove " + queries, lastWins: queries}
	case "crm_ticket":
		return argumentRules{destructive: "grant revoke standby activate set-attr delete-attr cleanup",
			commands: "grant revoke cleanup info details raw query-xml constraints get-attr",
			needs:    map[string]string{"xml-file": "info details raw query-xml constraints get-attr"}}
	case "crm_shadow":
		const changes = "create create-empty commit delete reset edit"
		return argumentRules{ownOperands: true, destructive: changes,
			commands: changes + " which display diff file switch"}
	case "cibadmin":
		const changes = "upgrade erase bump create modify patch replace delete delete-all"
		const partial = "query create modify patch replace delete delete-all empty md5-sum md5-sum-versioned"
		return argumentRules{ownOperands: true, changes: changes, destructive: "erase delete delete-all",
			commands: changes + " query empty md5-sum md5-sum-versioned",
			needs:    map[string]string{"scope": partial, "xpath": partial},
			excludes: map[string]string{"xml-text": "xml-file xml-pipe", "xml-pipe": "xml-file"}}
	case "stonith_admin":
		return argumentRules{changes: "register deregister register-level deregister-level",
			destructive: "fence unfence reboot confirm cleanup",
			commands:    commandNames(fencingCommands),
			needs:       map[string]string{"cleanup": "history", "device": "register-level deregister-level", "index": "register-level deregister-level"}}
	case "crm_resource":
		return argumentRules{ownOperands: true, commands: commandNames(resourceCommands),
			changes:     "cleanup refresh set-parameter delete-parameter move ban clear fail restart",
			destructive: "delete force-demote force-stop force-start force-promote",
			needs: map[string]string{"node": "cleanup refresh move ban clear fail restart", "lifetime": "move ban",
				"operation": "cleanup", "interval": "cleanup", "parameter-value": "set-parameter",
				"all": "list-options", "element": "set-parameter delete-parameter"},
			excludes: map[string]string{"set-name": "element", "nvpair": "element", "recursive": "element"}}
	}
	return argumentRules{}
}

func commandNames(commands [][4]string) string {
	var names []string
	for _, c := range commands {
		names = append(names, c[0])
	}
	return strings.Join(names, " ")
}

// targetOptions name what a call acts on. Other options may be repeated, as wrappers do
// to override their defaults.
const targetOptions = "resource node name ticket remove"

// givenOption is an option as it stands on the command line.
type givenOption struct{ name, value string }

func (g givenOption) among(names string) bool { return slices.Contains(strings.Fields(names), g.name) }

// record sets an option and remembers it for checkUnused.
func (f *flags) record(flag *pflag.Flag, value string) error {
	name := flag.Name
	if flag.Value.Type() == "boolfunc" && value != "true" {
		return fmt.Errorf("option '--%s' doesn't allow an argument", name)
	}
	isScript := f.env.Name == "crm_master" || f.env.Name == "crm_standby"
	if words := strings.Fields(value); isScript && len(words) > 0 && words[0] != value { // they expand it unquoted
		f.mistakes = append(f.mistakes, fmt.Sprintf("reading --%s %q as %q", name, value, words[0]))
		value = words[0]
	}
	if slices.Contains([]string{"host", "uname", "host-uname", "node-uname"}, name) {
		name = "node"
	}
	if group := rulesOf(f.env.Name).lastWins; (givenOption{name: name}).among(group) {
		for other := range strings.FieldsSeq(group) {
			if err := f.Set(other, f.Lookup(other).DefValue); err != nil {
				return err
			}
		}
	}
	f.given = append(f.given, givenOption{name, value})
	return f.Set(flag.Name, value)
}

func (f *flags) hasAny(names string) bool {
	return slices.ContainsFunc(f.given, func(g givenOption) bool { return g.among(names) })
}

// lastOf returns the last of some options on the command line, or the zero value.
func (f *flags) lastOf(names string) givenOption {
	for _, g := range slices.Backward(f.given) {
		if g.among(names) {
			return g
		}
	}
	return givenOption{}
}

func (f *flags) calledByAgent() bool {
	return f.env.Agent != nil || f.env.Getenv("OCF_RESOURCE_INSTANCE") != ""
}

// checkUnused warns about the arguments that Pacemaker's tools drop silently. It refuses them only
// in a destructive call, and never for an agent, whose resource would fail.
func (f *flags) checkUnused() error {
	rules := rulesOf(f.env.Name)
	strict := f.hasAny(rules.destructive) && !f.calledByAgent()
	for _, operand := range f.Args() {
		switch {
		case rules.ownOperands || operand == "": // an unset shell variable in quotes
		case strict:
			return fmt.Errorf("unexpected argument %q", operand)
		default:
			f.env.WarnUnused(operand)
		}
	}
	for _, mistake := range f.listMistakes(rules) {
		if strict {
			return errors.New(mistake)
		}
		f.env.WarnTolerated("%s", mistake)
	}
	return nil
}

// listMistakes describes the options that have no effect or contradict each other.
func (f *flags) listMistakes(rules argumentRules) []string {
	out := slices.Clone(f.mistakes)
	isChange := f.hasAny(rules.changes + " " + rules.destructive)
	for i, g := range f.given {
		needs, restricted := rules.needs[g.name]
		if isChange && g.value != "" && (restricted && !f.hasAny(needs) || f.hasAny(rules.excludes[g.name])) {
			out = append(out, fmt.Sprintf("--%s has no effect on this command", g.name))
		}
		for _, earlier := range f.given[:i] {
			switch {
			case earlier == g:
			case earlier.name == g.name && (g.among(targetOptions) || g.among(rules.commands)):
				out = append(out, fmt.Sprintf("--%s is given more than once", g.name))
			case earlier.among(rules.commands) && g.among(rules.commands):
				out = append(out, fmt.Sprintf("--%s conflicts with --%s", earlier.name, g.name))
			}
		}
	}
	return out
}
