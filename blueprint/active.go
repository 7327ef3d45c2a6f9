package blueprint

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/conf"
)

// activeActive runs every service on every controller, behind addresses that follow a working load
// balancer.
type activeActive struct{ *Cloud }

// The resources of an active/active cloud that need a majority of the controllers.
const (
	DatabaseResource = "galera-clone"
	BrokerResource   = "rabbitmq-clone"
)

func (t activeActive) validate(r *reader, seen map[string]int) {
	for _, key := range []string{"database_disk", "queue_disk"} {
		if seen[key] > 0 {
			r.fail(seen[key], key, "delete the line, or add mode: active/passive", "not used in an active/active cloud, where each node stores its own data")
		}
	}
}

func (t activeActive) review(m Machine) (out []conf.Problem) {
	if len(t.Nodes) == 2 {
		out = append(out, t.problemAt(conf.Error, "nodes", "add a third controller, or use \"mode: active/passive\"",
			"Galera and RabbitMQ need a majority, so they stop if either of two controllers fails; a quorum device does not vote for them"))
	}
	if t.Mirrored && m.RabbitMQ >= 4 {
		out = append(out, t.problemAt(conf.Error, "queues", "use \"queues: quorum\"", "RabbitMQ %d has no mirrored queues, and does not start with their policy", m.RabbitMQ))
	}
	return out
}

func (activeActive) listenAddress(n Node) netip.Addr { return n.Address }

// dataAddress is that of the local load balancer, so that sessions outlive a move of the virtual address.
func (activeActive) dataAddress() netip.Addr { return netip.AddrFrom4([4]byte{127, 0, 0, 1}) }

func (activeActive) proxiesInternalAddress() bool { return true }

func (activeActive) resourceID(agent string) string {
	if slices.ContainsFunc(Daemons(), func(d Daemon) bool { return d.Agent == agent && d.singleton }) {
		return agent
	}
	return agent + "-clone"
}

func (activeActive) databaseAgent() string { return "galera" }

func (t activeActive) writeResources(w *writer) {
	// Every node has a load balancer, so the addresses need not wait for fencing.
	// Their priority lets them pass the services that wait for their turn to start.
	addresses := w.addresses(" move-on-suspicion=true priority=1")
	w.all = append(w.all, addresses...)
	w.everywhere("haproxy", "ocf:pacemaker:haproxy "+quick)
	w.everywhere("galera", fmt.Sprintf("ocf:mainstay:galera params members=\"%s\" %s", strings.Join(listNames(t.Nodes), " "), data))
	w.everywhere("rabbitmq", "systemd:rabbitmq-server "+data)
	w.everywhere("memcached", "systemd:memcached "+quick)
	for _, a := range addresses {
		w.line("colocation %s-with-haproxy inf: %s haproxy-clone", a, a)
		w.line("order %s-after-haproxy Optional: haproxy-clone %[1]s", a)
	}
	var ids []string
	for _, s := range t.chosen() {
		for _, d := range s.daemons {
			if d.singleton {
				w.alone(d.Agent, d.define(t.Cloud))
				w.all = append(w.all, d.Agent)
			} else {
				w.everywhere(d.Agent, d.define(t.Cloud))
			}
			ids = append(ids, t.resourceID(d.Agent))
		}
	}
	for _, s := range t.chosen() {
		t.writeServiceConstraints(w, s)
	}
	w.line("order keystone-after-keys Optional: %s keystone-clone symmetrical=false", KeysResource)
	// This is the order after a power failure; later, no service stops for another. The broker takes
	// longest, and the services wait for it by themselves.
	apis := strings.Join(ids, " ")
	w.line("order apis-after-data Optional: ( haproxy-clone %s memcached-clone ) ( %s )", DatabaseResource, apis)
	// The address leaves a drained node first, without waiting for the services to stop.
	w.line("order apis-after-address Optional: %s ( %s ) symmetrical=false", addresses[0], apis)
}

func (activeActive) writeServiceConstraints(w *writer, s service) {
	if s.constraints != nil {
		s.constraints(w)
	}
}

func (t activeActive) linkDependents() []string { return append(t.addressNames(), DatabaseResource) }

func (activeActive) findGenerated(root *cib.Elem) *cib.Elem {
	return root.Path("configuration", "constraints").ChildID("rsc_location", "controllers-only")
}

func (t activeActive) confine(part *cib.Elem, ids []string) *cib.Elem {
	configuration, location := part.Child("configuration"), t.findGenerated(part)
	set := location.Child("resource_set")
	for _, id := range ids {
		set = set.Append(cib.New("resource_ref", cib.Attr{Name: "id", Value: id}))
	}
	return part.Put(configuration.Put(configuration.Child("constraints").Put(location.Put(set))))
}

func (t activeActive) canRestart(id string, online int) bool {
	if id == DatabaseResource || id == BrokerResource {
		return 2*(online-1) > len(t.Nodes)
	}
	return online > 1
}

