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
	optional  bool     // a cloud has it only if its description lists it
	packages  []string // Debian packages; nil if they are named after the agents
	units     []string // systemd units; nil if they are named after the agents

	files       func(s *site) []File
	steps       func(s *site) []Step // run by Setup before the service starts; may be nil
	constraints func(w *writer)      // of an active/active cloud; may be nil
}

// port is one that the balancer leads to the nodes.
type port struct {
	name   string
	number int
	check  string // page that answers without a password; "" if only the port is tried
	unit   string // that has the address in /etc/default because uWSGI listens for it
	flags  string // more of uWSGI's

	eventlet bool // the generated cloud replaces uWSGI with the service's own, concurrent server

	secure  int  // port that clients use with TLS, if it is not number
	private bool // only other services use it, always without TLS
	quick   bool // no request waits for RPC, so one that fails with 500 can be repeated
	bulk    bool // requests transfer large files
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
	CPUs       int  // 0: not known
	RabbitMQ   int  // major version; 0 if unknown
	DRBD9      bool // instead of the DRBD 8.4 of the Linux kernel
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

// services lists all services in the order in which Setup starts them.
func services() []service {
	return []service{
		keystoneService(),
		swiftService(),
		glanceService(),
		placementService(),
		neutronService(),
		novaService(),
		frontService(),
		spiceService(),
		cinderService(),
		heatService(),
		horizonService(),
		ceilometerService(),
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
func (s *site) inner(port int) string {
	return formatURL(s.TLS == TLSAll, s.Address.Addr().String(), port)
}

func formatURL(secure bool, host string, port int) string {
	if secure {
		return fmt.Sprintf("https://%s:%d", host, port)
	}
	return fmt.Sprintf("http://%s:%d", host, port)
}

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
	queues = append(queues, s.notifications()...)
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

// shared configures a cache of mutable data, which all nodes must have in common. A client skips
// an unresponsive server for a while, and then flushes it, because it has missed invalidations.
func (s *site) shared() []setting {
	var all []string
	for _, a := range s.caches() {
		all = append(all, a+":11211")
	}
	return in("cache", "enabled", "true", "backend", "oslo_cache.memcache_pool", "memcache_servers", strings.Join(all, ","),
		"memcache_socket_timeout", "0.1", "memcache_dead_retry", "30", "memcache_pool_flush_on_reconnect", "true")
}

// login has a service log in to others as a user.
func (s *site) login(section, user string) []setting {
	return in(section, "auth_type", "password", "auth_url", s.inner(5000)+"/v3", "project_name", "service",
		"project_domain_name", "Default", "user_domain_name", "Default", "username", user, "password", s.secrets.inFile(user))
}

// Timeouts of calls between services, in seconds. Without one, a lost response blocks a worker.
// A token validation is quick, and the middleware retries it.
const (
	callTimeout  = "120"
	tokenTimeout = "10"
)

// client has a service use another one, of the same region.
func (s *site) client(section, user string) []setting {
	return slices.Concat(s.login(section, user), in(section, "region_name", s.Region), unset(in(section, "timeout", callTimeout)))
}

// tokens has a service check its users' tokens.
func (s *site) tokens(user string) []setting {
	const section = "keystone_authtoken"
	return slices.Concat(s.login(section, user), unset(in(section, "http_connect_timeout", tokenTimeout)),
		in(section, "region_name", s.Region, "interface", "internal", "www_authenticate_uri", s.outer(5000)+"/v3",
			"memcached_servers", s.cache(), "service_token_roles_required", "true"))
}

// outer is the URL of a service for users.
func (s *site) outer(port int) string { return formatURL(s.TLS.Enabled(), s.PublicHost(), port) }
