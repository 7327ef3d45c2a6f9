package blueprint

import (
	"fmt"
	"slices"
	"strings"
)

// Balancer is the path of HAProxy's file.
const Balancer = "/etc/haproxy/haproxy.cfg"

// balancerFile is haproxy.cfg: Debian's own part stays, and what the operator added.
func balancerFile(s *site) File {
	const start = `global
  log /dev/log local0
  chroot /var/lib/haproxy
  user haproxy
  group haproxy
  maxconn 8000

`
	return block(Balancer, "root:root", 0o644, start, s.topology().balancer(s))
}

// peers is the port by which balancers know of each other.
const peers = 1024

// sessions is how long an idle session with the database lives at the least: services close
// theirs after an hour.
const sessions = "2h"

// Each load balancer tells the others on drainPort whether a local API is about to stop. The
// API's resource agent adds the API's port to DrainTable through AdminSocket.
const (
	drainPort   = 1025
	DrainTable  = "openstack-drain"
	AdminSocket = "/run/haproxy-openstack.sock"
)

const balancerDefaults = `
defaults openstack
  log global
  option dontlognull
  option redispatch 1
  retries 3
  maxconn 4000
  option srvtcpka
  srvtcpka-idle 1s
  srvtcpka-intvl 1s
  srvtcpka-cnt 3
  option clitcpka
  clitcpka-idle 10s
  clitcpka-intvl 5s
  clitcpka-cnt 4
  timeout connect 1s
  timeout queue 1m
  timeout check 5s
  timeout http-request 30s
  timeout client 1m
  timeout server 10m
  timeout tunnel ` + sessions + `
`

// Balanced reports whether the cloud runs HAProxy. An active/passive cloud needs it only to serve
// its public address.
func (c *Cloud) Balanced() bool { return c.topology().proxiesInternalAddress() || c.hasPublicAddress() }

func (c *Cloud) hasPublicAddress() bool { return c.Public.Addr() != c.Address.Addr() }

// balancedPorts includes the ports of removed services that still run.
func (c *Cloud) balancedPorts() []port {
	var out []port
	for _, p := range services() {
		if c.Has(p.name) || slices.Contains(c.Retained, p.name) {
			out = append(out, p.ports()...)
		}
	}
	return out
}

// proxyPublicAddress forwards the public address to the services on the internal one.
func (s *site) proxyPublicAddress() string {
	var b strings.Builder
	b.WriteString(balancerDefaults)
	for _, p := range s.balancedPorts() {
		if !p.private {
			s.writeFrontend(&b, p)
			fmt.Fprintf(&b, "  server controller %s:%d check\n", s.Address.Addr(), p.number)
		}
	}
	return b.String()
}

// balanceNodes spreads the requests to both addresses over the controllers.
func (s *site) balanceNodes() string {
	var b strings.Builder
	fmt.Fprintf(&b, "global\n  localpeer %s\n  stats socket %s mode 600 level admin\n\npeers openstack\n", s.node.Name, AdminSocket)
	for _, n := range s.Nodes {
		fmt.Fprintf(&b, "  peer %s %s:%d\n", n.Name, n.Address, peers)
	}
	b.WriteString(balancerDefaults)
	fmt.Fprintf(&b, "\nfrontend %s from openstack\n  bind %s:%d\n  mode http\n  no log\n", DrainTable, s.node.Address, drainPort)
	b.WriteString("  stick-table type integer size 100 expire 10m store gpt0\n")
	fmt.Fprintf(&b, "  http-request return status 503 if { path,field(2,/),in_table(%s) }\n  http-request return status 200\n", DrainTable)
	s.writeDatabase(&b)
	s.broker(&b)
	s.writeChassisProxy(&b)
	for _, p := range s.balancedPorts() {
		s.writeFrontend(&b, p)
		s.writeServers(&b, p)
	}
	return b.String()
}

// broker leads this machine's services to its own broker, and to another while that one is away.
// Their queues for answers are then on a machine that does not die without them.
func (s *site) broker(b *strings.Builder) {
	fmt.Fprintf(b, "\nlisten openstack-broker from openstack\n  bind 127.0.0.1:5672\n  mode tcp\n  option tcplog\n  timeout client %s\n  timeout server %[1]s\n", sessions)
	s.writeBrokerCheck(b)
	for _, n := range s.Nodes {
		role := " backup"
		if n.Name == s.node.Name {
			role = ""
		}
		fmt.Fprintf(b, "  server %s %s:5672%s\n", n.Name, n.Address, role)
	}
}
