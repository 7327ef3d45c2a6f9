package cib

import (
	"strings"

	"mainstay/cib/option"
)

// OptionType is the type of an option's value.
type OptionType int

// The types of values.
const (
	TypeText     = OptionType(option.TypeText)
	TypeBool     = OptionType(option.TypeBool)
	TypeInt      = OptionType(option.TypeInt)
	TypeScore    = OptionType(option.TypeScore)
	TypeDuration = OptionType(option.TypeDuration)
	TypePercent  = OptionType(option.TypePercent)
	TypeChoice   = OptionType(option.TypeChoice)
)

// Option describes a cluster option or meta attribute under one of its names. It is an
// excerpt of [option.Spec].
type Option struct {
	Name    string
	Type    OptionType
	Choices []string // of TypeChoice
	Modern  string   // its present name, where it has another one now
}

// ClusterOption finds a cluster option by name in either vocabulary.
func ClusterOption(name string) (Option, bool) { return findOption(option.Cluster, name) }

// MetaOption finds a meta attribute of resources by name.
func MetaOption(name string) (Option, bool) { return findOption(option.Resource, name) }

// OpOption finds an attribute of operations whose values can be judged, by name.
func OpOption(name string) (Option, bool) { return findOption(option.Operation, name) }

func findOption(scope option.Scope, name string) (Option, bool) {
	spec, ok := scope.Find(name)
	if !ok {
		return Option{}, false
	}
	o := Option{Name: name, Type: OptionType(spec.Type), Choices: spec.Choices}
	if name == spec.Former {
		o.Modern = spec.Name
	}
	return o, true
}

// optionNames lists the present names, for suggestions.
func optionNames(scope option.Scope) []string {
	var out []string
	for spec := range scope.All() {
		if spec.Alias != "" {
			out = append(out, spec.Alias)
		}
		if !strings.Contains(spec.Name, "_") {
			out = append(out, spec.Name)
		}
	}
	return out
}

// ClusterOptionNames lists all cluster options, for completion.
func ClusterOptionNames() []string { return optionNames(option.Cluster) }

// MetaOptionNames lists all meta attributes, for completion.
func MetaOptionNames() []string { return optionNames(option.Resource) }
