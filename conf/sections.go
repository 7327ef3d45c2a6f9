package conf

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/member"
)

// nodeKeys are the keys of nodelist.node; ringX_addr is read elsewhere.
func nodeKeys() []spec[Node] {
	return []spec[Node]{
		{name: "nodeid", what: "unique node ID", set: func(*Node, value) {}, get: func(n *Node) (string, string) { return n.ID.String(), "position in the nodelist" }},
		{name: "name", blank: true, what: "node name, which should match its host name",
			set: func(n *Node, v value) { n.Name = v.text }, get: func(n *Node) (string, string) {
				if n.Unnamed {
					return "(uname -n)", "reported by the node"
				}
				return n.Name, "the node's address"
			}},
		{name: "quorum_votes", kind: number, hi: 1000, what: "number of votes that the node has",
			set: func(n *Node, v value) { n.Votes = v.n }, get: func(n *Node) (string, string) { return strconv.Itoa(n.Votes), "" }},
	}
}

// quorumKeys are the keys of the quorum section (votequorum(5)).
func quorumKeys() []spec[Quorum] {
	return []spec[Quorum]{
		{name: "provider", what: "quorum provider; quorum is always a majority of votes",
			set: func(*Quorum, value) {}, get: func(q *Quorum) (string, string) { return q.Provider, "" }},
		{name: "expected_votes", kind: number, lo: 1, hi: 100_000, what: "total number of votes in the cluster",
			set: func(q *Quorum, v value) { q.ExpectedVotes = v.n },
			get: func(q *Quorum) (string, string) {
				if q.ExpectedVotes == 0 {
					return "sum", "total votes in the nodelist"
				}
				return strconv.Itoa(q.ExpectedVotes), ""
			}},
		{name: "votes", kind: number, hi: 1000, what: "votes for nodes that do not set quorum_votes (legacy)",
			set: func(q *Quorum, v value) { q.votes = &v.n }, get: func(*Quorum) (string, string) { return "", "" }},
		{name: "two_node", kind: yesNo, what: "in a two-node cluster, one node keeps quorum on its own; if the nodes lose contact, fencing decides which one survives",
			set: func(q *Quorum, v value) { q.TwoNode = v.yes }, get: func(q *Quorum) (string, string) { return yes(q.TwoNode), "" }},
		{name: "pair_fence_delay", kind: millis, hi: mostToken,
			what: "with two_node, time in ms that the node with the higher ID waits before fencing its peer, unless a fencing delay is configured or the peer is known to be off",
			set:  func(q *Quorum, v value) { q.PairFenceDelay = v.d },
			get:  func(q *Quorum) (string, string) { return ms(q.PairFenceDelay), "" }},
		{name: "wait_for_all", kind: yesNo, what: "after a cluster start, withhold quorum until all nodes have been online at the same time",
			set: func(q *Quorum, v value) { q.WaitForAll = &v.yes },
			get: func(q *Quorum) (string, string) {
				if q.WaitForAll == nil {
					return yes(q.TwoNode), "same as two_node"
				}
				return yes(*q.WaitForAll), ""
			}},
		{name: "auto_tie_breaker", kind: yesNo, what: "if the cluster splits into equal halves, let the half that contains auto_tie_breaker_node keep quorum",
			set: func(q *Quorum, v value) { q.AutoTieBreaker = v.yes }, get: func(q *Quorum) (string, string) { return yes(q.AutoTieBreaker), "" }},
		{name: "auto_tie_breaker_node", what: "node whose half keeps quorum when the cluster splits evenly: lowest, highest, or node IDs in order of preference",
			set: func(q *Quorum, v value) { q.TieBreakerNode = v.text },
			get: func(q *Quorum) (string, string) {
				if !q.AutoTieBreaker && q.TieBreakerNode == "" {
					return "", ""
				}
				if q.TieBreakerNode == "" {
					return "lowest", ""
				}
				return q.TieBreakerNode, ""
			}},
		{name: "last_man_standing", kind: yesNo, what: "recalculate expected votes after nodes are lost, if the remaining nodes have quorum",
			set: func(q *Quorum, v value) { q.LastManStanding = v.yes }, get: func(q *Quorum) (string, string) { return yes(q.LastManStanding), "" }},
		{name: "last_man_standing_window", kind: millis, lo: 1, hi: 86_400_000, what: "time in ms after a node is lost before expected votes are recalculated",
			set: func(q *Quorum, v value) { q.Window = v.d }, get: func(q *Quorum) (string, string) { return ms(q.Window), "" }},
		{name: "allow_downscale", kind: yesNo, what: "reduce the expected votes when a node shuts down cleanly, and restore them when the node rejoins",
			set: func(q *Quorum, v value) { q.AllowDownscale = v.yes }, get: func(q *Quorum) (string, string) { return yes(q.AllowDownscale), "" }},
		{name: "expected_votes_tracking", kind: yesNo, what: "save the highest value of expected votes on disk, so that it survives a restart",
			set: func(q *Quorum, v value) { q.ExpectedTracking = v.yes },
			get: func(q *Quorum) (string, string) {
				if q.AllowDownscale && !q.ExpectedTracking {
					return "yes", "allow_downscale"
				}
				return yes(q.ExpectedTracking), ""
			}},
	}
}

