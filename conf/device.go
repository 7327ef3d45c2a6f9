package conf

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/member"
)

// Device is the quorum.device section (corosync-qdevice(8)).
type Device struct {
	Model       string
	Votes       int           // in effect: 0 only if the file says so
	Timeout     time.Duration // 0: it follows from token, see Config.Heartbeat
	SyncTimeout time.Duration
	Net         Net
	Heuristics  Heuristics
	votesSet    bool
}

// Net is the net section of the device.
type Net struct {
	Host           string
	Port           int
	Algorithm      string // ffsplit, lms
	TieBreaker     string // lowest, highest or a node id
	TLS            string // on, off, required
	ConnectTimeout time.Duration
	IPVersion      int  // 4, 6; 0: any
	ForgetActive   bool // keep_active_partition_tie_breaker: off
	// Fingerprint is the SHA-256 of the certificate of a witness that knows this
	// cluster by its key ("mainstay witness join" writes it).
	Fingerprint string
}

// Heuristics is the heuristics section of the device.
type Heuristics struct {
	Mode        string // off, sync, on
	Timeout     time.Duration
	SyncTimeout time.Duration
	Interval    time.Duration
	Exec        []Exec // by name
}

// Exec is a command by which a node checks itself.
type Exec struct{ Name, Command string }

// Limits and defaults of the device, as its manual page has them.
const (
	leastHeartbeat = time.Second
	mostHeartbeat  = 2 * time.Minute
	defaultSync    = 30 * time.Second
	defaultPort    = 5403
)

func newDevice() *Device {
	return &Device{SyncTimeout: defaultSync, Net: Net{Port: defaultPort, Algorithm: "ffsplit", TieBreaker: "lowest", TLS: "on"}, Heuristics: Heuristics{Mode: "off"}}
}

// Heartbeat is how often the arbiter wants to hear from a node; it gives a node up
// after one and a half. It is 0.8 times timeout if the file sets that, as Corosync
// has it. By default it is as short as arbiters take, but longer than token: without a
// stall tolerance, a member that freezes must be out of the view before its vote can go to others.
func (c *Config) Heartbeat() time.Duration {
	d := c.Totem.Token * 6 / 5
	if q := c.Quorum.Device; q != nil && q.Timeout > 0 {
		d = q.Timeout * 4 / 5
	}
	return min(max(d, leastHeartbeat), mostHeartbeat)
}

// DeviceGrace is how long a partition that needs the device's vote keeps its resources after it
// has lost the arbiter: the stall tolerance, and time to notice a dead connection and to make a new
// one. The heartbeat does not grow with the tolerance, because the arbiter withholds its vote
// until it has given up a node that is powered off.
func (c *Config) DeviceGrace() time.Duration {
	if c.StallTolerance() == 0 {
		return 0
	}
	return c.StallTolerance() + 3*c.Heartbeat()
}

// DeviceWait is how long a new membership waits for the device's vote. The arbiter decides when
// all partitions have reported, which may be a stall tolerance apart.
func (c *Config) DeviceWait() time.Duration {
	if d := c.Quorum.Device; d != nil && d.SyncTimeout != defaultSync {
		return d.SyncTimeout
	}
	return max(defaultSync, c.DeviceGrace())
}

// DeviceWarning says how to raise a sync_timeout that ends before the stall tolerance, or is "".
func (c *Config) DeviceWarning() string {
	if c.DeviceWait() >= c.StallTolerance() {
		return ""
	}
	return fmt.Sprintf("resources can stop if the quorum device's vote takes more than %v; remove sync_timeout from section quorum.device", c.DeviceWait())
}

