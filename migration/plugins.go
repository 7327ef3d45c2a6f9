package migration

import (
	"cmp"
	"slices"
	"strings"

	"mainstay/cib/resolve"
)

// isGluePlugin reports whether a fence agent is a plug-in of cluster-glue that Mainstay cannot run.
// Other names without the prefix fence_ may be custom agents.
func isGluePlugin(agentType string) bool {
	compiled := []string{"apcmaster", "apcmastersnmp", "apcsmart", "baytech", "bladehpi", "cyclades", "drac3", "ibmhmc", "ipmilan",
		"meatware", "null", "nw_rpc100s", "rcd_serial", "rps10", "ssh", "suicide", "wti_mpc", "wti_nps"}
	return strings.Contains(agentType, "/") && agentType != "external/sbd" || slices.Contains(compiled, agentType)
}

// findReplacement returns the agent of fence-agents for the same kind of device, or "".
func findReplacement(plugin string) string {
	if name, wrapped := strings.CutPrefix(plugin, "rhcs/"); wrapped {
		return "fence_" + name
	}
	return map[string]string{
		"apcmaster": "fence_apc", "apcmastersnmp": "fence_apc_snmp", "external/rackpdu": "fence_apc_snmp", "wti_nps": "fence_wti",
		"ipmilan": "fence_ipmilan", "external/ipmi": "fence_ipmilan", "external/riloe": "fence_ilo", "external/drac5": "fence_drac5",
		"external/ibmrsa": "fence_rsa", "external/ibmrsa-telnet": "fence_rsa", "bladehpi": "fence_bladecenter", "ibmhmc": "fence_lpar",
		"external/libvirt": "fence_virsh", "external/vcenter": "fence_vmware_rest", "external/ec2": "fence_aws",
		"external/kdumpcheck": "fence_kdump",
	}[plugin]
}

// describePlugin only warns about a disabled device, on which fencing does not rely.
func describePlugin(r *resolve.Resource) Finding {
	plugin := r.Elem().Get("type")
	return Finding{Blocker: !r.Disabled(), Subject: r.Elem().ID(),
		Text:   plugin + " is a plug-in of cluster-glue, which Mainstay does not run, so this device could not fence",
		Remedy: "replace it with a device that uses " + cmp.Or(findReplacement(plugin), "an agent of the package fence-agents") + ", and test that device under Pacemaker"}
}
