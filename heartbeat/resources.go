package heartbeat

import (
	"fmt"
	"strings"
)

// agents are scripts of Heartbeat that are agents today, with the names of their arguments.
var agents = map[string][]string{
	"Filesystem":   {"device", "directory", "fstype", "options"},
	"LVM":          {"volgrpname"},
	"Raid1":        {"raidconf", "raiddev", "homehost"},
	"IPsrcaddr":    {"ipaddress"},
	"SendArp":      {"ip", "nic"},
	"MailTo":       {"email", "subject"},
	"portblock":    {"protocol", "portno", "action"},
	"apache":       {"configfile"},
	"Xinetd":       {"service"},
	"Delay":        {"startdelay", "stopdelay", "mondelay"},
	"db2":          {"instance", "admin"},
	"WAS":          {"config", "port"},
	"ServeRAID":    {"serveraid", "mergegroup"},
	"AudibleAlarm": {"nodelist"}, "WinPopup": {"hostfile"}, "ICP": {"driveid", "device"}, "LinuxSCSI": {"scsi"},
}

// renamed are services that distributions call otherwise today.
var renamed = map[string]string{
	"httpd": "apache2", "mysqld": "mariadb", "mysql": "mariadb", "named": "bind9", "smb": "smbd", "nfs": "nfs-server",
	"openstack-nova-compute": "nova-compute",
}

// writer writes crm text.
type writer struct {
	strings.Builder
	s     *Setup
	h     Host
	taken map[string]int // how often a name was wanted
}

// Resources writes the resources in the crm language, unless they are in Pacemaker's CIB.
func (s *Setup) Resources(h Host) string {
	if s.Pacemaker {
		return ""
	}
	w := &writer{s: s, h: h, taken: map[string]int{}}
	for _, g := range s.Groups {
		w.group(g)
	}
	w.pings()
	fmt.Fprintf(w, "rsc_defaults resource-stickiness=%s\n", s.stickinessScore())
	if !s.Fences {
		w.WriteString("# Heartbeat ran without fencing. An unresponsive node may still write to shared data: configure a fence device, then remove the next line.\n")
	} else {
		w.WriteString("# Configure the fence devices, then remove the next line.\n")
	}
	w.WriteString("property stonith-enabled=false\n")
	return w.String()
}

// name makes an id that nothing else has.
func (w *writer) name(want string) string {
	id := strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("_-.", r) {
			return r
		}
		return '-'
	}, want)
	if id == "" || !(id[0] >= 'a' && id[0] <= 'z' || id[0] >= 'A' && id[0] <= 'Z' || id[0] == '_') {
		id = "r-" + id
	}
	w.taken[id]++
	if n := w.taken[id]; n > 1 {
		return w.name(fmt.Sprintf("%s-%d", id, n))
	}
	return id
}

// group writes a line of haresources.
func (w *writer) group(g Group) {
	var members, disks []string
	for _, it := range g.Items {
		if it.Name == "drbddisk" || it.Name == "drbdupper" {
			disks = append(disks, w.disk(it, g))
			continue
		}
		members = append(members, w.primitive(it, g))
	}
	all := ""
	switch len(members) {
	case 0:
	case 1:
		all = members[0]
	default:
		all = w.name("services-" + g.Owner)
		fmt.Fprintf(w, "group %s %s\n", all, strings.Join(members, " "))
	}
	for _, d := range disks {
		if all == "" {
			if w.s.Failback { // stickiness does not keep a promoted role in place
				fmt.Fprintf(w, "location %s %s role=Master %d: %s\n", w.name(d+"-on-"+g.Owner), d, preference, g.Owner)
			}
			w.pingRules(d, "$role=Master ")
			continue
		}
		fmt.Fprintf(w, "colocation %s inf: %s %s:Master\norder %s inf: %s:promote %s:start\n", w.name(all+"-with-"+d), all, d, w.name(d+"-before-"+all), d, all)
	}
	if all != "" && w.s.Database != nil {
		d := w.database()
		fmt.Fprintf(w, "colocation %s inf: %s %s\norder %s inf: %s %s\n", w.name(all+"-with-"+d), all, d, w.name(d+"-before-"+all), d, all)
	}
	if all != "" {
		fmt.Fprintf(w, "location %s %s %d: %s\n", w.name(all+"-on-"+g.Owner), all, preference, g.Owner)
		w.pingRules(all, "")
	}
	if all == "" && !w.s.Failback {
		w.s.tell(g.note, false, "%s, with no preferred node, so that it does not fail back", strings.Join(disks, ", "))
		return
	}
	w.s.tell(g.note, false, "%s, preferring node %s", strings.Join(append(disks, members...), ", "), g.Owner)
}