// loggingKeys are the keys of the logging section.
func loggingKeys() []spec[Logging] {
	const structured = "log lines are always structured and timestamped"
	return []spec[Logging]{
		{name: "to_logfile", kind: yesNo, what: "write log messages to logfile; if no destination is enabled, the daemon logs to /var/log/mainstay/mainstay.log",
			set: func(l *Logging, v value) { l.ToFile = v.yes }, get: func(l *Logging) (string, string) { return yes(l.ToFile), "" }},
		{name: "logfile", what: "path of the log file",
			set: func(l *Logging, v value) { l.File = v.text }, get: func(l *Logging) (string, string) { return l.File, "" }},
		{name: "to_syslog", kind: yesNo, what: "write log messages to syslog",
			set: func(l *Logging, v value) { l.ToSyslog = v.yes }, get: func(l *Logging) (string, string) { return yes(l.ToSyslog), "" }},
		{name: "to_stderr", kind: yesNo, what: "write log messages to standard error (the journal, under systemd)",
			set: func(l *Logging, v value) { l.ToStderr = v.yes }, get: func(l *Logging) (string, string) { return yes(l.ToStderr), "" }},
		{name: "debug", kind: word, words: []string{"on", "off", "trace", "yes", "no", "1", "0", "true", "false"}, what: "include debug messages",
			set: func(l *Logging, v value) {
				l.Debug = slices.Contains([]string{"on", "trace", "yes", "1", "true"}, v.text)
			}, get: func(l *Logging) (string, string) { return yes(l.Debug), "" }},
		gone[Logging]("timestamp", structured),
		gone[Logging]("fileline", structured),
		gone[Logging]("function_name", structured),
		gone[Logging]("tags", structured),
		gone[Logging]("blackbox", "use the transition history and the system log instead"),
		gone[Logging]("syslog_facility", "the syslog facility is always \"daemon\""),
		gone[Logging]("syslog_priority", "each message has its own log level; use the debug key to enable debug messages"),
		gone[Logging]("logfile_priority", "each message has its own log level; use the debug key to enable debug messages"),
	}
}

// systemKeys are the keys of the system section.
func systemKeys() []spec[System] {
	return []spec[System]{
		{name: "engine", kind: word, words: []string{"ring", "corosync"}, what: "membership and messaging layer: the built-in ring protocol, or an installed Corosync",
			set: func(s *System, v value) { s.engine = v.text }, get: func(s *System) (string, string) { return either2(s.engine, "ring"), "" }},
		{name: "sched_rr", kind: word, words: []string{"yes", "no", "maybe"}, what: "use real-time scheduling, so that a busy node is not declared lost",
			set: func(s *System, v value) { s.SchedRR = v.text }, get: func(s *System) (string, string) { return either2(s.SchedRR, "yes"), "" }},
		{name: "move_to_root_cgroup", blank: true,
			what: "unless set to no, the daemon leaves a version 1 CPU control group that has no real-time budget",
			set:  func(s *System, v value) { s.RootCgroup = v.text },
			get:  func(s *System) (string, string) { return s.RootCgroup, "" }},
		{name: "priority", what: "nice(1) priority if sched_rr is no: max, min or a number",
			set: func(s *System, v value) { s.Priority = v.text }, get: func(s *System) (string, string) { return s.Priority, "" }},
		{name: "agents", kind: word, words: []string{"installed", "built-in"}, what: "if set to built-in, the daemon runs common IPaddr2, Filesystem, Route and ping operations itself instead of running the agent scripts; see agents.md",
			set: func(s *System, v value) { s.Agents = v.text }, get: func(s *System) (string, string) { return either2(s.Agents, "installed"), "" }},
		{name: "console_port", kind: number, hi: 65535, what: "TCP port of the web console, which starts listening when the first login link is created (mainstay console open); new clusters use 7630",
			set: func(s *System, v value) { s.Console = v.n }, get: func(s *System) (string, string) {
				if s.Console == 0 {
					return "", ""
				}
				return strconv.Itoa(s.Console), ""
			}},
		{name: "console_root_password", kind: yesNo, what: "allow root to log in to the web console with a password",
			set: func(s *System, v value) { s.RootPassword = v.yes }, get: func(s *System) (string, string) {
				if !s.RootPassword {
					return "", ""
				}
				return "yes", ""
			}},
		gone[System]("state_dir", "state is stored in /var/lib/mainstay; use \"mainstay run --state\" to change this"),
		gone[System]("qb_ipc_type", "clients connect to the daemon with HTTP over a Unix socket"),
		gone[System]("allow_knet_handle_fallback", "the cluster's network links do not require special privileges"),
	}
}

