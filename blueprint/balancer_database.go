package blueprint

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
)

// DatabaseProxy names the load balancers' section for Galera, and the table in which they share
// their choice of the writer.
const DatabaseProxy = "openstack-database"

// writeDatabase sends all sessions to one server, because several would abort each other's
// transactions. The load balancers share their choice, and keep it until that server fails.
func (s *site) writeDatabase(b *strings.Builder) {
	fmt.Fprintf(b, "\nlisten %s from openstack\n  bind %s:3306 transparent\n", DatabaseProxy, s.Address.Addr())
	b.WriteString("  bind 127.0.0.1:3306\n  mode tcp\n  option tcplog\n  stick-table type integer size 1 peers openstack\n  stick on int(1)\n")
	fmt.Fprintf(b, "  timeout client %s\n  timeout server %s\n  option tcp-check\n", sessions, sessions)
	for _, step := range askDatabase() {
		fmt.Fprintf(b, "  tcp-check %s\n", step)
	}
	// After a reload, the old process runs no checks, so only tcp-ut ends its sessions with a dead server.
	b.WriteString("  default-server check inter 200ms fastinter 100ms fall 2 rise 2 observe layer4 error-limit 1 on-error fastinter on-marked-down shutdown-sessions tcp-ut 10s\n")
	for _, n := range s.Nodes {
		fmt.Fprintf(b, "  server %s %s:3306\n", n.Name, n.Address)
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
		"expect binary 0000020000", // login accepted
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
