// Package cmapkeys presents the configuration and state of a node as the keys of Corosync's
// configuration database.
package cmapkeys

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mainstay/conf"
	"mainstay/ops"
)

// Main returns the sorted keys of the default map, for a configuration and the text of its file.
func Main(s *ops.State, c *conf.Config, text []byte) []conf.Entry {
	m := entryList{list: conf.Entries(text)}
	m.add("config.reload_in_progress", "u8", 0)
	m.add("config.totemconfig_reload_in_progress", "u8", 0)
	impliedSettings(&m, s, text)
	runtimeTotem(&m, c)
	runtimeMembers(&m, s, c)
	runtimeVotes(&m, s, c)
	return m.sorted()
}

// impliedSettings adds the keys that clients need, although the file may omit them.
func impliedSettings(m *entryList, s *ops.State, text []byte) {
	written := map[string]string{}
	for _, e := range m.list {
		written[e.Name] = e.Value
	}
	m.add("quorum.provider", "str", "corosync_votequorum")
	c, _ := conf.Parse(text, "") // with the addresses as they are written
	if c.Totem.ClusterName != "" {
		m.add("totem.cluster_name", "str", c.Totem.ClusterName)
	}
	for position := range c.Nodes {
		path := fmt.Sprintf("nodelist.node.%d.", position)
		i := slices.IndexFunc(c.Nodes, func(n conf.Node) bool {
			return written[path+"nodeid"] == n.ID.String() || written[path+"name"] == n.Name || written[path+"ring0_addr"] == n.FirstAddr()
		})
		if i < 0 {
			continue
		}
		m.add(path+"nodeid", "u32", c.Nodes[i].ID)
		if c.Nodes[i].ID == s.SelfID {
			m.add("nodelist.local_node_pos", "u32", position)
		}
	}
}

// entryList grows a map of keys.
type entryList struct{ list []conf.Entry }

func (m *entryList) add(name, kind string, value any) {
	m.list = append(m.list, conf.Entry{Name: name, Type: kind, Value: fmt.Sprint(value)})
}

// sorted returns the keys by name. Of two with one name, it keeps the one that was added first.
func (m *entryList) sorted() []conf.Entry {
	slices.SortStableFunc(m.list, func(a, b conf.Entry) int { return strings.Compare(a.Name, b.Name) })
	return slices.CompactFunc(m.list, func(a, b conf.Entry) bool { return a.Name == b.Name })
}

// runtimeTotem are the times and sizes in effect; those that the ring takes from
// token by itself are told as it does.
func runtimeTotem(m *entryList, c *conf.Config) {
	t := c.Totem
	ms := func(d, def time.Duration) int64 {
		if d == 0 {
			d = def
		}
		return d.Milliseconds()
	}
	number := func(n, def int) int {
		if n == 0 {
			return def
		}
		return n
	}
	retransmit := max(ms(t.TokenRetransmit, t.Token/5), 1)
	for _, x := range []struct {
		name  string
		value any
	}{
		{"token", t.Token.Milliseconds()},
		{"token_retransmit", retransmit},
		{"token_retransmits_before_loss_const", max(t.Token.Milliseconds()/retransmit-1, 1)}, // at least; the first ones come sooner
		{"hold", ms(t.Hold, t.Token/3)},
		{"join", ms(t.Join, 50*time.Millisecond)},
		{"consensus", ms(t.Consensus, t.Token*6/5)},
		{"merge", ms(t.Merge, 200*time.Millisecond)},
		{"window_size", number(t.WindowSize, 64)},
		{"max_messages", number(t.MaxMessages, 64)},
	} {
		m.add("runtime.config.totem."+x.name, "u32", x.value)
	}
}

// runtimeMembers tells who was a member and who is.
func runtimeMembers(m *entryList, s *ops.State, c *conf.Config) {
	for _, p := range s.Peers {
		if !p.Member {
			continue
		}
		var ip strings.Builder
		for link, a := range p.Addrs {
			if a != "" {
				fmt.Fprintf(&ip, "r(%d) ip(%s) ", link, a)
			}
		}
		path := "runtime.members." + p.ID.String() + "."
		m.add(path+"config_version", "u64", c.Totem.ConfigVersion)
		m.add(path+"ip", "str", ip.String())
		m.add(path+"join_count", "u32", 1)
		m.add(path+"status", "str", "joined")
	}
}

// runtimeVotes tells how votes are counted.
func runtimeVotes(m *entryList, s *ops.State, c *conf.Config) {
	const path = "runtime.votequorum."
	flag := func(on bool) int {
		if on {
			return 1
		}
		return 0
	}
	has := func(f string) bool { return slices.Contains(s.Quorum.Flags, f) }
	m.add(path+"this_node_id", "u32", s.SelfID)
	m.add(path+"two_node", "u8", flag(has("2Node")))
	m.add(path+"ev_barrier", "u32", max(s.Quorum.Highest, s.Quorum.Expected))
	if v := s.Quorum.Voters; len(v) > 0 {
		m.add(path+"lowest_node_id", "u32", v[0].Node)
		m.add(path+"highest_node_id", "u32", v[len(v)-1].Node)
	}
	if has("WaitForAll") {
		m.add(path+"wait_for_all_status", "u8", flag(strings.HasPrefix(s.Quorum.WhyNot, "wait_for_all")))
	}
	if d := s.Quorum.Device; d != nil {
		m.add(path+"qdevice_can_operate", "u8", flag(d.Alive))
		m.add(path+"qdevice_master_wins", "u8", 0)
	}
	if c.Quorum.AutoTieBreaker {
		m.add(path+"atb_type", "u32", map[string]int{"": 1, "lowest": 1, "highest": 2}[c.Quorum.TieBreakerNode]+3*flag(strings.ContainsAny(c.Quorum.TieBreakerNode, "0123456789")))
	}
}

// Stats returns the sorted keys of the statistics map, which describe the links.
func Stats(s *ops.State) []conf.Entry {
	var m entryList
	for _, p := range s.Peers {
		for _, l := range s.Links {
			if l.Node != p.Name {
				continue
			}
			path := fmt.Sprintf("stats.knet.node%s.link%d.", p.ID, l.Link)
			up := 0
			if l.Up {
				up = 1
			}
			m.add(path+"enabled", "u8", 1)
			m.add(path+"connected", "u8", up)
			m.add(path+"latency_ave", "u32", l.RTT.Microseconds())
			m.add(path+"mtu", "u32", l.MTU)
			m.add(path+"loss_percent", "flt", fmt.Sprintf("%f", 100*l.Loss))
		}
	}
	return m.sorted()
}
