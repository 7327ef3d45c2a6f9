package blueprint

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// site is one node of a cloud, for the functions that write its files.
type site struct {
	*Cloud
	node    Node
	secrets Secrets
	machine Machine
}

// Machine is what the node's machine has, as far as files depend on it.
type Machine struct {
	NoAppArmor    bool
	CPUs          int // 0: not known
	RabbitMQ      int // major version; 0 if unknown
	RabbitMQMinor int
	DRBD9         bool // instead of the DRBD 8.4 of the Linux kernel

	CinderVolumeGroup bool // it has the LVM volume group that Debian's cinder.conf names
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

// listens is the address that the node's services bind.
func (s *site) listens() string { return s.topology().listenAddress(s.node).String() }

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

// nearest is where services reach the database and the message broker.
func (s *site) nearest() string { return s.topology().dataAddress().String() }

func (s *site) database(user, name string) string {
	return fmt.Sprintf("mysql+pymysql://%s:%s@%s/%s", user, s.secrets.inURL(user+".database"), s.nearest(), name) +
		s.databaseQuery()
}

// patience has a service wait for the database as long as it takes, and not die of it.
const patience = "-1"

func (s *site) sql(section, user, name string) []setting {
	return in(section, "connection", s.database(user, name), "max_retries", patience)
}

// bus is how a service reaches the brokers: through the balancer of the same machine, as the
// database. Given a list of brokers, Debian's services ask a dead one for ever.
func (s *site) bus() []setting {
	queues := slices.Concat(s.topology().queueSettings(), s.replyQueueSettings(), s.notifications(),
		s.brokerClientTLSSettings())
	return append(in("DEFAULT", "transport_url", fmt.Sprintf("rabbit://%s:%s@%s:5672/",
		s.ActingUser(brokerUser), s.secrets.inURL("rabbitmq"), s.nearest())), queues...)
}

// caches returns the addresses of all memcached servers.
func (s *site) caches() []string {
	var out []string
	for _, n := range s.Nodes {
		out = append(out, s.topology().listenAddress(n).String())
	}
	return slices.Compact(out)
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
	return in(section, "auth_type", "password", "auth_url", s.inner(keystonePort)+"/v3", "project_name", "service",
		"project_domain_name", "Default", "user_domain_name", "Default", "username", s.ActingUser(user),
		"password", s.secrets.inFile(user))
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
		in(section, "region_name", s.Region, "interface", "internal", "www_authenticate_uri", s.outer(keystonePort)+"/v3",
			"memcached_servers", s.cache(), "service_token_roles_required", "true"),
		s.encryptCachedTokens("token.cache"))
}

// outer is the URL of a service for users.
func (s *site) outer(port int) string { return formatURL(s.TLS.Enabled(), s.PublicHost(), port) }
