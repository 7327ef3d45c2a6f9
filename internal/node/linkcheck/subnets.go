package linkcheck

import (
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"

	"mainstay/member"
)

// LocalSubnets returns the subnets of this host's interfaces.
func LocalSubnets() (subnets []netip.Prefix, err error) {
	addrs, err := net.InterfaceAddrs()
	for _, a := range addrs {
		if p, err := netip.ParsePrefix(a.String()); err == nil {
			subnets = append(subnets, p)
		}
	}
	return subnets, err
}

// CrossedAddresses describes the changed addresses that are in the subnet of the other nodes on
// another link, and not in that of their own link. Probes pass, because a host answers for all its
// addresses on any interface, but the links no longer fail independently.
func CrossedAddresses(current, next Table, subnets []netip.Prefix, name func(member.NodeID) string) (problems []string) {
	for _, id := range slices.Sorted(maps.Keys(current)) {
		for link := range next[id] {
			addr := next.address(id, link)
			if addr == current.address(id, link) || next.sharesSubnet(id, addr, link, subnets) {
				continue
			}
			for other := range next[id] {
				if next.sharesSubnet(id, addr, other, subnets) {
					problems = append(problems, fmt.Sprintf("%s would use %s for link %d, but that address is in the subnet of link %d", name(id), addr, link, other))
					break
				}
			}
		}
	}
	return problems
}

// address returns the zero value, which no subnet contains, if a node has no address on a link.
func (t Table) address(id member.NodeID, link int) netip.Addr {
	if link >= len(t[id]) {
		return netip.Addr{}
	}
	at, _ := netip.ParseAddrPort(t[id][link])
	return at.Addr()
}

// sharesSubnet reports whether a node's address is in one subnet with another node on a link.
func (t Table) sharesSubnet(id member.NodeID, addr netip.Addr, link int, subnets []netip.Prefix) bool {
	for peer := range t {
		if peer != id && slices.ContainsFunc(subnets, func(p netip.Prefix) bool { return p.Contains(addr) && p.Contains(t.address(peer, link)) }) {
			return true
		}
	}
	return false
}