// deviceKeys are the keys of quorum.device (corosync-qdevice(8)).
func deviceKeys() []spec[Device] {
	return []spec[Device]{
		{name: "model", kind: word, words: []string{"net"}, what: "type of quorum device; net uses a quorum device server (qnetd)",
			set: func(d *Device, v value) { d.Model = v.text }, get: func(d *Device) (string, string) { return d.Model, "" }},
		{name: "votes", kind: number, hi: 100_000, what: "number of votes that the quorum device provides",
			set: func(d *Device, v value) { d.Votes, d.votesSet = v.n, true },
			get: func(d *Device) (string, string) {
				if d.Net.Algorithm == "lms" {
					return strconv.Itoa(d.Votes), "total node votes minus 1"
				}
				return strconv.Itoa(d.Votes), "1 with ffsplit; total node votes minus 1 with lms"
			}},
		{name: "timeout", kind: millis, lo: 1, hi: mostToken, what: "the node sends a heartbeat to the quorum device server every 0.8 * timeout ms",
			set: func(d *Device, v value) { d.Timeout = v.d },
			get: func(d *Device) (string, string) {
				if d.Timeout == 0 {
					return "adaptive", "a heartbeat is sent every 1.2 * token ms, but at most once per second"
				}
				return ms(d.Timeout), ""
			}},
		{name: "sync_timeout", kind: millis, lo: 1, hi: mostToken, what: "time in ms that a new membership waits for the quorum device's vote when quorum depends on it",
			set: func(d *Device, v value) { d.SyncTimeout = v.d }, get: func(d *Device) (string, string) { return ms(d.SyncTimeout), "" }},
		gone[Device]("master_wins", "this key applies only to cman quorum disks"),
	}
}

// netKeys are the keys of quorum.device.net.
func netKeys() []spec[Net] {
	return []spec[Net]{
		{name: "host", what: "address of the quorum device server, which runs corosync-qnetd or \"mainstay witness\"; required",
			set: func(n *Net, v value) { n.Host = v.text }, get: func(n *Net) (string, string) { return n.Host, "" }},
		{name: "port", kind: number, lo: 1, hi: 65535, what: "TCP port of the quorum device server",
			set: func(n *Net, v value) { n.Port = v.n }, get: func(n *Net) (string, string) { return strconv.Itoa(n.Port), "" }},
		{name: "algorithm", kind: word, words: []string{"ffsplit", "lms"}, what: "how the server chooses a partition: ffsplit votes for the larger partition, and lms also lets the last remaining node keep quorum",
			set: func(n *Net, v value) { n.Algorithm = v.text }, get: func(n *Net) (string, string) { return n.Algorithm, "" }},
		{name: "tie_breaker", what: "node whose partition gets the vote if the partitions are otherwise equal: lowest, highest, or a node ID",
			set: func(n *Net, v value) { n.TieBreaker = v.text }, get: func(n *Net) (string, string) { return n.TieBreaker, "" }},
		{name: "tls", kind: word, words: []string{"on", "off", "required"}, what: "whether to use TLS with the quorum device server: on (if the server offers it and a certificate is installed), off, or required",
			set: func(n *Net, v value) { n.TLS = v.text }, get: func(n *Net) (string, string) { return n.TLS, "" }},
		{name: "connect_timeout", kind: millis, lo: 1000, hi: 120_000, what: "time in ms to wait for the server to respond when connecting",
			set: func(n *Net, v value) { n.ConnectTimeout = v.d },
			get: func(n *Net) (string, string) { return orDefault(n.ConnectTimeout, 8*time.Second, "") }},
		{name: "force_ip_version", kind: word, words: []string{"0", "4", "6"}, what: "IP version used to reach the server: 4, 6, or 0 for either",
			set: func(n *Net, v value) { n.IPVersion, _ = strconv.Atoi(v.text) },
			get: func(n *Net) (string, string) { return strconv.Itoa(n.IPVersion), "" }},
		{name: "keep_active_partition_tie_breaker", kind: yesNo, what: "if the partitions are otherwise equal, the server votes for the partition that already had its vote",
			set: func(n *Net, v value) { n.ForgetActive = !v.yes }, get: func(n *Net) (string, string) { return yes(!n.ForgetActive), "" }},
		{name: "fingerprint", what: "SHA-256 fingerprint of the certificate of a \"mainstay witness\" server; such a server recognizes this cluster by the cluster's authentication key",
			set: func(n *Net, v value) { n.Fingerprint = v.text }, get: func(n *Net) (string, string) { return n.Fingerprint, "" }},
	}
}

