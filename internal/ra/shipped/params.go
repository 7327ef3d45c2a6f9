package shipped

import (
	"cmp"
	"strings"
)

// param is a parameter of an agent.
type param struct {
	name, kind, initial, about string
}

// Parameters with the ports of a daemon's sockets.
const (
	brokerPort   = "amqp_server_port" // zeromq=true switches it off
	databasePort = "database_server_port"
	listenPort   = "listen_port"
)

// known describes the parameters that agents share, in the order of their metadata.
func known() []param {
	const unit = " ignored when the systemd unit is used"
	const fuel = "Accepted for compatibility with Fuel; "
	const replica = " Used only by ocf:mirantis:mysql in a promotable clone; ignored for Galera."
	return append(evacuationParams(), []param{
		{"binary", "string", "", "Executable of the service. If set, the agent runs it instead of the systemd unit."},
		{"config", "string", "", "Configuration file of the service. If this is an existing file other than the default, the agent runs the executable instead of the systemd unit."},
		{"user", "string", "", "User to run the executable as;" + unit + "."},
		{"pid", "string", "", "PID file (default: named after the resource, in the agent state directory)."},
		{"additional_parameters", "string", "", "Additional command-line arguments;" + unit + "."},

		{"os_username", "string", "", "OpenStack user with which the Keystone monitor requests a token. The monitor does so only if the user, password and tenant are all set. Other services ignore it."},
		{"os_password", "string", "", "Password of os_username."},
		{"os_tenant_name", "string", "", "Project of os_username."},
		{"os_auth_url", "string", "", "Keystone URL with which Fuel's L3 and DHCP agents reschedule routers and networks. Other agents ignore it, because they check the service on the local node."},
		{"keystone_get_token_url", "string", "", "This parameter is ignored, because the agent always checks the service on the local node."},
		{"client_binary", "string", "", "Path of the client program. The agent uses it only to query a database."},
		{"url", "string", "", "URL that must respond without a server error (default: a URL of the service at the address on which it listens)."},
		{"ca_file", "string", "", "PEM file with the certificate authorities that verify the service's certificate (default: the system's). Without url, setting it selects HTTPS."},
		{"server_name", "string", "", "Name that the service's certificate must contain (default: the host in url, unless the service itself listens there). Without url, setting it selects HTTPS."},

		{brokerPort, "integer", "5672", "Message broker port to which the service must be connected; 0 disables the check."},
		{databasePort, "integer", "3306", "Database port to which the service must be connected; 0 disables the check."},
		{"zeromq", "boolean", "false", "Set to true if the service uses ZeroMQ. The monitor then does not check the connection to the message broker."},
		{"multibackend", "boolean", "false", "This parameter is ignored. The monitor always checks the network connections of all the service's processes."},
		{"plugin_config", "string", "", "Additional configuration file;" + unit + "."},
		{"agent_config", "string", "", "Agent configuration file, in addition to config;" + unit + "."},
		{"neutron_server_port", "integer", "", "Accepted for compatibility; ignored."},
		{listenPort, "integer", "", "Port that the service must listen on."},
		{"web", "string", "", "Directory of the web client;" + unit + "."},

		{"username", "string", "", "OpenStack administrator with which the L3 and DHCP agents reschedule routers and networks (default: the user in Neutron's [keystone_authtoken])."},
		{"password", "string", "", "Password of username."},
		{"tenant", "string", "", "Project of username."},
		{"quantum_server_port", "integer", "", fuel + "the agent finds Neutron in the service catalog."},
		{"external_bridge", "string", "", fuel + "set the bridge in the service's configuration."},
		{"integration_bridge", "string", "br-int", fuel + "the agent does not modify bridges."},
		{"segmentation_bridge", "string", "br-tun", fuel + "the agent does not modify bridges."},
		{"debug", "boolean", "false", fuel + "set this in the service's configuration."},
		{"syslog", "boolean", "false", fuel + "set this in the service's configuration."},
		{"log_file", "string", "", fuel + "set this in the service's configuration."},
		{"check_state_reports", "boolean", "false", fuel + "the agent does not check Neutron's state reports."},
		{"state_reports_file", "string", "", fuel + "the agent does not check Neutron's state reports."},
		{"state_reports_timeout", "integer", "60", fuel + "the agent does not check Neutron's state reports."},
		{"remove_artifacts_on_stop_start", "boolean", "", "Whether the L3 and DHCP agents delete their namespaces, with all ports and processes, after a stop and before a start (default: true, but false in a clone)."},
		{"dummy", "string", "", fuel + "ignored."},

		{"datadir", "string", "", "Data directory of the database."},
		{"socket", "string", "", "Unix socket of the database."},
		{"test_user", "string", "", "Database user for status queries."},
		{"test_passwd", "string", "", "Password of test_user."},
		{"master_timeout", "integer", "", "Seconds to wait for a missing node that may have newer data to boot, after all nodes have stopped. The wait is limited to two thirds of the start timeout."},
		{"members", "string", "", "Nodes that run the database (default: all cluster nodes). A change does not restart the servers."},
		{"group", "string", "", "This parameter is ignored. The database runs with the group of its user."},
		{"log", "string", "", "Log file of the database."},
		{"test_table", "string", "", "Table that the monitor reads." + replica},
		{"test_conf", "string", "", "Accepted for compatibility; see test_user."},
		{"enable_creation", "boolean", "", "This parameter is ignored, because the agent never creates a database."},
		{"replication_user", "string", "", "User with which replicas connect to the primary." + replica},
		{"replication_passwd", "string", "", "Password of replication_user." + replica},
		{"replication_port", "integer", "3306", "Port of the servers." + replica},
		{"max_slave_lag", "integer", "", "Seconds that a replica may lag and still be read or promoted (default: 3600)." + replica},
		{"evict_outdated_slaves", "boolean", "", "Stop a replica that exceeds max_slave_lag." + replica},
		{"reader_attribute", "string", "", "Node attribute that is 1 where the data is current (default: readable)." + replica},
	}...)
}

