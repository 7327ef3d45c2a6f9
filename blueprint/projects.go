package blueprint

import "fmt"

func keystone(s *site) []File {
	out := append(s.uwsgi("keystone"), lines("/etc/keystone/keystone.conf", "root:keystone", 0o640, " = ",
		s.sql("database", "keystone", "keystone"),
		s.shared(), in("token", "provider", "fernet"),
		in("oslo_middleware", "enable_proxy_headers_parsing", "true")))
	if s.machine.NoAppArmor { // Debian's file asks for it, and the service would not start
		out = append(out, lines("/etc/keystone/keystone-uwsgi.ini", "root:root", 0o644, " = ",
			in("uwsgi", "plugins", "python3"), []setting{{section: "uwsgi", key: "apparmor-profile", gone: true}}))
	}
	for _, folder := range []string{"fernet-keys", "credential-keys"} {
		for _, n := range []string{"0", "1"} { // 0 is the next key, 1 the present one
			f := whole("/etc/keystone/"+folder+"/"+n, "keystone:keystone", 0o600, s.secrets.fernet(folder+"/"+n))
			f.Secret, f.Once = true, true
			out = append(out, f)
		}
	}
	return out
}

func glance(s *site) []File {
	return []File{lines("/etc/glance/glance-api.conf", "root:glance", 0o640, " = ",
		in("DEFAULT", "bind_host", s.listens()), s.processes("DEFAULT", "workers"), s.bus(),
		unset(in("DEFAULT", "enabled_backends", "images:file")),
		unset(in("glance_store", "default_backend", "images")),
		in("images", "filesystem_store_datadir", s.Images),
		s.sql("database", "glance", "glance"), s.tokens("glance"),
		in("paste_deploy", "flavor", "keystone"),
		in("oslo_middleware", "enable_proxy_headers_parsing", "true"))}
}

func placement(s *site) []File {
	return append(s.uwsgi("placement"), lines("/etc/placement/placement.conf", "root:placement", 0o640, " = ",
		s.sql("placement_database", "placement", "placement"), s.tokens("placement"),
		in("api", "auth_strategy", "keystone")))
}

func nova(s *site) []File {
	at := s.listens()
	f := lines("/etc/nova/nova.conf", "root:nova", 0o640, " = ",
		in("DEFAULT", "my_ip", s.node.Address.String()), s.bus(),
		s.sql("api_database", "nova", "nova_api"), s.sql("database", "nova", "nova"), s.tokens("nova"),
		s.client("placement", "placement"), s.client("neutron", "neutron"),
		in("neutron", "service_metadata_proxy", "true", "metadata_proxy_shared_secret", s.secrets.inFile("metadata")),
		in("service_user", "send_service_user_token", "true"), s.login("service_user", "nova"),
		in("glance", "api_servers", s.inner(9292)), in("cinder", "os_region_name", s.Region),
		s.shared(),
		in("vnc", "novncproxy_host", at, "novncproxy_port", "6080", "novncproxy_base_url", s.outer("http", 6080)+"/vnc_auto.html"),
		in("spice", "enabled", "false"),
		in("scheduler", "discover_hosts_in_cells_interval", "300"), s.processes("scheduler", "workers"), s.processes("conductor", "workers"),
		in("oslo_middleware", "enable_proxy_headers_parsing", "true"))
	// Debian's unit of the VNC console ends at once if the package's choice is another.
	return append(s.uwsgi("nova"), f, lines("/etc/default/nova-consoleproxy", "root:root", 0o644, "=", in("", "NOVA_CONSOLE_PROXY_TYPE", "novnc")))
}

func novaFront(s *site) []File {
	return []File{lines("/etc/default/"+frontUnit, "root:root", 0o644, "=", in("",
		"NOVA", fmt.Sprintf("http://%s:8774", s.listens()), "KEYSTONE", s.inner(5000)+"/v3", "OPTIONS", fmt.Sprintf("--listen=%s:%d", s.listens(), frontPort)))}
}

