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

const neutronConf = "/etc/neutron/neutron.conf"

func neutronService() service {
	p := program{"neutron", neutronConf}
	api := p.api("neutron-server", "Neutron's server", 9696, "/healthcheck", "/v2.0/networks?name=mainstay-health-check&fields=id",
		frontend{name: "neutron", unit: "neutron-server", eventlet: true})
	api.Aliases, api.Units = []string{"quantum-server"}, []string{"neutron-api", "neutron-rpc-server"}
	dhcp, l3 := p.worker("neutron-dhcp-agent", "Neutron's DHCP agent"), p.worker("neutron-l3-agent", "Neutron's routers")
	dhcp.Aliases, l3.Aliases = []string{"neutron-agent-dhcp"}, []string{"neutron-agent-l3"}
	ovs, metadata := p.worker("neutron-openvswitch-agent", "Neutron's Open vSwitch agent"), p.worker("neutron-metadata-agent", "Neutron's metadata agent")
	api.ExtraConfig, ovs.ExtraConfig = "/etc/neutron/plugins/ml2/ml2_conf.ini", "/etc/neutron/plugins/ml2/openvswitch_agent.ini"
	dhcp.ExtraConfig, l3.ExtraConfig, metadata.ExtraConfig = "/etc/neutron/dhcp_agent.ini", "/etc/neutron/l3_agent.ini", "/etc/neutron/metadata_agent.ini"
	return service{name: "neutron", databases: []string{"neutron"}, kind: "network", secrets: []string{"metadata"}, files: neutron,
		daemons: []Daemon{api, ovs, dhcp, l3, metadata},
		steps: func(*site) []Step {
			return []Step{stepAs("neutron", "migrate the neutron database", "neutron-db-manage", "--config-file", neutronConf,
				"--config-file", "/etc/neutron/plugins/ml2/ml2_conf.ini", "upgrade", "heads")}
		}}
}

func neutron(s *site) []File {
	const plugins = "/etc/neutron/plugins/ml2/"
	launchers := slices.Concat(runNeutronServer(), s.launchAgent("neutron-dhcp-agent", dhcpLauncher), s.topology().routerFiles(s))
	return slices.Concat(launchers, []File{
		lines(neutronConf, "root:neutron", 0o640, " = ",
			s.bus(), unset(in("DEFAULT", "core_plugin", "ml2", "service_plugins", "router")), s.topology().routerSettings(),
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

// keepTenantTraffic lets keepalived, dnsmasq and the metadata proxies outlive the Neutron agent that
// started them. An agent counts as started long before it has restored them, so a rolling restart
// would otherwise end them on all nodes.
func keepTenantTraffic() []File {
	const keep = "KillMode=process\n"
	return []File{overrideNeutronUnit("neutron-dhcp-agent", keep), overrideNeutronUnit("neutron-l3-agent", keep)}
}
