package blueprint

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
)

// Launchers that work around defects of Neutron 21. Each explains its defect.
var (
	//go:embed neutron_server.py
	serverLauncher string
	//go:embed neutron_dhcp_agent.py
	dhcpLauncher string
	//go:embed neutron_l3_agent.py
	l3Launcher string
)

const launcherDir = "/usr/local/lib/mainstay/"

func neutronService() service {
	agents := []string{"neutron-openvswitch-agent", "neutron-dhcp-agent", "neutron-l3-agent", "neutron-metadata-agent"}
	return service{name: "neutron", databases: []string{"neutron"}, catalogue: "network",
		agents: append([]string{"neutron-server"}, agents...), units: append([]string{"neutron-api", "neutron-rpc-server"}, agents...),
		ports: []port{{name: "neutron", number: 9696, check: "/healthcheck", unit: "neutron-server", eventlet: true}}, files: neutron,
		steps: func(*site) []Step {
			return []Step{stepAs("neutron", "migrate the neutron database", "neutron-db-manage", "--config-file", "/etc/neutron/neutron.conf",
				"--config-file", "/etc/neutron/plugins/ml2/ml2_conf.ini", "upgrade", "heads")}
		}}
}

func neutron(s *site) []File {
	const plugins = "/etc/neutron/plugins/ml2/"
	launchers := slices.Concat(runNeutronServer(), s.launchAgent("neutron-dhcp-agent", dhcpLauncher), s.runL3Agent())
	return slices.Concat(launchers, s.keepTenantTraffic(), []File{
		lines("/etc/neutron/neutron.conf", "root:neutron", 0o640, " = ",
			s.bus(), unset(in("DEFAULT", "core_plugin", "ml2", "service_plugins", "router")), s.scheduleNetworks(),
			in("DEFAULT", "bind_host", s.listens(), "api_workers", fmt.Sprint(s.workers()), "wsgi_keep_alive", "false"),
			s.processes("DEFAULT", "rpc_workers"), s.sql("database", "neutron", "neutron"), s.tokens("neutron"), s.client("nova", "nova"), in("nova", "endpoint_type", "internal"),
			in("oslo_middleware", "enable_proxy_headers_parsing", "true")),
		lines("/etc/neutron/metadata_agent.ini", "root:neutron", 0o640, " = ",
			in("DEFAULT", "nova_metadata_host", s.Address.Addr().String(), "metadata_proxy_shared_secret", s.secrets.inFile("metadata")), s.processes("DEFAULT", "metadata_workers")),
		lines(plugins+"ml2_conf.ini", "root:neutron", 0o640, " = ", unset(in("ml2", "type_drivers", "flat,vxlan", "tenant_network_types", "vxlan",
			"mechanism_drivers", "openvswitch,l2population")), unset(in("ml2_type_vxlan", "vni_ranges", "1:1000"))),
		lines(plugins+"openvswitch_agent.ini", "root:neutron", 0o640, " = ",
			in("ovs", "local_ip", s.node.Tunnel.String()), unset(in("agent", "tunnel_types", "vxlan")), in("agent", "l2_population", "true"))})
}

// runNeutronServer has the API's unit run neutron-server instead of uWSGI. Neutron sends changes to
// its agents from green threads, which uWSGI suspends between requests, so that new ports can stay
// down forever. neutron-server also runs the RPC workers, and the periodic ones that Debian's two
// units lack.
func runNeutronServer() []File {
	const args = `"--config-file=/etc/neutron/neutron.conf --config-file=/etc/neutron/plugins/ml2/ml2_conf.ini ` +
		`$([ ! -d /etc/neutron/server.conf.d ] || echo --config-dir=/etc/neutron/server.conf.d) --log-file=/var/log/neutron/neutron-server.log"`
	return []File{
		whole(launcherDir+"neutron-server", "root:root", 0o755, serverLauncher),
		lines("/etc/default/neutron-server", "root:root", 0o644, "=", in("", "DAEMON", launcherDir+"neutron-server", "DAEMON_ARGS", args, "PYARGV", `""`)),
		overrideNeutronUnit("neutron-rpc-server", "# neutron-api.service runs the RPC workers.\nType=oneshot\nRemainAfterExit=yes\nRestart=no\nExecStart=\nExecStart=/bin/true\n")}
}

// launchAgent has an agent's unit run a script instead of the agent's own program.
func (s *site) launchAgent(unit, script string) []File {
	launcher := launcherDir + unit
	return s.readOnlyBy([]File{whole(launcher, "root:root", 0o755, script), lines("/etc/default/"+unit, "root:root", 0o644, "=", in("", "DAEMON", launcher))}, unit)
}

// runL3Agent gives the node's HA routers their VRRP priority. A priority that is lower by 50 delays
// a takeover by 0.2 s, which leaves time to hear from the node before.
func (s *site) runL3Agent() []File {
	if s.Passive {
		return nil
	}
	rank := slices.IndexFunc(s.Nodes, func(n Node) bool { return n.Name == s.node.Name })
	return s.launchAgent("neutron-l3-agent", strings.Replace(l3Launcher, "PRIORITY = 50", fmt.Sprint("PRIORITY = ", 250-50*(rank%5)), 1))
}

// runsNeutronServer reports whether a file selects the program as runNeutronServer does.
func runsNeutronServer(f Source) bool {
	program, _ := readINI(f.Text).get("", "DAEMON")
	return strings.HasSuffix(f.Path, "/etc/default/neutron-server") && strings.Contains(program, "/neutron-server")
}

func overrideNeutronUnit(unit, settings string) File {
	f := whole("/etc/systemd/system/"+unit+".service.d/openstack.conf", "root:root", 0o644, "# Written by \"mainstay openstack apply\".\n[Service]\n"+settings)
	f.Then = []string{"systemctl", "daemon-reload"}
	return f
}

// scheduleNetworks sets how many agents serve each router and network.
//
// The VRRP interval keeps its default. Routers with different intervals ignore each other, so a
// rolling change would leave two primaries.
func (s *site) scheduleNetworks() []setting {
	if s.Passive {
		// Routers and networks belong to a host name, so they follow the agents if all nodes share one.
		// An HA router from before the common name is bound to every node, and needs one more binding.
		return slices.Concat(unset(in("DEFAULT", "host", commonHost)),
			in("DEFAULT", "l3_ha", "false", "max_l3_agents_per_router", "0", "dhcp_agents_per_network", "1"))
	}
	agents := min(len(s.Nodes), 2)
	return in("DEFAULT", "l3_ha", fmt.Sprint(agents > 1), "max_l3_agents_per_router", fmt.Sprint(len(s.Nodes)), "dhcp_agents_per_network", fmt.Sprint(agents))
}

// keepTenantTraffic lets keepalived, dnsmasq and the metadata proxies outlive the Neutron agent that
// started them. An agent counts as started long before it has restored them, so a rolling restart
// would otherwise end them on all nodes.
func (s *site) keepTenantTraffic() []File {
	if s.Passive {
		return nil
	}
	const keep = "KillMode=process\n"
	return []File{overrideNeutronUnit("neutron-dhcp-agent", keep), overrideNeutronUnit("neutron-l3-agent", keep)}
}
