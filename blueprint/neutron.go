package blueprint

import (
	_ "embed"
	"fmt"
	"slices"
	"strings"
)

// Launchers that work around defects of older releases. Each explains its defect.
var (
	//go:embed neutron_server.py
	serverLauncher string
	//go:embed neutron_dhcp_agent.py
	dhcpLauncher string
	//go:embed neutron_l3_agent.py
	l3Launcher string
)

const launcherDir = "/usr/local/lib/mainstay/"

const (
	neutronConf     = "/etc/neutron/neutron.conf"
	ml2Conf         = "/etc/neutron/plugins/ml2/ml2_conf.ini"
	switchAgent     = "neutron-openvswitch-agent"
	switchAgentConf = "/etc/neutron/plugins/ml2/openvswitch_agent.ini"
	metadataConf    = "/etc/neutron/metadata_agent.ini"
	periodicWorkers = "neutron-periodic-workers"

	// serverOptions name the files that every part of Neutron's server reads. A shell expands them.
	serverOptions = "--config-file=" + neutronConf + " --config-file=" + ml2Conf + " $([ ! -d /etc/neutron/server.conf.d ] || echo --config-dir=/etc/neutron/server.conf.d)"
)

func neutronService() service {
	p := program{"neutron", neutronConf}
	api := p.api("neutron-server", "Neutron's server", 9696, "/healthcheck", "/v2.0/networks?name=mainstay-health-check&fields=id",
		frontend{name: "neutron", unit: "neutron-server", flags: " --enable-threads", concurrent: func(c *Cloud) bool { return c.needs(neutronServerLauncher) }})
	api.Aliases, api.Units = []string{"quantum-server"}, []string{"neutron-api", "neutron-rpc-server"}
	periodic := p.daemon(periodicWorkers, "Neutron's periodic workers")
	periodic.generatedUnit, periodic.packages, periodic.when = true, []string{}, func(c *Cloud) bool { return c.needs(neutronWorkerUnits) }
	periodic.formerlyIn = api.Agent
	dhcp, l3 := p.worker("neutron-dhcp-agent", "Neutron's DHCP agent"), p.worker("neutron-l3-agent", "Neutron's routers")
	dhcp.Aliases, l3.Aliases = []string{"neutron-agent-dhcp"}, []string{"neutron-agent-l3"}
	ovs, metadata := p.worker(switchAgent, "Neutron's Open vSwitch agent"), p.worker("neutron-metadata-agent", "Neutron's metadata agent")
	api.ExtraConfig, periodic.ExtraConfig, ovs.ExtraConfig = ml2Conf, ml2Conf, switchAgentConf
	dhcp.ExtraConfig, l3.ExtraConfig, metadata.ExtraConfig = "/etc/neutron/dhcp_agent.ini", "/etc/neutron/l3_agent.ini", metadataConf
	agents := []Daemon{ovs, dhcp, l3, metadata}
	for i := range agents {
		agents[i].when = usesAgents
	}
	return service{name: "neutron", databases: []string{"neutron"}, kind: "network",
		credentials: usualCredentials("neutron", neutronConf, Credential{Name: "metadata"}),
		daemons:     slices.Concat([]Daemon{api, periodic}, agents, ovnDaemons(p)), files: neutron, steps: neutronSteps, prerequisites: startOVN, constraints: ovnConstraints}
}

func neutronSteps(*site) []Step {
	return []Step{stepAs("neutron", "migrate the neutron database", "neutron-db-manage",
		"--config-file", neutronConf, "--config-file", ml2Conf, "upgrade", "heads").
		migrating("neutron")}
}