// watchdogKeys are the keys of the resources section.
func watchdogKeys() []spec[Watchdog] {
	secs := func(d time.Duration) string {
		if d == 0 {
			return ""
		}
		return strconv.Itoa(int(d / time.Second))
	}
	return []spec[Watchdog]{
		{name: "watchdog_device", blank: true, what: "watchdog device that resets this node if the daemon stops feeding it, or off; if unset, /dev/watchdog is used when the cluster option stonith-watchdog-timeout is set",
			set: func(w *Watchdog, v value) { w.Device = v.text }, get: func(w *Watchdog) (string, string) { return w.Device, "" }},
		{name: "watchdog_timeout", kind: number, lo: 1, hi: 120, what: "time in seconds after which the watchdog resets the node if the daemon stops feeding it; the default is derived from stonith-watchdog-timeout and token, or is 6 without stonith-watchdog-timeout",
			set: func(w *Watchdog, v value) { w.Timeout = time.Duration(v.n) * time.Second }, get: func(w *Watchdog) (string, string) { return secs(w.Timeout), "" }},
		{name: "watchdog_pretimeout", kind: number, lo: 0, hi: 119, what: "how many seconds before a watchdog reset the kernel runs its pretimeout governor (for example, to take a crash dump)",
			set: func(w *Watchdog, v value) { w.Pretimeout = time.Duration(v.n) * time.Second }, get: func(w *Watchdog) (string, string) { return secs(w.Pretimeout), "" }},
	}
}

func either2(s, def string) string {
	if s != "" {
		return s
	}
	return def
}

// retired explains the sections that have no meaning here.
var retired = map[string]string{
	"service": "Corosync 1 used this section to start Pacemaker; the Mainstay daemon replaces both",
	"amf":     "the Availability Management Framework was removed in Corosync 2",
	"aisexec": "the daemon always runs as root, which resource agents require",
	"nozzle":  "nozzle devices are not supported; use an operating system tunnel instead",
	"event":   "the event service was removed in Corosync 2",
	"cluster": "this section applies only to cman",
}

// sectionNames are the sections at the top of a file.
var sectionNames = []string{"totem", "nodelist", "quorum", "logging", "system", "service", "amf", "aisexec", "uidgid", "resources", "nozzle"}

func (b *builder) totem(s *section) {
	b.peculiar(s)
	read(b, s, "totem", totemKeys(), &b.c.Totem)
	if line, old := b.lines["totem.rrp_mode"]; old && b.lines["totem.link_mode"] == 0 {
		b.lines["totem.link_mode"] = line
	}
	for _, sub := range s.subs {
		if sub.name == "interface" {
			b.iface(sub)
			continue
		}
		b.strange(sub, "totem", []string{"interface"})
	}
}

// peculiar looks at keys that are read as others, or whose meaning depends on others.
func (b *builder) peculiar(s *section) {
	for _, e := range s.keys {
		switch e.name {
		case "transport":
			if e.value != "knet" {
				b.say(e.line, Warning, "totem.transport", "set it to knet or remove it once you no longer need Corosync", "links always use unicast; %q is treated as knet", e.value)
			}
		case "crypto_cipher":
			b.cipher = e.value
		case "crypto_hash":
			b.hash = e.value
		}
	}
}

