package crmtools

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/internal/face"
)

// daemons are the names of Pacemaker's daemons that are answered to: crmsh and pcs ask them
// which options there are.
func daemons() map[string]Tool {
	all := map[string]Tool{}
	for _, name := range []string{"pacemaker-based", "pacemaker-controld", "pacemaker-schedulerd", "pacemaker-fenced"} {
		all[name] = describeOptions
	}
	return all
}

// describeOptions answers "metadata" for one of them. Nothing else is done by that name.
func describeOptions(_ context.Context, env *face.Env, args []string) face.Code {
	if len(args) != 1 || args[0] != "metadata" {
		env.Errorf("%s: only \"metadata\" is answered here\n  remedy: \"mainstay run\" is the daemon\n", env.Name)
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
	about := cmp.Or(spec.Help, "accepted, and without effect here")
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
		return "Options of the configuration store", clusterOptionsOf(option.Based)
	case "pacemaker-controld":
		return "Options of the controller", clusterOptionsOf(option.Controld)
	case "pacemaker-schedulerd":
		return "Options of the scheduler", clusterOptionsOf(option.Schedulerd)
	}
	return "Parameters that every fence device has", fencingParameters()
}

func clusterOptionsOf(daemon option.Daemons) []option.Spec {
	return slices.DeleteFunc(slices.Collect(option.Cluster.All()), func(s option.Spec) bool { return s.Daemons&daemon == 0 })
}

// fencingParameters are those that every fence device has besides its agent's own.
func fencingParameters() []option.Spec {
	specs := []option.Spec{
		{Name: "pcmk_host_argument", Default: "port", Help: "Parameter by which the agent is told which node; none if it needs no such"},
		{Name: "pcmk_host_map", Help: "Names of nodes and of their ports: node1:1;node2:2,3"},
		{Name: "pcmk_host_list", Help: "Nodes that the device can fence"},
		{Name: "pcmk_host_check", Default: "dynamic-list", Help: "How to find out which nodes it can fence: dynamic-list, static-list, status or none"},
		{Name: "pcmk_delay_max", Type: option.TypeDuration, Default: "0s", Help: "Longest random delay before fencing"},
		{Name: "pcmk_delay_base", Default: "0s", Help: "Fixed delay before fencing, or one for each node: node1:1s;node2:5"},
		{Name: "pcmk_action_limit", Type: option.TypeInt, Default: "1", Help: "How many actions the device can do at once; -1 is any number"},
	}
	for _, action := range []string{"reboot", "off", "on", "list", "monitor", "status"} {
		prefix := "pcmk_" + action
		specs = append(specs,
			option.Spec{Name: prefix + "_action", Default: action, Help: "What the agent calls the action " + action},
			option.Spec{Name: prefix + "_timeout", Type: option.TypeDuration, Default: "60s", Help: "How long the action " + action + " may take, instead of stonith-timeout"},
			option.Spec{Name: prefix + "_retries", Type: option.TypeInt, Default: "2", Help: "How often the action " + action + " is tried"})
	}
	return specs
}
