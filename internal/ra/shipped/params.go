package shipped

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"mainstay/cib"
)

// param is a parameter of an agent.
type param struct {
	name, kind, initial, about string
}

// brokerPort is the parameter that zeromq=true switches off.
const brokerPort = "amqp_server_port"

// known describes every parameter that a service may take.
func known() []param {
	const unit = " systemd's unit decides this itself"
	const fuel = "Accepted for configurations of Fuel; "
	const replica = "Accepted for configurations of ocf:heartbeat:mysql; a member of a Galera cluster has none."
	return append(evacuationParams(), []param{
		{"binary", "string", "", "Program of the service. If it is given, it runs instead of systemd's unit."},
		{"config", "string", "", "Configuration file of the service. A file that exists and is not the usual one has the program run instead of systemd's unit."},
		{"user", "string", "", "User that the program runs as;" + unit + "."},
		{"pid", "string", "", "File that keeps the program's process number (default: the resource's name, in the directory for agents)."},
		{"additional_parameters", "string", "", "More arguments of the program;" + unit + "."},

		{"os_username", "string", "", "User for a token. Keystone is asked for one if user, password and tenant are given; other services are judged without."},
		{"os_password", "string", "", "Password of os_username."},
		{"os_tenant_name", "string", "", "Project of os_username."},
		{"os_auth_url", "string", "", "Accepted, not needed: the agent asks the service on its own node."},
		{"keystone_get_token_url", "string", "", "Accepted, not needed: the agent asks the service on its own node."},
		{"client_binary", "string", "", "Client of the service. Only a database is asked with it."},
		{"url", "string", "", "Page that must be answered without a server error (default: one of the service, where its own processes listen)."},

		{brokerPort, "integer", "5672", "Port of the message broker that the service must be connected to; 0 for none."},
		{"database_server_port", "integer", "3306", "Port of the database that the service must be connected to; 0 for none."},
		{"zeromq", "boolean", "false", "The service uses ZeroMQ, so there is no broker to be connected to."},
		{"multibackend", "boolean", "false", "Accepted, not needed: the connections of all processes count."},
		{"plugin_config", "string", "", "Second configuration file of the program;" + unit + "."},
		{"agent_config", "string", "", "Configuration file of the agent, besides config;" + unit + "."},
		{"neutron_server_port", "integer", "9696", "Accepted, not needed."},
		{"console_port", "integer", "6080", "Port that the service must listen on."},
		{"web", "string", "", "Directory of the web client;" + unit + "."},

		{"username", "string", "", fuel + "Neutron's user."},
		{"password", "string", "", fuel + "Neutron's password."},
		{"tenant", "string", "", fuel + "Neutron's project."},
		{"quantum_server_port", "integer", "9696", fuel + "port of the server."},
		{"external_bridge", "string", "", fuel + "the service's configuration names the bridge."},
		{"integration_bridge", "string", "br-int", fuel + "bridges are left as they are."},
		{"segmentation_bridge", "string", "br-tun", fuel + "bridges are left as they are."},
		{"debug", "boolean", "false", fuel + "the service's configuration decides it."},
		{"syslog", "boolean", "false", fuel + "the service's configuration decides it."},
		{"log_file", "string", "", fuel + "the service's configuration decides it."},
		{"check_state_reports", "boolean", "false", fuel + "reports are not looked at."},
		{"state_reports_file", "string", "", fuel + "reports are not looked at."},
		{"state_reports_timeout", "integer", "60", fuel + "reports are not looked at."},
		{"remove_artifacts_on_stop_start", "boolean", "true", fuel + "networks are left as they are."},
		{"dummy", "string", "", fuel + "it has no meaning."},

		{"datadir", "string", "", "Directory of the database."},
		{"socket", "string", "", "Socket of the database."},
		{"test_user", "string", "", "User that asks the database for its state."},
		{"test_passwd", "string", "", "Password of test_user."},
		{"master_timeout", "integer", "", "Seconds that a member with newer data may take to boot after all have stopped. A server waits two thirds of its start's timeout at most."},
		{"members", "string", "", "Nodes that have the database (default: all of the cluster)."},
		{"group", "string", "", "Accepted, not needed: it is the user's."},
		{"log", "string", "", "Log of the database."},
		{"test_table", "string", "", "Accepted, not needed: the state is asked for."},
		{"test_conf", "string", "", "Accepted; see test_user."},
		{"enable_creation", "boolean", "", "Accepted; a database is never made."},
		{"replication_user", "string", "", replica},
		{"replication_passwd", "string", "", replica},
		{"replication_port", "integer", "3306", replica},
		{"max_slave_lag", "integer", "", replica},
		{"evict_outdated_slaves", "boolean", "", replica},
		{"reader_attribute", "string", "", replica},
	}...)
}