// disk writes a mirrored disk, which is promoted where the rest of its group runs.
func (w *writer) disk(it Item, g Group) string {
	resource := strings.Join(it.Args, "")
	if resource == "" {
		w.s.tell(g.note, true, "%s does not specify a DRBD resource; set drbd_resource", it.Name)
	}
	id := w.name("drbd-" + resource)
	both := w.name(id + "-both")
	fmt.Fprintf(w, "primitive %s ocf:linbit:drbd \\\n  params drbd_resource=%s \\\n  op monitor interval=29s role=Master op monitor interval=31s role=Slave\n", id, quoted(resource))
	fmt.Fprintf(w, "ms %s %s meta notify=true clone-max=2\n", both, id)
	return both
}

// primitive writes a resource.
func (w *writer) primitive(it Item, g Group) string {
	switch it.Name {
	case "IPaddr", "IPaddr2":
		return w.address(strings.Join(it.Args, "/"), g)
	case "IPv6addr": // whose address may have the separator in it
		return w.address(strings.Join(it.Args, "::"), g)
	}
	if names, ok := agents[it.Name]; ok {
		id := w.name(strings.ToLower(it.Name))
		fmt.Fprintf(w, "primitive %s ocf:heartbeat:%s", id, it.Name)
		for i, a := range it.Args {
			if i >= len(names) {
				w.s.tell(g.note, true, "%s has an extra argument %q", it.Name, a)
				break
			}
			if i == 0 {
				w.WriteString(" \\\n  params")
			}
			fmt.Fprintf(w, " %s=%s", names[i], quoted(a))
		}
		w.WriteString(" \\\n  op monitor interval=30s timeout=60s\n")
		return id
	}
	id := w.name(it.Name)
	unit := w.unit(it, g)
	fmt.Fprintf(w, "primitive %s %s \\\n  op monitor interval=30s timeout=60s op start interval=0 timeout=120s op stop interval=0 timeout=120s\n", id, unit)
	return id
}

// unit is the service behind a script of Heartbeat's.
func (w *writer) unit(it Item, g Group) string {
	names := []string{it.Name}
	if n := renamed[it.Name]; n != "" {
		names = append(names, n)
	}
	if len(it.Args) > 0 {
		w.s.tell(g.note, true, "cannot convert the arguments of %s (%s); move them to the service's own configuration", it.Name, strings.Join(it.Args, ", "))
	}
	for _, n := range names {
		if u := w.h.Unit(n); u != "" {
			if n != it.Name {
				w.s.tell(g.note, false, "%s is named %s on this system", it.Name, n)
			}
			return u
		}
	}
	last := names[len(names)-1]
	w.s.tell(g.note, true, "service %s not found on this machine: install it, correct the name, or copy your own script to /etc/init.d", last)
	return "systemd:" + last
}

// address writes a virtual address: IP/BITS/DEVICE/BROADCAST, of which the last three may be
// missing and are told apart by their looks.
func (w *writer) address(text string, g Group) string {
	parts := strings.Split(text, "/")
	id := w.name("ip-" + parts[0])
	fmt.Fprintf(w, "primitive %s ocf:heartbeat:IPaddr2 \\\n  params ip=%s", id, quoted(parts[0]))
	var bits, broadcast, device string
	for _, p := range parts[1:] {
		of := &device
		if strings.Trim(p, "0123456789") == "" {
			of = &bits
		} else if strings.Trim(p, "0123456789.") == "" {
			of = &broadcast
		}
		if *of != "" && p != "" {
			w.s.tell(g.note, true, "unexpected extra value %s for address %s", p, parts[0])
			continue
		}
		*of = p
	}
	device, label, _ := strings.Cut(device, ":")
	for _, v := range [][2]string{{"cidr_netmask", bits}, {"nic", device}, {"iflabel", label}, {"broadcast", broadcast}} {
		if v[1] != "" {
			fmt.Fprintf(w, " %s=%s", v[0], quoted(v[1]))
		}
	}
	w.WriteString(" \\\n  op monitor interval=5s timeout=20s\n")
	return id
}

// quoted writes a value of the crm language.
func quoted(v string) string {
	return `"` + strings.ReplaceAll(strings.ReplaceAll(v, `\`, `\\`), `"`, `\"`) + `"`
}
