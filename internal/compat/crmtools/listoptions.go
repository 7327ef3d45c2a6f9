package crmtools

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/cib/option"
	"mainstay/internal/face"
)

// optionList is the result of --list-options, from which pcs 0.12 and crmsh 5 learn the valid
// names and values. It has each option under one name only: pcs would show a second name as
// being at its default value.
type optionList struct {
	name, title string
	specs       []option.Spec
}

func clusterOptionList() optionList {
	specs := slices.DeleteFunc(slices.Collect(option.Cluster.All()), func(s option.Spec) bool { return s.Hidden && s.Daemons == 0 })
	return optionList{"cluster-options", "Cluster options", specs}
}

// primitiveOptionList includes interleave, because crmsh checks rsc_defaults against this list,
// and a new cluster sets interleave there.
func primitiveOptionList() optionList {
	specs := slices.DeleteFunc(slices.Collect(option.Resource.All()), func(s option.Spec) bool {
		return s.Hidden || s.Collections && s.Name != string(option.Interleave)
	})
	return optionList{"primitive-meta", "Meta-attributes of primitive resources", specs}
}

// fencingOptionList replaces the defaults that depend on the device with none.
func fencingOptionList() optionList {
	specs := fencingParameters()
	for i, s := range specs {
		switch s.Name {
		case "pcmk_host_argument":
			specs[i].Default = ""
		case "pcmk_host_check":
			specs[i].Default, specs[i].Type = "", option.TypeChoice
			specs[i].Choices = []string{"dynamic-list", "static-list", "status", "none"}
		}
	}
	return optionList{"fence-attributes", "Parameters common to all fence devices", specs}
}

// listOptions prints one of the lists in kinds. Text omits the advanced options unless all is set.
func (r *reply) listOptions(kind string, all bool, kinds ...string) error {
	if !slices.Contains(kinds, kind) {
		return refuse(face.Usage, "Invalid --list-options value '%s'. Allowed values: %s", kind, strings.Join(kinds, ", "))
	}
	list := map[string]func() optionList{"cluster": clusterOptionList, "primitive": primitiveOptionList, "fencing": fencingOptionList}[kind]()
	var params []*cib.Elem
	r.printf("%s\n", list.title)
	for _, spec := range list.specs {
		params = append(params, listedOptionElem(spec))
		if all || !isAdvanced(spec) {
			r.printf("\n  * %s: %s\n    * Possible values: %s\n", spec.ShellName(), optionHelp(spec), possibleValues(spec))
		}
	}
	r.add(element("resource-agent", "name", list.name, "version", peerVersion).Append(
		cib.New("version").WithText("1.1"), english("longdesc", list.title), english("shortdesc", list.title), cib.New("parameters").WithKids(params)))
	return nil
}

// isAdvanced reports whether an option has no effect, or adapts the calls to a fence agent.
func isAdvanced(spec option.Spec) bool {
	perAction := slices.ContainsFunc([]string{"_action", "_timeout", "_retries", "_argument"}, func(end string) bool { return strings.HasSuffix(spec.Name, end) })
	return spec.Help == "" || perAction
}

func optionHelp(spec option.Spec) string {
	return cmp.Or(spec.Help, "accepted for compatibility; has no effect")
}

// listedType returns the type of an option in Pacemaker 3, by which pcs validates a value.
func listedType(spec option.Spec) string {
	switch {
	case spec.Name == string(option.DCVersion):
		return "version"
	case spec.Name == string(option.RemotePort):
		return "port"
	case spec.Name == string(option.FencingWatchdogTimeout), spec.Name == string(option.RemoteConnectTimeout), strings.HasSuffix(spec.Name, "_timeout"):
		return "timeout"
	}
	return map[option.Type]string{
		option.TypeText: "string", option.TypeBool: "boolean", option.TypeInt: "integer", option.TypeScore: "score",
		option.TypeDuration: "duration", option.TypePercent: "percentage", option.TypeChoice: "select",
	}[spec.Type]
}

func listedOptionElem(spec option.Spec) *cib.Elem {
	content := element("content", "type", listedType(spec))
	if spec.Default != "" {
		content = content.With("default", spec.Default)
	}
	for _, choice := range spec.Choices {
		content = content.Append(element("option", "value", choice))
	}
	generated := spec.Hidden || spec.Name == string(option.HaveWatchdog)
	return element("parameter", "name", spec.ShellName(), "advanced", itoa(oneIf(isAdvanced(spec))), "generated", itoa(oneIf(generated))).
		Append(english("longdesc", optionHelp(spec)), english("shortdesc", optionHelp(spec)), content)
}

func possibleValues(spec option.Spec) string {
	if len(spec.Choices) == 0 {
		if spec.Default == "" {
			return listedType(spec) + " (no default)"
		}
		return listedType(spec) + " (default: " + strconv.Quote(spec.Default) + ")"
	}
	var values []string
	for _, choice := range spec.Choices {
		value := strconv.Quote(choice)
		if choice == spec.Default {
			value += " (default)"
		}
		values = append(values, value)
	}
	return strings.Join(values, ", ")
}