func neutron(s *site) []File {
	if s.OVN {
		return append(s.runNeutronServer(), ovnFiles(s)...)
	}
	return slices.Concat(s.runNeutronServer(), s.launchAgent(dhcpAgentLauncher, "neutron-dhcp-agent", dhcpLauncher), s.topology().routerFiles(s), []File{
		s.neutronServerFile(unset(in("DEFAULT", "service_plugins", "router")), s.topology().routerSettings()),
		lines(metadataConf, "root:neutron", 0o640, " = ", s.metadataSettings()),
		keepBackend(lines(ml2Conf, "root:neutron", 0o640, " = ", unset(in("ml2", "type_drivers", "flat,vxlan", "tenant_network_types", "vxlan",
			"mechanism_drivers", "openvswitch,l2population")), unset(in("ml2_type_vxlan", "vni_ranges", "1:1000")))),
		lines(switchAgentConf, "root:neutron", 0o640, " = ", s.switchAgentSettings())})
}

// neutronServerFile is neutron.conf, with the settings of the network backend.
func (s *site) neutronServerFile(backend ...[]setting) File {
	server := in("DEFAULT", "bind_host", s.listens(), "api_workers", fmt.Sprint(s.workers()), "wsgi_keep_alive", "false")
	for i, option := range server { // under uWSGI, api_workers only tells OVN's driver how many processes there are
		server[i].gone = option.key != "api_workers" && !s.needs(neutronServerLauncher)
	}
	return lines(neutronConf, "root:neutron", 0o640, " = ",
		s.bus(), unset(in("DEFAULT", "core_plugin", "ml2")), slices.Concat(backend...), server,
		s.processes("DEFAULT", "rpc_workers"), s.sql("database", "neutron", "neutron"), s.tokens("neutron"), s.client("nova", "nova"), in("nova", "endpoint_type", "internal"),
		in("oslo_middleware", "enable_proxy_headers_parsing", "true"))
}

func (s *site) metadataSettings() []setting {
	return append(in("DEFAULT", "nova_metadata_host", s.Address.Addr().String(), "metadata_proxy_shared_secret", s.secrets.inFile("metadata")), s.processes("DEFAULT", "metadata_workers")...)
}

func (s *site) switchAgentSettings() []setting {
	return slices.Concat(in("ovs", "local_ip", s.node.Tunnel.String()), unset(in("agent", "tunnel_types", "vxlan")), in("agent", "l2_population", "true"))
}

// networkAgent returns Neutron's agent on a compute node, the ID of its resource, and the packages
// that the node needs for it.
func (c *Cloud) networkAgent() (agent, id string, packages []string) {
	if c.OVN {
		return ovnMetadataAgent, "compute-ovn-metadata-agent", []string{ovnMetadataAgent, "ovn-host"}
	}
	return switchAgent, "compute-openvswitch-agent", []string{switchAgent}
}

// computeNetworkFiles connect a compute node to the tenant networks.
func (s *site) computeNetworkFiles() []BundleFile {
	if s.OVN {
		return []BundleFile{s.chassisFile(false), s.ovnMetadataFile()}
	}
	return []BundleFile{bundleINI(switchAgentConf, "root:neutron", 0o640, s.switchAgentSettings())}
}

// runNeutronServer runs the API in uWSGI, beside the RPC server and the periodic workers.
//
// Older releases send changes to their agents from green threads, which uWSGI suspends between
// requests, so that new ports can stay down forever. For them, the API's unit runs neutron-server,
// which includes the other two parts.
func (s *site) runNeutronServer() []File {
	const defaults = "/etc/default/neutron-server"
	launcher := whole(launcherDir+"neutron-server", "root:root", 0o755, serverLauncher)
	idleRPC := overrideNeutronUnit("neutron-rpc-server", "# neutron-api.service runs the RPC workers.\nType=oneshot\nRemainAfterExit=yes\nRestart=no\nExecStart=\nExecStart=/bin/true\n")
	if s.needs(neutronServerLauncher) {
		args := `"` + serverOptions + ` --log-file=/var/log/neutron/neutron-server.log"`
		return []File{launcher, lines(defaults, "root:root", 0o644, "=", in("", "DAEMON", launcher.Path, "DAEMON_ARGS", args, "PYARGV", `""`)), idleRPC}
	}
	api := s.uwsgi("neutron")
	api[1] = amend(api[1], func(f *ini) { dropLauncher(f, launcher.Path) })
	launcher.Obsolete, idleRPC.Obsolete = true, true
	return slices.Concat(s.readOnlyBy(append(api, launcher, idleRPC), "neutron-server"), s.runNeutronWorker(periodicWorkers))
}

