package blueprint

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
)

// databaseFiles configure MariaDB: a member of a Galera cluster, or the one that moves.
func databaseFiles(s *site) []File {
	own := in("mysqld", "bind-address", s.listens(), "max_connections", "4096", "skip_name_resolve", "ON", "character-set-server", "utf8mb4",
		// The sessions of a dead machine would stay for two hours, and their locks with them. Keepalive
		// misses those that have an answer on its way.
		"tcp_keepalive_time", "5", "tcp_keepalive_interval", "1", "tcp_keepalive_probes", "5", "idle_transaction_timeout", "30")
	replication := s.topology().databaseSettings(s.node)
	out := []File{lines("/etc/mysql/mariadb.conf.d/90-openstack.cnf", "root:root", 0o644, " = ",
		own, s.databaseTLSSettings(), replication)}
	out[0].guard = func(have string) error {
		if _, clustered := readINI(have).get("mysqld", "wsrep_cluster_address"); have != "" && clustered != (len(replication) > 0) {
			return errors.New("the node is configured for the other mode, which keeps its databases elsewhere\n" +
				"  remedy: deploy a new cloud and restore a dump of the databases; if setup has never run, delete this file and the generated resources")
		}
		return nil
	}
	if d := s.Database; d.Backing != "" {
		out = append(out, s.replicated("mysql", 0, d))
	}
	return out
}

// BrokerNodes returns the names of RabbitMQ's nodes in an active/active cloud.
func (c *Cloud) BrokerNodes() []string {
	var names []string
	for _, n := range c.Nodes {
		names = append(names, "rabbit@"+n.Address.String())
	}
	return names
}

// brokerFiles configure RabbitMQ. Its nodes are called by their addresses, so nothing has to
// be in /etc/hosts.
func brokerFiles(s *site) []File {
	at := s.listens()
	settings := append(s.brokerListener(), in("", "load_definitions", brokerDefinitions,
		"distribution.listener.interface", at)...)
	out := []File{
		lines("/etc/rabbitmq/rabbitmq-env.conf", "root:root", 0o644, "=",
			in("", "USE_LONGNAME", "true", "NODENAME", "rabbit@"+at), s.queueSizeSettings()),
		lines("/etc/rabbitmq/rabbitmq.conf", "root:rabbitmq", 0o640, " = ", settings, s.topology().brokerSettings(),
			s.permitClassicQueues(), s.hastenFailureDetection(), quietBrokerChecks()),
		whole(brokerDefinitions, "root:rabbitmq", 0o640, s.definitions()),
	}
	return slices.Concat(s.secureDistribution(out[0]), out[1:], portMapperFiles(s), s.topology().brokerStorageFiles(s))
}

// definitions are what the broker makes sure of at each start: the services' user, and
// where wanted the mirroring of queues.
func (s *site) definitions() string {
	all := defineBrokerUser(brokerUser, s.brokerHash())
	all["vhosts"], all["policies"] = []object{{"name": "/"}}, s.topology().queuePolicies()
	text, err := json.MarshalIndent(all, "", "  ")
	if err != nil {
		panic(err) // maps of strings can always be written
	}
	return string(text) + "\n"
}

// Files are those of a node, in the order in which they are written.
func (c *Cloud) Files(n Node, secrets Secrets, m Machine) []File {
	s := &site{Cloud: c, node: n, secrets: secrets, machine: m}
	out := slices.Concat(c.readBy(databaseFiles(s), c.topology().databaseAgent()), c.readBy(brokerFiles(s), "rabbitmq"),
		c.readBy([]File{words("/etc/memcached.conf", "root:root", 0o644, "-l", s.listens())}, "memcached"))
	out = slices.Concat(s.memberCertificateFiles(), out, certificateFiles(s), c.topology().routeFiles(s))
	if c.Balanced() {
		out = append(out, balancerFile(s))
	}
	for _, p := range c.chosen() {
		out = append(out, c.readBy(p.files(s), p.agents()...)...)
	}
	out = slices.Concat(out, Bundle{Edits: s.providerFiles()}.Files(), c.backupFiles())
	return customize(append(append(out, s.hypervisorFiles()...),
		s.controllerListenerFile(), credentials(s)), s.listCustom())
}

// readBy notes the resources that read files.
func (c *Cloud) readBy(files []File, agents ...string) []File {
	for i, f := range files {
		for _, a := range agents {
			if !f.Once && !f.allReaders {
				files[i].Reads = append(files[i].Reads, c.resource(a))
			}
		}
	}
	return files
}

// Credentials is the path of the file that sets the admin user's environment.
const Credentials = "/etc/mainstay/openrc"

// credentials are those of the first user, for the shell.
func credentials(s *site) File {
	text := fmt.Sprintf(`# Written by "mainstay openstack apply". Use: . /etc/mainstay/openrc
export OS_IDENTITY_API_VERSION=3
export OS_AUTH_URL=%s/v3
export OS_REGION_NAME=%s
export OS_USERNAME=admin
export OS_PASSWORD='%s'
export OS_PROJECT_NAME=admin
export OS_USER_DOMAIN_NAME=Default
export OS_PROJECT_DOMAIN_NAME=Default
`, s.inner(keystonePort), s.Region, s.secrets.Of("admin"))
	if s.TLS.Enabled() { // a controller need not trust the certificate of the public address
		text += "export OS_INTERFACE=internal\n"
	}
	if s.TLS == TLSAll {
		text += "export OS_CACERT=" + AuthorityFile + "\n"
	}
	return whole(Credentials, "root:root", 0o600, text)
}