// evacuationParams describes those that have to do with compute nodes.
func evacuationParams() []param {
	return []param{
		{"auth_url", "string", "", "Keystone URL."},
		{"cloud_user", "string", "", "OpenStack administrator user name."},
		{"cloud_password", "string", "", "The administrator's password."},
		{"tenant_name", "string", "", "The administrator's project."},
		{"user_domain", "string", "Default", "Keystone domain of the administrator."},
		{"project_domain", "string", "Default", "Keystone domain of the project."},
		{"domain", "string", "", "DNS domain appended to cluster node names to form Nova host names. If unset, a single host with the same short name matches, but is evacuated only after Nova itself reports it as down."},
		{"region_name", "string", "", "OpenStack region."},
		{"endpoint_type", "string", "internalURL", "Nova endpoint type: internalURL, publicURL or adminURL."},
		{"insecure", "boolean", "false", "Do not verify TLS certificates."},
		{"no_shared_storage", "boolean", "false", "This parameter is ignored, because Nova detects shared storage itself."},
		{"evacuate_delay", "integer", "0", "Seconds to wait after fencing before evacuating instances, so that storage can release the host."},
		{"evacuation_delay", "integer", "", "Minimum time in seconds after fencing before the host can return to service."},
		{"evacuation_scope", "string", "auto", "Instances to evacuate: all, marked (by a flavor with evacuable=true or an " +
			"image with the tag evacuable), or auto, which means marked if a flavor or an " +
			"administrator's public image is marked."},
		{"shared_disks", "boolean", "false", "All hosts keep the disks of instances on shared storage, so a host " +
			"can return to service after an interrupted evacuation without deleting them."},
		{"verbose", "boolean", "false", "Accepted for compatibility; ignored."},
		{"record_only", "boolean", "false", "Do not mark the node as down in Nova immediately. The NovaEvacuate resource marks it as down shortly afterwards."},
		{"template", "string", "ft", "Resource template of type ocf:mainstay:colo that defines the bridge, network and operations for the COLO pairs that this agent creates."},
		{"instances_path", "string", "/var/lib/nova/instances", "Directory in which Nova stores instance disks."},
		{"disks", "string", "/var/lib/guests", "Directory in which the COLO pairs store their disks."},
		{"plug", "string", "", "Name of the node."},
	}
}

// Parameters that go together.
const (
	login        = "os_username os_password os_tenant_name os_auth_url keystone_get_token_url "
	cloudAccount = "auth_url cloud_user cloud_password tenant_name user_domain project_domain domain region_name endpoint_type insecure no_shared_storage "
)

// selectParams returns the known parameters that takes lists, as "name" or "name=default".
func selectParams(takes string) []param {
	defaults := map[string]string{}
	for word := range strings.FieldsSeq(takes) {
		name, initial, _ := strings.Cut(word, "=")
		defaults[name] = cmp.Or(defaults[name], initial)
	}
	var out []param
	for _, p := range known() {
		if initial, ok := defaults[p.name]; ok {
			p.initial = cmp.Or(initial, p.initial)
			out = append(out, p)
		}
	}
	return out
}
