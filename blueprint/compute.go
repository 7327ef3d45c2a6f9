package blueprint

import (
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/conf"
)

// IDs of the resources and constraints that make instances highly available.
const (
	ComputeResource = "nova-compute-clone"
	Evacuator       = "evacuation"
	FenceCompute    = "fence-compute"

	computeProxy = "compute-haproxy"

	hostsOnly   = "compute-hosts-only" // names the compute nodes, and the controllers that run instances
	remotesOnly = "compute-nodes-only" // names the compute nodes
)

// ComputeAttribute is the node attribute with the digest of a compute node's installed settings.
// The cluster runs no OpenStack service on a compute node that lacks it.
const ComputeAttribute = "openstack-compute"

// computeHosts names the machines that run instances.
type computeHosts struct{ all, remote []string }

func (r *reader) boolean(p conf.Pair) bool {
	switch strings.ToLower(p.Value) {
	case "yes", "true", "on":
		return true
	case "no", "false", "off":
	default:
		r.fail(p.Line, p.Name, "use yes or no", "invalid value %q", p.Value)
	}
	return false
}

// checkComputes validates the compute nodes against the rest of the description.
func (r *reader) checkComputes(seen map[string]int) {
	c := r.cloud
	for _, key := range []string{"computes", "hyperconverged"} {
		if !c.Has("nova") && (key == "computes" && len(c.Computes) > 0 || key == "hyperconverged" && c.Hyperconverged) {
			r.fail(seen[key], key, "add nova to the services, or delete this part", "running instances requires the service nova")
		}
	}
	for _, n := range c.Computes {
		key := "computes." + n.Name
		if n.Name != "" && !strings.Contains(wordLetters[:52], n.Name[:1]) {
			r.fail(seen["computes"], key, "rename the host", "the name of a compute node is also a resource ID, and must begin with a letter")
		}
		if n.Address.IsValid() && (n.Address == c.Address.Addr() || n.Address == c.Public.Addr()) {
			r.fail(seen["computes"], key, "choose another virtual IP address", "%s is the virtual IP address", n.Address)
		}
	}
}

// Compute finds a compute node by its exact name.
func (c *Cloud) Compute(name string) (Node, bool) {
	if i := slices.IndexFunc(c.Computes, func(n Node) bool { return n.Name == name }); i >= 0 {
		return c.Computes[i], true
	}
	return Node{}, false
}

func listNames(nodes []Node) (names []string) {
	for _, n := range nodes {
		names = append(names, n.Name)
	}
	return names
}

func (c *Cloud) describeHosts() computeHosts {
	h := computeHosts{all: listNames(c.Computes), remote: listNames(c.Computes)}
	if c.Hyperconverged {
		h.all = append(listNames(c.Nodes), h.all...)
	}
	return h
}

// readHosts returns the hosts that a CIB's generated constraints name.
func readHosts(root *cib.Elem) computeHosts {
	read := func(id string) (names []string) {
		for e := range root.Path("configuration", "constraints").ChildID("rsc_location", id).Child("rule").Named("expression") {
			names = append(names, e.Get("value"))
		}
		return names
	}
	return computeHosts{read(hostsOnly), read(remotesOnly)}
}

func subtract(list, other []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(other, s) })
}

// AdoptComputes compares the description with the compute hosts of a CIB, and returns those that it
// adds and omits. Unless prune is set, the omitted hosts stay in the generated configuration.
func (c *Cloud) AdoptComputes(root *cib.Elem, prune bool) (added, omitted []string) {
	have, want := readHosts(root), c.describeHosts()
	c.retainedHosts, c.reconnects = computeHosts{}, nil
	if !prune {
		c.retainedHosts = computeHosts{subtract(have.all, want.all), subtract(have.remote, want.all)}
	}
	for _, name := range want.remote {
		for pair := range root.Path("configuration", "resources").ChildID("primitive", name).Child("instance_attributes").Named("nvpair") {
			if pair.Get("name") == "reconnect_interval" {
				c.reconnects = append(c.reconnects, name)
			}
		}
	}
	return subtract(want.all, have.all), subtract(have.all, want.all)
}

func (c *Cloud) listHosts() computeHosts {
	if !c.Has("nova") {
		return computeHosts{}
	}
	h := c.describeHosts()
	return computeHosts{append(h.all, c.retainedHosts.all...), append(h.remote, c.retainedHosts.remote...)}
}

// ComputeHosts names the compute nodes, and the controllers that run instances.
func (c *Cloud) ComputeHosts() []string { return c.listHosts().all }

// ObsoleteComputeObjects lists the generated constraints and resources of a CIB that no compute
// host needs any more, including the connections to removed compute nodes.
func (c *Cloud) ObsoleteComputeObjects(root *cib.Elem) []string {
	list := func(h computeHosts) (ids []string) {
		w := &writer{c: c}
		w.writeComputeServices(h)
		for line := range strings.Lines(w.String()) {
			ids = append(ids, strings.Fields(line)[1])
		}
		slices.Reverse(ids)
		return append(ids, h.remote...)
	}
	present := map[string]bool{}
	for _, section := range []string{"resources", "constraints"} {
		root.Path("configuration", section).Walk(func(e *cib.Elem) bool {
			present[e.ID()] = true
			return true
		})
	}
	return slices.DeleteFunc(subtract(list(readHosts(root)), list(c.listHosts())), func(id string) bool { return !present[id] })
}