// evacuationParams describes those that have to do with compute nodes.
func evacuationParams() []param {
	return []param{
		{"auth_url", "string", "", "Address of Keystone."},
		{"cloud_user", "string", "", "An administrator of the cloud."},
		{"cloud_password", "string", "", "The administrator's password."},
		{"tenant_name", "string", "", "The administrator's project."},
		{"user_domain", "string", "Default", "Keystone's domain of the administrator."},
		{"project_domain", "string", "Default", "Keystone's domain of the project."},
		{"domain", "string", "", "Domain behind the cluster's names of nodes in Nova's names of hosts; any will do if it is not given."},
		{"region_name", "string", "", "Region of the cloud."},
		{"endpoint_type", "string", "internalURL", "Which of Nova's addresses to use: internalURL, publicURL or adminURL."},
		{"insecure", "boolean", "false", "Believe whoever answers to be the cloud, whatever certificate he has."},
		{"no_shared_storage", "boolean", "false", "Accepted, not needed: Nova finds out itself."},
		{"evacuate_delay", "integer", "0", "Seconds after the fencing before instances are evacuated, as storage may need to let go of the host."},
		{"evacuation_delay", "integer", "", "Seconds after the fencing for which the host is held back at least: longer than service_down_time of Nova, which takes it for alive until then."},
		{"verbose", "boolean", "false", "Accepted, not needed."},
		{"record_only", "boolean", "false", "Do not tell Nova at once that the node is off: NovaEvacuate does so a little later."},
		{"template", "string", "ft", "Resource template of ocf:mainstay:colo with bridge, network and operations for the pairs."},
		{"instances_path", "string", "/var/lib/nova/instances", "Where Nova keeps the disks of instances."},
		{"disks", "string", "/var/lib/guests", "Where the pairs keep theirs."},
		{"plug", "string", "", "The node."},
	}
}

// Parameters that go together.
const (
	everywhere   = "binary config user pid additional_parameters "
	login        = "os_username os_password os_tenant_name os_auth_url keystone_get_token_url "
	cloudAccount = "auth_url cloud_user cloud_password tenant_name user_domain project_domain domain region_name endpoint_type insecure no_shared_storage "
	fuelAgent    = "username password tenant os_auth_url quantum_server_port external_bridge integration_bridge segmentation_bridge " +
		"debug syslog log_file check_state_reports state_reports_file state_reports_timeout remove_artifacts_on_stop_start dummy "
)

// bare tells whether an agent runs no program.
func (s *service) bare() bool { return s.binary == "" && len(s.units) == 0 }

// params lists the parameters of a service with its own defaults.
func (s *service) params() []param {
	if s.own != nil {
		return s.own
	}
	var out []param
	takes := s.takes
	if !s.bare() {
		takes = everywhere + takes
	}
	for _, p := range known() {
		for word := range strings.FieldsSeq(takes) {
			if name, initial, own := strings.Cut(word, "="); name == p.name {
				if own {
					p.initial = initial
				}
				out = append(out, p)
				break
			}
		}
	}
	for i, p := range out {
		switch p.name {
		case "binary":
			out[i].initial = s.binary
		case "config":
			out[i].initial = s.config
		case "user":
			out[i].initial = s.user
		}
	}
	return out
}

// initial is the default of a parameter, "" if the service does not take it.
func (s *service) initial(name string) string {
	for _, p := range s.params() {
		if p.name == name {
			return p.initial
		}
	}
	return ""
}

