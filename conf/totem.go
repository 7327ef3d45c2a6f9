package conf

import (
	"slices"
	"strconv"
	"time"
)

// Limits of the totem section, in milliseconds.
const (
	leastToken = 20
	mostToken  = 600_000
)

// orDefault is a duration in effect: what is set, or a default and where it comes from.
func orDefault(d, def time.Duration, from string) (string, string) {
	if d > 0 {
		return ms(d), ""
	}
	return ms(def), from
}

// totemKeys are the keys of the totem section (corosync.conf(5)).
func totemKeys() []spec[Totem] {
	return slices.Concat(identityKeys(), linkKeys(), toleranceKeys(), timeKeys(), goneKeys())
}

// identityKeys are about who may speak.
func identityKeys() []spec[Totem] {
	return []spec[Totem]{
		{name: "version", kind: number, lo: 2, hi: 2, what: "configuration format version; must be 2",
			set: func(*Totem, value) {}, get: func(*Totem) (string, string) { return "2", "" }},
		{name: "cluster_name", what: "cluster name; nodes with different cluster names cannot communicate",
			set: func(t *Totem, v value) { t.ClusterName = v.text }, get: func(t *Totem) (string, string) { return t.ClusterName, "" }},
		{name: "config_version", kind: number, what: "version of this file, for information only; a node with a different version can still join",
			set: func(t *Totem, v value) { t.ConfigVersion = uint64(v.n) },
			get: func(t *Totem) (string, string) { return strconv.FormatUint(t.ConfigVersion, 10), "" }},
		{name: "transport", what: "network transport; all links always use unicast UDP",
			set: func(*Totem, value) {}, get: func(t *Totem) (string, string) { return t.Transport, "" }},
		{name: "secauth", kind: yesNo, what: "encrypt and authenticate cluster traffic with AES-256-GCM; in a corosync.conf, the default is on only if an authentication key exists",
			set: func(t *Totem, v value) { t.Encrypted = v.yes }, get: func(t *Totem) (string, string) {
				if t.KeyOptional {
					return "auto", "on if an authentication key exists"
				}
				return yes(t.Encrypted), ""
			}},
		{name: "keyfile", what: "path of the authentication key, which must be the same on all nodes",
			set: func(t *Totem, v value) { t.KeyFile = v.text },
			get: func(t *Totem) (string, string) {
				if t.KeyFile == "" && t.Encrypted && t.Key == "" {
					return "authkey", "authkey in the directory of this file"
				}
				return t.KeyFile, ""
			}},
		{name: "key", what: "the authentication key itself; keyfile takes precedence",
			set: func(t *Totem, v value) { t.Key = v.text },
			get: func(t *Totem) (string, string) {
				if t.Key == "" {
					return "", ""
				}
				return "(not shown)", ""
			}},
	}
}

// linkKeys are about how packets travel.
func linkKeys() []spec[Totem] {
	return []spec[Totem]{
		{name: "link_mode", kind: word, words: []string{"passive", "active", "rr"}, what: "how multiple links are used: passive (the best link), active (all links), or rr (round robin)",
			set: func(t *Totem, v value) { t.LinkMode = v.text }, get: func(t *Totem) (string, string) { return t.LinkMode, "" }},
		{name: "rrp_mode", kind: word, words: []string{"none", "active", "passive"}, what: "legacy name for link_mode",
			set: func(t *Totem, v value) {
				if v.text == "active" && t.LinkMode == "passive" {
					t.LinkMode = "active"
				}
			}, get: func(*Totem) (string, string) { return "", "" }},
		{name: "ip_version", kind: word, words: []string{"ipv4", "ipv6", "ipv4-6", "ipv6-4"}, what: "IP version used to resolve host names in the nodelist",
			set: func(t *Totem, v value) { t.IPVersion = v.text },
			get: func(t *Totem) (string, string) {
				if t.IPVersion == "" {
					return "ipv6-4", ""
				}
				return t.IPVersion, ""
			}},
		{name: "netmtu", kind: number, lo: 1100, hi: wholeMTU, what: "maximum packet size in bytes, including all headers",
			set: setMTU, get: totemMTU},
		{name: "knet_mtu", kind: number, hi: wholeMTU, what: "maximum packet size in bytes, including all headers; 0 uses netmtu",
			set: setMTU, get: func(*Totem) (string, string) { return "", "" }},
	}
}

