package blueprint

import "slices"

const heatConf = "/etc/heat/heat.conf"

func heatService() service {
	p := program{"heat", heatConf}
	api := p.api("heat-api", "Heat's API", 8004, "/healthcheck", "/v1/PROJECT/stacks?limit=1", frontend{name: "heat", unit: "heat-api", flags: closing})
	return service{name: "heat", databases: []string{"heat"}, kind: "orchestration", path: "/v1/%(project_id)s",
		credentials: []Credential{databaseCredential("heat", heatConf, "database"),
			{Name: "heat", store: inKeystoneFixed}, {Name: "heat_domain_admin", store: inKeystoneFixed},
			{Name: "heat.encryption", store: inStoredData}},
		daemons: []Daemon{api, p.worker("heat-engine", "Heat's engine")}, files: heat,
		steps: func(*site) []Step {
			return []Step{stepAs("heat", "migrate the heat database", "heat-manage", "db_sync").migrating("heat")}
		}}
}

// isHeatKey reports whether Heat starts with an auth_encryption_key.
func isHeatKey(key string) bool { return slices.Contains([]int{16, 24, 32}, len(key)) }

func heat(s *site) []File {
	trustee := s.login("trustee", "heat")
	for i, option := range trustee { // a token is scoped either to a trust or to a project
		trustee[i].gone = option.key == "project_name" || option.key == "project_domain_name"
	}
	config := lines(heatConf, "root:heat", 0o640, " = ",
		s.bus(), s.sql("database", "heat", "heat"), s.tokens("heat"), trustee, s.processes("DEFAULT", "num_engine_workers"),
		in("DEFAULT", "region_name_for_services", s.Region, "auth_encryption_key", s.secrets.inFile("heat.encryption"),
			"stack_user_domain_name", "heat", "stack_domain_admin", "heat_domain_admin", "stack_domain_admin_password", s.secrets.inFile("heat_domain_admin")),
		in("clients", "endpoint_type", "internalURL"), in("clients_keystone", "auth_uri", s.inner(keystonePort)),
		// These two URLs are passed to instances.
		unset(in("clients_heat", "endpoint_type", "publicURL")), unset(in("DEFAULT", "server_keystone_endpoint_type", "public")),
		in("oslo_middleware", "enable_proxy_headers_parsing", "true"))
	return append(s.uwsgi("heat"), protect(config, "DEFAULT", []string{"auth_encryption_key"}, "", "Heat could no longer decrypt the data of its stacks",
		"put the current key in the passwords file, as heat.encryption; if Heat has no stacks, delete the line"))
}
