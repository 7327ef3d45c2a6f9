package blueprint

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Step is something that is done once, on one node, when all nodes have their files. Steps
// can be repeated. No secret stands in a command: they come by its input or environment.
type Step struct {
	Title      string
	User       string   // "" is root
	Command    []string // or
	Start      []string // resources that the cluster starts now
	Env        []string
	Input      string
	Tries      int    // how often a step is tried that others can disturb; 0 is once
	Before     string // the step is left out once this resource has been started
	OnComputes bool   // Start lists resources of the compute hosts, some of which may be missing
	Early      bool   // it needs only the earlier steps of this kind, once the first of them is due
	Reports    bool   // its standard output is meant for the operator

	Migrates []string // databases whose tables it creates
	Serves   []string // resources of the service whose databases it fills
}

// databaseTries lets a step outlast a few changes of Galera's members.
const databaseTries = 5

func (s Step) migrating(databases ...string) Step {
	s.Migrates = databases
	return s
}

// Setup makes the cloud's databases and tables, its users and its catalogue, and starts
// its services in between, as they are needed.
func (c *Cloud) Setup(secrets Secrets) []Step {
	s := &site{Cloud: c, secrets: secrets}
	grants := Step{Title: "create the databases and database users", Command: []string{"mariadb"}, Input: s.grants(), Early: true}
	grants.Tries = databaseTries
	out := append([]Step{{Title: "the distribution of keys and certificates", Start: []string{KeysResource}}}, c.topology().startData(grants)...)
	out = append(out, StartHealthChecks())
	for _, p := range c.chosen() {
		if p.steps != nil {
			for _, step := range p.steps(s) {
				step.Early, step.Tries, step.Serves = true, databaseTries, c.resources(p.agents())
				out = append(out, step)
			}
		}
		if p.prerequisites != nil {
			out = append(out, p.prerequisites(s)...)
		}
		out = append(out, Step{Title: p.name, Start: c.resources(p.agents())})
		if p.name == "keystone" {
			out = append(out, s.catalogue())
		}
	}
	return append(out, c.StartComputes()...)
}

// StartAdded returns the steps that start the daemons which a release has split off a running
// service. runs reports whether the cluster is to run a resource.
func (c *Cloud) StartAdded(runs func(id string) bool) []Step {
	var out []Step
	for _, p := range c.chosen() {
		for _, d := range p.daemons {
			if d.formerlyIn != "" && runs(c.resource(d.formerlyIn)) {
				out = append(out, Step{Title: d.Agent, Start: []string{c.resource(d.Agent)}})
			}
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
		fmt.Fprintf(&b, "CREATE USER IF NOT EXISTS '%s'@'%%';\nALTER USER '%s'@'%%' IDENTIFIED BY '%s'%s;\n",
			name, name, quoted(password), s.requireTLS())
	}
	for _, p := range s.chosen() {
		if len(p.databases) > 0 {
			user(p.name, s.secrets.Of(p.name+".database"))
		}
		for _, d := range p.databases {
			fmt.Fprintf(&b, "CREATE DATABASE IF NOT EXISTS `%s` CHARACTER SET utf8mb3;\nGRANT ALL ON `%s`.* TO '%s'@'%%';\n", d, d, p.name)
		}
	}
	return b.String()
}

func quoted(s string) string { return strings.NewReplacer(`\`, `\\`, `'`, `\'`).Replace(s) }

// stepAs returns a step that runs a command as a service's user.
func stepAs(user, title string, command ...string) Step {
	return Step{Title: title, User: user, Command: command}
}

// Packages are Debian's, for the cloud's nodes.
func (c *Cloud) Packages() []string {
	out := []string{"mariadb-server", "rabbitmq-server", "memcached", "python3-openstackclient"}
	if c.Balanced() {
		out = append(out, "haproxy")
	}
	if c.TLS == TLSAll {
		out = append(out, "ca-certificates")
	}
	out = append(out, c.topology().packages()...)
	for _, p := range c.chosen() {
		for _, d := range p.daemons {
			out = append(out, d.listPackages()...)
		}
	}
	if c.Hyperconverged {
		out = append(out, "nova-compute")
	}
	out = append(out, slices.Sorted(maps.Keys(c.Prerequisites(Secrets{}).Packages))...)
	slices.Sort(out)
	return slices.Compact(out)
}

// Units are systemd's that the cluster starts from now on, in place of the boot.
func (c *Cloud) Units() []string {
	out := []string{"mariadb", "rabbitmq-server", "memcached"}
	if c.Balanced() {
		out = append(out, "haproxy")
	}
	for _, p := range c.chosen() {
		for _, d := range p.daemons {
			if !d.generatedUnit {
				out = slices.Concat(out, d.Units, d.otherUnits)
			}
		}
	}
	if c.Hyperconverged {
		out = append(out, "nova-compute")
	}
	return out
}