// writeComputes writes the resources of the compute hosts. Only constraints name these hosts, and
// all orderings are optional, so adding or removing a host restarts nothing on the others.
func (w *writer) writeComputes() {
	for _, n := range w.c.Computes {
		params := "server=" + n.Address.String()
		if !slices.Contains(w.c.reconnects, n.Name) {
			params += " reconnect_interval=60s"
		}
		w.line("primitive %s ocf:pacemaker:remote params %s op monitor interval=30s timeout=30s", n.Name, params)
	}
	w.writeComputeServices(w.c.listHosts())
}

func formatOtherThan(names []string) string {
	return "#uname ne " + strings.Join(names, " and #uname ne ")
}

func (w *writer) writeComputeServices(h computeHosts) {
	if len(h.all) == 0 {
		return
	}
	// Neither a failed stop nor a broker outage justifies disturbing a host that runs instances.
	const operations = pacedStart + " op stop timeout=120s on-fail=block op monitor interval=30s timeout=60s"
	clone := func(id, agent string) string {
		w.line("primitive %s %s %s", id, agent, operations)
		w.line("clone %s-clone %[1]s meta interleave=true failure-timeout=60s%s", id, w.role)
		return id + "-clone"
	}
	clone("nova-compute", "ocf:openstack:nova-compute params amqp_server_port=0")
	w.line("location %s %s resource-discovery=never rule -inf: %s", hostsOnly, ComputeResource, formatOtherThan(h.all))
	w.line("location compute-after-evacuation %s rule -inf: defined evacuate", ComputeResource)
	w.line("order compute-after-conductor Optional: %s %s symmetrical=false", w.c.resource("nova-conductor"), ComputeResource)
	if len(h.remote) > 0 {
		agent, id, _ := w.c.networkAgent()
		if agent == switchAgent {
			agent += " params amqp_server_port=0"
		}
		helpers := clone(id, "ocf:openstack:"+agent)
		if w.c.proxiesBroker() {
			proxy := clone(computeProxy, "ocf:pacemaker:haproxy")
			w.line("order computes-after-haproxy Optional: %s ( %s %s )", proxy, helpers, ComputeResource)
			helpers += " " + proxy
		}
		helpers += " " + clone(computeHealth, healthAgent)
		w.line("location %s { %s } resource-discovery=never rule -inf: %s", remotesOnly, helpers, formatOtherThan(h.remote))
		w.line("location computes-with-settings { %s %s } resource-discovery=never rule -inf: #kind eq remote and not_defined %s", helpers, ComputeResource, ComputeAttribute)
	}
	// Nova's address may be on the fenced node, so fencing does not wait for Nova.
	w.line("primitive %s stonith:fence_compute params record_only=true", FenceCompute)
	delay := 0
	if len(h.all) > len(h.remote) { // the broker rejects some messages for 20 s after losing a node
		delay = 25
	}
	shared := "" // the operator may have shared the instances' directory
	if w.c.Storage.Disks.isSet() || w.c.Storage.HadDisks {
		shared = " shared_disks=" + strconv.FormatBool(w.c.Storage.Disks.isSet())
	}
	w.line("primitive %s ocf:openstack:NovaEvacuate params auth_url=%q username=%s password=\"lrm://\" tenant_name=service region_name=%s "+
		"evacuate_delay=%d evacuation_delay=0%s op monitor interval=5s timeout=120s %s meta failure-timeout=60s%s",
		Evacuator, w.c.IdentityURL(), w.c.ActingUser("nova"), w.c.Region, delay, shared, briefStop, w.role)
	w.line("location evacuation-on-controllers %s resource-discovery=never rule -inf: %s", Evacuator, formatOtherThan(listNames(w.c.Nodes)))
	w.orderComputesAfterAPIs()
}

// proxiesBroker reports whether a node needs a local HAProxy to reach the message broker.
func (c *Cloud) proxiesBroker() bool { return c.topology().dataAddress().IsLoopback() }

// IdentityURL returns Keystone's internal endpoint.
func (c *Cloud) IdentityURL() string { return (&site{Cloud: c}).inner(keystonePort) + "/v3" }

// StartComputes returns the steps that start the compute hosts' services once Nova runs.
func (c *Cloud) StartComputes() []Step {
	h := c.listHosts()
	if len(h.all) == 0 {
		return nil
	}
	ids := []string{ComputeResource, Evacuator}
	if len(h.remote) > 0 {
		_, agent, _ := c.networkAgent()
		ids = append(ids, agent+"-clone", ComputeHealthResource)
		if c.proxiesBroker() {
			ids = append(ids, computeProxy+"-clone")
		}
	}
	discover := stepAs("nova", "add the compute hosts to Nova's cell", "sh", "-c", discoverHosts, "sh", strconv.Itoa(len(c.describeHosts().all)))
	discover.Reports = true
	return []Step{{Title: "the compute hosts and their evacuation", Start: ids, OnComputes: true}, discover}
}

// discoverHosts maps $1 compute hosts, which the scheduler would do only within five minutes. A
// host registers some time after its service has started. An attempt fails if the scheduler is
// mapping hosts at the same moment.
const discoverHosts = `for attempt in $(seq 20); do
  nova-manage cell_v2 discover_hosts >&2
  [ "$(nova-manage cell_v2 list_hosts | grep -c ' cell1 ')" -lt "$1" ] || exit 0
  sleep 3
done
echo "warning: not all compute hosts have registered with Nova; it maps the others within five minutes of their start"`
