package blueprint

import (
	"strings"

	"mainstay/cib"
)

// The files of a cloud with internal TLS. A certificate's file also contains its key, so that one
// rename replaces both.
const (
	tlsDirectory = "/etc/ssl/openstack/"

	InternalAuthority   = tlsDirectory + "ca.pem" // like AuthorityFile, but on all hosts and for all users
	DatabaseCertificate = tlsDirectory + "mariadb.pem"
	BrokerCertificate   = tlsDirectory + "rabbitmq.pem"
	OVNCertificate      = tlsDirectory + "ovn.pem"
)

// certificatesFirst is the constraint that renews expired certificates before their servers start.
// Only a cloud with internal TLS has it.
const certificatesFirst = "data-after-keys"

// chassisPort is where the compute nodes of a cloud with internal TLS reach OVN's southbound database.
const chassisPort = 16642

// UsesInternalTLS reports whether the cloud in a CIB is deployed with internal TLS.
func UsesInternalTLS(root *cib.Elem) bool {
	return root.Path("configuration", "constraints").ChildID("rsc_order", certificatesFirst) != nil
}

// ChooseInternalTLS completes a description without the key "internal_tls", and reports whether it did.
func (c *Cloud) ChooseInternalTLS(enabled bool) (implicit bool) {
	if implicit = c.lines["internal_tls"] == 0; implicit {
		c.InternalTLS = enabled
	}
	return implicit
}

// brokerCheckOptions are the server options with which HAProxy's checks reach a broker.
func (c *Cloud) brokerCheckOptions() string {
	if !c.InternalTLS {
		return ""
	}
	return " check-ssl verify required ca-file " + InternalAuthority
}

// requireTLS ends the statement that defines a service's database account. The server as a whole
// cannot require TLS, because HAProxy's check cannot negotiate it.
func (c *Cloud) requireTLS() string {
	if !c.InternalTLS {
		return ""
	}
	return " REQUIRE SSL"
}

// databaseQuery ends the URL of a database.
func (c *Cloud) databaseQuery() string {
	if !c.InternalTLS {
		return ""
	}
	return "?ssl_ca=" + InternalAuthority
}

// InternalTLSResources lists the controllers' resources whose connections depend on "internal_tls".
// The first server is the database.
func (c *Cloud) InternalTLSResources() (servers, clients []string) {
	servers = c.resources([]string{c.topology().databaseAgent(), "rabbitmq"})
	if c.securesOVN() {
		servers = append(servers, c.resources([]string{"ovn-nb", "ovn-sb"})...)
	}
	for _, p := range c.chosen() {
		clients = append(clients, subtract(c.resources(p.agents()), servers)...)
	}
	if c.Hyperconverged {
		clients = append(clients, ComputeResource)
	}
	return servers, clients
}

// RequireDatabaseTLS returns the step after which the services' existing accounts need TLS.
func (c *Cloud) RequireDatabaseTLS() Step {
	step := Step{Title: "require TLS of the database users", Command: []string{"mariadb"}}
	for _, p := range c.chosen() {
		if len(p.databases) > 0 {
			step.Input += "ALTER USER IF EXISTS '" + p.name + "'@'%'" + c.requireTLS() + ";\n"
		}
	}
	return step
}

func (w *writer) orderAfterCertificates() {
	if w.c.InternalTLS {
		servers, _ := w.c.InternalTLSResources()
		w.line("order %s Optional: %s ( %s ) symmetrical=false",
			certificatesFirst, KeysResource, strings.Join(servers, " "))
	}
}
