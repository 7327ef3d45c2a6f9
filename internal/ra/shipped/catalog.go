package shipped

import (
	"slices"
	"strconv"

	"mainstay/blueprint"
)

// catalogAgents defines an agent for each of the daemons that has none among those defined.
func catalogAgents(daemons []blueprint.Daemon, defined []definition) []definition {
	var out []definition
	legacy := legacyParams()
	for _, d := range daemons {
		spec := daemonSpec(d)
		name := spec.listNames()[0]
		if slices.ContainsFunc(defined, func(other definition) bool { return slices.Contains(other.names, name) }) {
			continue
		}
		agent := spec.define(legacy[d.Agent])
		if slices.Contains([]string{"nova-novncproxy", "nova-spicehtml5proxy"}, d.Agent) {
			agent.renamed = map[string]string{listenPort: "console_port"}
		}
		out = append(out, agent)
	}
	return out
}

func findSpec(agent string) daemonSpec { return daemonSpec(blueprint.FindDaemon(agent)) }

// legacyParams lists, by agent, the parameters that existing configurations set although they do
// not follow from the catalog. A new daemon needs no entry.
func legacyParams() map[string]string {
	neutron := neutronParams()
	return map[string]string{
		"ceilometer-agent-central":  login + brokerPort,
		"cinder-api":                login,
		"cinder-scheduler":          login,
		"cinder-volume":             login + "multibackend",
		"glance-api":                login + "client_binary",
		"heat-api":                  login,
		"heat-engine":               login + "zeromq",
		"keystone":                  "client_binary",
		"neutron-metadata-agent":    neutron + "plugin_config agent_config",
		"neutron-openvswitch-agent": neutron,
		"neutron-server":            login,
		"nova-api":                  login,
		"nova-api-metadata":         login,
		"nova-conductor":            login + "zeromq",
		"nova-novncproxy":           login + "web=/usr/share/novnc",
		"nova-scheduler":            login + "zeromq",
		"placement-api":             login,
	}
}

// neutronParams are the legacy parameters of all of Neutron's agents.
func neutronParams() string {
	return login + "neutron_server_port=" + strconv.Itoa(findSpec("neutron-server").Port) + " "
}