// heuristicsKeys are the keys of quorum.device.heuristics, beside exec_NAME.
func heuristicsKeys() []spec[Heuristics] {
	return []spec[Heuristics]{
		{name: "mode", kind: word, words: []string{"off", "sync", "on"}, what: "when to run heuristics: off (never), sync (on membership changes), or on (also periodically)",
			set: func(h *Heuristics, v value) { h.Mode = v.text }, get: func(h *Heuristics) (string, string) { return h.Mode, "" }},
		{name: "timeout", kind: millis, lo: 1000, hi: 120_000, what: "timeout in ms for periodic heuristics",
			set: func(h *Heuristics, v value) { h.Timeout = v.d },
			get: func(h *Heuristics) (string, string) { return orDefault(h.Timeout, 5*time.Second, "") }},
		{name: "sync_timeout", kind: millis, lo: 1000, hi: 120_000, what: "timeout in ms for heuristics after a membership change",
			set: func(h *Heuristics, v value) { h.SyncTimeout = v.d },
			get: func(h *Heuristics) (string, string) { return orDefault(h.SyncTimeout, 15*time.Second, "") }},
		{name: "interval", kind: millis, lo: 1000, hi: 3_600_000, what: "interval in ms between periodic heuristics",
			set: func(h *Heuristics, v value) { h.Interval = v.d },
			get: func(h *Heuristics) (string, string) { return orDefault(h.Interval, 30*time.Second, "") }},
	}
}

// device reads the section.
func (b *builder) device(s *section, d *Device) {
	b.deviceLine = s.line
	at := len(b.problems)
	read(b, s, "quorum.device", deviceKeys(), d)
	for _, sub := range s.subs {
		switch sub.name {
		case "net":
			read(b, sub, "quorum.device.net", netKeys(), &d.Net)
		case "heuristics":
			b.heuristics(sub, &d.Heuristics)
		default:
			b.strange(sub, "quorum.device", []string{"net", "heuristics"})
		}
	}
	if d.Model == "" && !Failed(b.problems[at:]) {
		b.say(s.line, Warning, "quorum.device.model", "set model: net, or remove the section", "the quorum device has no model and is ignored")
		b.c.Quorum.Device = nil
	}
	if d.Model == "net" && d.Net.Host == "" {
		b.say(s.line, Error, "quorum.device.net.host", "add net { host: ADDRESS } to the device section", "the quorum device host is required")
	}
}

func (b *builder) heuristics(s *section, h *Heuristics) {
	rest := *s
	rest.keys = nil
	for _, e := range s.keys {
		name, ok := strings.CutPrefix(e.name, "exec_")
		switch {
		case !ok:
			rest.keys = append(rest.keys, e)
		case e.value == "":
			b.say(e.line, Error, "quorum.device.heuristics."+e.name, "specify a command with its full path, or remove the key", "the value is missing")
		default:
			b.lines["quorum.device.heuristics."+e.name] = e.line
			h.Exec = slices.DeleteFunc(h.Exec, func(x Exec) bool { return x.Name == name })
			h.Exec = append(h.Exec, Exec{name, e.value})
		}
	}
	slices.SortFunc(h.Exec, func(x, y Exec) int { return strings.Compare(x.Name, y.Name) })
	read(b, &rest, "quorum.device.heuristics", heuristicsKeys(), h)
	if h.Mode != "off" && len(h.Exec) == 0 {
		b.say(s.line, Warning, "quorum.device.heuristics.mode", "add exec_NAME: COMMAND, or remove the section", "no heuristics command is configured")
	}
}

