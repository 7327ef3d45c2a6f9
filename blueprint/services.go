package blueprint

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// service is one project of OpenStack: where it answers, what it needs, and its files.
type service struct {
	name      string
	needs     []string
	databases []string
	ports     []port
	catalogue string // type of the service; "" if it has no endpoint
	path      string // of the endpoint
	agents    []string
	files     func(s *site) []File
}

// port is one that the balancer leads to the nodes.
type port struct {
	name   string
	number int
	check  string // page that answers without a password; "" if only the port is tried
	unit   string // that has the address in /etc/default because uWSGI listens for it
	flags  string // more of uWSGI's
}

// site is one node of a cloud, for the functions that write its files.
type site struct {
	*Cloud
	node    Node
	secrets Secrets
	machine Machine
}

// Machine is what the node's machine has, as far as files depend on it.
type Machine struct {
	NoAppArmor bool
	CPUs       int // 0: not known
}

// workers keeps uWSGI's processes, each with a copy of everything, to what the machine can
// do at once; Debian's eight to sixteen take minutes to start on a small one.
func (s *site) workers() int {
	return cmp.Or(s.Workers, min(max(cmp.Or(s.machine.CPUs, 8), 4), 8))
}

// processes limits a service that forks by itself, if the description does: else it has one for each processor.
func (s *site) processes(section, key string) []setting {
	if s.Workers == 0 {
		return nil
	}
	return in(section, key, strconv.Itoa(s.Workers))
}

// closing keeps clients from using a connection again that uWSGI has closed.
const closing = " --add-header Connection:close"

func services() []service {
	return []service{
		{name: "keystone", databases: []string{"keystone"}, catalogue: "identity", path: "/v3", agents: []string{"keystone"},
			ports: []port{{"keystone", 5000, "/healthcheck", "keystone", closing}}, files: keystone},
		{name: "glance", databases: []string{"glance"}, catalogue: "image", agents: []string{"glance-api"},
			ports: []port{{name: "glance", number: 9292, check: "/healthcheck"}}, files: glance},
		{name: "placement", databases: []string{"placement"}, catalogue: "placement", agents: []string{"placement-api"},
			ports: []port{{"placement", 8778, "/", "placement-api", ""}}, files: placement},
		{name: "neutron", databases: []string{"neutron"}, catalogue: "network",
			agents: []string{"neutron-server", "neutron-openvswitch-agent", "neutron-dhcp-agent", "neutron-l3-agent", "neutron-metadata-agent"},
			ports:  []port{{"neutron", 9696, "/healthcheck", "neutron-server", ""}}, files: neutron},
		{name: "nova", needs: []string{"placement", "glance", "neutron"}, databases: []string{"nova", "nova_api", "nova_cell0"}, catalogue: "compute", path: "/v2.1",
			agents: []string{"nova-api", "nova-api-metadata", "nova-conductor", "nova-scheduler", "nova-novncproxy"},
			ports: []port{{"nova", 8774, "/", "nova-api", closing}, {"nova-metadata", 8775, "/", "nova-api-metadata", closing},
				{name: "nova-console", number: 6080}}, files: nova},
		{name: front, needs: []string{"nova"}, agents: []string{front}, files: novaFront},
		{name: "cinder", needs: []string{"glance"}, databases: []string{"cinder"}, catalogue: "volumev3", path: "/v3/%(project_id)s",
			agents: []string{"cinder-api", "cinder-scheduler", "cinder-volume"},
			ports:  []port{{"cinder", 8776, "/healthcheck", "cinder-api", ""}}, files: cinder},
		{name: "heat", databases: []string{"heat"}, catalogue: "orchestration", path: "/v1/%(project_id)s", agents: []string{"heat-api", "heat-engine"},
			ports: []port{{"heat", 8004, "/healthcheck", "heat-api", closing}}, files: heat},
		{name: "horizon", agents: []string{"horizon"}, ports: []port{{name: "horizon", number: 80, check: "/auth/login/"}}, files: horizon},
	}
}

// front is the service that adds fault-tolerant instances to Nova's API. It is Mainstay's own,
// and only a cloud that names it has it. The balancer then asks it in Nova's place.
const (
	front     = "nova-front"
	frontUnit = "mainstay-nova-front"
	frontPort = 8773
)

// serviceNames are those of all services.
func serviceNames() []string {
	var out []string
	for _, s := range services() {
		out = append(out, s.name)
	}
	return out
}

func serviceOf(name string) service {
	all := services()
	if i := slices.IndexFunc(all, func(s service) bool { return s.name == name }); i >= 0 {
		return all[i]
	}
	return service{}
}

// chosen are the cloud's services.
func (c *Cloud) chosen() []service {
	var out []service
	for _, s := range services() {
		if c.Has(s.name) {
			out = append(out, s)
		}
	}
	return out
}

