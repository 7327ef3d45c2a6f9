package blueprint

import (
	"fmt"
	"slices"
	"strings"
)

// HealthProtocol is the protocol of a health check's request.
type HealthProtocol string

// The protocols.
const (
	HealthAMQP      HealthProtocol = "AMQP"
	HealthHAProxy   HealthProtocol = "HAProxy"
	HealthHTTP      HealthProtocol = "HTTP"
	HealthLibvirt   HealthProtocol = "libvirt"
	HealthMemcached HealthProtocol = "memcached"
	HealthMySQL     HealthProtocol = "MySQL"
	HealthOVS       HealthProtocol = "JSON-RPC"
)

// HealthCheck is a request in the protocol of a process, which it answers only while it works.
type HealthCheck struct {
	Name string
	// Resources are the primitives that can run the process. Without any, systemd starts it at boot.
	Resources []string

	// The process is the one in PIDFile, or else all those of Unit. The name of its executable begins
	// with one of Programs, which spares the instances and routers that a service has started.
	PIDFile, Unit string
	Programs      []string

	// Protocol is empty for a worker, which takes no connections. The broker checks its heartbeats.
	Protocol HealthProtocol
	Port     int    // on which the process itself listens, or
	Socket   string // in which PID stands for its ID
	Path     string // of an HTTP request
	// Dependent is set if the reply can wait for other services, so that silence does not prove a fault.
	Dependent bool
}

// HealthChecks returns the checks of the whole catalog. A node performs those whose process it runs.
func HealthChecks() []HealthCheck {
	out := slices.Concat(databaseChecks("galera"), databaseChecks("database"), brokerChecks(), cacheChecks(),
		balancerChecks(), ovnChecks(), libvirtChecks())
	for _, s := range services() {
		out = append(out, s.listChecks(&Cloud{Hyperconverged: true})...)
	}
	return out
}

func databaseChecks(resource string) []HealthCheck {
	file := "/run/mysqld/mysqld.pid"
	if resource == "galera" {
		file = "/run/resource-agents/galera.pid"
	}
	return []HealthCheck{{Name: resource, Resources: []string{resource}, PIDFile: file, Programs: []string{"mariadbd"},
		Protocol: HealthMySQL, Socket: "/run/mysqld/mysqld.sock"}}
}

func brokerChecks() []HealthCheck {
	return []HealthCheck{{Name: "rabbitmq", Resources: []string{"rabbitmq"}, Unit: "rabbitmq-server",
		Programs: []string{"beam"}, Protocol: HealthAMQP, Port: 5672}}
}

func cacheChecks() []HealthCheck {
	return []HealthCheck{{Name: "memcached", Resources: []string{"memcached"}, Unit: "memcached",
		Programs: []string{"memcached"}, Protocol: HealthMemcached, Port: 11211}}
}

func balancerChecks() []HealthCheck {
	return []HealthCheck{{Name: "haproxy", Resources: []string{"haproxy", computeProxy}, Unit: "haproxy",
		Programs: []string{"haproxy"}, Protocol: HealthHAProxy, Socket: AdminSocket}}
}

// controlCheck uses the control socket of a daemon of Open vSwitch or OVN, which its main loop serves.
func controlCheck(dir, name string) HealthCheck {
	return HealthCheck{Name: name, Unit: name, PIDFile: dir + name + ".pid", Programs: []string{name},
		Protocol: HealthOVS, Socket: dir + name + ".PID.ctl"}
}

func ovnChecks() []HealthCheck {
	database := func(kind string) HealthCheck {
		id, files := "ovn-"+kind, "/run/ovn/ovn"+kind+"_db"
		return HealthCheck{Name: id, Resources: []string{id}, PIDFile: files + ".pid",
			Programs: []string{"ovsdb-server"}, Protocol: HealthOVS, Socket: files + ".ctl"}
	}
	northd, controller := controlCheck("/run/ovn/", "ovn-northd"), controlCheck("/run/ovn/", "ovn-controller")
	northd.Resources = []string{northd.Name}
	controller.Dependent = true // on ovs-vswitchd
	return []HealthCheck{database("nb"), database("sb"), northd, controller}
}

