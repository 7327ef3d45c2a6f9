package conf

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"mainstay/member"
)

// builder turns sections into settings.
type builder struct {
	*reader
	c          *Config
	lines      map[string]int // where a key was set, by path
	bound      []bound
	listed     [MaxLinks][]entry // memberaddr keys, per link
	claimed    []claim
	nodeLines  []placed // in file order
	deviceLine int
	cipher     string // crypto_cipher
	hash       string // crypto_hash
}

// bound is a network that a multicast-era file names in place of nodes.
type bound struct {
	Interface
	line int
}

// claim is an address that a node has.
type claim struct {
	addr string
	link int
	line int
}

// placed is where a node stands.
type placed struct {
	id   member.NodeID
	name string
	line int
}

func (b *builder) build(root *section) {
	b.lines = map[string]int{}
	b.c.Totem = Totem{Transport: "knet", Token: DefaultToken, Encrypted: true, LinkMode: "passive", Interfaces: map[int]Interface{}}
	b.c.Quorum = Quorum{Provider: "corosync_votequorum", Window: 10 * time.Second}
	for _, e := range root.keys {
		if e.name == "compatibility" {
			b.say(e.line, Info, e.name, removeAfterCorosync, "not needed: there is only one protocol version")
			continue
		}
		b.say(e.line, Warning, e.name, "move it into the appropriate section", "a key outside a section is ignored")
	}
	for _, s := range root.subs {
		switch s.name {
		case "totem":
			b.totem(s)
		case "nodelist":
			b.nodelist(s)
		case "quorum":
			b.quorum(s)
		case "logging":
			b.logging(s)
		case "system":
			b.system(s)
		case "uidgid":
			b.uidgid(s)
		case "resources":
			b.watchdog(s)
		default:
			if why, ok := retired[s.name]; ok {
				b.say(s.line, Info, s.name, removeAfterCorosync, "not needed: %s", why)
				continue
			}
			sev := Warning
			if slices.Contains(sectionNames, strings.ToLower(s.name)) {
				sev = Error // as Corosync has it: what it says would be lost
			}
			b.say(s.line, sev, s.name, near(s.name, sectionNames), "unknown section is ignored")
		}
	}
	b.finish()
}

// strange reports a section that is not known where it stands.
func (b *builder) strange(s *section, path string, known []string) {
	b.say(s.line, Warning, path+"."+s.name, near(s.name, known), "unknown section is ignored")
}

// uidgid checks the shape of a section that the server of Corosync's libraries reads.
func (b *builder) uidgid(s *section) {
	known := []string{"uid", "gid"}
	for _, e := range s.keys {
		if !slices.Contains(known, e.name) {
			b.unknown(e, s.name, known)
		}
	}
	for _, sub := range s.subs {
		b.strange(sub, s.name, nil)
	}
}

// unknown reports a key that is not known where it stands.
func (b *builder) unknown(e entry, path string, known []string) {
	b.say(e.line, Warning, path+"."+e.name, near(e.name, known), "unknown key is ignored")
}

// finish looks at what can only be judged when all is read.
func (b *builder) finish() {
	c := b.c
	b.protection()
	if c.Totem.Encrypted && c.Totem.Key != "" && c.Totem.KeyFile == "" {
		b.say(b.lines["totem.key"], Warning, "totem.key", "move the key to a file that only root can read, and set keyfile to its path",
			"anyone who can read this file can read the authentication key")
	}
	for i := range c.Nodes {
		if c.Nodes[i].Votes < 0 {
			c.Nodes[i].Votes = 1
			if c.Quorum.votes != nil {
				c.Nodes[i].Votes = *c.Quorum.votes
			}
		}
	}
	slices.SortStableFunc(c.Nodes, func(x, y Node) int { return cmp.Compare(x.ID, y.ID) })
	if len(c.Nodes) == 0 {
		b.withoutNodes()
	}
	b.duplicates()
	b.sameLinks()
	b.timing()
	b.votes()
	if c.Engine == "corosync" {
		b.leaveToCorosync()
	}
}