// protection judges whether packets are to be protected, as Corosync does: secauth
// stands for a cipher and a hash, unless the file names these itself.
func (b *builder) protection() {
	t := &b.c.Totem
	implied := "none"
	if b.lines["totem.secauth"] != 0 && t.Encrypted {
		implied = "some"
	}
	said := b.lines["totem.secauth"] != 0 || b.cipher != "" || b.hash != ""
	switch {
	case cmp.Or(b.cipher, implied) != "none" || cmp.Or(b.hash, implied) != "none":
		t.Encrypted = true
	case t.Encrypted:
		t.KeyOptional = said || path.Base(b.file) != OwnFile
	}
	line := b.lines["totem.crypto_cipher"]
	switch {
	case line == 0:
	case t.KeyOptional:
		b.say(line, Warning, "totem.crypto_cipher", "stop all nodes, install the same key on each (create it with corosync-keygen), set \"secauth: on\" and start them again",
			"traffic is encrypted only if an authentication key is installed")
	case t.Encrypted:
		b.say(line, Info, "totem.crypto_cipher", removeAfterCorosync+", if \"secauth: on\" is set", "the cipher is always AES-256-GCM")
	}
}

func (b *builder) iface(s *section) {
	f := newInterface(0)
	for _, e := range s.keys { // the path needs the link's number
		if n, err := strconv.Atoi(e.value); err == nil && (e.name == "linknumber" || e.name == "ringnumber") {
			f.Link = n
		}
	}
	path := "totem.interface"
	if have, twice := b.c.Totem.Interfaces[f.Link]; twice {
		f = have
		b.say(s.line, Warning, path+".linknumber", "use one interface section per link, each with its linknumber", "link %d is configured twice; if both sections set a key, the later value is used", f.Link)
	}
	at := len(b.problems)
	lines := b.lines
	b.lines = map[string]int{}
	read(b, s, path, interfaceKeys(), &f)
	for _, k := range interfaceKeys() {
		if line, ok := b.lines[path+"."+k.name]; ok {
			lines[path+"."+strconv.Itoa(f.Link)+"."+k.name] = line
		}
	}
	b.lines = lines
	b.memberSections(s, f.Link)
	if Failed(b.problems[at:]) {
		return
	}
	if line, ok := b.lines[path+"."+strconv.Itoa(f.Link)+".bindnetaddr"]; ok && line > s.line {
		b.bound = append(b.bound, bound{f, line})
	}
	b.c.Totem.Interfaces[f.Link] = f
}

func (b *builder) quorum(s *section) {
	q := &b.c.Quorum
	read(b, s, "quorum", quorumKeys(), q)
	for _, e := range s.keys {
		if e.name == "provider" && e.value != "corosync_votequorum" && e.value != "" {
			b.say(e.line, Warning, "quorum.provider", "set it to corosync_votequorum", "quorum is always a majority of votes; %q is treated as corosync_votequorum", e.value)
		}
	}
	for _, sub := range s.subs {
		if sub.name != "device" {
			b.strange(sub, "quorum", []string{"device"})
			continue
		}
		q.Device = newDevice()
		b.device(sub, q.Device)
	}
}

func (b *builder) nodelist(s *section) {
	for _, e := range s.keys {
		b.say(e.line, Warning, "nodelist."+e.name, "move it into a node section", "a key outside a node section is ignored")
	}
	place := 0
	for _, sub := range s.subs {
		if sub.name != "node" {
			b.strange(sub, "nodelist", []string{"node"})
			continue
		}
		place++
		b.node(sub, place)
	}
}

func (b *builder) node(s *section, place int) {
	n := Node{Votes: -1}
	var rest section
	var addrs [MaxLinks]string
	for _, e := range s.keys {
		link, isAddr := ringAddr(e.name)
		switch {
		case isAddr && (link < 0 || link >= MaxLinks):
			b.say(e.line, Error, "nodelist.node."+e.name, "number the links from 0 to 7", "at most %d links are supported", MaxLinks)
		case isAddr:
			if why := badAddr(e.value); why != "" {
				b.say(e.line, Error, "nodelist.node."+e.name, "use an IP address or a host name, without a port", "%q %s", e.value, why)
			}
			addrs[link] = e.value
			b.claimed = append(b.claimed, claim{e.value, link, e.line})
		case e.name == "nodeid":
			id, err := member.ParseNodeID(e.value)
			if err != nil {
				b.say(e.line, Error, "nodelist.node.nodeid", "give the node a unique numeric ID", "%v", err)
			}
			n.ID = id
			rest.keys = append(rest.keys, e)
		default:
			rest.keys = append(rest.keys, e)
		}
	}
	lines := b.lines
	b.lines = map[string]int{}
	read(b, &rest, "nodelist.node", nodeKeys(), &n)
	mine := b.lines
	b.lines = lines
	for link, a := range addrs {
		if a != "" {
			n.Addrs = append(n.Addrs, make([]string, link-len(n.Addrs))...)
			n.Addrs = append(n.Addrs, a)
		}
	}
	b.addNode(s, n, place, mine)
}