func neutron(s *site) []File {
	agents := min(len(s.Nodes), 2)
	const plugins = "/etc/neutron/plugins/ml2/"
	return append(s.uwsgi("neutron"),
		lines("/etc/neutron/neutron.conf", "root:neutron", 0o640, " = ",
			s.bus(), unset(in("DEFAULT", "core_plugin", "ml2", "service_plugins", "router")),
			in("DEFAULT", "l3_ha", fmt.Sprint(agents > 1), "max_l3_agents_per_router", fmt.Sprint(len(s.Nodes)), "dhcp_agents_per_network", fmt.Sprint(agents)),
			s.processes("DEFAULT", "rpc_workers"), s.sql("database", "neutron", "neutron"), s.tokens("neutron"), s.client("nova", "nova"),
			in("oslo_middleware", "enable_proxy_headers_parsing", "true")),
		lines("/etc/neutron/metadata_agent.ini", "root:neutron", 0o640, " = ",
			in("DEFAULT", "nova_metadata_host", s.Address.Addr().String(), "metadata_proxy_shared_secret", s.secrets.inFile("metadata")), s.processes("DEFAULT", "metadata_workers")),
		lines(plugins+"ml2_conf.ini", "root:neutron", 0o640, " = ", unset(in("ml2", "type_drivers", "flat,vxlan", "tenant_network_types", "vxlan",
			"mechanism_drivers", "openvswitch,l2population")), unset(in("ml2_type_vxlan", "vni_ranges", "1:1000"))),
		lines(plugins+"openvswitch_agent.ini", "root:neutron", 0o640, " = ",
			in("ovs", "local_ip", s.node.Tunnel.String()), unset(in("agent", "tunnel_types", "vxlan")), in("agent", "l2_population", "true")))
}

// commonHost is what every node calls itself for Cinder.
const commonHost = "openstack"

func cinder(s *site) []File {
	return append(s.uwsgi("cinder"), lines("/etc/cinder/cinder.conf", "root:cinder", 0o640, " = ",
		// Volumes belong to the host that made them, so all nodes have the same name.
		unset(in("DEFAULT", "host", commonHost)),
		in("DEFAULT", "my_ip", s.node.Address.String(), "glance_api_servers", s.inner(9292)), s.bus(),
		s.sql("database", "cinder", "cinder"), s.tokens("cinder"),
		in("service_user", "send_service_user_token", "true"), s.login("service_user", "cinder"),
		in("oslo_middleware", "enable_proxy_headers_parsing", "true")))
}

func heat(s *site) []File {
	return append(s.uwsgi("heat"), lines("/etc/heat/heat.conf", "root:heat", 0o640, " = ",
		s.bus(), s.sql("database", "heat", "heat"), s.tokens("heat"), s.login("trustee", "heat"),
		in("DEFAULT", "region_name_for_services", s.Region, "auth_encryption_key", s.secrets.inFile("heat.encryption"),
			"stack_user_domain_name", "heat", "stack_domain_admin", "heat_domain_admin", "stack_domain_admin_password", s.secrets.inFile("heat_domain_admin")),
		in("clients_keystone", "auth_uri", s.inner(5000)),
		in("oslo_middleware", "enable_proxy_headers_parsing", "true")))
}

func horizon(s *site) []File {
	settings := fmt.Sprintf(`# Written by "mainstay openstack apply".
OPENSTACK_HOST = "%s"
OPENSTACK_KEYSTONE_URL = "%s/v3"
ALLOWED_HOSTS = ["%s", "%s", "%s"]
# The session is in the user's cookie, so every node knows it.
SESSION_ENGINE = "django.contrib.sessions.backends.signed_cookies"
SECRET_KEY = "%s"
`, s.Address.Addr(), s.inner(5000), s.PublicHost(), s.Address.Addr(), s.listens(), s.secrets.Of("horizon"))
	return []File{words("/etc/apache2/ports.conf", "root:root", 0o644, "Listen", s.listens()+":80", "80"),
		whole("/etc/openstack-dashboard/local_settings.d/_0090_mainstay.py", "root:www-data", 0o640, settings)}
}
