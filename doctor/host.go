package doctor

import (
	"mainstay/doctor/inspection"
	"mainstay/ops"
)

const (
	unexpectedListener = Check(inspection.UnexpectedListener)
	gatewayUnmapped    = Check(inspection.GatewayUnmapped)
)

func listHostWarnings() []record {
	return []record{
		{Check(ops.HostUnits), ":NODE", "systemd does not load a [unit that Mainstay " +
			"wrote](migrate.md#the-units-and-tools-after-a-migration)."},
		{Check(ops.HostTools), ":NODE", "A tool such as `cibadmin` no longer leads to Mainstay, or another " +
			"program in `/usr/local` has its name."},
		{Check(ops.HostPCS), ":NODE", "After a migration, the installed pcs fails on a sample configuration."},
		{Check(ops.HostPriority), ":NODE", "The kernel refuses the daemon real-time priority. This is not " +
			"reported in containers."},
		{gatewayUnmapped, ":NODE", "An OVN gateway chassis has no mapping to a " +
			"[provider network](openstack-settings.md#connect-a-provider-network), or a mapped bridge is missing."},
		{unexpectedListener, ":NODE:ADDRESS:PORT", "A service of a generated OpenStack cloud has an " +
			"[unexpected listener](openstack-reference.md#ports)."},
	}
}

// checkHost skips the kinds that only a newer member knows.
func (d *diagnosis) checkHost(f *ops.NodeFacts) {
	consequences := map[ops.HostProblemKind]string{
		ops.HostUnits:    "The daemon may not start again on that node.",
		ops.HostTools:    "Shells, scripts and hooks that call these tools may not reach the cluster.",
		ops.HostPCS:      "pcs commands that read the status fail on that node.",
		ops.HostPriority: "Under heavy load, the node is more likely to be fenced.",
	}
	for _, p := range f.Host {
		if consequence, known := consequences[p.Kind]; known {
			d.report(Check(p.Kind), f.Node, f.Node+": "+p.Detail, consequence, "On that node, "+p.Remedy+".")
		}
	}
}

func (d *diagnosis) reportListener(node string, p ops.ResourceProblem) {
	d.report(unexpectedListener, node+":"+p.Name, node+": "+p.Detail,
		"An internal service may be reachable from the public network.", p.Fix+". Then "+repeatChecks+".")
}

func (d *diagnosis) reportGateway(node string, p ops.ResourceProblem) {
	d.report(gatewayUnmapped, node, node+": "+p.Detail,
		"Routers cannot reach the external network through this node.", p.Fix+". Then "+repeatChecks+".")
}
