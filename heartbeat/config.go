package heartbeat

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// Host is what is known of the machine on which the files are.
type Host struct {
	Name  string
	Addrs map[string][]string // its addresses by device
	Names map[string]string   // addresses of nodes, as far as their names are known
	// Unit finds the systemd unit or init script of that name: "systemd:NAME", "lsb:NAME"
	// or "".
	Unit func(name string) string
}

// Config writes the configuration file of all nodes.
func (s *Setup) Config(h Host) string {
	if s.autojoin == "any" {
		s.joinAutomatically(h.Name)
	}
	links := s.links(h)
	var b strings.Builder
	fmt.Fprintf(&b, "totem {\n\tversion: 2\n\tcluster_name: %s\n\tsecauth: on\n", s.Cluster)
	if s.Dead > 0 {
		fmt.Fprintf(&b, "\tstall_tolerance: %d\n", s.Dead/time.Millisecond)
	}
	for i := range links {
		if s.Port != 0 && s.Port != usualPort {
			fmt.Fprintf(&b, "\tinterface {\n\t\tlinknumber: %d\n\t\tmcastport: %d\n\t}\n", i, min(s.Port, 65536-len(links))+i)
		}
	}
	b.WriteString("}\n\nquorum {\n\tprovider: corosync_votequorum\n")
	if len(s.Nodes) == 2 {
		b.WriteString("\ttwo_node: 1\n\tpair_fence_delay: 10000\n")
	}
	b.WriteString("}\n\nnodelist {\n")
	for i, n := range s.Nodes {
		fmt.Fprintf(&b, "\tnode {\n\t\tname: %s\n\t\tnodeid: %d\n", n, i+1)
		for j, l := range links {
			fmt.Fprintf(&b, "\t\tring%d_addr: %s\n", j, l[i])
		}
		b.WriteString("\t}\n")
	}
	b.WriteString("}\n")
	if s.Log != "" {
		fmt.Fprintf(&b, "\nlogging {\n\tto_logfile: yes\n\tlogfile: %s\n}\n", s.Log)
	}
	return b.String()
}

const maxLinks = 8

// links are the addresses of the nodes in each network that all of them are in.
func (s *Setup) links(h Host) [][]string {
	var out [][]string
	var seen []string
	for _, m := range s.Media {
		if slices.Contains(seen, m.Device) {
			continue
		}
		seen = append(seen, m.Device)
		if len(out) == maxLinks {
			s.tell(m.note, true, "%s is not used: a cluster has at most %d links", m.Device, maxLinks)
			continue
		}
		l, missing := s.link(h, m.Device, len(out) == 0)
		if missing != "" {
			s.tell(m.note, true, "cannot determine the address of %s on %s; add ring%d_addr", missing, m.Device, len(out))
			continue
		}
		s.tell(m.note, false, "link %d: %s", len(out), strings.Join(l, ", "))
		out = append(out, l)
	}
	for _, m := range s.Media {
		if s.Notes[m.note].Now == "" {
			s.tell(m.note, false, "part of the same link")
		}
	}
	if len(out) == 0 { // names are addresses, too
		out = append(out, s.Nodes)
	}
	return out
}

// ownAddress chooses among this node's addresses on a device: the one that ha.cf names, since
// another may be a cluster address, or else the first of the peers' address family.
func (s *Setup) ownAddress(own []string, device string, peers []string) string {
	for _, a := range own {
		if slices.ContainsFunc(s.Media, func(m Medium) bool { return m.Device == device && m.Peer == a }) {
			return a
		}
	}
	for _, a := range own {
		if len(peers) == 0 || strings.Contains(a, ":") == strings.Contains(peers[0], ":") {
			return a
		}
	}
	return ""
}

// link is the address of each node on a device; missing is a node that has none. Where
// packets went to everybody, names tell the addresses, but in one network only.
func (s *Setup) link(h Host, device string, first bool) (l []string, missing string) {
	own := h.Addrs[device]
	var peers []string
	for _, m := range s.Media {
		peer := cmp.Or(h.Names[s.member(m.Peer)], m.Peer)
		if m.Device == device && peer != "" && !slices.Contains(own, peer) && !strings.EqualFold(m.Peer, h.Name) && !slices.Contains(peers, peer) {
			peers = append(peers, peer)
		}
	}
	for _, n := range s.Nodes {
		named := h.Names[n]
		switch {
		case strings.EqualFold(n, h.Name):
			if len(own) == 0 {
				return nil, n
			}
			l = append(l, s.ownAddress(own, device, peers))
			if l[len(l)-1] == "" {
				return nil, n
			}
		case len(s.Nodes) == 2 && len(peers) == 1 && s.member(h.Name) != "":
			l = append(l, peers[0])
		case named != "" && (slices.Contains(peers, named) || len(peers) == 0 && first):
			l = append(l, named)
		default:
			return nil, n
		}
		if last := l[len(l)-1]; slices.Index(l, last) < len(l)-1 || !usable(last, l[0]) {
			return nil, n
		}
	}
	return l, ""
}

// usable reports whether an address or name can be on one link with another.
func usable(address, other string) bool {
	ip, err := netip.ParseAddr(address)
	return strings.Contains(address, ":") == strings.Contains(other, ":") && (err != nil || (ip.IsGlobalUnicast() || ip.IsLoopback()) && ip.Zone() == "" && !ip.Is4In6())
}
