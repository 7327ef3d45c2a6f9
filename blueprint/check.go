package blueprint

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"

	"mainstay/conf"
)

// Source is a file to be checked.
type Source struct {
	Path, Text string
	Sure       bool // that it is a whole file of a node, not a fragment
}

// checker gathers what it finds in all files, and what it needs to compare them.
type checker struct {
	found    []conf.Problem
	balanced []bind   // ports that the balancer binds
	servers  []string // addresses of the balancer's databases
	eventlet bool     // Neutron's API runs without uWSGI
}

func (c *checker) say(at Source, line int, sev conf.Severity, key, remedy, format string, args ...any) {
	c.found = append(c.found, conf.Problem{File: at.Path, Line: line, Severity: sev, Key: key, Msg: fmt.Sprintf(format, args...), Remedy: remedy})
}

// Check finds what is left from releases of the past, and what costs a cloud its
// availability, in files of OpenStack, HAProxy and MariaDB.
func Check(files []Source) []conf.Problem {
	c := &checker{}
	var database []Source
	for _, f := range files { // first, as others are compared with it
		if isBalancer(f) {
			c.balancer(f)
		}
		c.eventlet = c.eventlet || runsNeutronServer(f)
	}
	for _, f := range files {
		switch {
		case isBalancer(f):
		case isDescription(f):
			_, problems := Parse([]byte(f.Text), f.Path)
			c.found = append(c.found, problems...)
		case strings.HasSuffix(f.Path, ".cnf") || readINI(f.Text).has("mysqld"):
			database = append(database, f)
		case strings.HasSuffix(f.Path, ".py"):
			c.dashboard(f)
		default:
			c.service(f)
		}
	}
	c.database(database)
	c.unbound(files)
	order := map[string]int{}
	for i, f := range files {
		order[f.Path] = i
	}
	slices.SortStableFunc(c.found, func(x, y conf.Problem) int {
		return cmp.Or(cmp.Compare(order[x.File], order[y.File]), cmp.Compare(x.Line, y.Line))
	})
	return c.found
}

// isDescription reports whether the operator has named a cloud description instead of a service's file.
func isDescription(f Source) bool {
	if f.Sure {
		return false
	}
	root, _ := readOutline(f.Text, f.Path) // other files have many errors
	return slices.ContainsFunc(root.Sections, func(s conf.Section) bool { return s.Name == "nodes" })
}

func (f *ini) has(section string) bool {
	return slices.ContainsFunc(f.lines, func(l line) bool { return l.kind == header && sameSection(l.section, section) })
}

// rule is about keys of OpenStack's files, wherever they stand.
type rule struct {
	keys   string
	files  string // beginning of the file's name, "" for all
	value  string // expression that the value matches, "" for any
	sev    conf.Severity
	does   string
	remedy string
}

// rules are in the order in which they are asked; the first one that fits speaks.
func rules() []rule {
	const url = "set transport_url = rabbit://USER:PASSWORD@HOST1:5672,USER:PASSWORD@HOST2:5672/ in [DEFAULT]"
	const uwsgi = "this option is ignored under uWSGI, so the service listens on all addresses, including those of the load balancer"
	const token = "this obsolete option is ignored, so tokens are validated against localhost or cannot be validated at all"
	return []rule{
		{"rabbit_host rabbit_hosts rabbit_port rabbit_userid rabbit_password rabbit_virtual_host", "", "", conf.Error,
			"this obsolete option is silently ignored, so the service connects to a message broker on localhost", url},
		{"rpc_backend notifier_strategy qpid_hostname qpid_hosts", "", "", conf.Warning, "this obsolete option is ignored", url},
		{"rabbit_max_retries", "", "", conf.Warning, "this obsolete option is ignored; services retry indefinitely", "delete the line"},
		{"rabbit_durable_queues", "", "", conf.Warning, "this obsolete option is ignored", "use amqp_durable_queues in [oslo_messaging_rabbit]"},
		{"auth_host auth_port auth_protocol admin_user admin_password admin_tenant_name identity_uri", "", "", conf.Error, token,
			"set auth_type, auth_url, username, password, project_name, user_domain_name and project_domain_name in [keystone_authtoken]"},
		{"sql_connection", "", "", conf.Warning, "this name is deprecated and may be removed in the next release", "use connection in [database]"},
		{"connection slave_connection", "", `^mysql://`, conf.Error, "this URL requires a driver that Debian's OpenStack packages do not install, so the service fails to start", "use mysql+pymysql://"},
		{"connection", "", `^sqlite:`, conf.Error, "with SQLite, each node has a separate database that is not shared with the others", "set connection = mysql+pymysql://USER:PASSWORD@VIRTUAL-ADDRESS/NAME"},
		{"bind_host public_bind_host admin_bind_host public_port admin_port", "keystone", "", conf.Warning, uwsgi, adviseSocket("keystone")},
		{"osapi_volume_listen", "cinder", "", conf.Warning, uwsgi, adviseSocket("cinder")},
		{"osapi_compute_listen metadata_listen", "nova", "", conf.Warning, uwsgi, adviseSocket("nova")},
		{"bind_host", "neutron", "", conf.Warning, uwsgi, adviseSocket("neutron")},
		{"registry_host registry_port", "", "", conf.Warning, "the registry has been removed from Glance", "delete the line"},
		{"glance_api_servers glance_host", "nova", "", conf.Warning, "this obsolete option is ignored", fmt.Sprintf("set api_servers = http://ADDRESS:%d in [glance], or use the service catalog", glancePort)},
		{"neutron_url quantum_url neutron_admin_username neutron_admin_auth_url network_api_class", "", "", conf.Warning, "this obsolete option is ignored", "set auth_url and the related options in [neutron]"},
		{"driver", "keystone", `^keystone\..*\.backends\.`, conf.Error, "Keystone cannot load this driver and fails to start", "set driver = sql, or delete the line to use that default"},
		{"admin_token", "keystone", "", conf.Warning, "anyone who knows this token has full administrative access", "delete the line, and create the first user with keystone-manage bootstrap"},
		{"os_auth_url os_username os_password os_tenant_name", "ceilometer", "", conf.Warning, "this obsolete option is ignored", "set auth_url and the related options in [service_credentials]"},
	}
}

