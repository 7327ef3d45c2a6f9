// Package clouddrain prepares the nodes of a generated OpenStack cloud for rolling maintenance, so
// that its users notice nothing. List says what a node needs, and a Worker does it in short passes.
//
// A pass keeps no state of its own: it reads Nova, OVN, HAProxy or MariaDB, and takes the next step.
// It can therefore be repeated, and killed at any moment.
package clouddrain

import (
	"maps"
	"slices"
	"strings"
	"time"

	"mainstay/blueprint"
	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/procedure"
	"mainstay/status"
)

// The names of the preparations.
const (
	instances = "instances"
	gateways  = "gateways"
	routers   = "routers"
	addresses = "addresses"
	services  = "services"
	database  = "database"
)

// The generated resources that the preparations depend on.
const (
	balancerResource   = "haproxy-clone"
	l3AgentResource    = "neutron-l3-agent-clone"
	northboundResource = "ovn-nb-clone"
)

// cloud is a generated cloud, seen from the node that is to be drained.
type cloud struct {
	root   *cib.Elem
	config *resolve.Config
	*status.Cluster
	node string
}

// List is a procedure.Preparer. It returns nothing for a cluster without a generated cloud.
func List(root *cib.Elem, cluster *status.Cluster, now time.Time, node string) []procedure.Preparation {
	activeActive, isComputeHost := blueprint.IsActiveActive(root), slices.Contains(blueprint.ReadComputeHosts(root), node)
	if !activeActive && !isComputeHost {
		return nil
	}
	c := cloud{root, resolve.New(root, now), cluster, node}
	var out []procedure.Preparation
	if isComputeHost {
		out = c.planInstances()
	}
	if activeActive && slices.Contains(c.Active(balancerResource, ""), node) {
		// Gateways need the control plane, requests need the services, and those need the database.
		out = slices.Concat(out, c.planGateways(), c.planRouters(), c.planAddresses(), c.planServices(), c.planDatabase())
	}
	return out
}

func (c cloud) readParams(id string) map[string]string {
	if r := c.config.Resource(id); r != nil {
		return r.Params(nil)
	}
	return nil
}

// listPeers returns the other nodes on which a resource is active.
func (c cloud) listPeers(id string) []string {
	return slices.DeleteFunc(c.Active(id, ""), func(n string) bool { return n == c.node })
}

// planInstances uses the evacuation's account, whose password only cluster nodes have.
func (c cloud) planInstances() []procedure.Preparation {
	args := maps.Clone(c.readParams(blueprint.Evacuator))
	delete(args, "password") // the worker reads the secret
	var workers []string
	for _, n := range c.Nodes {
		if n.Kind == status.Member && n.Name != c.node {
			workers = append(workers, n.Name)
		}
	}
	if len(workers) == 0 {
		workers = []string{c.node}
	}
	return []procedure.Preparation{{Name: instances, Title: "live-migrate its instances", Args: args, Workers: workers, Assessed: true, Reversible: true}}
}

func (c cloud) planGateways() []procedure.Preparation {
	workers := c.listPeers(northboundResource)
	if len(workers) == 0 {
		return nil
	}
	return []procedure.Preparation{{Name: gateways, Title: "move its gateways", Workers: workers, Patience: 2 * time.Minute, Assessed: true, Reversible: true}}
}

func (c cloud) planRouters() []procedure.Preparation {
	if !slices.Contains(c.Active(l3AgentResource, ""), c.node) || len(c.listPeers(l3AgentResource)) == 0 {
		return nil
	}
	return []procedure.Preparation{{Name: routers, Title: "hand over its routers", Workers: []string{c.node}, Patience: time.Minute}}
}

// planAddresses includes the addresses that are elsewhere now, because they may be here by then.
func (c cloud) planAddresses() []procedure.Preparation {
	var ids, ips []string
	for _, id := range []string{"vip", "vip-public"} {
		if ip := c.readParams(id)["ip"]; ip != "" {
			ids, ips = append(ids, id), append(ips, ip)
		}
	}
	if len(ids) == 0 || len(c.listPeers(balancerResource)) == 0 {
		return nil
	}
	return []procedure.Preparation{{Name: addresses, Title: "drain its load balancer", Args: map[string]string{"addresses": strings.Join(ips, " ")},
		Workers: []string{c.node}, Vacates: ids, Patience: 10 * time.Minute}}
}

// planServices lets the services finish their work while the node's HAProxy, Galera and RabbitMQ run.
func (c cloud) planServices() []procedure.Preparation {
	var ids []string
	for _, r := range c.Resources {
		isService := false
		c.Within(r.ID, func(x *status.Resource) { isService = isService || strings.HasPrefix(x.Agent, "ocf:openstack:") })
		if isService && slices.Contains(c.Active(r.ID, ""), c.node) {
			ids = append(ids, r.ID)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	return []procedure.Preparation{{Name: services, Title: "stop its OpenStack services", Vacates: ids}}
}

// planDatabase makes the first other member the writer. The last one must have no sessions either:
// it is made the donor for when the node returns, and the load balancers end the sessions of a donor.
func (c cloud) planDatabase() []procedure.Preparation {
	peers := c.listPeers(blueprint.DatabaseResource)
	members := strings.Fields(c.readParams("galera")["members"])
	others := slices.DeleteFunc(slices.Clone(members), func(n string) bool { return !slices.Contains(peers, n) })
	if len(others) == 0 || !slices.Contains(c.Active(blueprint.DatabaseResource, ""), c.node) {
		return nil
	}
	onDonor := procedure.Preparation{Name: database, Title: "move the database sessions to " + others[0], Workers: others[len(others)-1:],
		Args: map[string]string{"writer": others[0], "members": strings.Join(members, " ")}, Patience: time.Minute}
	onNode := onDonor
	onNode.Workers = []string{c.node}
	if len(others) == 1 {
		return []procedure.Preparation{onNode}
	}
	onNode.Args, onNode.Reversible = maps.Clone(onDonor.Args), true
	onNode.Args["donor"] = onDonor.Workers[0]
	return []procedure.Preparation{onNode, onDonor}
}
