// Package crmtools answers to the names of Pacemaker's tools, with their options,
// output and exit codes, for the agents and scripts that call them.
package crmtools

import (
	"maps"
	"slices"

	"mainstay/internal/face"
)

// all maps names to tools.
func all() map[string]face.Tool {
	return map[string]face.Tool{
		"attrd_updater":  attrdUpdater,
		"cibadmin":       cibadmin,
		"cibsecret":      cibsecret,
		"crm_attribute":  isolateIfHeld(crmAttribute),
		"crm_diff":       crmDiff,
		"crm_error":      crmError,
		"crm_failcount":  crmFailcount,
		"crm_master":     isolateIfHeld(crmMaster),
		"crm_mon":        crmMon,
		"crm_node":       crmNode,
		"crm_resource":   crmResource,
		"crm_report":     crmReport,
		"crm_rule":       crmRule,
		"crm_shadow":     crmShadow,
		"crm_standby":    isolateIfHeld(crmStandby),
		"crm_ticket":     crmTicket,
		"crm_verify":     crmVerify,
		"crmadmin":       crmadmin,
		"fence_watchdog": fenceWatchdog,
		"iso8601":        iso8601,
		"stonith_admin":  stonithAdmin,
	}
}

// Lookup returns the tool of a name, nil if there is none.
func Lookup(name string) face.Tool {
	if name == Pacemakerd {
		return pacemakerd
	}
	if t := all()[name]; t != nil {
		return t
	}
	return daemons()[name]
}

// Names lists the names that are answered to, sorted.
func Names() []string { return slices.Sorted(maps.Keys(all())) }