func libvirtChecks() []HealthCheck {
	return []HealthCheck{{Name: "libvirtd", Unit: "libvirtd", PIDFile: "/run/libvirtd.pid",
		Programs: []string{"libvirtd"}, Protocol: HealthLibvirt, Socket: "/run/libvirt/libvirt-sock"}}
}

func (s service) listChecks(c *Cloud) []HealthCheck {
	var out []HealthCheck
	for _, d := range s.daemons {
		if !slices.ContainsFunc(ovnChecks(), func(h HealthCheck) bool { return h.Name == d.Agent }) {
			out = append(out, d.listChecks()...)
		}
	}
	switch {
	case s.name == "neutron":
		const dir = "/run/openvswitch/"
		out = append(out, controlCheck(dir, "ovsdb-server"), controlCheck(dir, "ovs-vswitchd"))
	case s.name == "nova" && (c.Hyperconverged || len(c.Computes) > 0):
		out = append(out, program{}.worker("nova-compute", "").listChecks()...)
	}
	return out
}

// listChecks returns one check for each unit. The first unit has the daemon's port.
func (d Daemon) listChecks() []HealthCheck {
	resources := []string{d.Agent}
	for _, c := range []*Cloud{{OVN: true}, {}} {
		if agent, onComputes, _ := c.networkAgent(); agent == d.Agent {
			resources = append(resources, onComputes)
		}
	}
	var out []HealthCheck
	for i, unit := range d.Units {
		h := HealthCheck{Name: unit, Resources: resources, Unit: unit, Dependent: true,
			Programs: []string{"python", "uwsgi", "apache2", "rsync", "mainstay"}}
		if i == 0 && d.HealthPath != "" {
			h.Protocol, h.Port, h.Path = HealthHTTP, d.Port, d.HealthPath
		}
		out = append(out, h)
	}
	return out
}

// HealthResource performs the health checks on each controller. It is a resource of its own, without
// parameters, so that adding it or changing the description restarts nothing.
const HealthResource = "health-clone"

// ComputeHealthResource does the same on the compute nodes.
const ComputeHealthResource = computeHealth + "-clone"

const (
	healthAgent   = "ocf:mainstay:openstack-health"
	computeHealth = "compute-health"
)

// StartHealthChecks returns the step that starts HealthResource.
func StartHealthChecks() Step {
	return Step{Title: "the health checks", Start: []string{HealthResource}}
}

func (w *writer) writeHealthChecks() {
	// A stop fails if the node has returned to a release without the agent. That must not get it fenced.
	w.line("primitive health %s op start timeout=100s op stop timeout=100s on-fail=block "+
		"op monitor interval=10s timeout=30s", healthAgent)
	w.line("clone %s health meta interleave=true failure-timeout=60s%s", HealthResource, w.role)
	w.all = append(w.all, HealthResource)
}

// greetBroker has HAProxy send AMQP's header and expect the method Connection.Start. A connection
// alone proves nothing, because the kernel completes it for a hung process.
const greetBroker = `  timeout check 3s
  option tcp-check
  tcp-check send-binary 414d515000000901
  tcp-check expect binary 000a000a
`

func (c *Cloud) writeBrokerCheck(b *strings.Builder) {
	pace := "inter 1s"
	if c.InternalTLS {
		// The handshake must fit in both the connect timeout and the interval. With one second,
		// a broker that is merely busy would lose its clients.
		b.WriteString("  timeout connect 3s\n")
		pace = "inter 3s fastinter 200ms downinter 1s observe layer4 error-limit 1 on-error fastinter"
	}
	fmt.Fprintf(b, "%s  default-server check %s fall 2 rise 2 on-marked-down shutdown-sessions%s\n",
		greetBroker, pace, c.brokerCheckOptions())
}

// quietBrokerChecks keeps each health check from adding three lines to the broker's log.
func quietBrokerChecks() []setting { return unset(in("", "log.connection.level", "error")) }
