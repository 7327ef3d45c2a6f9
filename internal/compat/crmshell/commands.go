package crmshell

import (
	"context"
	"slices"
	"strings"

	"mainstay/shell/crm"
)

// form is one form of a command. Its usage is also its grammar (see crm.Match), so that
// no argument outside of it reaches the command.
type form struct {
	level, usage string
	// argv calls a tool. A word with $PLACEHOLDER is repeated for each of its values, and
	// so left out if there is none. KEYWORD?WORD is WORD if the keyword was given.
	argv string
	run  action // instead of argv
}

// action carries out a command that is more than one call of a tool.
type action func(s *Shell, ctx context.Context, args crm.Arguments) error

// names returns the command's name and its aliases.
func (c form) names() []string { return strings.Split(strings.Fields(c.usage)[0], "|") }

// usageAs returns the usage under one of these names.
func (c form) usageAs(name string) string {
	return strings.Join(append([]string{name}, strings.Fields(c.usage)[1:]...), " ")
}

// allForms are the commands of all levels, except those that shell/crm and historyLevel implement.
// The first form that fits is used.
func allForms() []form {
	return slices.Concat(resourceForms(), nodeForms(), shadowForms(), statusForms(), agentForms(), siteForms(), maintenanceForms(),
		optionForms(), configureForms(), clusterForms(), lifecycleForms(), corosyncForms(), sbdForms(), []form{
			{"", "status [OPTION…]", "", (*Shell).showStatus},
			{"", "verify [scores]", "", (*Shell).verify},
			{"", "report [OPTION…]", "", (*Shell).report},
		})
}

func resourceForms() []form {
	const tool = "crm_resource --resource=$RESOURCE "
	const place = " --node=$NODE --lifetime=$LIFETIME force?--force"
	out := []form{
		{"resource", "status|show|list", "crm_resource --list", nil},
		{"resource", "status|show|list|locate RESOURCE…", "", (*Shell).locateResources},
		{"resource", "start RESOURCE…", "", settingMeta("target-role", "Started")},
		{"resource", "stop RESOURCE…", "", settingMeta("target-role", "Stopped")},
		{"resource", "restart RESOURCE…", "", (*Shell).restartResources},
		{"resource", "promote RESOURCE", "", settingRole("Promoted")},
		{"resource", "demote RESOURCE", "", settingRole("Unpromoted")},
		{"resource", "manage RESOURCE", "", settingMeta("is-managed", "true")},
		{"resource", "unmanage RESOURCE", "", settingMeta("is-managed", "false")},
		{"resource", "maintenance RESOURCE [BOOLEAN]", "", (*Shell).resourceMaintenance},
		{"resource", "move|migrate RESOURCE [NODE] [LIFETIME] [force]", tool + "--quiet --move" + place, nil},
		{"resource", "ban RESOURCE [NODE] [LIFETIME] [force]", tool + "--ban" + place, nil},
		{"resource", "clear|unmove|unban|unmigrate RESOURCE [NODE]", tool + "--quiet --clear --node=$NODE", nil},
		{"resource", "constraints RESOURCE", tool + "--constraints", nil},
		{"resource", "operations [RESOURCE] [NODE]", tool + "--list-operations --node=$NODE", nil},
		{"resource", "scores", "crm_simulate -sUL", nil},
		{"resource", "cleanup [RESOURCE] [NODE] [force]", tool + "--cleanup --node=$NODE force?--force", nil},
		{"resource", "refresh|reprobe [RESOURCE] [NODE] [force]", tool + "--refresh --node=$NODE force?--force", nil},
		{"resource", "failcount RESOURCE show|get|delete NODE", "", (*Shell).useFailCount},
		{"resource", "failcount RESOURCE set NODE VALUE [OPERATION] [INTERVAL]", "", (*Shell).setFailCount},
		{"resource", "trace RESOURCE [OPERATION] [INTERVAL] [DIRECTORY]", "", tracing(true)},
		{"resource", "untrace RESOURCE [OPERATION] [INTERVAL]", "", tracing(false)},
		{"resource", "secret RESOURCE set NAME VALUE", "cibsecret set $RESOURCE $NAME $VALUE", nil},
		{"resource", "secret RESOURCE stash|unstash|delete|show|check NAME", "cibsecret stash?stash unstash?unstash delete?delete show?get check?check $RESOURCE $NAME", nil},
	}
	for _, kind := range [][2]string{{"param", tool}, {"meta", tool + "--meta"}, {"utilization", tool + "--utilization"}} {
		out = append(out,
			form{"resource", kind[0] + " RESOURCE set NAME VALUE", kind[1] + " --set-parameter=$NAME --parameter-value=$VALUE", nil},
			form{"resource", kind[0] + " RESOURCE delete NAME", kind[1] + " --delete-parameter=$NAME", nil},
			form{"resource", kind[0] + " RESOURCE show|get NAME", kind[1] + " --get-parameter=$NAME", nil})
	}
	return out
}

func nodeForms() []form {
	out := []form{
		{"node", "show|list [NODE]", "", (*Shell).showNodes},
		{"node", "server [NODE…]", "", (*Shell).showServers},
		{"node", "standby [NODE…] [--all] [reboot|forever]", "", settingNodeMode("standby", "on")},
		{"node", "online [NODE…] [--all]", "", settingNodeMode("standby", "off")},
		{"node", "maintenance [NODE…] [--all] [on|off]", "", settingNodeMode("maintenance", "true")},
		{"node", "ready [NODE…] [--all]", "", settingNodeMode("maintenance", "off")},
		{"node", "fence NODE", "", (*Shell).fenceNode},
		{"node", "clearstate [NODE]", "", (*Shell).clearNodeState},
		{"node", "delete NODE", "", (*Shell).deleteNode},
	}
	for _, kind := range [][2]string{{"attribute", "--type=nodes"}, {"utilization", "--utilization --type=nodes"}, {"status-attr", "--type=status"}} {
		tool := "crm_attribute --node=$NODE --name=$NAME " + kind[1]
		out = append(out,
			form{"node", kind[0] + " NODE set NAME VALUE", tool + " --update=$VALUE", nil},
			form{"node", kind[0] + " NODE delete NAME", tool + " --delete", nil},
			form{"node", kind[0] + " NODE show|get NAME", tool + " --query", nil})
	}
	return out
}

// splitAssignment turns "param RESOURCE set NAME=VALUE" and its like into the usual form.
func splitAssignment(level string, words []string) []string {
	if level != "resource" && level != "node" || len(words) != 4 || words[2] != "set" {
		return words
	}
	if name, value, ok := strings.Cut(words[3], "="); ok && name != "" {
		return append(words[:3:3], name, value)
	}
	return words
}

// expand fills the arguments into the command line of the tool.
func (c form) expand(args crm.Arguments) []string {
	var out []string
	for _, word := range strings.Fields(c.argv) {
		if prefix, name, ok := strings.Cut(word, "$"); ok {
			for _, value := range args[name] {
				out = append(out, prefix+value)
			}
		} else if keyword, option, ok := strings.Cut(word, "?"); !ok {
			out = append(out, word)
		} else if args.Has(keyword) {
			out = append(out, option)
		}
	}
	return out
}