// leaveToCorosync keeps from judging what an installed Corosync reads: which of its
// keys it needs, and which values it takes, is its own matter.
func (b *builder) leaveToCorosync() {
	b.problems = slices.DeleteFunc(b.problems, func(p Problem) bool {
		section, _, _ := strings.Cut(p.Key, ".")
		if p.Key == "totem.stall_tolerance" {
			return false // it is ours
		}
		return (section == "totem" || section == "quorum") && p.Severity != Error || p.Severity == Info && p.Key != "system.engine"
	})
	for i := range b.problems {
		section, _, _ := strings.Cut(b.problems[i].Key, ".")
		if section == "totem" || section == "quorum" {
			b.problems[i].Severity = Warning
		}
	}
}

// withoutNodes explains what a multicast-era file lacks.
func (b *builder) withoutNodes() {
	if b.fromMembers() {
		return
	}
	if len(b.bound) == 0 {
		b.say(0, Error, "nodelist", "add a nodelist with a node section (name, nodeid, ring0_addr) for each node", "no nodes are defined")
		return
	}
	for _, f := range b.bound {
		b.say(f.line, Error, "nodelist", "add a nodelist with a node section (name, nodeid, ring"+strconv.Itoa(f.Link)+"_addr) for each node, using its address on that network",
			"multicast discovery on network %s is not supported; nodes must be listed by address", f.BindNet)
	}
}

// memberSections gathers the member sections of an interface, by which files of
// Corosync 1 listed the addresses of all nodes where there was no multicast.
func (b *builder) memberSections(s *section, link int) {
	for _, sub := range s.subs {
		if sub.name != "member" {
			b.strange(sub, "totem.interface", []string{"member"})
			continue
		}
		for _, e := range sub.keys {
			switch {
			case e.name != "memberaddr":
				b.unknown(e, "totem.interface.member", []string{"memberaddr"})
			case badAddr(e.value) != "":
				b.say(e.line, Error, "totem.interface.member.memberaddr", "use an IP address or a host name, without a port", "%q %s", e.value, badAddr(e.value))
			case link >= 0 && link < MaxLinks:
				b.listed[link] = append(b.listed[link], e)
			}
		}
	}
}

// fromMembers makes the nodelist of a file that lists members per interface: the
// n-th member of each is one node, and n its number.
func (b *builder) fromMembers() bool {
	first := b.listed[0]
	if len(first) == 0 {
		return false
	}
	for i, e := range first {
		n := Node{ID: member.NodeID(i + 1), Name: e.value, Votes: 1}
		if v := b.c.Quorum.votes; v != nil {
			n.Votes = *v
		}
		for link := range MaxLinks {
			if i < len(b.listed[link]) {
				a := b.listed[link][i]
				n.Addrs = append(n.Addrs, a.value)
				b.claimed = append(b.claimed, claim{a.value, link, a.line})
			}
		}
		b.nodeLines = append(b.nodeLines, placed{n.ID, n.Name, e.line})
		b.c.Nodes = append(b.c.Nodes, n)
	}
	b.say(first[0].line, Warning, "nodelist", "add a nodelist with name, nodeid and ring0_addr for each node; it determines the node names in the cluster",
		"nodes are read from the member sections, numbered in order and named after their addresses")
	return true
}

// duplicates looks for nodes that share what must be their own.
func (b *builder) duplicates() {
	ids, names := map[member.NodeID]int{}, map[string]int{}
	for _, n := range b.nodeLines {
		if first, twice := ids[n.id]; twice {
			b.say(n.line, Error, "nodelist.node.nodeid", "give each node a unique nodeid", "duplicate nodeid %s (also on line %d)", n.id, first)
		}
		if first, twice := names[n.name]; twice && n.name != "" {
			b.say(n.line, Error, "nodelist.node.name", "give each node a unique name", "duplicate name %q (also on line %d)", n.name, first)
		}
		ids[n.id], names[n.name] = n.line, n.line
	}
	addrs := map[string]int{}
	for _, a := range b.claimed {
		key := a.addr
		if ip, err := netip.ParseAddr(a.addr); err == nil {
			key = ip.Unmap().String()
		}
		if first, twice := addrs[key]; twice {
			b.say(a.line, Error, "nodelist.node.ring"+strconv.Itoa(a.link)+"_addr", "use a unique address for each link of each node", "duplicate address %s (also on line %d)", a.addr, first)
			continue
		}
		addrs[key] = a.line
	}
}

