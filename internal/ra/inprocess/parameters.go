package inprocess

import (
	"slices"
	"strings"

	"mainstay/agent"
	"mainstay/cib"
)

// knownParameters lists what a built-in implements, or declines by itself for some values.
func knownParameters(name string) string {
	switch name {
	case ipAgent:
		return "ip nic cidr_netmask broadcast iflabel nodad noprefixroute preferred_lft check_link_status " +
			"arp_count arp_count_refresh arp_interval lvs_ipv6_addrlabel lvs_ipv6_addrlabel_value " +
			"lvs_support unique_clone_address run_arping flush_routes"
	case filesystemAgent: // the second line affects only operations that the installed agent has anyway
		return "device directory fstype options run_fsck " +
			"fast_stop force_unmount term_signals kill_signals signal_delay force_clones statusfile_prefix"
	case routeAgent:
		return "destination device gateway source table family"
	}
	return "host_list name pidfile dampen multiplier attempts timeout failure_score use_fping"
}

// implementsAll reports whether the built-in obeys every parameter of a call. An unknown parameter
// may mean something to the installed agent or to its shell library, as trace_ra does.
func implementsAll(c agent.Call) bool {
	known := strings.Fields(knownParameters(agentPath(c)))
	return !slices.ContainsFunc(c.Params, func(p cib.Attr) bool {
		return !slices.Contains(known, p.Name) && !isNeutral(p)
	})
}

// isNeutral reports whether a parameter asks for nothing that a built-in lacks.
func isNeutral(p cib.Attr) bool {
	switch p.Name {
	case "crm_feature_set", "op_target_rc", "id", "pcmk_external_ip", "trace_dir":
		return true
	case "trace_ra", "debug", "OCF_CHECK_LEVEL", "depth":
		return slices.Contains([]string{"", "0", "false", "no", "off"}, p.Value)
	case "arp_bg":
		return p.Value == "" || agent.IsTrue(p.Value)
	}
	return p.Value == "" || strings.HasPrefix(p.Name, "CRM_meta_")
}

func agentPath(c agent.Call) string { return c.Name.Provider + "/" + c.Name.Type }
