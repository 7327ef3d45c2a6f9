package console

import (
	"regexp"
	"strings"
	"sync"

	"mainstay/ops"
)

// recipes are whole services of a few fields. Timeouts are those that the agents advise.
func recipes() []ops.Recipe {
	name, ip := field("name", "Name", "db"), field("ip", "Virtual IP address", "10.0.0.80")
	disk := []ops.RecipeField{field("device", "Shared block device", "/dev/vg0/db"), field("directory", "Mount point", "/srv/db"), given("fstype", "File system type", "xfs")}
	const mount = "primitive {name}-disk ocf:heartbeat:Filesystem params device={device} directory={directory} fstype={fstype} op start timeout=60s op stop timeout=60s op monitor interval=20s timeout=40s\n"
	const address = "primitive {name}-ip ocf:heartbeat:IPaddr2 params ip={ip} op monitor interval=10s timeout=20s\n"
	return []ops.Recipe{
		recipe("Virtual IP address", "An IP address that fails over between nodes",
			"primitive {name} ocf:heartbeat:IPaddr2 params ip={ip} cidr_netmask={netmask} nic={nic} op monitor interval=10s timeout=20s\n",
			field("name", "Name", "vip"), ip, maybe("netmask", "Prefix length", "24"), maybe("nic", "Interface", "eth0")),
		recipe("systemd service with an IP address", "A systemd service that runs on one node, grouped with a virtual IP address",
			address+"primitive {name} systemd:{unit} op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=100s\ngroup {name}-all {name}-ip {name}\n",
			field("name", "Name", "web"), field("unit", "systemd unit", "nginx"), ip),
		recipe("PostgreSQL on a shared disk", "A file system, a database and an IP address that fail over together",
			mount+address+"primitive {name} ocf:heartbeat:pgsql params pgdata={pgdata} op start timeout=120s op stop timeout=120s op monitor interval=30s timeout=30s\ngroup {name}-all {name}-disk {name}-ip {name}\n",
			name, disk[0], disk[1], disk[2], field("pgdata", "Data directory", "/srv/db/data"), ip),
		recipe("MariaDB on a shared disk", "A file system, a database and an IP address that fail over together",
			mount+address+"primitive {name} ocf:heartbeat:mysql params datadir={datadir} op start timeout=120s op stop timeout=120s op monitor interval=20s timeout=30s\ngroup {name}-all {name}-disk {name}-ip {name}\n",
			name, disk[0], disk[1], disk[2], field("datadir", "Data directory", "/srv/db/mysql"), ip),
		recipe("Galera cluster", "Multi-primary MariaDB: every node accepts writes",
			"primitive {name} ocf:heartbeat:galera params wsrep_cluster_address=gcomm://{nodes} op start timeout=120s op stop timeout=120s op promote timeout=300s op demote timeout=120s "+
				"op monitor interval=20s timeout=30s op monitor interval=10s role=Promoted timeout=30s op monitor interval=30s role=Unpromoted timeout=30s\n"+
				"clone {name}-all {name} meta promotable=true promoted-max={count} interleave=true\n",
			field("name", "Name", "galera"), field("nodes", "Nodes (comma-separated)", "node1,node2,node3"), given("count", "Number of nodes", "3")),
		recipe("RabbitMQ cluster", "A RabbitMQ cluster with a broker on every node",
			"primitive {name} ocf:heartbeat:rabbitmq-cluster params set_policy={policy} op start timeout=100s op stop timeout=90s op monitor interval=10s timeout=40s\nclone {name}-all {name} meta interleave=true notify=true ordered=true\n",
			field("name", "Name", "rabbitmq"), maybe("policy", "Queue policy", `ha-all ^(?!amq\.).* {"ha-mode":"all"}`)),
		recipe("HAProxy with an IP address", "HAProxy on every node, with a virtual IP address on a node where it is running",
			"primitive {name} systemd:haproxy op start timeout=100s op stop timeout=100s op monitor interval=10s timeout=100s\nclone {name}-all {name} meta interleave=true\n"+
				address+"colocation {name}-ip-with-proxy inf: {name}-ip {name}-all\norder {name}-then-ip Optional: {name}-all {name}-ip\n",
			field("name", "Name", "haproxy"), ip),
		recipe("DRBD with a file system", "A block device replicated between two nodes and mounted on the promoted one",
			"primitive {name} ocf:linbit:drbd params drbd_resource={drbd} op start timeout=240s op stop timeout=100s op promote timeout=90s op demote timeout=90s op monitor interval=20s role=Unpromoted timeout=20s op monitor interval=10s role=Promoted timeout=20s\n"+
				"clone {name}-mirror {name} meta promotable=true promoted-max=1 clone-max=2 notify=true\n"+mount+
				"colocation {name}-disk-with-mirror inf: {name}-disk {name}-mirror:Promoted\norder {name}-mirror-then-disk Mandatory: {name}-mirror:promote {name}-disk:start\n",
			field("name", "Name", "data"), field("drbd", "DRBD resource", "r0"), field("device", "Device", "/dev/drbd0"), field("directory", "Mount point", "/srv/data"), given("fstype", "File system type", "xfs")),
		recipe("Virtual machine", "A libvirt virtual machine with live migration",
			"primitive {name} ocf:heartbeat:VirtualDomain params config={config} migration_transport=ssh op start timeout=90s op stop timeout=90s op monitor interval=10s timeout=30s op migrate_to timeout=120s op migrate_from timeout=60s meta allow-migrate=true\n",
			field("name", "Name", "vm1"), field("config", "Domain XML file (on all nodes)", "/etc/libvirt/qemu/vm1.xml")),
		recipe("Fence device: IPMI", "Fences one node through its BMC; the device never runs on that node",
			"primitive fence-{node} stonith:fence_ipmilan params ip={ip} username={user} password={password} lanplus=1 pcmk_host_list={node} op monitor interval=60s timeout=60s\nlocation fence-{node}-elsewhere fence-{node} -inf: {node}\n",
			field("node", "Node", "node1"), field("ip", "BMC address", "10.0.9.1"), field("user", "User", "fence"), field("password", "Password", "secret")),
	}
}

func recipe(name, about, text string, fields ...ops.RecipeField) ops.Recipe {
	out := ops.Recipe{Name: name, About: about, Agents: []string{}, Fields: fields, Text: text}
	for _, m := range agentNames().FindAllString(text, -1) {
		if !strings.HasPrefix(m, "systemd:") {
			out.Agents = append(out.Agents, m)
		}
	}
	return out
}

var agentNames = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`\b(ocf:\w+|stonith|systemd):[\w{}-]+`)
})

func field(name, label, example string) ops.RecipeField {
	return ops.RecipeField{Name: name, Label: label, Example: example}
}

func given(name, label, value string) ops.RecipeField {
	return ops.RecipeField{Name: name, Label: label, Value: value}
}

func maybe(name, label, example string) ops.RecipeField {
	return ops.RecipeField{Name: name, Label: label, Example: example, Optional: true}
}
