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
	winner, effective, ok := spec.Lookup(values)
	if !ok || winner == name {
		return
	}
	ours, err := spec.Normalize(value)
	if theirs, _ := spec.Normalize(effective); err == nil && ours != theirs { // typed reports invalid values
		v.report(at, at.e, Warning,
			fmt.Sprintf("%s=%s is ignored: %s=%s sets the same option and takes precedence", name, value, winner, effective),
			"remove one of the two")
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
			"move it to a property set without a rule")
	}
}
