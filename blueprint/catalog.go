package blueprint

import (
	"cmp"
	"slices"
)

// services is the catalog, in the order in which Setup starts the services. Each record stands in
// the service's own file, with its settings. The generator, the checker and the resource agents all
// read it.
func services() []service {
	return []service{
		keystoneService(),
		swiftService(),
		barbicanService(),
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

// service is one OpenStack project.
type service struct {
	name      string
	needs     []string
	optional  bool // a cloud has it only if its description lists it
	databases []string
	kind      string // its type in Keystone's catalog; "" if it has no endpoint
	path      string // of the endpoint
	daemons   []Daemon

	otherState []string // files and directories to back up, besides /etc/NAME

	credentials []Credential
	listeners   []Listener // besides the ports of its daemons

	files         func(s *site) []File
	steps         func(s *site) []Step    // fill its databases, and need nothing else; may be nil
	prerequisites func(s *site) []Step    // other steps before its first start; may be nil
	clients       func(s *site) []setting // that Glance, Nova and Cinder need to use it; may be nil
	constraints   func(w *writer)         // of an active/active cloud; may be nil
}

// Daemon is a part of a service that the cluster runs as one resource.
type Daemon struct {
	Agent   string   // the type of its ocf:openstack agent, and the ID of its resource
	Aliases []string // other types of that agent
	Title   string
	Units   []string // Debian's systemd units, in the order in which they start

	// Without the units, the agent runs Program with Args, and ConfigFlag before Config.
	Program, User      string
	Args               []string
	Config, ConfigFlag string // the flag is "--config-file" if empty
	ExtraConfig        string // a second file, which follows Config

	Port       int    // 0 if it does not listen
	HealthPath string // an HTTP page that needs no token; "" if only the port can be checked
	ProbePath  string // a request that needs a token and the database; PROJECT is the project's ID

	IssuesTokens             bool
	UsesBroker, UsesDatabase bool // it stays connected to them

	frontend      *frontend           // nil if the load balancer does not serve it
	packages      []string            // nil for the package that is named after the agent
	otherUnits    []string            // that the packages enable, but the cloud does not use
	generatedUnit bool                // no package has its unit
	formerlyIn    string              // the agent that did its work in earlier releases
	singleton     bool                // it runs on one node at a time
	definition    func(*Cloud) string // of its resource, if it has no ocf:openstack agent
	when          func(*Cloud) bool   // whether a cloud with the service has it; nil for all
}

// PositionalConfig is the ConfigFlag of a program that takes its configuration file without a flag.
const PositionalConfig = "(none)"

// frontend is how the load balancer serves a daemon.
type frontend struct {
	name  string
	check string // replaces the daemon's HealthPath
	unit  string // has the address in /etc/default, because uWSGI listens for it
	flags string // more of uWSGI's

	concurrent func(*Cloud) bool // whether the service's own, concurrent server replaces uWSGI; may be nil

	secure  int  // port that clients use with TLS, if it is not the daemon's
	private bool // only other services use it, always without TLS
	quick   bool // no request waits for RPC, so one that fails with 500 can be repeated
	bulk    bool // requests transfer large files
}

// port is a frontend with its daemon's port number and health page.
type port struct {
	frontend
	number int
}

// program is a system user and its configuration file, which the daemons of a service share.
type program struct{ user, config string }

// daemon returns a daemon whose agent, unit and executable have the same name.
func (p program) daemon(name, title string) Daemon {
	return Daemon{Agent: name, Title: title, Units: []string{name}, Program: name, User: p.user, Config: p.config}
}

// worker returns a daemon that takes its requests from the message broker.
func (p program) worker(name, title string) Daemon {
	d := p.daemon(name, title)
	d.UsesBroker = true
	return d
}

// api returns a daemon behind the load balancer.
func (p program) api(name, title string, port int, healthPath, probePath string, f frontend) Daemon {
	d := p.daemon(name, title)
	d.Port, d.HealthPath, d.ProbePath, d.frontend = port, healthPath, probePath, &f
	return d
}

// systemdDaemon returns a daemon that the cluster runs as a systemd resource.
func systemdDaemon(id, unit string, packages ...string) Daemon {
	return Daemon{Agent: id, Units: []string{unit}, packages: append([]string{}, packages...), definition: func(*Cloud) string { return "systemd:" + unit + " " + quick }}
}

// Daemons returns the daemons of all services that have an ocf:openstack agent.
func Daemons() []Daemon {
	var out []Daemon
	for _, s := range services() {
		out = append(out, s.daemons...)
	}
	return slices.DeleteFunc(out, func(d Daemon) bool { return d.definition != nil })
}

// FindDaemon returns the daemon of an agent, or the zero Daemon if the catalog has none.
func FindDaemon(agent string) Daemon {
	all := Daemons()
	if i := slices.IndexFunc(all, func(d Daemon) bool { return d.Agent == agent }); i >= 0 {
		return all[i]
	}
	return Daemon{}
}

// RequestPorts returns the ports on which the load balancer serves requests. It omits the consoles,
// whose sessions do not end by themselves.
func RequestPorts() []int {
	var out []int
	for _, s := range services() {
		for _, p := range s.ports() {
			if p.number != vncPort && p.number != spicePort {
				out = append(out, p.number, cmp.Or(p.secure, p.number))
			}
		}
	}
	return slices.Compact(out)
}

// ServiceNames returns the names of all services, in the order in which they start.
func ServiceNames() []string {
	var out []string
	for _, s := range services() {
		out = append(out, s.name)
	}
	return out
}

func findService(name string) service {
	all := services()
	if i := slices.IndexFunc(all, func(s service) bool { return s.name == name }); i >= 0 {
		return all[i]
	}
	return service{}
}

// ports returns what the load balancer serves, the service's endpoint first.
func (s service) ports() []port {
	var out []port
	for _, d := range s.daemons {
		if d.frontend != nil {
			p := port{*d.frontend, d.Port}
			p.check = cmp.Or(p.check, d.HealthPath)
			out = append(out, p)
		}
	}
	return out
}

func (s service) agents() []string {
	var out []string
	for _, d := range s.daemons {
		out = append(out, d.Agent)
	}
	return out
}

func (d Daemon) listPackages() []string {
	if d.packages == nil {
		return []string{d.Agent}
	}
	return d.packages
}

// define returns the agent and the operations of the daemon's resource. An API has a second
// monitor, which sends an authenticated request and reports a failure without restarting it.
func (d Daemon) define(c *Cloud) string {
	if d.definition != nil {
		return d.definition(c)
	}
	text := "ocf:openstack:" + d.Agent + " " + slow
	if d.ProbePath != "" || d.IssuesTokens {
		text += " op monitor interval=25s timeout=60s OCF_CHECK_LEVEL=10"
	}
	return text
}

// chosen returns the cloud's services, with the daemons that it runs.
func (c *Cloud) chosen() []service {
	var out []service
	for _, s := range services() {
		if c.Has(s.name) {
			s.daemons = slices.DeleteFunc(s.daemons, func(d Daemon) bool { return d.when != nil && !d.when(c) })
			out = append(out, s)
		}
	}
	return out
}

// optionalClients returns the settings with which a service uses the cloud's optional ones.
func (s *site) optionalClients() []setting {
	var out []setting
	for _, p := range s.chosen() {
		if p.clients != nil {
			out = append(out, p.clients(s)...)
		}
	}
	return out
}