// runNeutronWorker returns the unit of a part of Neutron's server that Debian has no unit for.
func (s *site) runNeutronWorker(name string) []File {
	return s.readOnlyBy([]File{unitFile(name+".service", fmt.Sprintf(`[Unit]
Description=%s

[Service]
User=neutron
WorkingDirectory=~
ExecStartPre=+/usr/bin/install -d -o neutron -g neutron /var/lock/neutron
ExecStart=/bin/sh -c 'exec /usr/bin/%[1]s %s --log-file=/var/log/neutron/%[1]s.log'
TimeoutStopSec=15
`, name, strings.ReplaceAll(serverOptions, "$", "$$")))}, name)
}

// launchAgent has an agent's unit run a script instead of the agent's own program, in the releases
// that need it.
func (s *site) launchAgent(w workaround, unit, script string) []File {
	launcher := whole(launcherDir+unit, "root:root", 0o755, script)
	defaults := lines("/etc/default/"+unit, "root:root", 0o644, "=", in("", "DAEMON", launcher.Path))
	if !s.needs(w) {
		launcher.Obsolete = true
		defaults = amend(lines(defaults.Path, defaults.Owner, defaults.Mode, "="), func(f *ini) { dropLauncher(f, launcher.Path) })
		defaults.Optional = true
	}
	return s.readOnlyBy([]File{launcher, defaults}, unit)
}

// dropLauncher makes an init script run its own program again.
func dropLauncher(defaults *ini, launcher string) {
	if program, _ := defaults.get("", "DAEMON"); program == launcher {
		defaults.drop("", "DAEMON")
		defaults.drop("", "PYARGV")
	}
}

// runL3Agent gives the node's HA routers their VRRP priority. A priority that is lower by 50 delays
// a takeover by 0.2 s, which leaves time to hear from the node before.
func (s *site) runL3Agent() []File {
	rank := slices.IndexFunc(s.Nodes, func(n Node) bool { return n.Name == s.node.Name })
	// The script patches only the version that it was written for, in case the package is upgraded first.
	version := fmt.Sprint(int(s.release()) - neutronBehindNova)
	adapt := strings.NewReplacer("PRIORITY = 50", fmt.Sprint("PRIORITY = ", 250-50*(rank%5)), "neutron-21.", "neutron-"+version+".", "Neutron 21", "Neutron "+version)
	return s.launchAgent(l3AgentLauncher, "neutron-l3-agent", adapt.Replace(l3Launcher))
}

// runsNeutronServer reports whether a file selects the program as runNeutronServer does.
func runsNeutronServer(f Source) bool {
	program, _ := readINI(f.Text).get("", "DAEMON")
	return strings.HasSuffix(f.Path, "/etc/default/neutron-server") && strings.Contains(program, "/neutron-server")
}

func overrideNeutronUnit(unit, settings string) File {
	return unitFile(unit+".service.d/openstack.conf", "[Service]\n"+settings)
}

// keepTenantTraffic lets keepalived, dnsmasq and the metadata proxies outlive the Neutron agent that
// started them. An agent counts as started long before it has restored them, so a rolling restart
// would otherwise end them on all nodes.
func keepTenantTraffic() []File {
	const keep = "KillMode=process\n"
	return []File{overrideNeutronUnit("neutron-dhcp-agent", keep), overrideNeutronUnit("neutron-l3-agent", keep)}
}