// listens is the address that a service binds: the node's own, beside the balancer; the
// moving one if there is none.
func (s *site) listens() string {
	if s.Passive {
		return s.Address.Addr().String()
	}
	return s.node.Address.String()
}

// inner is the URL of a service for the others.
func (s *site) inner(port int) string { return fmt.Sprintf("http://%s:%d", s.Address.Addr(), port) }

// nearest is where services find database and broker: at the balancer of the same machine, so
// that sessions outlive a move of the virtual address.
func (s *site) nearest() string {
	if s.Passive {
		return s.Address.Addr().String()
	}
	return "127.0.0.1"
}

func (s *site) database(user, name string) string {
	return fmt.Sprintf("mysql+pymysql://%s:%s@%s/%s", user, s.secrets.inURL(user+".database"), s.nearest(), name)
}

// patience has a service wait for the database as long as it takes, and not die of it.
const patience = "-1"

func (s *site) sql(section, user, name string) []setting {
	return in(section, "connection", s.database(user, name), "max_retries", patience)
}

// bus is how a service reaches the brokers: through the balancer of the same machine, as the
// database. Given a list of brokers, Debian's services ask a dead one for ever.
func (s *site) bus() []setting {
	queues := in("oslo_messaging_rabbit", "rabbit_quorum_queue", "true", "rabbit_ha_queues", "false")
	switch {
	case s.Passive:
		queues = in("oslo_messaging_rabbit", "rabbit_quorum_queue", "false", "rabbit_ha_queues", "false", "amqp_durable_queues", "true")
	case s.Mirrored:
		queues = in("oslo_messaging_rabbit", "rabbit_quorum_queue", "false", "rabbit_ha_queues", "true")
	}
	return append(in("DEFAULT", "transport_url", fmt.Sprintf("rabbit://openstack:%s@%s:5672/", s.secrets.inURL("rabbitmq"), s.nearest())), queues...)
}

func (s *site) caches() []string {
	if s.Passive {
		return []string{s.Address.Addr().String()}
	}
	var out []string
	for _, n := range s.Nodes {
		out = append(out, n.Address.String())
	}
	return out
}

// cache is the memcached of the same machine: one that died elsewhere slows nobody down.
func (s *site) cache() string { return s.listens() + ":11211" }

// shared is a cache of what may change: the nodes have to have the same one. A dead member
// is given up soon, since each of Keystone's eight caches waits for it by itself, and is not
// asked again for a while.
func (s *site) shared() []setting {
	var all []string
	for _, a := range s.caches() {
		all = append(all, a+":11211")
	}
	return in("cache", "enabled", "true", "backend", "oslo_cache.memcache_pool", "memcache_servers", strings.Join(all, ","),
		"memcache_socket_timeout", "0.1", "memcache_dead_retry", "30")
}

// login has a service log in to others as a user.
func (s *site) login(section, user string) []setting {
	return in(section, "auth_type", "password", "auth_url", s.inner(5000)+"/v3", "project_name", "service",
		"project_domain_name", "Default", "user_domain_name", "Default", "username", user, "password", s.secrets.inFile(user))
}

// client has a service use another one, of the same region.
func (s *site) client(section, user string) []setting {
	return append(s.login(section, user), in(section, "region_name", s.Region)...)
}

// tokens has a service check its users' tokens.
func (s *site) tokens(user string) []setting {
	return append(s.client("keystone_authtoken", user),
		in("keystone_authtoken", "www_authenticate_uri", s.outer("http", 5000)+"/v3", "memcached_servers", s.cache(), "service_token_roles_required", "true")...)
}

// outer is the URL of a service for users.
func (s *site) outer(scheme string, port int) string {
	return fmt.Sprintf("%s://%s:%d", scheme, s.PublicHost(), port)
}

// uwsgi has Debian's services listen on one address; without their application, which
// needs the database, they end in place of answering errors for ever. A process does one
// thing at a time: the first requests to several threads load the service's policy at the
// same time, and are refused though they are allowed. The balancer hangs up on the answers
// to its checks, which is no error.
func (s *site) uwsgi(name string) []File {
	var out []File
	for _, p := range serviceOf(name).ports {
		if p.unit == "" {
			continue
		}
		config := map[string]string{"neutron-server": "neutron-api"}[p.unit]
		if config == "" {
			config = p.unit
		}
		args := fmt.Sprintf(`"--http-socket %s:%d --ini /etc/%s/%s-uwsgi.ini --need-app --ignore-write-errors --disable-write-exception --processes %d --threads 1%s"`, s.listens(), p.number, name, config, s.workers(), p.flags)
		out = append(out, lines("/etc/default/"+p.unit, "root:root", 0o644, "=", in("", "DAEMON_ARGS", args)))
	}
	return out
}