// addNode completes a node from what its section says and lists it.
func (b *builder) addNode(s *section, n Node, place int, lines map[string]int) {
	for _, sub := range s.subs {
		b.strange(sub, "nodelist.node", nil)
	}
	if len(n.Addrs) == 0 {
		b.say(s.line, Error, "nodelist.node.ring0_addr", "add ring0_addr with the node's address", "the node has no address")
	}
	if n.ID == 0 {
		n.ID = member.NodeID(place)
		if lines["nodelist.node.nodeid"] == 0 {
			b.say(s.line, Warning, "nodelist.node.nodeid", `set nodeid to the ID that "crm_node --list" shows`,
				"the node has no nodeid; using its position in the nodelist, whereas Corosync uses its address")
		}
	}
	if n.Name == "" && len(n.Addrs) > 0 {
		if n.Name = n.FirstAddr(); isIP(n.Name) {
			n.Unnamed = true
			b.say(s.line, Warning, "nodelist.node.name", "set name: HOSTNAME", "the node has no name; using the output of \"uname -n\" on that node")
		}
	}
	b.nodeLines = append(b.nodeLines, placed{n.ID, n.Name, s.line})
	for _, k := range nodeKeys() {
		if l, ok := lines["nodelist.node."+k.name]; ok {
			b.lines["nodelist.node."+n.ID.String()+"."+k.name] = l
		}
	}
	b.c.Nodes = append(b.c.Nodes, n)
}

// ringAddr reads the link's number of a ringX_addr key.
func ringAddr(key string) (int, bool) {
	s, ok := strings.CutPrefix(key, "ring")
	if !ok {
		return 0, false
	}
	s, ok = strings.CutSuffix(s, "_addr")
	n, err := strconv.Atoi(s)
	return n, ok && err == nil
}

// badAddr says what is wrong with an address or host name, or "".
func badAddr(a string) string {
	if isIP(a) {
		return ""
	}
	if a == "" {
		return "is not an address"
	}
	for _, r := range a {
		if !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '-' || r == '.' || r == '_') {
			return "is not a valid IP address or host name"
		}
	}
	if strings.Trim(a, "0123456789.") == "" {
		return "is not a valid IP address"
	}
	return ""
}

func (b *builder) logging(s *section) {
	read(b, s, "logging", loggingKeys(), &b.c.Logging)
	for _, sub := range s.subs {
		if sub.name == "logger_subsys" || sub.name == "logger" {
			b.say(sub.line, Info, "logging."+sub.name, removeAfterCorosync, "not needed: filter log messages by their keys instead")
			continue
		}
		b.strange(sub, "logging", []string{"logger_subsys"})
	}
	if l := &b.c.Logging; l.ToFile && l.File == "" {
		b.say(s.line, Warning, "logging.logfile", "add logfile: /var/log/mainstay.log", "to_logfile is set, but logfile is not; logging to a file is disabled")
		l.ToFile = false
	}
}

func (b *builder) system(s *section) {
	read(b, s, "system", systemKeys(), &b.c.System)
	if e := b.c.System.engine; e != "" {
		b.c.Engine = e
		if e == "corosync" {
			b.say(b.lines["system.engine"], Info, "system.engine", "change these settings as described in corosync.conf(5); changes here take effect only if Corosync reads this file",
				"an installed Corosync provides membership, messaging and quorum, so totem, quorum and the nodelist addresses are Corosync settings")
		}
	}
	if p := b.c.System.Priority; p != "" && p != "max" && p != "min" {
		if n, err := strconv.Atoi(p); err != nil || n < -20 || n > 19 {
			b.say(b.lines["system.priority"], Error, "system.priority", "use max, min, or a number from -20 to 19", "invalid priority %q", p)
		}
	}
}

func (b *builder) watchdog(s *section) {
	read(b, s, "resources", watchdogKeys(), &b.c.Watchdog)
	for _, sub := range s.subs {
		b.say(sub.line, Info, "resources."+sub.name, removeAfterCorosync, "not needed: monitor memory and load with an agent such as ocf:pacemaker:SysInfo")
	}
	w := b.c.Watchdog
	if w.Timeout > 0 && w.Pretimeout >= w.Timeout {
		b.say(b.lines["resources.watchdog_pretimeout"], Error, "resources.watchdog_pretimeout", "set it to less than watchdog_timeout", "the pretimeout must occur before the reset")
	}
}
