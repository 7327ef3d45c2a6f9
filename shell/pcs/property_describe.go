package pcs

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib/option"
)

// selectProperties returns the named cluster options, or all that the manual lists.
func (s properties) selectProperties(names []string) ([]option.Spec, error) {
	if len(names) > 0 && s.opt.has("full") {
		return nil, fmt.Errorf("cannot specify properties when using '--full'")
	}
	var specs []option.Spec
	for spec := range option.Cluster.All() {
		if len(names) == 0 && (!spec.Hidden || s.opt.has("full")) || slices.ContainsFunc(spec.Names(), func(n string) bool { return slices.Contains(names, n) }) {
			specs = append(specs, spec)
		}
	}
	for _, name := range names {
		if !slices.ContainsFunc(specs, func(spec option.Spec) bool { return slices.Contains(spec.Names(), name) }) {
			return nil, fmt.Errorf("No description for property: '%s'", name)
		}
	}
	slices.SortFunc(specs, func(a, b option.Spec) int { return strings.Compare(a.ShellName(), b.ShellName()) })
	return specs, nil
}

func (s properties) showDefaults(args []string) error {
	specs, err := s.selectProperties(args)
	for _, spec := range specs {
		if spec.Default != "" {
			s.print("%s=%s\n", spec.ShellName(), spaced(spec.Default))
		}
	}
	return err
}

func typeName(spec option.Spec) string {
	return map[option.Type]string{option.TypeText: "string", option.TypeBool: "boolean", option.TypeInt: "integer", option.TypeScore: "score",
		option.TypeDuration: "duration", option.TypePercent: "percentage", option.TypeChoice: "select"}[spec.Type]
}

func (s properties) describe(args []string) error {
	specs, err := s.selectProperties(args)
	if err != nil {
		return err
	}
	return s.show(views{
		text: s.printing(func() string {
			text := ""
			for _, spec := range specs {
				text += spec.ShellName() + "\n  Description: " + orElse(spec.Help, "accepted for compatibility; has no effect") + "\n"
				if len(spec.Choices) > 0 {
					text += "  Allowed values: " + quote(spec.Choices) + "\n"
				} else {
					text += "  Type: " + typeName(spec) + "\n"
				}
				if spec.Default != "" {
					text += "  Default: " + spec.Default + "\n"
				}
			}
			return text
		}),
		json: func() any {
			list := []object{}
			for _, spec := range specs {
				list = append(list, object{"name": spec.ShellName(), "shortdesc": nullIfEmpty(spec.Help), "longdesc": nullIfEmpty(spec.Help), "type": typeName(spec),
					"default": nullIfEmpty(spec.Default), "enum_values": spec.Choices, "required": false, "advanced": spec.Hidden,
					"deprecated": false, "deprecated_by": []string{}, "deprecated_desc": nil, "unique_group": nil, "reloadable": false})
			}
			return object{"properties_metadata": list, "readonly_properties": own}
		},
	})
}

// exportProperties returns the command that sets the configured cluster options.
func (s *shell) exportProperties() []string {
	section := s.conf("crm_config")
	s.exportSet(section, "cluster_property_set") // warns about further sets
	var lines []string
	for _, p := range without(sorted(pairsIn(section.Child("cluster_property_set"))), own...) {
		lines = append(lines, shellPairs([]pair{p}))
	}
	if len(lines) == 0 {
		return nil
	}
	return []string{continued("pcs property set --force --", lines...)}
}