// adviseSocket says how to make uWSGI serve a service's API on one address.
func adviseSocket(name string) string {
	api := findService(name).daemons[0]
	return fmt.Sprintf(`set DAEMON_ARGS="--http-socket ADDRESS:%d --ini /etc/%s/%s-uwsgi.ini" in /etc/default/%s`, api.Port, name, api.Units[0], api.frontend.unit)
}

// localServer is a database or broker of the same machine.
var localServer = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(mysql|rabbit).*@(localhost|127\.0\.0\.1)[:/]`)
})

// placeholder is what guides have in the place of a value.
var placeholder = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`<[A-Za-z][^>]*>|\b[A-Z]+_(PASS|DBPASS|VIP)\b`)
})

// service checks a file of one of OpenStack's services.
func (c *checker) service(at Source) {
	f := readINI(at.Text)
	name := path.Base(at.Path)
	all := rules()
	for i, l := range f.lines {
		if l.kind != entry {
			continue
		}
		value := f.value(i)
		if c.eventlet && l.key == "bind_host" && strings.HasPrefix(name, "neutron") {
			continue
		}
		if r := slices.IndexFunc(all, func(r rule) bool { return r.fits(name, l.key, value) }); r >= 0 {
			c.say(at, i+1, all[r].sev, l.key, all[r].remedy, "%s", all[r].does)
		}
		c.urls(at, i+1, l.key, value)
	}
	c.together(at, f, name)
}

func (r rule) fits(file, key, value string) bool {
	if !slices.Contains(strings.Fields(r.keys), key) || !strings.HasPrefix(file, r.files) {
		return false
	}
	fits, err := regexp.MatchString(cmp.Or(r.value, "."), value+" ")
	return err == nil && fits
}

// urls finds addresses of old versions of Keystone, and words that were to be replaced.
func (c *checker) urls(at Source, line int, key, value string) {
	if strings.Contains(key, "auth") || strings.Contains(key, "keystone") {
		if strings.Contains(value, "/v2.0") {
			c.say(at, line, conf.Error, key, "use /v3 instead", "Keystone no longer supports /v2.0 and returns 404")
		}
		if strings.Contains(value, ":35357") {
			c.say(at, line, conf.Error, key, fmt.Sprint("use port ", keystonePort), "Keystone no longer listens on port 35357")
		}
	}
	isProxy := func(b bind) bool { // a compute node has one only for the broker
		return b.address == "127.0.0.1" && (b.port == 3306 || strings.Contains(value, fmt.Sprint("@127.0.0.1:", b.port)))
	}
	if localServer().MatchString(value) && !slices.ContainsFunc(c.balanced, isProxy) {
		c.say(at, line, conf.Warning, key, "use the virtual IP address, or list the addresses of all brokers", "the service uses only the server on this node, so it fails when that server fails, even if other servers are running")
	}
	if m := placeholder().FindString(value); m != "" {
		c.say(at, line, conf.Error, key, "enter the actual value", "the placeholder %s has not been replaced", m)
	}
}

// brokerUsers need a broker to do anything at all.
var brokerUsers = []string{"nova.conf", "neutron.conf", "cinder.conf", "heat.conf"}

// together judges settings that depend on each other, or that are missing.
func (c *checker) together(at Source, f *ini, name string) {
	is := func(section, key, want string) bool {
		v, _ := f.get(section, key)
		return strings.EqualFold(v, want)
	}
	const rabbit = "oslo_messaging_rabbit"
	if is(rabbit, "rabbit_quorum_queue", "true") && is(rabbit, "rabbit_ha_queues", "true") {
		c.say(at, f.find(rabbit, "rabbit_ha_queues")+1, conf.Error, "rabbit_ha_queues", "set it to false", "mirrored queues and quorum queues are mutually exclusive")
	}
	if _, ok := f.get("DEFAULT", "transport_url"); !ok && at.Sure && slices.Contains(brokerUsers, name) {
		c.say(at, 0, conf.Error, "transport_url", "add transport_url = rabbit://… with the addresses of all brokers to [DEFAULT]", "this option is not set, so the service connects to a message broker on localhost")
	}
	if host, _ := f.get("DEFAULT", "host"); host == commonHost && name == "cinder.conf" {
		enabled, listed := f.get("DEFAULT", "enabled_backends")
		for i, l := range f.lines {
			inUse := !listed || slices.Contains(splitList(enabled), l.section)
			if inUse && l.kind == entry && l.key == "volume_driver" && strings.HasSuffix(f.value(i), "LVMVolumeDriver") {
				c.say(at, i+1, conf.Warning, l.key, "use shared storage, or set host in [DEFAULT] to each node's own name and run cinder-volume on every node",
					"LVM volumes are local to this node, but every node uses the host name %s, so the volumes are unavailable after a failover", host)
			}
		}
	}
	if name == "glance-api.conf" {
		v, ok := f.get("DEFAULT", "bind_host")
		if b := c.bound(glancePort); b != nil && (!ok || v == "0.0.0.0" || v == "::") {
			c.say(at, f.find("DEFAULT", "bind_host")+1, conf.Error, "bind_host", "set bind_host to this node's own address",
				"Glance listens on all addresses and HAProxy on %s:%d, so whichever starts second fails", b.address, glancePort)
		}
	}
	if v, ok := f.get("", "DAEMON_ARGS"); ok {
		if m := everySocket().FindStringSubmatch(v); m != nil {
			c.say(at, f.find("", "DAEMON_ARGS")+1, conf.Error, "DAEMON_ARGS", "add this node's own address before the port", "the service listens on port %s on all addresses, so a load balancer on the same node cannot bind that port", m[1])
		}
	}
}

// unbound finds services in uWSGI that nobody told an address, at a port of the balancer.
func (c *checker) unbound(files []Source) {
	for _, s := range services() {
		at := slices.IndexFunc(files, func(f Source) bool { return f.Sure && strings.HasSuffix(f.Path, "/etc/"+s.name+"/"+s.name+".conf") })
		for _, p := range s.ports() {
			b := c.bound(p.number)
			if at < 0 || b == nil || p.unit == "" || slices.ContainsFunc(files, func(f Source) bool {
				_, told := readINI(f.Text).get("", "DAEMON_ARGS")
				return told && strings.HasSuffix(f.Path, "/etc/default/"+p.unit)
			}) {
				continue
			}
			c.say(files[at], 0, conf.Error, p.unit, `add DAEMON_ARGS="--http-socket ADDRESS:`+fmt.Sprint(p.number)+` --ini …" with this node's own address to /etc/default/`+p.unit,
				"the service listens on all addresses and HAProxy on %s:%d, so whichever starts second fails", b.address, p.number)
		}
	}
}

var everySocket = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`--http-socket (?:0\.0\.0\.0|\[::\])?:(\d+)`)
})

// dashboard checks Horizon's settings, which are Python.
func (c *checker) dashboard(at Source) {
	n := 0
	for l := range strings.Lines(at.Text) {
		n++
		l = strings.TrimSpace(l)
		key, value, ok := strings.Cut(l, "=")
		if !ok || strings.HasPrefix(l, "#") {
			continue
		}
		key = strings.TrimSpace(key)
		if strings.HasPrefix(key, "OPENSTACK_KEYSTONE") {
			c.urls(at, n, strings.ToLower(key), value)
		}
		if key == "SESSION_ENGINE" && strings.Contains(value, "backends.file") {
			c.say(at, n, conf.Warning, key, `set SESSION_ENGINE = "django.contrib.sessions.backends.db", with a replicated database in DATABASES`, "sessions are not shared between nodes, so users must log in again when they reach another node")
		}
	}
}
