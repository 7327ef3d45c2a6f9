package address

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"time"

	"mainstay/agent"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// place is where an address goes.
type place struct {
	link      netlink.Link
	bits      int        // of its network
	metric    int        // of the route to that network
	broadcast netip.Addr // of the network on that interface; invalid if it has none there
}

// namedLink returns the interface nic.
func (s settings) namedLink() (netlink.Link, error) {
	link, err := linkByName(s.nic)
	if errors.As(err, new(netlink.LinkNotFoundError)) {
		// The agent calls this a wrong configuration, which bars the address from all nodes.
		return nil, outage(agent.NotInstalled, fmt.Sprintf("interface %s not found; list the interfaces with \"ip link\"", s.nic))
	}
	return link, err
}

// choose finds the interface and network of an address that is to be added: as they are
// set, or those of the most specific network that an interface is connected to.
func (s settings) choose() (place, error) {
	at := place{bits: s.bits}
	switch {
	case s.nic == "" && s.ip.IsLinkLocalUnicast():
		return at, wrong("nic is required for the link-local address %s", s.ip)
	case s.nic != "":
		link, err := s.namedLink()
		if err != nil {
			return at, err
		}
		at.link = link
	}
	routes, err := Routes(s.family(), unix.RT_TABLE_MAIN, func(r netlink.Route) bool {
		return r.Dst != nil && r.Gw == nil && r.Type == unix.RTN_UNICAST && r.Dst.Contains(s.ip.AsSlice()) &&
			(at.link == nil || r.LinkIndex == at.link.Attrs().Index)
	})
	if err != nil {
		return at, fmt.Errorf("cannot list routes: %w", err)
	}
	var best *netlink.Route
	for i, r := range routes {
		if ones, _ := r.Dst.Mask.Size(); ones > 0 && (best == nil || ones > size(best.Dst)) {
			best = &routes[i]
		}
	}
	switch {
	case best == nil && (at.link == nil || at.bits == 0):
		return at, s.nowhere()
	case best == nil:
		return at, nil
	case at.link == nil:
		if at.link, err = linkByIndex(best.LinkIndex, s); err != nil {
			return at, err
		}
	}
	at.metric = best.Priority
	if at.bits == 0 {
		at.bits = size(best.Dst)
	}
	if s.ip.Is4() {
		at.broadcast = last(best.Dst)
	}
	return at, nil
}

func size(n *net.IPNet) int { ones, _ := n.Mask.Size(); return ones }

// last is the highest address of an IPv4 network.
func last(n *net.IPNet) netip.Addr {
	var out [4]byte
	for i, b := range n.IP.To4() {
		out[i] = b | ^n.Mask[len(n.Mask)-4+i]
	}
	return netip.AddrFrom4(out)
}

// nowhere is the error that nothing says where an address belongs.
func (s settings) nowhere() error {
	where := "no interface is"
	if s.nic != "" {
		where = s.nic + " is not"
	}
	return outage(agent.GenericError, fmt.Sprintf("%s connected to a network that contains %s; assign an address in that network, or set nic and cidr_netmask", where, s.ip))
}

// address returns the netlink form of an IPv4 address.
func (s settings) address(at place) *netlink.Addr {
	bits := 8 * len(s.ip.AsSlice())
	out := &netlink.Addr{IPNet: &net.IPNet{IP: s.ip.AsSlice(), Mask: net.CIDRMask(at.bits, bits)}}
	if s.noprefixroute {
		out.Flags |= unix.IFA_F_NOPREFIXROUTE
	}
	if s.label != "" {
		out.Label = at.link.Attrs().Name + ":" + s.label
	}
	switch s.broadcast {
	case "":
		out.Broadcast = net.IPv4zero.To4() // none
		if at.broadcast.IsValid() {
			out.Broadcast = at.broadcast.AsSlice()
		}
	case "+":
		out.Broadcast = last(out.IPNet).AsSlice()
	case "-":
		out.Broadcast = out.IP.Mask(out.Mask)
	default:
		out.Broadcast = net.ParseIP(s.broadcast).To4()
	}
	return out
}

// forever is the life time without an end, in seconds (RFC 4862, section 5.5.4).
const forever = 1<<32 - 1

// unique waits until the kernel has made sure that nobody else has the address.
func (a *Agent) unique(ctx context.Context, s settings) error {
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for {
		have, err := a.find(s)
		switch {
		case err != nil:
			return err
		case have == nil:
			return fmt.Errorf("%s disappeared from its interface", s.ip)
		case have.Flags&unix.IFA_F_DADFAILED != 0:
			return failed("address %s is already in use by another machine on the network", s.ip)
		case have.Flags&unix.IFA_F_TENTATIVE == 0:
			return nil
		}
		select {
		case <-ctx.Done():
			return failed("duplicate address detection for %s did not finish in time; set nodad=true to skip it", s.ip)
		case <-tick.C:
		}
	}
}

func (s settings) family() int {
	if s.ip.Is4() {
		return netlink.FAMILY_V4
	}
	return netlink.FAMILY_V6
}
