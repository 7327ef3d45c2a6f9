package crmtools

import (
	"context"
	"maps"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/internal/face"
)

// daemons are the names of Pacemaker's daemons that are answered to: crmsh and pcs ask them
// which options there are.
func daemons() map[string]face.Tool {
	all := map[string]face.Tool{}
	for _, name := range []string{"pacemaker-based", "pacemaker-controld", "pacemaker-schedulerd", "pacemaker-fenced"} {
		all[name] = describeOptions
	}
	return all
}

// DaemonNames lists the names of Pacemaker's daemons whose "metadata" command is provided, sorted.
func DaemonNames() []string { return slices.Sorted(maps.Keys(daemons())) }

// describeOptions answers "metadata" for one of them, and "version" for the controller.
func describeOptions(_ context.Context, env *face.Env, args []string) face.Code {
	if slices.Equal(args, []string{"--help"}) {
		env.Printf("%s - print the options of this Pacemaker daemon as agent metadata\n\nUsage: %s metadata\n", env.Name, env.Name)
		return face.OK
	}
	if env.Name == "pacemaker-controld" && slices.Equal(args, []string{"version"}) { // crmsh reads the third word
		env.Printf("CRM Version: %s (mainstay)\n", peerVersion)
		return face.OK
	}
	if len(args) != 1 || args[0] != "metadata" {
		env.Errorf("%s: only the \"metadata\" command is supported\n  remedy: start the daemon with \"mainstay run\"\n", env.Name)
		return face.Usage
	}
	about, specs := daemonOptions(env.Name)
	var params []*cib.Elem
	for _, spec := range specs {
		params = append(params, optionElem(spec))
	}
	root := element("resource-agent", "name", env.Name, "version", peerVersion).WithKids([]*cib.Elem{
		cib.New("version").WithText("1.1"), english("longdesc", about), english("shortdesc", about), cib.New("parameters").WithKids(params),
	})
	env.Printf("<?xml version=\"1.0\"?>\n%s", root.AppendXML(nil, true))
	return face.OK
}

// english is a text in an agent's metadata.
func english(name, text string) *cib.Elem { return element(name, "lang", "en").WithText(text) }

// optionElem describes an option in the format of OCF metadata.
func optionElem(spec option.Spec) *cib.Elem {
	about := optionHelp(spec)
	long := about
	if len(spec.Choices) > 0 {
		long += "  Allowed values: " + strings.Join(spec.Choices, ", ")
	}
	kind := map[option.Type]string{
		option.TypeText: "string", option.TypeBool: "boolean", option.TypeInt: "integer", option.TypeScore: "integer",
		option.TypeDuration: "time", option.TypePercent: "percentage", option.TypeChoice: "select",
	}[spec.Type]
	content := element("content", "type", kind).With("default", spec.Default)
	for _, choice := range spec.Choices {
		content = content.Append(element("option", "value", choice))
	}
	return element("parameter", "name", spec.ShellName()).Append(english("longdesc", long), english("shortdesc", about), content)
}

// daemonOptions returns the title and the options of a daemon's metadata.
func daemonOptions(name string) (string, []option.Spec) {
	switch name {
	case "pacemaker-based":
		return "CIB manager options", clusterOptionsOf(option.Based)
	case "pacemaker-controld":
		return "Controller options", clusterOptionsOf(option.Controld)
	case "pacemaker-schedulerd":
		return "Scheduler options", clusterOptionsOf(option.Schedulerd)
	}
	return "Parameters common to all fence devices", fencingParameters()
}

func clusterOptionsOf(daemon option.Daemons) []option.Spec {
	return slices.DeleteFunc(slices.Collect(option.Cluster.All()), func(s option.Spec) bool { return s.Daemons&daemon == 0 })
}

// fencingParameters are those that every fence device has besides its agent's own.
func fencingParameters() []option.Spec {
	specs := []option.Spec{
		{Name: "pcmk_host_argument", Default: "port", Help: "Agent parameter that receives the target node; \"none\" if the agent does not need one"},
		{Name: "pcmk_host_map", Help: "Mapping of node names to ports, such as node1:1;node2:2,3"},
		{Name: "pcmk_host_list", Help: "Nodes that the device can fence"},
		{Name: "pcmk_host_check", Default: "dynamic-list", Help: "How to determine which nodes the device can fence: dynamic-list, static-list, status or none"},
		{Name: "pcmk_delay_max", Type: option.TypeDuration, Default: "0s", Help: "Maximum random delay before fencing"},
		{Name: "pcmk_delay_base", Default: "0s", Help: "Fixed delay before fencing; can be set per node, as in node1:1s;node2:5"},
		{Name: "pcmk_action_limit", Type: option.TypeInt, Default: "1", Help: "Maximum number of concurrent actions on the device; -1 means no limit"},
	}
	for _, action := range []string{"reboot", "off", "on", "list", "monitor", "status"} {
		prefix := "pcmk_" + action
		specs = append(specs,
			option.Spec{Name: prefix + "_action", Default: action, Help: "Agent action to run for " + action},
			option.Spec{Name: prefix + "_timeout", Type: option.TypeDuration, Default: "60s", Help: "Timeout for the " + action + " action; overrides stonith-timeout"},
			option.Spec{Name: prefix + "_retries", Type: option.TypeInt, Default: "2", Help: "Maximum number of attempts for the " + action + " action"})
	}
	return specs
}
