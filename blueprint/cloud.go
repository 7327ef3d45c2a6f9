package blueprint

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/conf"
	"mainstay/internal/pure/errlimit"
)

// Cloud is a control plane as its operator describes it.
type Cloud struct {
	Nodes    []Node
	Address  netip.Prefix // that the services have for each other
	Public   netip.Prefix // that users have; the same if the file names none
	Host     string       // what users call it by, if not by its address
	Passive  bool         // everything on one node at a time
	Mirrored bool         // mirrored queues in place of quorum queues
	OVN      bool         // in place of Neutron's agents
	Services []string     // in the order in which they start
	Region   string
	Images   string // folder of Glance, which the nodes share
	Database Disk   // of an active/passive cloud
	Queue    Disk
	Link     string // interface of the nodes that has Address, "" if none is watched
	Workers  int    // processes of each service on a node, 0: by its processors
	Own      string // file of passwords that exist already, "" if all are drawn

	TLS         TLS           // "" until ApplyDefaults, if the description does not set it
	InternalTLS bool          // of MariaDB, RabbitMQ and OVN; see ChooseInternalTLS
	Certificate []string      // the operator's PEM files for the public address
	KeyRotation time.Duration // between rotations of the Fernet keys; 0 if not set, or Never
	ReplyQueues QueueType     // "" until ChooseReplyQueues, if the description does not set it
	Retained    []string      // services that were removed from the description but still run

	SwiftImages bool   // Glance stores new images in Swift; Images has the earlier ones
	Objects     string // directory of Swift's data on each node; "" for the default

	Storage   Storage
	CephFiles []string // the operator's ceph.conf and keyrings

	Backup Backup

	Release Release // of the installed packages; the caller sets it

	PasswordChange PasswordChange // zero unless one is unfinished; the caller sets it

	Computes       []Node // machines that only run instances
	Hyperconverged bool   // the controllers also run instances

	retainedResources []string
	retainedHosts     computeHosts // no longer in the description, but still in service
	reconnects        []string     // compute nodes whose connection already has a reconnect_interval
	unlisted          []string     // like Retained, but including the services that are being pruned

	customizations []customization
	providers      map[string]providerNetwork
	uplinks        []uplink

	file  string         // of the description
	lines map[string]int // of its keys and sections
}

// Node is a controller or a compute node.
type Node struct {
	Name    string
	Address netip.Addr
	Tunnel  netip.Addr // for the traffic of instances; Address if the file names none
}

// Disk has data that move with their service.
type Disk struct {
	Device  string // that is mounted
	Backing string // of each node, if DRBD replicates it; "" for a disk that the nodes share
	Type    string // of its file system
}

// Example is a whole description, for help pages and remedies.
const Example = `address: 10.0.0.100/24
nodes {
  node1: 10.0.0.11
  node2: 10.0.0.12
  node3: 10.0.0.13
}
`

// reader reads the description's keys and gathers what is wrong.
type reader struct {
	file     string
	cloud    *Cloud
	problems []conf.Problem
	limit    errlimit.Counter
}

func (r *reader) fail(line int, key, remedy, format string, args ...any) {
	p := conf.Problem{File: r.file, Line: line, Severity: conf.Error, Key: errlimit.Shorten(key),
		Msg: fmt.Sprintf(format, args...), Remedy: remedy}
	if r.limit.Admit(string(p.Severity), &p.Msg, &p.Remedy) {
		r.problems = append(r.problems, p)
	}
}

// key is one that a description may have.
type key struct {
	name string
	read func(r *reader, p conf.Pair)
}