// sameLinks checks that all nodes are on the same links, each with one kind of address.
func (b *builder) sameLinks() {
	if len(b.c.Nodes) == 0 {
		return
	}
	links := b.c.LinkNumbers()
	for _, n := range b.c.Nodes {
		have := n.linkNumbers()
		if slices.Equal(have, links) || len(have) == 0 {
			continue
		}
		i := slices.IndexFunc(b.nodeLines, func(p placed) bool { return p.id == n.ID })
		msg := fmt.Sprintf("node %s has %d addresses, but other nodes have %d", n.Name, len(have), len(links))
		if len(have) == len(links) {
			msg = fmt.Sprintf("node %s uses links %s, but other nodes use %s", n.Name, numbers(have), numbers(links))
		}
		b.say(b.nodeLines[i].line, Error, "nodelist.node", "give the node an address on every link, or remove the link from all nodes", "%s", msg)
	}
	family := map[int]bool{} // link → is IPv4
	for _, a := range b.claimed {
		ip, err := netip.ParseAddr(a.addr)
		if err != nil {
			continue
		}
		is4 := ip.Unmap().Is4()
		if first, ok := family[a.link]; ok && first != is4 {
			b.say(a.line, Error, "nodelist.node.ring"+strconv.Itoa(a.link)+"_addr", "use one address family per link", "link %d mixes IPv4 and IPv6 addresses", a.link)
			return
		}
		family[a.link] = is4
	}
	b.strayInterfaces(links)
}

// LinkNumbers are the links of the cluster: those of the node that is on most of them.
func (c *Config) LinkNumbers() []int {
	var most []int
	for _, n := range c.Nodes {
		if l := n.linkNumbers(); len(l) > len(most) {
			most = l
		}
	}
	return most
}

// numbers lists numbers: "0, 2".
func numbers(list []int) string {
	words := make([]string, len(list))
	for i, n := range list {
		words[i] = strconv.Itoa(n)
	}
	return strings.Join(words, ", ")
}

// strayInterfaces looks for settings of links on which no node is.
func (b *builder) strayInterfaces(links []int) {
	for link := range MaxLinks {
		f, ok := b.c.Totem.Interfaces[link]
		if !ok {
			continue
		}
		at := b.lines["totem.interface."+strconv.Itoa(link)+".linknumber"] + b.lines["totem.interface."+strconv.Itoa(link)+".ringnumber"]
		if !slices.Contains(links, link) {
			b.say(at, Warning, "totem.interface", "add ring"+strconv.Itoa(link)+"_addr to every node, or remove the section", "link %d is configured, but no node has an address on it", link)
		}
		if f.PingInterval > 0 && f.PingTimeout > 0 && f.PingTimeout <= f.PingInterval {
			b.say(b.lines["totem.interface."+strconv.Itoa(link)+".knet_ping_timeout"], Warning, "totem.interface.knet_ping_timeout",
				"set it to at least three times knet_ping_interval, or remove both keys", "%v must be greater than knet_ping_interval (%v); using the defaults for both", f.PingTimeout, f.PingInterval)
			f.PingInterval, f.PingTimeout = 0, 0
			b.c.Totem.Interfaces[link] = f
		}
	}
}

// timing applies the coefficient and looks for times that contradict each other.
func (b *builder) timing() {
	t := &b.c.Totem
	if n := len(b.c.Nodes); n > 2 && t.TokenCoefficient > 0 {
		t.Token += time.Duration(n-2) * t.TokenCoefficient
	}
	for _, x := range []struct {
		key string
		d   *time.Duration
	}{{"token_retransmit", &t.TokenRetransmit}, {"hold", &t.Hold}, {"join", &t.Join}} {
		if *x.d >= t.Token {
			b.say(b.lines["totem."+x.key], Warning, "totem."+x.key, "remove the key; its default is derived from the token timeout", "%v must be less than token (%v); using the default", *x.d, t.Token)
			*x.d = 0
		}
	}
	b.checkTolerance()
	if t.Consensus > 0 && t.Consensus < t.Token*6/5 && len(b.c.Nodes) != 2 {
		b.say(b.lines["totem.consensus"], Info, "totem.consensus", "remove the key; its default is derived from the token timeout", "%v is less than 1.2 * token, the minimum that Corosync recommends", t.Consensus)
	}
}

