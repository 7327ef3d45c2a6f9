package blueprint

import (
	"cmp"
	"fmt"
	"strings"
)

// fallbackSuffix marks the backend that takes an API's requests while no server passes its check.
const fallbackSuffix = "-unchecked"

func isFallback(section string) bool {
	return strings.HasPrefix(section, "openstack-") && strings.HasSuffix(section, fallbackSuffix)
}

// writeFrontend begins an API's section. Every node binds the virtual addresses, also while
// another node holds them.
func (s *site) writeFrontend(b *strings.Builder, p port) {
	fmt.Fprintf(b, "\nlisten openstack-%s from openstack\n", p.name)
	bind := func(address fmt.Stringer, certificates []string) {
		if len(certificates) == 0 || p.private {
			fmt.Fprintf(b, "  bind %s:%d transparent\n", address, p.number)
			return
		}
		fmt.Fprintf(b, "  bind %s:%d transparent ssl crt %s\n", address, cmp.Or(p.secure, p.number), strings.Join(certificates, " crt "))
		if p.secure != 0 { // for the redirect
			fmt.Fprintf(b, "  bind %s:%d transparent\n", address, p.number)
		}
	}
	internal, public := s.listCertificates()
	if s.topology().proxiesInternalAddress() {
		bind(s.Address.Addr(), internal)
	}
	if s.hasPublicAddress() && !p.private {
		bind(s.Public.Addr(), public)
	}
	b.WriteString("  mode http\n  option httplog\n  option forwardfor\n")
	b.WriteString("  option idle-close-on-response\n") // a reload must not close a connection that a client is about to reuse
	if s.TLS.Enabled() && !p.private {
		if p.secure != 0 {
			condition := "!{ ssl_fc }"
			if s.TLS != TLSAll {
				condition += fmt.Sprintf(" { dst %s }", s.Public.Addr())
			}
			fmt.Fprintf(b, "  http-request redirect scheme https if %s\n", condition)
		}
		b.WriteString("  http-request set-header X-Forwarded-Proto %[ssl_fc,iif(https,http)]\n")
	}
	if p.bulk {
		b.WriteString("  timeout client 6h\n")
	}
	writeRequestLimits(b, p)
}

// writeRequestLimits writes the settings that an API's backends have in common. A request is
// dropped if its client has left. Each request gets a new connection, which detects a dead server
// within the connect timeout.
func writeRequestLimits(b *strings.Builder, p port) {
	b.WriteString("  option abortonclose\n  option http-server-close\n")
	if p.bulk {
		b.WriteString("  timeout server 6h\n")
	}
}

// writeServers completes an API's section in an active/active cloud.
func (s *site) writeServers(b *strings.Builder, p port) {
	fallback := "openstack-" + p.name + fallbackSuffix
	b.WriteString("  balance leastconn\n")
	writeRetries(b, p)
	fmt.Fprintf(b, "  use_backend %s if { nbsrv(openstack-%s) eq 0 }\n", fallback, p.name)
	// The node's own load balancer is checked first. Without it, the API has no database.
	fmt.Fprintf(b, "  option httpchk\n  http-check connect port %d\n  http-check send meth GET uri /%d\n", drainPort, p.number)
	b.WriteString("  http-check expect status 200 comment \"draining\"\n  http-check connect default\n")
	if p.check != "" {
		fmt.Fprintf(b, "  http-check send meth GET uri %s ver HTTP/1.1 hdr Host %s hdr Connection close\n  http-check expect rstatus ^[234]\n", p.check, s.Address.Addr())
	}
	// A server that refuses connections has the most free slots, and would get every retry.
	b.WriteString("  default-server check inter 2s fastinter 500ms fall 2 rise 2 observe layer4 error-limit 1 on-error mark-down\n")
	s.writeServerList(b, p)

	// Checks wait behind the requests of all load balancers, so they can time out on every server
	// of a busy API. Its requests then queue here instead of failing.
	fmt.Fprintf(b, "\nbackend %s from openstack\n  mode http\n  balance roundrobin\n", fallback)
	writeRequestLimits(b, p)
	s.writeServerList(b, p)
}

// writeRetries has another server repeat a failed request, if that is harmless. A timeout is
// never retried: each attempt would occupy another worker for as long.
func writeRetries(b *strings.Builder, p port) {
	unsafe := "!METH_GET"
	if p.name == "keystone" { // a token is not stored
		b.WriteString("  option http-buffer-request\n")
		unsafe += " !{ path /v3/auth/tokens }"
	}
	errors := "conn-failure empty-response junk-response"
	if p.quick {
		errors += " 500 503"
	}
	fmt.Fprintf(b, "  http-request disable-l7-retry if %s\n  retry-on %s\n", unsafe, errors)
}

func (s *site) writeServerList(b *strings.Builder, p port) {
	options := ""
	if !p.bulk { // keepalives miss a server that dies with data unacknowledged; an upload may stall for longer
		options += " tcp-ut 4s"
	}
	switch { // requests wait in HAProxy, where they can still be dropped or sent elsewhere
	case p.concurrent != nil && p.concurrent(s.Cloud):
		options += fmt.Sprintf(" maxconn %d", 4*s.workers())
	case p.unit != "":
		options += fmt.Sprintf(" maxconn %d", s.workers()-1)
	}
	if p.name == "nova" && s.Has(front) {
		p.number = frontPort
	}
	for _, n := range s.Nodes {
		fmt.Fprintf(b, "  server %s %s:%d%s\n", n.Name, n.Address, p.number, options)
	}
}