func keys() []key {
	return []key{
		{"address", func(r *reader, p conf.Pair) { r.cloud.Address = r.prefix(p) }},
		{"public", func(r *reader, p conf.Pair) {
			address, name, _ := strings.Cut(strings.Join(splitList(p.Value), " "), " ")
			r.cloud.Public = r.prefix(conf.Pair{Name: p.Name, Value: address, Line: p.Line})
			if r.cloud.Host = strings.TrimSpace(name); !isHost(r.cloud.Host) {
				r.fail(p.Line, p.Name, "specify the address, a space, and one host name", "invalid host name %q", r.cloud.Host)
			}
		}},
		{"mode", func(r *reader, p conf.Pair) { r.cloud.Passive = r.choice(p, "active/active", "active/passive") == 1 }},
		{"queues", func(r *reader, p conf.Pair) { r.cloud.Mirrored = r.choice(p, "quorum", "mirrored") == 1 }},
		{"reply_queues", (*reader).readReplyQueues},
		{"network", (*reader).readNetwork},
		{"region", func(r *reader, p conf.Pair) { r.cloud.Region = r.word(p) }},
		{"interface", func(r *reader, p conf.Pair) { r.cloud.Link = r.link(p) }},
		{"workers", func(r *reader, p conf.Pair) { r.cloud.Workers = r.workers(p) }},
		{"images", (*reader).readImages},
		{"volumes", (*reader).readVolumes},
		{"instance_disks", (*reader).readInstanceDisks},
		{"ceph", (*reader).readCephFiles},
		{"live_migration", func(r *reader, p conf.Pair) { r.cloud.Storage.LiveMigration = r.boolean(p) }},
		{"objects", (*reader).readObjects},
		{"passwords", func(r *reader, p conf.Pair) { r.cloud.Own = r.path(p) }},
		{"services", func(r *reader, p conf.Pair) { r.services(p) }},
		{"database_disk", func(r *reader, p conf.Pair) { r.cloud.Database = r.disk(p, "mysql") }},
		{"queue_disk", func(r *reader, p conf.Pair) { r.cloud.Queue = r.disk(p, "rabbitmq") }},
		{"hyperconverged", func(r *reader, p conf.Pair) { r.cloud.Hyperconverged = r.boolean(p) }},
		{"tls", (*reader).readTLS},
		{"internal_tls", func(r *reader, p conf.Pair) { r.cloud.InternalTLS = r.boolean(p) }},
		{"certificate", (*reader).readCertificate},
		{"key_rotation", func(r *reader, p conf.Pair) { r.cloud.KeyRotation = r.interval(p) }},
		{"backup_recipients", (*reader).readBackupRecipients},
		{"backup_directory", func(r *reader, p conf.Pair) { r.cloud.Backup.Directory = r.path(p) }},
		{"backup_interval", func(r *reader, p conf.Pair) { r.cloud.Backup.Interval = r.interval(p) }},
		{"backup_keep", (*reader).readBackupKeep},
	}
}

// Parse reads a description. The cloud is usable unless conf.Failed(problems).
func Parse(text []byte, file string) (*Cloud, []conf.Problem) {
	r := &reader{file: file, cloud: &Cloud{Region: "RegionOne", Images: defaultImages}}
	rest, scoped := r.cutScopedSections(string(text))
	root, problems := readOutline(rest, file)
	r.problems = append(r.problems, problems...)
	known := keys()
	seen := map[string]int{}
	r.cloud.file, r.cloud.lines = file, seen
	for _, p := range root.Keys {
		i := slices.IndexFunc(known, func(k key) bool { return k.name == p.Name })
		switch {
		case i < 0:
			r.fail(p.Line, p.Name, "valid keys are "+names(known), "unknown key")
		case seen[p.Name] > 0:
			r.fail(p.Line, p.Name, "delete one of them", "duplicate key, already set on line %d", seen[p.Name])
		default:
			known[i].read(r, p)
		}
		seen[p.Name] = p.Line
	}
	for _, s := range root.Sections {
		if !isSection(s.Name) {
			r.fail(s.Line, s.Name, `valid sections are "nodes" and "computes", and, with braces, `+
				`"settings FILE", "files" and "provider NAME"`, "unknown section")
			continue
		}
		seen[s.Name] = s.Line
		r.nodes(s)
	}
	r.whole(seen, scoped)
	return r.cloud, r.problems
}

func names(known []key) string {
	var out []string
	for _, k := range known {
		out = append(out, k.name)
	}
	return strings.Join(out, ", ")
}