// votes looks for settings of the quorum section that contradict each other or the nodelist.
func (b *builder) votes() {
	q, nodes := &b.c.Quorum, b.c.Nodes
	if q.TwoNode && len(nodes) != 2 && len(nodes) != 0 {
		sev := Warning
		if len(nodes) == 1 {
			sev = Info // the second may come
		}
		b.say(b.lines["quorum.two_node"], sev, "quorum.two_node", "remove it", "two_node is set, but the nodelist has %d nodes; two_node is disabled", len(nodes))
		q.TwoNode = false
	}
	if q.TwoNode && q.ExpectedVotes != 0 && q.ExpectedVotes != 2 {
		b.say(b.lines["quorum.expected_votes"], Error, "quorum.expected_votes", "remove expected_votes", "two_node requires expected_votes to be 2, not %d", q.ExpectedVotes)
	}
	sum, uneven := 0, false
	for _, n := range nodes {
		sum += n.Votes
		uneven = uneven || n.Votes != 1
	}
	if len(nodes) > 0 && sum == 0 {
		b.say(0, Error, "nodelist.node.quorum_votes", "give at least one node a vote", "no node has a vote")
	}
	if q.ExpectedVotes != 0 && len(nodes) > 0 && q.ExpectedVotes < sum {
		b.say(b.lines["quorum.expected_votes"], Warning, "quorum.expected_votes", "remove the key; its default is derived from the nodelist",
			"expected_votes is %d, but the nodes have %d votes in total: two partitions could both have quorum", q.ExpectedVotes, sum)
	}
	if q.LastManStanding && uneven {
		b.say(b.lines["quorum.last_man_standing"], Warning, "quorum.last_man_standing", "give each node one vote, or remove this key", "this option requires one vote per node and is disabled")
		q.LastManStanding = false
	}
	if q.TieBreakerNode != "" && !q.AutoTieBreaker {
		b.say(b.lines["quorum.auto_tie_breaker_node"], Warning, "quorum.auto_tie_breaker_node", "set auto_tie_breaker: yes", "this key has no effect without auto_tie_breaker")
	}
	b.tieBreaker()
	if len(nodes) > MaxNodes && b.c.Engine == "ring" {
		b.say(b.nodeLines[MaxNodes].line, Error, "nodelist", "remove nodes, or split the cluster", "the nodelist has %d nodes; the limit is %d", len(nodes), MaxNodes)
	}
	if q.Device == nil {
		return
	}
	for _, x := range []struct {
		key string
		on  bool
	}{{"auto_tie_breaker", q.AutoTieBreaker}, {"last_man_standing", q.LastManStanding}, {"two_node", q.TwoNode}} {
		if x.on {
			b.say(b.lines["quorum."+x.key], Error, "quorum."+x.key, "remove either this key or the device section", "this option cannot be combined with a quorum device")
		}
	}
	b.checkDevice(sum, uneven)
}

// tieBreaker checks auto_tie_breaker_node.
func (b *builder) tieBreaker() {
	list := b.c.Quorum.TieBreakerNode
	if b.c.Quorum.AutoTieBreaker && len(b.c.Nodes)%2 == 1 {
		b.say(b.lines["quorum.auto_tie_breaker"], Warning, "quorum.auto_tie_breaker", "remove it", "this option has no effect: %d nodes cannot split into equal halves", len(b.c.Nodes))
	}
	if list == "" || list == "lowest" || list == "highest" {
		return
	}
	for _, w := range strings.Fields(strings.ReplaceAll(list, ",", " ")) {
		id, err := member.ParseNodeID(w)
		_, listed := b.c.Node(id)
		if err != nil || !listed {
			b.say(b.lines["quorum.auto_tie_breaker_node"], Warning, "quorum.auto_tie_breaker_node", "use lowest, highest, or node IDs from the nodelist", "%q is not a node ID in the nodelist", w)
		}
	}
}

func isIP(s string) bool {
	_, err := netip.ParseAddr(s)
	return err == nil
}
