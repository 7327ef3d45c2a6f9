package blueprint

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Step is something that is done once, on one node, when all nodes have their files. Steps
// can be repeated. No secret stands in a command: they come by its input or environment.
type Step struct {
	Title   string
	User    string   // "" is root
	Command []string // or
	Start   []string // resources that the cluster starts now
	Env     []string
	Input   string
	Tries   int    // how often a step is tried that others can disturb; 0 is once
	Before  string // the step is left out once this resource has been started
}

// Setup makes the cloud's databases and tables, its users and its catalogue, and starts
// its services in between, as they are needed.
func (c *Cloud) Setup(secrets Secrets) []Step {
	s := &site{Cloud: c, secrets: secrets}
	var out []Step
	grants := Step{Title: "create the databases and database users", Command: []string{"mariadb"}, Input: s.grants()}
	base := []string{"rabbitmq", "memcached"}
	if c.Passive {
		out = append(out, Step{Title: "the virtual IP address, disk and database", Start: append(c.addressNames(), "database-disk", "database")},
			Step{Title: "the message broker and cache", Start: append([]string{"queue-disk"}, base...)}, grants)
	} else {
		// Servers without data never found a cluster by themselves. The cluster starts the one
		// that has some again, and the others copy them.
		out = append(out, Step{Title: "initialize the Galera database", Before: "galera-clone",
			Command: []string{"sh", "-ec", "test -e /var/lib/mysql/grastate.dat || { galera_new_cluster; systemctl stop mariadb; }"}},
			Step{Title: "the virtual IP address, load balancer, database, message broker and cache", Start: append(append(c.addressNames(), "haproxy-clone", "galera-clone"), c.resources(base)...)}, grants)
	}
	for _, p := range c.chosen() {
		out = append(out, s.tables(p)...)
		out = append(out, Step{Title: p.name, Start: c.resources(p.agents)})
		if p.name == "keystone" {
			out = append(out, s.catalogue())
		}
	}
	return out
}

func (c *Cloud) addressNames() []string {
	if c.Public.Addr() == c.Address.Addr() {
		return []string{"vip"}
	}
	return []string{"vip", "vip-public"}
}

func (c *Cloud) resources(agents []string) []string {
	var out []string
	for _, a := range agents {
		out = append(out, c.resource(a))
	}
	return out
}

// grants is the SQL that makes the databases, and users with the present passwords.
func (s *site) grants() string {
	var b strings.Builder
	user := func(name, password string) {
		fmt.Fprintf(&b, "CREATE USER IF NOT EXISTS '%s'@'%%';\nALTER USER '%s'@'%%' IDENTIFIED BY '%s';\n", name, name, quoted(password))
	}
	for _, p := range s.chosen() {
		if len(p.databases) > 0 {
			user(p.name, s.secrets.Of(p.name+".database"))
		}
		for _, d := range p.databases {
			fmt.Fprintf(&b, "CREATE DATABASE IF NOT EXISTS `%s` CHARACTER SET utf8mb3;\nGRANT ALL ON `%s`.* TO '%s'@'%%';\n", d, d, p.name)
		}
	}
	if !s.Passive {
		fmt.Fprintf(&b, "CREATE USER IF NOT EXISTS '%s'@'%%';\n", watcher)
	}
	return b.String()
}

func quoted(s string) string { return strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(s) }

// tables are the commands by which a project makes or upgrades its tables.
func (s *site) tables(p service) []Step {
	step := func(title string, command ...string) Step {
		return Step{Title: title, User: p.name, Command: command}
	}
	switch p.name {
	case "keystone":
		first := step("create the admin user", "keystone-manage", "bootstrap", "--bootstrap-region-id", s.Region,
			"--bootstrap-admin-url", s.inner(5000)+"/v3", "--bootstrap-internal-url", s.inner(5000)+"/v3", "--bootstrap-public-url", s.outer("http", 5000)+"/v3")
		first.Env = []string{"OS_BOOTSTRAP_PASSWORD=" + s.secrets.Of("admin")}
		return []Step{step("migrate the keystone database", "keystone-manage", "db_sync"), first}
	case "glance":
		return []Step{step("migrate the glance database", "glance-manage", "db_sync")}
	case "placement":
		return []Step{step("migrate the placement database", "placement-manage", "db", "sync")}
	case "neutron":
		return []Step{step("migrate the neutron database", "neutron-db-manage", "--config-file", "/etc/neutron/neutron.conf",
			"--config-file", "/etc/neutron/plugins/ml2/ml2_conf.ini", "upgrade", "heads")}
	case "nova":
		return []Step{step("migrate the nova API database", "nova-manage", "api_db", "sync"), step("map nova cell0", "nova-manage", "cell_v2", "map_cell0"),
			step("migrate the nova cell databases", "nova-manage", "db", "sync"),
			step("create nova cell1", "sh", "-c", "nova-manage cell_v2 list_cells | grep -q ' cell1 ' || nova-manage cell_v2 create_cell --name cell1")}
	case "cinder":
		return []Step{step("migrate the cinder database", "cinder-manage", "db", "sync")}
	case "heat":
		return []Step{step("migrate the heat database", "heat-manage", "db_sync")}
	}
	return nil
}

