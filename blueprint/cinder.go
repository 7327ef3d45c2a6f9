package blueprint

import "slices"

// commonHost is what every node calls itself for Cinder.
const commonHost = "openstack"

const cinderConf = "/etc/cinder/cinder.conf"

func cinderService() service {
	p := program{"cinder", cinderConf}
	api := p.api("cinder-api", "Cinder's API", 8776, "/healthcheck", "/v3/PROJECT/types?limit=1", frontend{name: "cinder", unit: "cinder-api"})
	scheduler, volume := p.worker("cinder-scheduler", "Cinder's scheduler"), p.worker("cinder-volume", "Cinder's volumes")
	scheduler.Aliases = []string{"cinder-schedule"}
	volume.singleton = true // two with one host name would both act on a volume
	return service{name: "cinder", needs: []string{"glance"}, databases: []string{"cinder"}, kind: "volumev3", path: "/v3/%(project_id)s",
		credentials: usualCredentials("cinder", cinderConf),
		daemons:     []Daemon{api, scheduler, volume}, files: cinder,
		steps: func(*site) []Step {
			return []Step{stepAs("cinder", "migrate the cinder database", "cinder-manage", "db", "sync").
				migrating("cinder")}
		}}
}

func cinder(s *site) []File {
	config := lines(cinderConf, "root:cinder", 0o640, " = ",
		// Volumes belong to the host that made them, so all nodes have the same name.
		unset(in("DEFAULT", "host", commonHost)),
		in("DEFAULT", "my_ip", s.node.Address.String(), "glance_api_servers", s.inner(glancePort)), s.bus(),
		s.sql("database", "cinder", "cinder"), s.tokens("cinder"), s.optionalClients(),
		in("service_user", "send_service_user_token", "true"), s.login("service_user", "cinder"),
		in("nova", "interface", "internal"), unset(in("nova", "timeout", callTimeout)),
		in("oslo_middleware", "enable_proxy_headers_parsing", "true"))
	return slices.Concat(s.uwsgi("cinder"), s.controllerCephFiles("cinder", "cinder-volume", s.Storage.Volumes), []File{amend(config, s.configureBackends)})
}
