package blueprint

import "fmt"

// portMapperFiles bind Erlang's port mapper, epmd, which Debian starts on all addresses. The broker
// registers through the loopback address, and its peers and rabbitmqctl ask at the other one.
//
// A restart of epmd would hide a running broker from them for a minute. epmd therefore keeps its old
// socket until the broker starts again, unless no broker runs.
func portMapperFiles(s *site) []File {
	const rebind = "systemctl restart epmd.socket"
	socket := unitFile("epmd.socket.d/openstack.conf", fmt.Sprintf(`[Socket]
ListenStream=
ListenStream=127.0.0.1:%[2]d
ListenStream=%[1]s:%[2]d
FreeBind=yes
`, s.listens(), portMapperPort))
	socket.Finally = []string{"sh", "-c", `[ "$(systemctl is-active rabbitmq-server)" != inactive ] || ` +
		"! systemctl --quiet is-active epmd.socket || " + rebind}
	// If the socket is masked or fails, the broker starts an epmd of its own.
	broker := unitFile("rabbitmq-server.service.d/openstack-epmd.conf",
		fmt.Sprintf("[Service]\nEnvironment=ERL_EPMD_ADDRESS=%s\nExecStartPre=-+/bin/%s\n", s.listens(), rebind))
	return []File{socket, broker}
}