// whole judges what the keys say together.
func (r *reader) whole(seen map[string]int, scoped []scopedSection) {
	c := r.cloud
	if !c.Public.IsValid() {
		c.Public = c.Address
	}
	if len(c.Services) == 0 {
		c.Services = slices.DeleteFunc(ServiceNames(), func(s string) bool { return findService(s).optional })
	}
	c.topology().validate(r, seen)
	if seen["address"] == 0 {
		r.fail(0, "address", "add a line such as address: 10.0.0.100/24", "the virtual IP address is required")
	}
	if len(c.Nodes) == 0 {
		r.fail(0, "nodes", "add a section such as nodes { … } with a line NAME: ADDRESS for each controller", "at least one node is required")
	}
	r.checkComputes(seen)
	r.checkTLS(seen)
	r.checkSwift(seen)
	r.checkStorage(seen)
	r.checkBackup(seen)
	r.readScopedSections(scoped)
	for _, n := range c.Nodes {
		if key := "address"; n.Address == c.Address.Addr() || n.Address == c.Public.Addr() {
			if n.Address != c.Address.Addr() {
				key = "public"
			}
			r.fail(seen[key], key, "choose an unused address", "%s belongs to node %s", n.Address, n.Name)
		}
	}
	if device := cmp.Or(c.Queue.Backing, c.Queue.Device); device != "" && device == cmp.Or(c.Database.Backing, c.Database.Device) {
		r.fail(seen["queue_disk"], "queue_disk", "give the message broker a disk of its own", "%s is already the disk of the database", device)
	}
	slices.SortStableFunc(r.problems, func(x, y conf.Problem) int {
		if x.Line != y.Line {
			return x.Line - y.Line
		}
		return strings.Compare(x.Key, y.Key)
	})
}

func isSection(name string) bool { return name == "nodes" || name == "computes" }

func (r *reader) nodes(s conf.Section) {
	list := &r.cloud.Nodes
	if s.Name == "computes" {
		list = &r.cloud.Computes
	}
	taken := map[string]string{}
	for _, n := range slices.Concat(r.cloud.Nodes, r.cloud.Computes) { // of a section before
		taken[n.Name], taken[n.Address.String()] = n.Name, n.Name
	}
	for _, sub := range s.Sections {
		r.fail(sub.Line, s.Name+"."+sub.Name, "use NAME: ADDRESS", "a node must be a single line, not a section")
	}
	for _, p := range joinRecords(s.Keys) {
		words := splitList(p.Value)
		if !isHost(p.Name) || p.Name == "" {
			r.fail(p.Line, s.Name, "use the node's host name", "invalid host name %q", p.Name)
		}
		if len(words) == 0 || len(words) > 2 {
			r.fail(p.Line, s.Name+"."+p.Name, "use NAME: ADDRESS, optionally followed by the node's address on a separate instance network", "a node must have one or two addresses")
			continue
		}
		n := Node{Name: p.Name, Address: r.addr(p, words[0])}
		n.Tunnel = n.Address
		if len(words) > 1 {
			n.Tunnel = r.addr(p, words[1])
		}
		for _, what := range []string{n.Name, words[0]} {
			if other := taken[what]; other != "" {
				remedy := "give each node a unique name and address"
				if len(r.cloud.Computes) > 0 || s.Name == "computes" {
					remedy += "; to run instances on the controllers, add \"hyperconverged: yes\""
				}
				r.fail(p.Line, s.Name+"."+p.Name, remedy, "%s is already used by node %s", what, other)
			}
			taken[what] = n.Name
		}
		*list = append(*list, n)
	}
}

func (r *reader) addr(p conf.Pair, text string) netip.Addr {
	a, err := netip.ParseAddr(text)
	if err != nil || !a.Is4() || a.IsUnspecified() || a.IsLoopback() {
		r.fail(p.Line, p.Name, "use an address such as 10.0.0.11", "invalid address %q: expected an IPv4 address that other nodes can reach", text)
	}
	return a
}

func (r *reader) prefix(p conf.Pair) netip.Prefix {
	out, err := netip.ParsePrefix(p.Value)
	if err != nil || !out.Addr().Is4() || out.Bits() < 31 && (out.Addr() == out.Masked().Addr() || !out.Contains(out.Addr().Next())) {
		r.fail(p.Line, p.Name, "use an address such as 10.0.0.100/24", "invalid address %q: expected an IPv4 host address with a prefix length", p.Value)
	}
	return out
}

func (r *reader) choice(p conf.Pair, options ...string) int {
	i := slices.Index(options, strings.NewReplacer(" ", "", "-", "/").Replace(strings.ToLower(p.Value)))
	if i < 0 {
		r.fail(p.Line, p.Name, "use "+strings.Join(options, " or "), "invalid value %q", p.Value)
	}
	return i
}