// catalogue makes the services' users and endpoints by Keystone's own client, which comes
// with every service.
func (s *site) catalogue() Step {
	var b strings.Builder
	b.WriteString(catalogueStart)
	for _, p := range s.chosen() {
		if p.catalogue == "" || p.name == "keystone" {
			continue
		}
		port := p.ports[0].number
		fmt.Fprintf(&b, "service(%q, %q, %q, %q, %q)\n", p.name, s.secrets.Of(p.name), p.catalogue, s.inner(port)+p.path, s.outer("http", port)+p.path)
	}
	if s.Has("heat") {
		fmt.Fprintf(&b, "heat(%q)\n", s.secrets.Of("heat_domain_admin"))
	}
	return Step{Title: "create the service users and the service catalog", Tries: 3, Command: []string{"/usr/bin/python3", "-"}, Input: b.String(),
		Env: []string{"OS_AUTH_URL=" + s.inner(5000) + "/v3", "OS_REGION_NAME=" + s.Region, "OS_PASSWORD=" + s.secrets.Of("admin"),
			"ANSWER_TIME=90"}} // seconds; the balancer gives up after a minute, and says so
}

const catalogueStart = `import os
from keystoneauth1 import session
from keystoneauth1.identity import v3
from keystoneclient.v3 import client

region = os.environ["OS_REGION_NAME"]
login = v3.Password(auth_url=os.environ["OS_AUTH_URL"], username="admin", password=os.environ["OS_PASSWORD"],
                    project_name="admin", user_domain_name="Default", project_domain_name="Default")
# Use a timeout: a response can be lost when the virtual IP address moves.
keystone = client.Client(session=session.Session(auth=login, timeout=float(os.environ["ANSWER_TIME"])), region_name=region, interface="internal", connect_retries=10)


def named(manager, name, make, **where):
    return next((x for x in manager.list(**where) if x.name == name), None) or make()


project = named(keystone.projects, "service", lambda: keystone.projects.create("service", domain="default"), domain="default")
roles = [named(keystone.roles, r, lambda: keystone.roles.create(r)) for r in ("admin", "service")]


def service(name, password, kind, inner, outer):
    user = named(keystone.users, name, lambda: keystone.users.create(name, domain="default", password=password), domain="default")
    keystone.users.update(user, password=password)
    for role in roles:
        keystone.roles.grant(role, user=user, project=project)
    entry = next((s for s in keystone.services.list(type=kind)), None) or keystone.services.create(name, type=kind)
    for interface, url in (("public", outer), ("internal", inner), ("admin", inner)):
        there = keystone.endpoints.list(service=entry, interface=interface, region_id=region)
        if not there:
            keystone.endpoints.create(entry, url, interface=interface, region=region)
        elif there[0].url != url:
            keystone.endpoints.update(there[0], url=url)


def heat(password):
    domain = named(keystone.domains, "heat", lambda: keystone.domains.create("heat"))
    user = named(keystone.users, "heat_domain_admin",
                 lambda: keystone.users.create("heat_domain_admin", domain=domain, password=password), domain=domain)
    keystone.users.update(user, password=password)
    keystone.roles.grant(roles[0], user=user, domain=domain)
    for role in ("heat_stack_owner", "heat_stack_user"):
        named(keystone.roles, role, lambda: keystone.roles.create(role))


`

// Packages are Debian's, for the cloud's nodes.
func (c *Cloud) Packages() []string {
	out := []string{"mariadb-server", "rabbitmq-server", "memcached", "python3-openstackclient"}
	if !c.Passive {
		out = append(out, "galera-4", "haproxy", "rsync")
	} else if c.Database.Backing+c.Queue.Backing != "" {
		out = append(out, "drbd-utils")
	}
	for _, p := range c.chosen() {
		if p.name == front {
			continue
		}
		for _, a := range p.agents {
			out = append(out, cmp.Or(map[string]string{"horizon": "openstack-dashboard-apache", "nova-novncproxy": "nova-consoleproxy", "nova-api-metadata": "nova-api"}[a], a))
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Units are systemd's that the cluster starts from now on, in place of the boot.
func (c *Cloud) Units() []string {
	out := []string{"mariadb", "rabbitmq-server", "memcached"}
	if !c.Passive {
		out = append(out, "haproxy")
	}
	for _, p := range c.chosen() {
		for _, a := range p.agents {
			switch a {
			case "neutron-server":
				out = append(out, "neutron-api", "neutron-rpc-server")
			case "horizon":
				out = append(out, "apache2")
			case front:
				out = append(out, frontUnit)
			default:
				out = append(out, a)
			}
		}
	}
	return out
}
