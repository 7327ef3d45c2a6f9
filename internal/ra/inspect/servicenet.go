package inspect

import (
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"mainstay/doctor/inspection"
	"mainstay/internal/ra/address"
)

// attachment is an address that the host has whether or not it runs resources.
type attachment struct {
	netip.Prefix
	link net.Interface
}

func (r *round) listAttachments() (out []attachment) {
	virtual := map[netip.Addr]bool{}
	for _, text := range r.Addresses {
		ip, _ := netip.ParseAddr(text) // an invalid one matches nothing
		virtual[ip] = true
	}
	links, _ := net.Interfaces() // without these lists, nothing is compared
	addresses, _ := netlink.AddrList(nil, netlink.FAMILY_ALL)
	for _, a := range addresses {
		p, err := netip.ParsePrefix(a.IPNet.String())
		i := slices.IndexFunc(links, func(l net.Interface) bool { return l.Index == a.LinkIndex })
		if err == nil && i >= 0 && p.Addr().IsGlobalUnicast() && !virtual[p.Addr()] {
			out = append(out, attachment{p, links[i]})
		}
	}
	slices.SortStableFunc(out, func(a, b attachment) int { return b.Bits() - a.Bits() })
	return out
}

// examinePath records how the node is connected to the network of a virtual IP. A standby looks for
// the active node's own address, because the virtual one is absent whenever it moves.
func (e *exam) examinePath(ip netip.Addr) {
	nic, _, _ := strings.Cut(e.Params["nic"], ":")
	all := remember(e.round, "attachments", e.listAttachments)
	i := slices.IndexFunc(all, func(a attachment) bool { return a.Contains(ip) && (nic == "" || nic == a.link.Name) })
	if i < 0 {
		return
	}
	own := all[i]
	for _, t := range remember(e.round, "path "+own.String(), func() []inspection.Trait { return e.describePath(own) }) {
		e.addTrait(t)
	}
	if e.Role != inspection.Inactive {
		e.addTrait(inspection.Trait{Kind: inspection.Neighbor, Name: own.Addr().String(), Indirect: true})
		return
	}
	for _, t := range e.Referenced {
		peer, err := netip.ParseAddr(t.Name)
		if t.Kind != inspection.Neighbor || err != nil || !own.Contains(peer) || peer == own.Addr() {
			continue
		}
		if remember(e.round, "neighbor "+own.link.Name+" "+t.Name, func() bool {
			answers, err := address.AskNeighbor(own.link.Name, own.Addr(), peer)
			return err == nil && !answers
		}) {
			e.addTrait(inspection.Trait{Kind: t.Kind, Name: t.Name, Value: inspection.Inaccessible})
		}
	}
}

// maxRoutes bounds a report. A host with more routes is a router, and they are not compared.
const maxRoutes = 32

// describePath leaves out the routes of routing daemons and of resources, in which healthy nodes differ.
func (r *round) describePath(own attachment) []inspection.Trait {
	traits := []inspection.Trait{{Kind: inspection.MTU, Value: strconv.Itoa(own.link.MTU)}}
	family, everywhere := netlink.FAMILY_V6, "::/0"
	if own.Addr().Is4() {
		family, everywhere = netlink.FAMILY_V4, "0.0.0.0/0"
	}
	configured := []netlink.RouteProtocol{unix.RTPROT_BOOT, unix.RTPROT_STATIC, unix.RTPROT_DHCP, unix.RTPROT_RA}
	discards := func(x netlink.Route) bool {
		return x.Type == unix.RTN_BLACKHOLE || x.Type == unix.RTN_UNREACHABLE || x.Type == unix.RTN_PROHIBIT
	}
	routes, err := address.Routes(family, unix.RT_TABLE_MAIN, func(x netlink.Route) bool {
		return slices.Contains(configured, x.Protocol) && (discards(x) || x.LinkIndex == own.link.Index && x.Gw != nil)
	})
	if err != nil || len(routes) > maxRoutes {
		return traits
	}
	var destinations []string
	for _, x := range routes {
		text := everywhere
		if x.Dst != nil {
			text = x.Dst.String()
		}
		host, _, _ := strings.Cut(text, "/")
		isManaged := slices.ContainsFunc(r.Subjects, func(s inspection.Subject) bool {
			to := strings.Replace(s.Params["destination"], "default", everywhere, 1)
			return s.Agent.Type == "Route" && (to == text || to == host)
		})
		if discards(x) {
			destinations = append(destinations, "!"+text)
		} else if !isManaged {
			destinations = append(destinations, text)
		}
	}
	return append(traits, inspection.Trait{Kind: inspection.Routes, Value: strings.Join(destinations, " ")})
}
