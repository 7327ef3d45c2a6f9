package blueprint

import (
	"net/netip"

	"mainstay/cib"
	"mainstay/conf"
)

// topology is how a cloud spreads its services over the controllers.
type topology interface {
	// validate reports keys of the description that do not fit the topology.
	validate(r *reader, seen map[string]int)
	// review returns the reasons why the design cannot survive one failure.
	review(m Machine) []conf.Problem

	// listenAddress is the address that the services of a node bind.
	listenAddress(n Node) netip.Addr
	// dataAddress is where services reach the database and the message broker.
	dataAddress() netip.Addr
	// proxiesInternalAddress reports whether HAProxy serves the internal address.
	proxiesInternalAddress() bool

	// resourceID names the outermost resource that runs an agent on its own.
	resourceID(agent string) string
	// databaseAgent names the primitive of MariaDB.
	databaseAgent() string
	// writeResources writes the controllers' resources and their constraints.
	writeResources(w *writer)
	// writeServiceConstraints writes the constraints that a service adds.
	writeServiceConstraints(w *writer, s service)
	// linkDependents lists the resources that must leave a node whose interface has no carrier.
	linkDependents() []string
	// findGenerated returns the element of a CIB that names the generated resources.
	findGenerated(root *cib.Elem) *cib.Elem
	// confine keeps more resources on the controllers, in a document that writeResources has written.
	confine(part *cib.Elem, ids []string) *cib.Elem
	// canRestart reports whether a resource can restart without interrupting the cloud.
	canRestart(id string, online int) bool

	// databaseSettings, brokerSettings, queueSettings and routerSettings complete the files of
	// MariaDB, RabbitMQ, the broker's clients and Neutron.
	databaseSettings(n Node) []setting
	brokerSettings() []setting
	queueSettings() []setting
	routerSettings() []setting
	// queuePolicies are those of RabbitMQ's definitions.
	queuePolicies() []object
	// brokerStorageFiles give a broker access to its data or to its peers.
	brokerStorageFiles(s *site) []File
	// routeFiles direct a node's own calls to the virtual address.
	routeFiles(s *site) []File
	// routerFiles adapt Neutron's L3 and DHCP agents.
	routerFiles(s *site) []File
	// balancer returns the generated part of haproxy.cfg.
	balancer(s *site) string

	// packages are those that only this topology needs.
	packages() []string
	// startData starts the database, the broker, the cache and the load balancer. It runs grants
	// when the database accepts connections.
	startData(grants Step) []Step
}

// object is a JSON object.
type object = map[string]any

func (c *Cloud) topology() topology {
	if c.Passive {
		return activePassive{c}
	}
	return activeActive{c}
}

// CanRestart reports whether a resource can restart, one node at a time, without interrupting the
// cloud while the given number of controllers is online.
func (c *Cloud) CanRestart(id string, online int) bool { return c.topology().canRestart(id, online) }