// checkDevice looks for settings of the device that contradict each other or the
// rest of the file, and fills in its votes.
func (b *builder) checkDevice(sum int, uneven bool) {
	d := b.c.Quorum.Device
	lms := d.Net.Algorithm == "lms"
	most := max(sum-1, 1)
	line := func(key string) int { return max(b.lines["quorum.device."+key], b.deviceLine) }
	if !d.votesSet {
		d.Votes = 1
		if lms {
			d.Votes = most
		}
	}
	switch {
	case b.c.Totem.ClusterName == "":
		b.say(b.deviceLine, Error, "totem.cluster_name", "add cluster_name to the totem section", "a quorum device requires a cluster name")
	case !lms && uneven:
		b.say(line("net.algorithm"), Error, "quorum.device.net.algorithm", "give each node one vote, or set algorithm: lms", "ffsplit requires one vote per node")
	case !lms && d.Votes != 1:
		b.say(line("votes"), Error, "quorum.device.votes", "set votes: 1", "ffsplit requires the quorum device to have one vote")
	case lms && len(b.c.Nodes) > 2:
		b.say(line("net.algorithm"), Info, "quorum.device.net.algorithm", "set algorithm: ffsplit if a majority of nodes should keep quorum without the server", "with lms, the cluster needs all its nodes for quorum while the quorum device server is unreachable")
	}
	if lms && d.Votes != most {
		b.say(line("votes"), Warning, "quorum.device.votes", "remove the key; its default is derived from the nodes' votes", "with lms, the quorum device needs %d votes for the last node to keep quorum", most)
	}
	if t := d.Net.TieBreaker; t != "lowest" && t != "highest" {
		id, err := member.ParseNodeID(t)
		if _, known := b.c.Node(id); err != nil || !known {
			b.say(line("net.tie_breaker"), Error, "quorum.device.net.tie_breaker", "use lowest, highest, or a node ID from the nodelist", "%q is not a node ID in the nodelist", t)
		}
	}
	if beat := b.c.Heartbeat(); beat*5/6 < b.c.Totem.Token {
		b.say(line("timeout"), Warning, "quorum.device.timeout", "remove it; the default is derived from token",
			"a heartbeat interval of %v is too short for a token timeout of %v: if a node stalls, the quorum device may give its vote to another partition while the stalled node still counts that vote", beat, b.c.Totem.Token)
	}
	if f := d.Net.Fingerprint; f != "" && !isFingerprint(f) {
		b.say(line("net.fingerprint"), Error, "quorum.device.net.fingerprint", "copy the fingerprint from the output of \"mainstay witness status\"", "%q is not a hexadecimal SHA-256 fingerprint", f)
	}
}

func isFingerprint(s string) bool {
	s = strings.ReplaceAll(s, ":", "")
	return len(s) == 64 && strings.Trim(strings.ToLower(s), "0123456789abcdef") == ""
}

// formatDevice writes the section.
func (c *Config) formatDevice(w *writer) {
	d := c.Quorum.Device
	if d == nil {
		return
	}
	w.open("device")
	w.text("model", d.Model)
	if d.votesSet {
		w.text("votes", strconv.Itoa(d.Votes))
	}
	w.millis("timeout", d.Timeout)
	w.text("sync_timeout", ms(d.SyncTimeout))
	w.open("net")
	for _, k := range netKeys() {
		if v, from := k.get(&d.Net); v != "" && from == "" && (k.name != "connect_timeout" || d.Net.ConnectTimeout > 0) {
			w.text(k.name, v)
		}
	}
	w.close()
	w.section("heuristics", func() {
		h := d.Heuristics
		if h.Mode != "off" {
			w.text("mode", h.Mode)
		}
		w.millis("timeout", h.Timeout)
		w.millis("sync_timeout", h.SyncTimeout)
		w.millis("interval", h.Interval)
		for _, x := range h.Exec {
			w.text("exec_"+x.Name, x.Command)
		}
	})
	w.close()
}