func (r *reader) word(p conf.Pair) string {
	if p.Value == "" || strings.ContainsFunc(p.Value, func(c rune) bool { return !strings.ContainsRune(wordLetters, c) }) {
		r.fail(p.Line, p.Name, "use letters, digits, - and _", "invalid name %q", p.Value)
	}
	return p.Value
}

func (r *reader) link(p conf.Pair) string {
	if p.Value == "" || !isHost(p.Value) {
		r.fail(p.Line, p.Name, "use a name such as eth0 or bond0.12", "invalid interface name %q", p.Value)
	}
	return p.Value
}

func (r *reader) workers(p conf.Pair) int {
	n, err := strconv.Atoi(p.Value)
	if err != nil || n < 2 {
		r.fail(p.Line, p.Name, "use 2 or more: one worker is reserved for the load balancer's health checks", "invalid number of workers %q", p.Value)
	}
	return n
}

func (r *reader) path(p conf.Pair) string {
	if !strings.HasPrefix(p.Value, "/") || strings.ContainsFunc(p.Value, func(c rune) bool { return !strings.ContainsRune(wordLetters+"/.:+", c) }) {
		r.fail(p.Line, p.Name, "use an absolute path without spaces", "invalid path %q", p.Value)
	}
	return strings.TrimSuffix(p.Value, "/")
}

// disk reads "DEVICE [TYPE]" or "drbd BACKING-DEVICE [TYPE]".
func (r *reader) disk(p conf.Pair, resource string) Disk {
	words := strings.Fields(p.Value)
	drbd := len(words) > 0 && words[0] == "drbd"
	if drbd {
		words = words[1:]
	}
	if len(words) == 0 || len(words) > 2 {
		r.fail(p.Line, p.Name, "use DEVICE or drbd DEVICE, optionally followed by the file system type (default xfs)", "invalid disk specification %q", p.Value)
		return Disk{}
	}
	d := Disk{Device: r.path(conf.Pair{Name: p.Name, Value: words[0], Line: p.Line}), Type: "xfs"}
	if len(words) > 1 {
		d.Type = r.word(conf.Pair{Name: p.Name, Value: words[1], Line: p.Line})
	}
	if drbd {
		d.Device, d.Backing = "/dev/drbd/by-res/"+resource+"/0", d.Device
	}
	return d
}

func (r *reader) services(p conf.Pair) {
	all := ServiceNames()
	asked := splitList(strings.ToLower(p.Value))
	for _, s := range asked {
		if !slices.Contains(all, s) {
			r.fail(p.Line, p.Name, "valid services are "+strings.Join(all, ", "), "unknown service %q", s)
		}
	}
	for _, s := range all {
		switch {
		case slices.Contains(asked, s):
			r.cloud.Services = append(r.cloud.Services, s)
		case s == "keystone":
			r.fail(p.Line, p.Name, "add keystone", "all other services require keystone")
		}
	}
	for _, s := range r.cloud.Services {
		for _, need := range findService(s).needs {
			if !slices.Contains(asked, need) {
				r.fail(p.Line, p.Name, "add "+need, "%s requires %s", s, need)
			}
		}
	}
}

const wordLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"

// isHost tells whether a text can be a host name; none is fine, too.
func isHost(s string) bool {
	return !strings.HasPrefix(s, "-") && !strings.ContainsFunc(s, func(c rune) bool { return !strings.ContainsRune(wordLetters+".", c) })
}

// Has tells whether the cloud has a service.
func (c *Cloud) Has(service string) bool { return slices.Contains(c.Services, service) }

// Node finds a node by its name; the machine may know its domain besides.
func (c *Cloud) Node(name string) (Node, bool) {
	short := func(s string) string { s, _, _ = strings.Cut(s, "."); return s }
	for _, same := range []func(a string) bool{func(a string) bool { return a == name }, func(a string) bool { return short(a) == short(name) }} {
		if i := slices.IndexFunc(c.Nodes, func(n Node) bool { return same(n.Name) }); i >= 0 {
			return c.Nodes[i], true
		}
	}
	return Node{}, false
}

// PublicHost is where users find the cloud.
func (c *Cloud) PublicHost() string {
	if c.Host != "" {
		return c.Host
	}
	return c.Public.Addr().String()
}
