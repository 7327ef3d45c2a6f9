package blueprint

import (
	"fmt"
	"net/netip"
	"strings"
)

// writer writes the cluster's part as crm text.
type writer struct {
	strings.Builder
	c    *Cloud
	all  []string // resources that run on the cloud's nodes only
	role string   // meta attribute of what is to wait, "" if nothing is
}

func (w *writer) line(format string, args ...any) { fmt.Fprintf(w, format+"\n", args...) }

// Operations of the services: Python's take their time when a whole machine boots.
const (
	quick = "op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=30s"
	slow  = pacedStart + " op stop timeout=120s op monitor interval=30s timeout=60s"
	data  = "op start timeout=600s op stop timeout=300s op monitor interval=20s timeout=60s"
)

// briefStop is for resources that normally stop at once. An overloaded node can exceed the default
// of 20 s, and would be fenced.
const briefStop = "op stop timeout=100s"

// KeysResource installs the current Fernet keys and certificates on each controller.
const KeysResource = "keys-clone"

// Cluster is what the cluster has to run, as crm text. Resources that wait are started by
// the steps of Setup, once there is a database with tables.
func (c *Cloud) Cluster(wait bool) string {
	w := &writer{c: c}
	if wait {
		w.role = " target-role=Stopped"
	}
	w.line("primitive keys ocf:mainstay:openstack-keys %s", quick)
	w.line("clone %s keys meta interleave=true failure-timeout=60s%s", KeysResource, w.role)
	w.all = append(w.all, KeysResource)
	c.topology().writeResources(w)
	w.orderAfterCertificates()
	w.writeHealthChecks()
	w.watchLink()
	var not []string
	for _, n := range c.Nodes {
		not = append(not, "#uname ne "+n.Name)
	}
	// A probe on a compute node would mistake that node's HAProxy for the controllers'.
	w.line("location controllers-only { %s } resource-discovery=never rule -inf: %s", strings.Join(w.all, " "), strings.Join(not, " and "))
	w.writeComputes()
	return w.String()
}

// watchLink takes addresses and database from a node whose interface has no carrier. A cluster
// with a second link would leave them there, where no client reaches them.
func (w *writer) watchLink() {
	if w.c.Link == "" {
		return
	}
	// It holds nothing that another node could take over, so its failed stop is no reason to fence.
	w.line("primitive link ocf:heartbeat:ethmonitor params interface=%s name=openstack-link link_status_only=true "+
		"repeat_count=1 op monitor interval=2s timeout=30s %s on-fail=block", w.c.Link, briefStop)
	w.line("clone link-clone link meta interleave=true failure-timeout=60s")
	w.all = append(w.all, "link-clone")
	w.line("location only-with-link { %s } rule -inf: openstack-link eq 0", strings.Join(w.c.topology().linkDependents(), " "))
}

// resource is what an operator starts and stops to have an agent run or not.
func (c *Cloud) resource(agent string) string { return c.topology().resourceID(agent) }

// Resource returns the ID of the resource that runs an agent.
func (c *Cloud) Resource(agent string) string { return c.resource(agent) }

// everywhere runs a resource on all nodes of the cloud.
func (w *writer) everywhere(id, rest string) {
	w.line("primitive %s %s", id, rest)
	w.line("clone %s %s meta interleave=true failure-timeout=60s%s", w.c.resource(id), id, w.role)
	w.all = append(w.all, w.c.resource(id))
}

// alone is a resource that runs on one node at a time.
func (w *writer) alone(id, rest string) {
	if w.role != "" {
		rest += " meta" + w.role
	}
	w.line("primitive %s %s", id, rest)
}

// addresses writes the virtual addresses with more meta-attributes, and returns their IDs.
func (w *writer) addresses(meta string) []string {
	ids, meta := []string{"vip"}, meta+w.role
	add := func(id string, a netip.Prefix) {
		// A start fails while the link is down; that must not ban the address from the node for good.
		w.line("primitive %s ocf:heartbeat:IPaddr2 params ip=%s cidr_netmask=%d op monitor interval=5s timeout=20s "+
			"%s meta failure-timeout=60s%s", id, a.Addr(), a.Bits(), briefStop, meta)
	}
	add("vip", w.c.Address)
	if w.c.Public.Addr() != w.c.Address.Addr() {
		add("vip-public", w.c.Public)
		ids = append(ids, "vip-public")
	}
	return ids
}
