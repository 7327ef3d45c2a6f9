package cib

import (
	"fmt"

	"mainstay/cib/option"
)

// overriddenAlias warns about a pair that has no effect because the same object sets the
// option to another value under its current name.
func (v *validator) overriddenAlias(at *trail, spec option.Spec) {
	name, value := at.e.Get("name"), at.e.Get("value")
	if name == spec.Name {
		return
	}
	values := map[string]string{}
	facts := Facts{Now: LastWritten(v.root), Find: Finder(v.root.Child("configuration"))}
	facts.MergeValues(values, at.up.up.e, at.up.e.name, BootstrapSet)
	if conflict := aliasConflict(spec, name, value, values); conflict != "" {
		v.report(at, at.e, Warning, conflict, "remove one of the two options")
	}
}

// aliasConflict describes how values override name=value, or returns "" if they do not.
func aliasConflict(spec option.Spec, name, value string, values map[string]string) string {
	winner, effective, ok := spec.Lookup(values)
	if !ok || winner == name {
		return ""
	}
	ours, err := spec.Normalize(value)
	if theirs, _ := spec.Normalize(effective); err != nil || ours == theirs { // typed reports invalid values
		return ""
	}
	return fmt.Sprintf("%s=%s is ignored: %s=%s sets the same option and takes precedence", name, value, winner, effective)
}

// AliasConflict returns a warning if the named cluster option has different values under
// its two names, and "" otherwise.
func AliasConflict(options map[string]string, name string) string {
	spec, known := option.Cluster.Find(name)
	if value, set := options[spec.Alias]; known && set {
		return aliasConflict(spec, spec.Alias, value, options)
	}
	return ""
}

// builtIn checks the meta attribute built-in. It only warns, because stored configurations
// may have any value.
func (v *validator) builtIn(at *trail, value string) {
	byNode := false
	at.up.e.Walk(func(e *Elem) bool {
		byNode = byNode || e.name == "expression"
		return true
	})
	_, err := ParseBool(value)
	switch owner := at.up.up.e.name; {
	case owner == "op" || owner == "op_defaults":
		v.report(at, at.e, Warning, "built-in is not supported on operations", "set it as a meta attribute of the resource, or in rsc_defaults")
	case at.up.e.name != "meta_attributes":
	case byNode:
		v.report(at, at.e, Warning, "built-in cannot depend on a node attribute", "move built-in to an attribute set without this rule")
	case err != nil && value != "" && value != "#default":
		v.report(at, at.e, Warning, fmt.Sprintf("built-in of %s: %s; the installed agent is used", ownerOf(at), err), "use true or false")
	}
}

// conditionalWatchdog warns about a rule that would have to arm or disarm watchdogs.
func (v *validator) conditionalWatchdog(at *trail, spec option.Spec) {
	if at.up.e.Child("rule") == nil {
		return
	}
	if spec.Name == string(option.FencingWatchdogTimeout) ||
		spec.Name == string(option.FencingEnabled) && option.FencingWatchdogTimeout.GetSigned(OptionsAsWritten(v.root)) != 0 {
		v.report(at, at.e, Warning,
			at.e.Get("name")+" depends on a rule, but watchdogs are armed and disarmed only when the configuration changes",
			"move the option to a property set without a rule")
	}
}