// timeKeys are about the protocol's patience.
func timeKeys() []spec[Totem] {
	return []spec[Totem]{
		{name: "token", kind: millis, lo: leastToken, hi: mostToken,
			what: "token timeout in ms, which sets the timing of the membership protocol. The default stall_tolerance is derived from it, using Corosync's default of 3000 if token is not set",
			set:  func(t *Totem, v value) { t.Token, t.TokenSet = v.d, true },
			get:  func(t *Totem) (string, string) { return ms(t.Token), "" }},
		{name: "token_coefficient", kind: millis, hi: mostToken, what: "time in ms added to the token timeout for each node beyond two. If this key is not set, the default stall_tolerance is calculated with Corosync's default of 650",
			set: func(t *Totem, v value) { t.TokenCoefficient, t.CoefficientSet = v.d, true }, get: func(t *Totem) (string, string) { return ms(t.TokenCoefficient), "" }},
		{name: "token_retransmit", kind: millis, lo: 1, hi: mostToken, what: "time in ms after which the token is retransmitted",
			set: func(t *Totem, v value) { t.TokenRetransmit = v.d },
			get: func(t *Totem) (string, string) { return orDefault(t.TokenRetransmit, t.Token/5, "token / 5") }},
		{name: "hold", kind: millis, lo: 1, hi: mostToken, what: "time in ms for which a node holds the token before passing it on, when there are no messages to send",
			set: func(t *Totem, v value) { t.Hold = v.d },
			get: func(t *Totem) (string, string) { return orDefault(t.Hold, t.Token/3, "token / 3") }},
		{name: "join", kind: millis, lo: 1, hi: mostToken, what: "interval in ms between attempts to form a membership; in clusters of more than 16 nodes, the default rises to 200",
			set: func(t *Totem, v value) { t.Join = v.d },
			get: func(t *Totem) (string, string) {
				return orDefault(t.Join, min(50*time.Millisecond, t.Token/4), "50, or token / 4 if that is less")
			}},
		{name: "consensus", kind: millis, lo: 1, hi: mostToken, what: "time in ms that the nodes wait to agree on a new membership, unless the missing node is known to be down",
			set: func(t *Totem, v value) { t.Consensus = v.d },
			get: func(t *Totem) (string, string) { return orDefault(t.Consensus, t.Token*6/5, "1.2 * token") }},
		{name: "merge", kind: millis, lo: 1, hi: mostToken, what: "interval in ms between probes for nodes outside the membership",
			set: func(t *Totem, v value) { t.Merge = v.d },
			get: func(t *Totem) (string, string) { return orDefault(t.Merge, 200*time.Millisecond, "") }},
		{name: "window_size", kind: number, lo: 1, hi: 4096, what: "maximum number of packets sent per token rotation",
			set: func(t *Totem, v value) { t.WindowSize = v.n },
			get: func(t *Totem) (string, string) { return strconv.Itoa(either(t.WindowSize, 64)), "" }},
		{name: "max_messages", kind: number, lo: 1, hi: 4096, what: "maximum number of packets that one node sends each time it holds the token",
			set: func(t *Totem, v value) { t.MaxMessages = v.n },
			get: func(t *Totem) (string, string) {
				if t.MaxMessages > 0 {
					return strconv.Itoa(t.MaxMessages), ""
				}
				return strconv.Itoa(either(t.WindowSize, 64)), "same as window_size"
			}},
	}
}

// goneKeys are those that have no effect here.
func goneKeys() []spec[Totem] {
	return []spec[Totem]{
		gone[Totem]("vsftype", "Mainstay always uses quorum to decide which partition may run resources"),
		gone[Totem]("threads", "encryption does not use separate threads"),
		gone[Totem]("clear_node_high_bit", "node IDs are set in the nodelist"),
		gone[Totem]("nodeid", "node IDs are set in the nodelist"),
		gone[Totem]("crypto_model", "AES-256-GCM is built in"),
		gone[Totem]("crypto_type", "AES-256-GCM is built in"),
		gone[Totem]("crypto_hash", "AES-256-GCM also authenticates packets"),
		{name: "crypto_cipher", what: "the cipher is always AES-256-GCM; only \"secauth: off\" disables it",
			set: func(*Totem, value) {}, get: func(*Totem) (string, string) { return "", "" }},
		gone[Totem]("crypto_compat", "Mainstay has only one packet format"),
		gone[Totem]("token_retransmits_before_loss_const", "the token retransmission interval is derived from the token timeout; set token_retransmit to change it"),
		gone[Totem]("token_warning", "the longest token delay is always measured and reported"),
		gone[Totem]("fail_recv_const", "a node that receives no messages is removed from the membership after a timeout"),
		gone[Totem]("seqno_unchanged_const", "a node holds the token as soon as there are no messages to send"),
		gone[Totem]("heartbeat_failures_allowed", "all links are always monitored with heartbeats"),
		gone[Totem]("max_network_delay", "network delay is measured automatically"),
		gone[Totem]("miss_count_const", "missing messages are requested immediately"),
		gone[Totem]("send_join", "join messages are not sent in bursts"),
		gone[Totem]("downcheck", "links are monitored continuously"),
		gone[Totem]("knet_compression_model", "packets are not compressed"),
		gone[Totem]("knet_compression_threshold", "packets are not compressed"),
		gone[Totem]("knet_compression_level", "packets are not compressed"),
		gone[Totem]("knet_pmtud_interval", "packets fit a standard Ethernet MTU; use netmtu to change the size"),
		gone[Totem]("block_unlisted_ips", "packets from unlisted addresses are always dropped and reported"),
		gone[Totem]("cancel_token_hold_on_retransmit", "a node that is holding the token releases it as soon as there is a message to send"),
		gone[Totem]("cluster_uuid", "a cluster is identified by its name and its authentication key"),
		gone[Totem]("ip_dscp", "packets are not marked with DSCP"),
		gone[Totem]("rrp_problem_count_timeout", "links are monitored with heartbeats; see knet_ping_timeout"),
		gone[Totem]("rrp_problem_count_threshold", "links are monitored with heartbeats; see knet_ping_timeout"),
		gone[Totem]("rrp_problem_count_mcast_threshold", "links are monitored with heartbeats; see knet_ping_timeout"),
		gone[Totem]("rrp_token_expired_timeout", "links are monitored with heartbeats; see knet_ping_timeout"),
		gone[Totem]("rrp_autorecovery_check_timeout", "links recover automatically"),
	}
}

