package blueprint

import (
	"fmt"
	"slices"

	"mainstay/internal/pure/exposure"
)

const (
	novaPort      = 8774
	vncPort       = 6080
	novaConf      = "/etc/nova/nova.conf"
	placementConf = "/etc/placement/placement.conf"
)

func placementService() service {
	api := program{"placement", placementConf}.api("placement-api", "Placement", 8778, "/", "/resource_providers?name=mainstay-health-check",
		frontend{name: "placement", unit: "placement-api", quick: true})
	return service{name: "placement", databases: []string{"placement"}, kind: "placement", daemons: []Daemon{api}, files: placement,
		credentials: []Credential{databaseCredential("placement", placementConf, "placement_database"),
			userCredential("placement", placementConf, "keystone_authtoken")},
		steps: func(*site) []Step {
			return []Step{stepAs("placement", "migrate the placement database", "placement-manage", "db", "sync").
				migrating("placement")}
		}}
}

func placement(s *site) []File {
	return append(s.uwsgi("placement"), lines(placementConf, "root:placement", 0o640, " = ",
		s.sql("placement_database", "placement", "placement"), s.tokens("placement"),
		in("api", "auth_strategy", "keystone")))
}

func novaService() service {
	p := program{"nova", novaConf}
	api := p.api("nova-api", "Nova's API", novaPort, "/", "/v2.1/flavors?limit=1", frontend{name: "nova", unit: "nova-api", flags: closing})
	metadata := p.api("nova-api-metadata", "Nova's metadata API", 8775, "/", "", frontend{name: "nova-metadata", unit: "nova-api-metadata", flags: closing, private: true})
	metadata.packages = []string{"nova-api"}
	conductor, scheduler := p.worker("nova-conductor", "Nova's conductor"), p.worker("nova-scheduler", "Nova's scheduler")
	conductor.UsesDatabase, scheduler.UsesDatabase = true, true
	console := p.api("nova-novncproxy", "Nova's VNC console", vncPort, "", "", frontend{name: "nova-console"})
	console.Aliases, console.packages = []string{"nova-novnc", "nova-vnc"}, []string{"nova-consoleproxy"}
	return service{name: "nova", needs: []string{"placement", "glance", "neutron"}, databases: []string{"nova", "nova_api", "nova_cell0"}, kind: "compute", path: "/v2.1",
		credentials: usualCredentials("nova", novaConf),
		listeners:   occasionally(listenOn(onController, exposure.Owner{Unit: serialProxy}, serialPort)),
		daemons:     []Daemon{api, metadata, conductor, scheduler, console}, files: nova, steps: novaSteps, constraints: novaConstraints}
}

// novaClientSettings are the settings of nova.conf that nova-compute needs, too.
func (s *site) novaClientSettings() []setting {
	return slices.Concat(in("DEFAULT", "my_ip", s.node.Address.String()), s.bus(),
		s.client("placement", "placement"), s.client("neutron", "neutron"),
		in("service_user", "send_service_user_token", "true"), s.login("service_user", "nova"),
		in("glance", "api_servers", s.inner(glancePort)), in("cinder", "os_region_name", s.Region, "catalog_info", "volumev3::internalURL"),
		unset(in("glance", "timeout", callTimeout)), unset(in("cinder", "timeout", callTimeout)),
		in("vnc", "novncproxy_base_url", s.outer(vncPort)+"/vnc_auto.html"),
		s.spiceSettings(), s.optionalClients(), s.cinderLogin())
}

// cinderLogin lets a returning host detach the volumes of an instance whose deletion it resumes
// without the user's token.
func (s *site) cinderLogin() []setting {
	if !s.Has("cinder") || s.release() < Epoxy {
		return nil
	}
	return s.login("cinder", "nova")
}

func nova(s *site) []File {
	f := lines(novaConf, "root:nova", 0o640, " = ", s.novaClientSettings(),
		s.sql("api_database", "nova", "nova_api"), s.sql("database", "nova", "nova"), s.tokens("nova"),
		in("neutron", "service_metadata_proxy", "true", "metadata_proxy_shared_secret", s.secrets.inFile("metadata")),
		s.shared(),
		in("vnc", "novncproxy_host", s.listens(), "novncproxy_port", fmt.Sprint(vncPort)),
		unset(in("serial_console", "serialproxy_host", s.node.Address.String())),
		in("scheduler", "discover_hosts_in_cells_interval", "300"), s.processes("scheduler", "workers"), s.processes("conductor", "workers"),
		// By default, Nova responds to a database failure with an empty instance list.
		unset(in("api", "list_records_by_skipping_down_cells", "false")),
		in("oslo_middleware", "enable_proxy_headers_parsing", "true"))
	f.Finally = s.restartPackagedProxies()
	if s.Hyperconverged {
		f.Reads = []string{ComputeResource}
	}
	if s.Has(spice) {
		f.Reads = append(f.Reads, s.resources(spiceService().agents())...)
	}
	timeout := novaStartTimeout().toFile()
	timeout.allReaders = true // it needs no restart
	// Debian's unit of the VNC console ends at once if the package's choice is another.
	return append(s.uwsgi("nova"), f, timeout,
		lines("/etc/default/nova-consoleproxy", "root:root", 0o644, "=", in("", "NOVA_CONSOLE_PROXY_TYPE", "novnc")))
}

func novaSteps(s *site) []Step {
	return []Step{
		stepAs("nova", "migrate the nova API database", "nova-manage", "api_db", "sync").migrating("nova_api"),
		stepAs("nova", "map nova cell0", "nova-manage", "cell_v2", "map_cell0"),
		s.UpdateCells(), // an existing mapping may have an old password
		stepAs("nova", "migrate the nova cell databases", "nova-manage", "db", "sync").migrating("nova", "nova_cell0"),
		stepAs("nova", "create nova cell1", "sh", "-c", "nova-manage cell_v2 list_cells | grep -q ' cell1 ' || nova-manage cell_v2 create_cell --name cell1"),
		s.UpdateCells(),
	}
}

// novaConstraints delay the conductor and the scheduler, which exit if Placement does not respond
// when they start.
func novaConstraints(w *writer) {
	w.line("order nova-after-placement Optional: ( keystone-clone placement-api-clone ) ( nova-conductor-clone nova-scheduler-clone ) symmetrical=false")
}

// front is Mainstay's own service, which adds fault-tolerant instances to Nova's API. The load
// balancer sends Nova's requests to it.
const (
	front     = "nova-front"
	frontUnit = "mainstay-nova-front"
	frontPort = 8773
)

func frontService() service {
	return service{name: front, optional: true, needs: []string{"nova"}, files: novaFront,
		listeners: listenOn(onService, exposure.Owner{Unit: frontUnit}, frontPort),
		daemons:   []Daemon{systemdDaemon(front, frontUnit)}}
}

func novaFront(s *site) []File {
	return []File{lines("/etc/default/"+frontUnit, "root:root", 0o644, "=", in("",
		"NOVA", fmt.Sprintf("http://%s:%d", s.listens(), novaPort), "KEYSTONE", s.inner(keystonePort)+"/v3", "OPTIONS", fmt.Sprintf("--listen=%s:%d", s.listens(), frontPort)))}
}
