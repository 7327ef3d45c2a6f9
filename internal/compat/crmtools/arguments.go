package crmtools

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// argumentRules describe what a tool does with its command line. The zero value takes no
// operands and treats every call as a change, so a tool without rules is the strictest.
// Lists are long option names, separated by spaces.
type argumentRules struct {
	ownOperands bool              // the tool uses or refuses operands itself
	readOnly    bool              // no call changes the cluster
	changes     string            // if not empty, only calls with one of these do
	commands    string            // of these, the tool carries out only one
	lastWins    string            // each of these cancels those given before it
	needs       map[string]string // options that have an effect only beside one of some others
	excludes    map[string]string // options that have no effect beside one of some others
}

// rulesOf returns the rules of a tool.
func rulesOf(tool string) argumentRules {
	const setAttribute = "update attr-value delete delete-attr"
	switch tool {
	case "crm_diff", "crm_mon", "crm_rule", "crm_verify", "crmadmin", "fence_watchdog", "iso8601":
		return argumentRules{readOnly: true}
	case "crm_error", "crm_report":
		return argumentRules{readOnly: true, ownOperands: true}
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
		return argumentRules{changes: "remove", commands: "remove " + queries, lastWins: queries}
	case "crm_ticket":
		return argumentRules{changes: "grant revoke standby activate set-attr delete-attr cleanup",
			commands: "grant revoke cleanup info details raw query-xml constraints get-attr",
			needs:    map[string]string{"xml-file": "info details raw query-xml constraints get-attr"}}
	case "crm_shadow":
		const changes = "create create-empty commit delete reset edit"
		return argumentRules{ownOperands: true, changes: changes, commands: changes + " which display diff file switch"}
	case "cibadmin":
		const changes = "upgrade erase bump create modify patch replace delete delete-all"
		const partial = "query create modify patch replace delete delete-all empty md5-sum md5-sum-versioned"
		return argumentRules{ownOperands: true, changes: changes, commands: changes + " query empty md5-sum md5-sum-versioned",
			needs:    map[string]string{"scope": partial, "xpath": partial},
			excludes: map[string]string{"xml-text": "xml-file xml-pipe", "xml-pipe": "xml-file"}}
	case "stonith_admin":
		return argumentRules{changes: "register deregister register-level deregister-level fence unfence reboot confirm cleanup",
			commands: commandNames(fencingCommands),
			needs:    map[string]string{"cleanup": "history", "device": "register-level deregister-level", "index": "register-level deregister-level"}}
	case "crm_resource":
		return argumentRules{ownOperands: true, commands: commandNames(resourceCommands),
			changes: "cleanup refresh set-parameter delete-parameter move ban clear delete fail restart force-demote force-stop force-start force-promote",
			needs: map[string]string{"node": "cleanup refresh move ban clear fail restart", "lifetime": "move ban",
				"operation": "cleanup", "interval": "cleanup", "parameter-value": "set-parameter",
				"all": "list-options", "element": "set-parameter delete-parameter"},
			excludes: map[string]string{"element": "meta utilization set-name nvpair recursive"}}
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

func (f *flags) calledByAgent() bool { return f.env.Getenv("OCF_RESOURCE_INSTANCE") != "" }

// checkUnused refuses a change with an argument that would be dropped. Pacemaker's tools
// accept such calls, so queries and resource agents only get a warning about operands:
// failing a monitor over a stray word would stop a healthy resource.
func (f *flags) checkUnused() error {
	rules := rulesOf(f.env.Name)
	strict := !rules.readOnly && (rules.changes == "" || f.hasAny(rules.changes)) && !f.calledByAgent()
	for _, operand := range f.Args() {
		switch {
		case rules.ownOperands || operand == "": // an unset shell variable in quotes
		case strict:
			return fmt.Errorf("unexpected argument %q", operand)
		default:
			f.env.WarnUnused(operand)
		}
	}
	if !strict {
		return nil
	}
	for i, g := range f.given {
		if needs, ok := rules.needs[g.name]; g.value != "" && (ok && !f.hasAny(needs) || f.hasAny(rules.excludes[g.name])) {
			return fmt.Errorf("--%s has no effect on this command", g.name)
		}
		if flag := f.Lookup(g.name); flag != nil && flag.Value.Type() == "boolfunc" && g.value != "true" {
			return fmt.Errorf("--%s does not accept a value", g.name)
		}
		for _, earlier := range f.given[:i] {
			switch {
			case earlier == g:
			case earlier.name == g.name && (g.among(targetOptions) || g.among(rules.commands)):
				return fmt.Errorf("--%s can be given only once", g.name)
			case earlier.among(rules.commands) && g.among(rules.commands):
				return fmt.Errorf("--%s cannot be combined with --%s", earlier.name, g.name)
			}
		}
	}
	return nil
}
