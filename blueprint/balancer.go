package blueprint

import (
	"encoding/binary"
	"encoding/hex"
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
	return block(Balancer, "root:root", 0o644, start, s.balancer())
}

// peers is the port by which balancers know of each other.
const peers = 1024

// sessions is how long an idle session with the database lives at the least: services close
// theirs after an hour.
const sessions = "2h"

func (s *site) balancer() string {
	var b strings.Builder
	fmt.Fprintf(&b, "global\n  localpeer %s\n\npeers openstack\n", s.node.Name)
	for _, n := range s.Nodes {
		fmt.Fprintf(&b, "  peer %s %s:%d\n", n.Name, n.Address, peers)
	}
	b.WriteString(`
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
  timeout connect 1s
  timeout queue 1m
  timeout check 5s
  timeout http-request 30s
  timeout client 1m
  timeout server 1m
  timeout tunnel ` + sessions + `
`)
	// One server gets all writes: several would refuse each other's transactions. The
	// balancers tell each other which one it is, and stay with it until it fails.
	s.listen(&b, "database", 3306, false)
	b.WriteString("  bind 127.0.0.1:3306\n  mode tcp\n  option tcplog\n  stick-table type integer size 1 peers openstack\n  stick on int(1)\n")
	fmt.Fprintf(&b, "  timeout client %s\n  timeout server %s\n  option tcp-check\n", sessions, sessions)
	for _, step := range askDatabase() {
		fmt.Fprintf(&b, "  tcp-check %s\n", step)
	}
	b.WriteString("  default-server check inter 200ms fastinter 100ms fall 2 rise 2 observe layer4 error-limit 1 on-error fastinter on-marked-down shutdown-sessions\n")
	for _, n := range s.Nodes {
		fmt.Fprintf(&b, "  server %s %s:3306\n", n.Name, n.Address)
	}
	s.broker(&b)
	for _, p := range s.chosen() {
		for _, port := range p.ports {
			s.listen(&b, port.name, port.number, port.name != "nova-metadata")
			b.WriteString("  mode http\n  option httplog\n  option forwardfor\n  balance leastconn\n")
			if port.check != "" {
				fmt.Fprintf(&b, "  option httpchk\n  http-check send meth GET uri %s ver HTTP/1.1 hdr Host %s hdr Connection close\n  http-check expect rstatus ^[234]\n", port.check, s.Address.Addr())
			}
			// Another server answers what one has failed to, where asking twice does no harm.
			once := "!METH_GET"
			if port.name == "keystone" { // a token is not stored
				b.WriteString("  option http-buffer-request\n")
				once += " !{ path /v3/auth/tokens }"
			}
			fmt.Fprintf(&b, "  http-request disable-l7-retry if %s\n  retry-on all-retryable-errors\n", once)
			// A server that refuses connections has the most free places, and would get every try of each waiting request.
			b.WriteString("  default-server check inter 2s fastinter 500ms fall 3 rise 2 observe layer4 error-limit 1 on-error mark-down\n")
			limit := ""
			if port.unit != "" { // one worker is left for checks: else all servers count as dead when there is most to do
				limit = fmt.Sprintf(" maxconn %d", s.workers()-1)
			}
			if port.name == "nova" && s.Has(front) {
				port.number = frontPort
			}
			for _, n := range s.Nodes {
				fmt.Fprintf(&b, "  server %s %s:%d%s\n", n.Name, n.Address, port.number, limit)
			}
		}
	}
	return b.String()
}

// broker leads this machine's services to its own broker, and to another while that one is away.
// Their queues for answers are then on a machine that does not die without them.
func (s *site) broker(b *strings.Builder) {
	fmt.Fprintf(b, "\nlisten openstack-broker from openstack\n  bind 127.0.0.1:5672\n  mode tcp\n  option tcplog\n  timeout client %s\n  timeout server %[1]s\n", sessions)
	b.WriteString("  default-server check inter 1s fall 2 rise 2 on-marked-down shutdown-sessions\n")
	for _, n := range s.Nodes {
		role := " backup"
		if n.Name == s.node.Name {
			role = ""
		}
		fmt.Fprintf(b, "  server %s %s:5672%s\n", n.Name, n.Address, role)
	}
}

// listen begins a service. Every node listens on the moving addresses, also without them.
func (s *site) listen(b *strings.Builder, name string, port int, public bool) {
	fmt.Fprintf(b, "\nlisten openstack-%s from openstack\n  bind %s:%d transparent\n", name, s.Address.Addr(), port)
	if public && s.Public.Addr() != s.Address.Addr() {
		fmt.Fprintf(b, "  bind %s:%d transparent\n", s.Public.Addr(), port)
	}
}

// watcher is the database user of the balancer. It has neither password nor rights.
const watcher = "haproxy"

// askDatabase is a short talk in MariaDB's protocol: log in, ask for the member's state, and
// take only "4", in step with the others, for an answer.
func askDatabase() []string {
	const variable = "wsrep_local_state"
	login := slices.Concat([]byte{0x01, 0x82, 0, 0}, []byte{0, 0, 0, 1}, []byte{0x21}, make([]byte, 23), []byte(watcher), []byte{0, 0})
	query := append([]byte{3}, "SHOW STATUS LIKE '"+variable+"'"...)
	state := slices.Concat([]byte{byte(len(variable))}, []byte(variable), []byte{1, '4'})
	return []string{
		"connect",
		"expect binary 000a", // a greeting of protocol 10
		"send-binary " + packet(1, login),
		"expect binary 0000020000", // let in
		"send-binary " + packet(0, query),
		"expect binary " + hex.EncodeToString(state),
		"send-binary " + packet(0, []byte{1}), // good-bye
	}
}

// packet is a message with its length and number, in hexadecimal digits.
func packet(number byte, body []byte) string {
	head := binary.LittleEndian.AppendUint32(nil, uint32(len(body))|uint32(number)<<24)
	return hex.EncodeToString(append(head, body...))
}