func (t activeActive) databaseSettings(n Node) []setting {
	var members []string
	for _, m := range t.Nodes {
		members = append(members, m.Address.String())
	}
	// A donor serves no clients, so those that the load balancer uses last are asked first. The
	// final comma allows any other donor.
	donors := subtract(listNames(t.Nodes), []string{n.Name})
	slices.Reverse(donors)
	return slices.Concat(in("mysqld",
		"wsrep_on", "ON", "wsrep_provider", "/usr/lib/galera/libgalera_smm.so",
		"wsrep_cluster_name", "openstack", "wsrep_cluster_address", "gcomm://"+strings.Join(members, ","),
		"wsrep_node_name", n.Name, "wsrep_node_address", n.Address.String(),
		"wsrep_sst_method", "rsync", "wsrep_sst_donor", strings.Join(donors, ",")+","),
		// An unresponsive member delays every commit until the others drop it.
		providerOptions("evs.keepalive_period=PT0.2S", "evs.inactive_check_period=PT0.1S", "evs.suspect_timeout=PT1S",
			"evs.join_retrans_period=PT0.2S", "evs.inactive_timeout=PT5S",
			// State transfers bind wsrep_node_address by themselves.
			fmt.Sprintf("gmcast.listen_addr=%s://%s:%d", t.transport(), n.Address, galeraGroupPort)),
		t.galeraTLSSettings(),
		in("mysqld", "default_storage_engine", "InnoDB", "binlog_format", "ROW", "innodb_autoinc_lock_mode", "2"))
}

// maxControllers is the largest number of nodes that a cluster can have.
const maxControllers = 32

func (t activeActive) brokerSettings() []setting {
	// A new queue waits until a dead member is dropped, by default for a minute.
	settings := in("", "net_ticktime", "10", "cluster_partition_handling", "pause_minority", "cluster_formation.peer_discovery_backend", "classic_config")
	for i, name := range t.BrokerNodes() {
		settings = append(settings, in("", fmt.Sprintf("cluster_formation.classic_config.nodes.%d", i+1), name)...)
	}
	for i := len(t.Nodes); i < maxControllers; i++ { // of removed controllers
		settings = append(settings, setting{key: fmt.Sprintf("cluster_formation.classic_config.nodes.%d", i+1), gone: true})
	}
	return settings
}

func (t activeActive) queueSettings() []setting {
	return in(rabbitSection, "rabbit_quorum_queue", fmt.Sprint(!t.Mirrored), "rabbit_ha_queues", fmt.Sprint(t.Mirrored))
}

// routerSettings leave the VRRP interval at its default. Routers with different intervals ignore
// each other, so a rolling change would leave two primaries.
func (t activeActive) routerSettings() []setting {
	agents := min(len(t.Nodes), 2)
	return in("DEFAULT", "l3_ha", fmt.Sprint(agents > 1), "max_l3_agents_per_router", fmt.Sprint(len(t.Nodes)), "dhcp_agents_per_network", fmt.Sprint(agents))
}

func (t activeActive) queuePolicies() []object {
	if !t.Mirrored {
		return []object{}
	}
	return []object{{"vhost": "/", "name": "openstack", "pattern": `^(?!amq\.).*`, "apply-to": "queues", "priority": 0,
		"definition": object{"ha-mode": "all", "ha-sync-mode": "automatic"}}}
}

func (activeActive) brokerStorageFiles(s *site) []File {
	cookie := whole("/var/lib/rabbitmq/.erlang.cookie", "rabbitmq:rabbitmq", 0o400, s.secrets.Of("erlang"))
	cookie.Secret = true
	return []File{cookie}
}

func (activeActive) routeFiles(s *site) []File { return routeFiles(s) }

func (activeActive) routerFiles(s *site) []File {
	return append(s.runL3Agent(), keepTenantTraffic()...)
}

func (activeActive) balancer(s *site) string { return s.balanceNodes() }

func (activeActive) packages() []string { return []string{"galera-4", "rsync"} }

func (t activeActive) startData(grants Step) []Step {
	grants.Input += fmt.Sprintf("CREATE USER IF NOT EXISTS '%s'@'%%';\n", watcher)
	// Servers without data never bootstrap a cluster by themselves. The cluster starts the one that
	// has data again, and the others copy it.
	return []Step{{Title: "initialize the Galera database", Before: DatabaseResource,
		Command: []string{"sh", "-ec", "test -e /var/lib/mysql/grastate.dat || { galera_new_cluster; systemctl stop mariadb; }"}},
		{Title: "the virtual IP address, load balancer and database", Start: append(t.addressNames(), "haproxy-clone", DatabaseResource)},
		grants, {Title: "the message broker and cache", Start: []string{BrokerResource, "memcached-clone"}}}
}
