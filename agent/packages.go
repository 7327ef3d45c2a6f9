package agent

import (
	"slices"
	"strings"
)

// InstallHint says how to get an agent that is not installed, for example "install the package
// drbd-utils (Debian, SUSE) or drbd-pacemaker (RHEL)". It names the packages of all
// distribution families, because a failure is often read on another host. It returns "" if the
// agent's origin is unknown.
func (n Name) InstallHint() string {
	if n.isShipped() {
		return "link Mainstay's own agents with: mainstay install-agents /usr/lib/ocf/resource.d"
	}
	switch n.Class {
	case "ocf":
		return n.ocfHint()
	case "stonith":
		return fenceHint(n.Type)
	}
	return ""
}

// IsWellKnown reports whether exactly this name is known to be in a package, so that it is no
// misspelling. InstallHint also answers for unknown agents of a known provider.
func (n Name) IsWellKnown() bool {
	return oneOf(n.String(), "ocf:heartbeat:pgsqlms ocf:linbit:drbd ocf:rabbitmq:rabbitmq-server") ||
		n.InstallHint() != "" && (n.Class == "stonith" && strings.HasPrefix(n.Type, "fence_") || n.Provider == "pacemaker")
}

// isShipped reports whether an agent of that name belongs to Mainstay's own program.
func (n Name) isShipped() bool {
	return n.Class == "ocf" && (oneOf(n.Provider, "mainstay openstack fuel mirantis") ||
		n.Provider == "pacemaker" && oneOf(n.Type, "controld haproxy quantum-agent-ovs"))
}

func (n Name) ocfHint() string {
	const install = "install the package "
	switch {
	case n.Provider == "pacemaker" && oneOf(n.Type, "ClusterMon Dummy HealthCPU HealthIOWait HealthSMART Stateful SysInfo attribute ifspeed ping"):
		return install + "pacemaker-resource-agents (Debian) or pacemaker-cli (RHEL, SUSE)"
	case n.Provider == "pacemaker" && n.Type == "o2cb":
		return install + "pacemaker, and keep its daemon disabled"
	case n.Provider == "pacemaker" && n.Type == "booth-site", n.Provider == "booth":
		return install + "booth-pacemaker (Debian), booth-site (RHEL) or booth (SUSE)"
	case n.Provider == "linbit":
		return install + "drbd-utils (Debian, SUSE) or drbd-pacemaker (RHEL)"
	case n.Provider == "rabbitmq":
		return install + "rabbitmq-server"
	case oneOf(n.Provider, "heartbeat suse") && strings.HasPrefix(n.Type, "SAPHana"):
		return install + "resource-agents-sap-hana (RHEL) or SAPHanaSR (SUSE)"
	case n.Provider != "heartbeat":
		return ""
	case n.Type == "pgsqlms":
		return install + "resource-agents-paf"
	case oneOf(n.Type, "SAPDatabase SAPInstance"):
		return install + "resource-agents (Debian, SUSE) or resource-agents-sap (RHEL)"
	case slices.ContainsFunc([]string{"aliyun-", "aws", "azure-", "gcp-"}, func(cloud string) bool { return strings.HasPrefix(n.Type, cloud) }):
		return install + "resource-agents (Debian, SUSE) or resource-agents-cloud (RHEL)"
	}
	return "the standard ocf:heartbeat agents are in the package resource-agents"
}

// fenceHint names the package of a fence agent. Debian 12 and SUSE have all agents of the
// fence-agents project in one package; Debian 13 and RHEL have one for each kind of device.
func fenceHint(agentType string) string {
	device, ok := strings.CutPrefix(agentType, "fence_")
	switch {
	case !ok && agentType != "" && agentType != "external/sbd":
		return "cluster-glue's plug-ins are in the package cluster-glue (Debian, SUSE)"
	case oneOf(device, "virt xvm"):
		return "install the package fence-virt"
	case device == "dummy":
		return "install the package fence-agents-dummy (Debian 13) or fence-agents (Debian 12)"
	case fencePackage(device) == "":
		return ""
	}
	return "install the package fence-agents-" + fencePackage(device) + " (Debian 13, RHEL) or fence-agents (Debian 12, SUSE)"
}

// fencePackage returns the suffix of the package that has fence_DEVICE, or "".
func fencePackage(device string) string {
	switch {
	case oneOf(device, "idrac ilo3 ilo4 ilo5 imm ipmilanplus"):
		return "ipmilan"
	case oneOf(device, "ilo3_ssh ilo4_ssh ilo5_ssh"):
		return "ilo-ssh"
	case oneOf(device, `ack_manual aliyun alom amt amt_ws apc apc_snmp aws azure_arm bladecenter brocade cdu cisco_mds cisco_ucs
		compute crosslink cyberpower_ssh docker drac drac5 eaton_snmp eaton_ssh ecloud emerson eps gce hds_cb heuristics_ping
		hpblade ibm_powervs ibm_vpc ibmblade ibmz ifmib ilo2 ilo_moonshot ilo_mp ilo_ssh intelmodular ipdu ipmilan ironic kdump
		kubevirt ldom lpar mpath netio nutanix_ahv openstack ovh ovm powerman pve raritan raritan_px3 rcd_serial redfish rhevm
		rsa rsb sanbox2 sbd scsi skalar vbox virsh vmware vmware_rest vmware_soap vmware_vcloud wti xenapi`):
		return strings.ReplaceAll(device, "_", "-")
	}
	return map[string]string{"evacuate": "compute", "ilo": "ilo2", "lindypdu": "lindy-pdu", "tripplite_snmp": "apc-snmp", "zvmip": "zvm"}[device]
}

func oneOf(word, list string) bool { return slices.Contains(strings.Fields(list), word) }
