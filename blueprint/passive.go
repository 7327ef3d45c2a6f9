package blueprint

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
)

// passive runs everything on one node, in a group that moves as a whole.
func (w *writer) passive() {
	c := w.c
	group := w.addresses()
	add := func(id, rest string) {
		w.alone(id, rest)
		group = append(group, id)
	}
	mount := func(id, folder string, d Disk) {
		add(id, fmt.Sprintf("ocf:heartbeat:Filesystem params device=%s directory=%s fstype=%s op start timeout=60s op stop timeout=120s op monitor interval=20s timeout=60s", d.Device, folder, d.Type))
	}
	mount("database-disk", "/var/lib/mysql", c.Database)
	add("database", "ocf:heartbeat:mysql params binary=/usr/sbin/mariadbd config=/etc/mysql/my.cnf datadir=/var/lib/mysql "+
		"pid=/run/mysqld/mysqld.pid socket=/run/mysqld/mysqld.sock "+data)
	mount("queue-disk", "/var/lib/rabbitmq", c.Queue)
	add("rabbitmq", "systemd:rabbitmq-server "+data)
	add("memcached", "systemd:memcached "+quick)
	if c.Balanced() {
		add("haproxy", "ocf:pacemaker:haproxy "+quick)
	}
	for _, s := range c.chosen() {
		for _, agent := range s.agents {
			add(agent, defineAgent(agent))
		}
	}
	// Without stickiness, the return of the first node would cause a second outage.
	w.line("group controller %s meta resource-stickiness=100", strings.Join(group, " "))
	w.line("location controller-first controller 50: %s", c.Nodes[0].Name)
	w.line("order controller-after-keys Optional: %s controller symmetrical=false", KeysResource)
	w.all = append(w.all, "controller")
	clones := c.listDRBDClones()
	for _, id := range clones {
		w.writeDRBD(id)
	}
	if len(clones) == 2 { // the group cannot run if each node promotes one of them
		w.line("colocation drbd-together inf: %s:Promoted %s:Promoted", clones[1], clones[0])
	}
}

// listDRBDClones returns the IDs of the cloud's DRBD clones.
func (c *Cloud) listDRBDClones() (ids []string) {
	if c.Database.Backing != "" {
		ids = append(ids, "drbd-mysql-clone")
	}
	if c.Queue.Backing != "" {
		ids = append(ids, "drbd-rabbitmq-clone")
	}
	return ids
}

// writeDRBD runs the group where a DRBD clone is promoted. The clone waits for Setup like all other
// resources, because its device has no metadata yet when the files are first written.
func (w *writer) writeDRBD(clone string) {
	primitive := strings.TrimSuffix(clone, "-clone")
	name := strings.TrimPrefix(primitive, "drbd-")
	w.line("primitive %s ocf:linbit:drbd params drbd_resource=%s op start timeout=240s op stop timeout=100s "+
		"op promote timeout=90s op demote timeout=90s op notify timeout=90s "+
		"op monitor interval=29s role=Promoted timeout=60s op monitor interval=31s role=Unpromoted timeout=60s", primitive, name)
	w.line("clone %s %s meta promotable=true notify=true promoted-max=1 clone-max=2 interleave=true%s", clone, primitive, w.role)
	w.line("colocation controller-on-%s inf: controller %s:Promoted", name, clone)
	w.line("order controller-after-%s Mandatory: %s:promote controller:start", name, clone)
	w.all = append(w.all, clone)
}

// drbdResource begins a DRBD resource file. A primary that loses its peer suspends writes until the
// handler has banned the promotion of the outdated node. After its timeout, by default 90 s, the
// handler lets a primary write that may be about to be fenced. With an explicit volume, the device is
// /dev/drbd/by-res/NAME/0 whatever global_common.conf says.
const drbdResource = `resource %s {
  volume 0 {
    device minor %d;
    disk %s;
    meta-disk internal;
  }
  %s {
    fencing resource-and-stonith;
  }
  handlers {
    fence-peer "/usr/lib/drbd/crm-fence-peer.9.sh --timeout 600";
    %s "/usr/lib/drbd/crm-unfence-peer.9.sh";
  }
`

// replicated returns the DRBD resource file of a disk.
func (s *site) replicated(name string, minor int, d Disk) File {
	var b strings.Builder
	// Each version rejects the fencing option in the other's section. DRBD 9 tells only unfence-peer
	// which nodes are up to date, and also calls it after a reconnection without a resynchronization.
	section, unfence := "disk", "after-resync-target"
	if s.machine.DRBD9 {
		section, unfence = "net", "unfence-peer"
	}
	fmt.Fprintf(&b, drbdResource, name, minor, d.Backing, section, unfence)
	for _, n := range s.Nodes {
		fmt.Fprintf(&b, "  on %s {\n    address ipv4 %s:%d;\n  }\n", n.Name, n.Address, 7700+minor)
	}
	return whole("/etc/drbd.d/"+name+".res", "root:root", 0o644, b.String()+"}\n")
}

// insertMember adds a member of the wanted group to an existing one. The new member is stopped
// until Setup starts it, and blocks all members behind it. It therefore goes behind the running
// ones, but ahead of the stopped ones that Setup starts later.
func insertMember(existing *resolve.Config, group, want, member *cib.Elem) *cib.Elem {
	rank := func(e *cib.Elem) int {
		return slices.IndexFunc(want.Kids(), func(w *cib.Elem) bool { return isResource(w) && w.ID() == e.ID() })
	}
	kids := slices.Clone(group.Kids())
	at := len(kids)
	for i, k := range slices.Backward(kids) {
		if r := rank(k); r >= 0 && r < rank(member) {
			break
		}
		if r := existing.Resource(k.ID()); r != nil && r.Disabled() {
			at = i
		}
	}
	return group.WithKids(slices.Insert(kids, at, member))
}