// called is the name that the service's agent has for a parameter.
func (s *service) called(name string) string {
	if other := s.renamed[name]; other != "" {
		return other
	}
	return name
}

// times are the advised timeouts of start, stop and monitor, and the intervals.
func (s *service) times() []string { return strings.Fields(cmp.Or(s.advice, "120 60 30 20")) }

// operations are what an agent can do, with the advised timeouts in seconds. Services in
// Python need long on a machine that starts everything at once.
func (s *service) operations() []cib.Attr {
	t := s.times()
	all := []cib.Attr{{Name: "start", Value: t[0]}, {Name: "stop", Value: t[1]}, {Name: "monitor", Value: t[2]},
		{Name: "status", Value: t[2]}, {Name: "validate-all", Value: "10"}, {Name: "meta-data", Value: "5"}}
	if s.promotable != nil {
		all = append(all, cib.Attr{Name: "promote", Value: t[0]}, cib.Attr{Name: "demote", Value: t[1]})
	}
	return all
}

// advised is the timeout of an operation where nobody set one.
func (s *service) advised(op string) time.Duration {
	for _, o := range s.operations() {
		if d, err := time.ParseDuration(o.Value + "s"); err == nil && o.Name == op {
			return d
		}
	}
	return time.Minute
}

// text is a description in metadata.
func text(name, text string) *cib.Elem {
	return cib.New(name, cib.Attr{Name: "lang", Value: "en"}).WithText(text)
}

// described are the parameters as metadata has them.
func (s *service) described() *cib.Elem {
	list := cib.New("parameters")
	for _, p := range s.params() {
		content := cib.New("content", cib.Attr{Name: "type", Value: p.kind})
		if p.initial != "" {
			content = content.With("default", p.initial)
		}
		short, _, _ := strings.Cut(p.about, ".")
		required := "0"
		if slices.Contains(strings.Fields(s.needs), p.name) {
			required = "1"
		}
		list = list.Append(cib.New("parameter", cib.Attr{Name: "name", Value: s.called(p.name)}, cib.Attr{Name: "required", Value: required}, cib.Attr{Name: "unique", Value: "0"}).
			Append(text("longdesc", p.about), text("shortdesc", short), content))
	}
	return list
}

// metadata describes the agent (OCF Resource Agent API 1.1, section 5).
func (a Agent) metadata() []byte {
	actions := cib.New("actions")
	for _, o := range a.service.operations() {
		e := cib.New("action", cib.Attr{Name: "name", Value: o.Name}, cib.Attr{Name: "timeout", Value: o.Value + "s"})
		if o.Name == "monitor" {
			e = e.With("interval", a.service.times()[3]+"s")
		}
		actions = actions.Append(e)
		if o.Name == "monitor" && a.service.promotable != nil { // operations differ by their intervals
			actions = actions.Append(e.With("role", "Promoted").With("interval", a.service.times()[4]+"s"))
		}
	}
	root := cib.New("resource-agent", cib.Attr{Name: "name", Value: a.Type}, cib.Attr{Name: "version", Value: "1.0"}).Append(
		cib.New("version").WithText("1.1"), text("longdesc", a.about()), text("shortdesc", a.service.title), a.service.described(), actions)
	return root.AppendXML([]byte("<?xml version=\"1.0\"?>\n<!DOCTYPE resource-agent SYSTEM \"ra-api-1.dtd\">\n"), true)
}

// about tells how the agent runs the service and judges it.
func (a Agent) about() string {
	s := a.service
	if s.bare() {
		return cmp.Or(s.about, s.title+".")
	}
	out := "Runs " + s.title + ", by "
	if len(s.units) > 0 {
		out += strings.Join(s.units, ".service and ") + ".service where systemd has it, else by "
	}
	out += "the program " + s.binary + "."
	switch {
	case s.galera:
		out += " It is a member of a Galera cluster. When all members have stopped, the one with the newest data founds the cluster again."
	case s.port != 0:
		out += " It is healthy if it answers over HTTP."
	case s.listens != "":
		out += " It is healthy if it listens on its port."
	}
	if len(s.peers) > 0 {
		out += " One of its processes must be connected to what " + strings.Join(s.peers, " and ") + " names."
	}
	return out
}
