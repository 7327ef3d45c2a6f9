package shipped

import (
	"strconv"
)

// legacyAgents defines the daemons that are not in the catalog, and Fuel's names for others.
func legacyAgents() []definition {
	nova := findSpec("nova-api")
	retired := func(name, title string) definition {
		s := nova.sibling(name, title)
		s.Units, s.UsesBroker, s.UsesDatabase = nil, true, true
		return s.define(login + "zeromq")
	}
	registry := daemonSpec{Agent: "glance-registry", Title: "Glance's registry, part of OpenStack until 2019",
		Program: "glance-registry", Config: "/etc/glance/glance-registry.conf", User: "glance", Port: 9191, HealthPath: "/"}
	manila := daemonSpec{Agent: "manila-api", Title: "Manila's API", Units: []string{"manila-api"},
		Program: "manila-api", Config: "/etc/manila/manila.conf", User: "manila", Port: 8786, HealthPath: "/", ProbePath: "/v2/PROJECT/shares?limit=1"}
	compute, central, neutron := novaComputeSpec(), findSpec("ceilometer-agent-central"), fuelNeutronParams()
	return []definition{
		registry.define(login),
		manila.define(login),
		compute.define(login),
		retired("nova-cert", "Nova's certificate service, part of OpenStack until 2017"),
		retired("nova-consoleauth", "Nova's console authentication service, part of OpenStack until 2019"),
		retired("nova-network", "Nova's legacy networking, part of OpenStack until 2018"),

		// Quantum has been called Neutron since 2013.
		findSpec("neutron-metadata-agent").inFuel().define(neutron+"agent_config").named("mirantis/quantum-agent-metadata", "fuel/neutron-metadata-agent"),
		findSpec("neutron-openvswitch-agent").inFuel().define(neutron).named("pacemaker/quantum-agent-ovs", "mirantis/quantum-agent-ovs", "fuel/neutron-ovs-agent"),
		compute.inFuel().define("").named("fuel/nova-compute"),
		findSpec("heat-engine").inFuel().define("").named("fuel/heat-engine"),
		central.inFuel().define(brokerPort).named("fuel/ceilometer-agent-central"),
		central.sibling("ceilometer-agent-compute", "Ceilometer's compute agent").define(brokerPort).named("fuel/ceilometer-agent-compute"),
		defineHAProxy(),
	}
}

func novaComputeSpec() daemonSpec {
	s := findSpec("nova-api").sibling("nova-compute", "Nova's compute service")
	s.UsesBroker = true
	return s
}

func defineHAProxy() definition {
	d := daemonSpec{Title: "HAProxy", Units: []string{"haproxy"},
		Program: "haproxy", Config: "/etc/haproxy/haproxy.cfg", User: "root", Args: []string{"-W", "-db"}, ConfigFlag: "-f"}.define("")
	d.renamed = map[string]string{"binary": "binpath", "config": "conffile", "additional_parameters": "extraconf"}
	return d.named("pacemaker/haproxy")
}

// sibling returns another daemon with the same user and configuration file.
func (s daemonSpec) sibling(name, title string) daemonSpec {
	return daemonSpec{Agent: name, Title: title, Units: []string{name}, Program: name, User: s.User, Config: s.Config}
}

// inFuel returns the daemon as Fuel ran it. Fuel's broker has a port of its own, so connections
// are not checked.
func (s daemonSpec) inFuel() daemonSpec {
	s.UsesBroker, s.UsesDatabase = false, false
	return s
}

// fuelNeutronParams are the parameters of all of Fuel's agents for Neutron.
func fuelNeutronParams() string {
	return "username password tenant os_auth_url external_bridge integration_bridge segmentation_bridge " +
		"debug syslog log_file check_state_reports state_reports_file state_reports_timeout remove_artifacts_on_stop_start dummy " +
		"quantum_server_port=" + strconv.Itoa(findSpec("neutron-server").Port) + " "
}