// wholeMTU is Corosync's default of netmtu: packets of any size go to its links,
// which cut them to what the network takes.
const wholeMTU = 65536

func setMTU(t *Totem, v value) {
	if v.n > 0 && v.n < wholeMTU {
		t.MTU = v.n
	}
}

func totemMTU(t *Totem) (string, string) {
	if t.MTU == 0 {
		return "1500", "1500, the standard Ethernet MTU"
	}
	return strconv.Itoa(t.MTU), ""
}

func either(n, def int) int {
	if n > 0 {
		return n
	}
	return def
}

// interfaceKeys are the keys of totem.interface.
func interfaceKeys() []spec[Interface] {
	const unicast = "nodes communicate over unicast UDP"
	link := func(f *Interface, v value) { f.Link = v.n }
	none := func(*Interface) (string, string) { return "", "" }
	return []spec[Interface]{
		{name: "linknumber", kind: number, hi: MaxLinks - 1, what: "number of the link that this section configures", set: link, get: none},
		{name: "ringnumber", kind: number, hi: MaxLinks - 1, what: "legacy name for linknumber", set: link, get: none},
		{name: "mcastport", kind: number, lo: 1, hi: 65535, what: "UDP port of the link",
			set: func(f *Interface, v value) { f.Port = v.n },
			get: func(f *Interface) (string, string) {
				return strconv.Itoa(either(f.Port, DefaultPort+f.Link)), "5405 + link"
			}},
		{name: "knet_link_priority", kind: number, hi: 255, what: "in passive mode, the working link with the highest priority is used",
			set: func(f *Interface, v value) { f.Priority = v.n },
			get: func(f *Interface) (string, string) { return strconv.Itoa(f.Priority), "" }},
		{name: "knet_ping_interval", kind: millis, lo: 1, hi: mostToken, what: "interval in ms between heartbeats on the link",
			set: func(f *Interface, v value) { f.PingInterval = v.d },
			get: func(f *Interface) (string, string) {
				if f.PingInterval == 0 {
					return "adaptive", "token / 4, alternating between links"
				}
				return ms(f.PingInterval), ""
			}},
		{name: "knet_ping_timeout", kind: millis, lo: 1, hi: mostToken, what: "time in ms without a heartbeat after which the link is marked down",
			set: func(f *Interface, v value) { f.PingTimeout = v.d },
			get: func(f *Interface) (string, string) {
				if f.PingTimeout == 0 {
					return "adaptive", "three heartbeat intervals, but at least the token timeout"
				}
				return ms(f.PingTimeout), ""
			}},
		{name: "knet_pong_count", kind: number, lo: 1, hi: 100, what: "number of heartbeat replies required before a link is marked up again",
			set: func(f *Interface, v value) { f.PongCount = v.n },
			get: func(f *Interface) (string, string) { return strconv.Itoa(either(f.PongCount, 2)), "" }},
		{name: "bindnetaddr", what: "network address of the link; node addresses come from the nodelist instead",
			set: func(f *Interface, v value) { f.BindNet = v.text }, get: none},
		gone[Interface]("mcastaddr", unicast),
		gone[Interface]("broadcast", unicast),
		gone[Interface]("ttl", unicast),
		gone[Interface]("knet_transport", "links always use UDP"),
		gone[Interface]("knet_ping_precision", "latency is averaged over recent heartbeats"),
	}
}
