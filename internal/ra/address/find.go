package address

import (
	"errors"
	"fmt"
	"slices"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"mainstay/agent"
)

// dumpAttempts bounds the retries of a dump that concurrent changes keep interrupting.
const dumpAttempts = 20

// consistentDump repeats a netlink dump that the kernel marked as possibly incomplete.
func consistentDump[T any](dump func() ([]T, error)) (list []T, err error) {
	for range dumpAttempts {
		if list, err = dump(); !errors.Is(err, netlink.ErrDumpInterrupted) {
			break
		}
	}
	return list, err
}

// assignment is the resource's address on an interface.
type assignment struct {
	netlink.Addr
	link     netlink.Link
	expected bool // interface, prefix length and label are those that a start would use
}

// find returns an assignment of the address, preferably the expected one, or nil. Copies on an
// interface other than nic are not the resource's. Without nic, neither are those that load
// balancers keep on loopback and dummy interfaces.
func (a *Agent) find(s settings) (*assignment, error) {
	if s.ip.Is4() {
		list, err := a.ipv4.lookup(s.ip)
		if err != nil {
			return nil, fmt.Errorf("list addresses: %w", err)
		}
		return s.match(list)
	}
	// The kernel can look an IPv6 address up, but returns only one of its assignments.
	switch one, err := queryIPv6(s.ip); {
	case err == nil && one == nil:
		return nil, nil
	case err == nil:
		if found, err := s.match([]netlink.Addr{*one}); err != nil || found != nil && found.expected {
			return found, err
		}
	}
	list, err := dumpAddresses(unix.AF_INET6)
	if err != nil {
		return nil, fmt.Errorf("list addresses: %w", err)
	}
	return s.match(slices.DeleteFunc(list, func(addr netlink.Addr) bool { return !addr.IP.Equal(s.ip.AsSlice()) }))
}

// match chooses the resource's among the assignments of its address.
func (s settings) match(list []netlink.Addr) (*assignment, error) {
	if len(list) == 0 {
		return nil, nil
	}
	target, err := s.targetLink()
	if err != nil {
		return nil, err
	}
	var found *assignment
	for _, addr := range list {
		link, onTarget := target, target != nil && target.Attrs().Index == addr.LinkIndex
		if !onTarget {
			if link, err = linkByIndex(addr.LinkIndex, s); isOutage(err) { // the address went with it
				continue
			} else if err != nil {
				return nil, err
			}
		}
		virtual := link.Attrs().RawFlags&unix.IFF_LOOPBACK != 0 || link.Type() == "dummy"
		if !onTarget && (s.nic != "" || virtual) {
			continue
		}
		labelled := s.label == "" || s.ip.Is6() || addr.Label == link.Attrs().Name+":"+s.label
		found = &assignment{addr, link, onTarget && labelled && (s.bits == 0 || s.bits == size(addr.IPNet))}
		if found.expected {
			break
		}
	}
	return found, nil
}

// targetLink returns the interface that a start would use, or nil if there is none.
func (s settings) targetLink() (netlink.Link, error) {
	var at place
	var err error
	if s.nic != "" {
		at.link, err = s.namedLink()
	} else {
		at, err = s.choose()
	}
	if errors.As(err, new(*failure)) {
		return nil, nil
	}
	return at.link, err
}

// Routes lists the wanted routes of one table. Since Linux 4.20 the kernel omits the other tables,
// of which the local one has an entry for every address.
func Routes(family, table int, wanted func(netlink.Route) bool) ([]netlink.Route, error) {
	handle, err := netlink.NewHandle(unix.NETLINK_ROUTE)
	if err != nil {
		return nil, err
	}
	defer handle.Close()
	_ = handle.SetStrictCheck(true) // without it, the library filters
	list, err := consistentDump(func() (list []netlink.Route, err error) {
		err = handle.RouteListFilteredIter(family, &netlink.Route{Table: table}, netlink.RT_FILTER_TABLE, func(r netlink.Route) bool {
			if wanted(r) {
				list = append(list, r)
			}
			return true
		})
		return list, err
	})
	if errors.Is(err, unix.ENOENT) { // a table is created with its first route
		return nil, nil
	}
	return list, err
}

// linkByIndex looks an interface up. One that was deleted, as ifdown does with VLANs and bonds, is
// an outage: the installed agent would ban the address from all nodes.
func linkByIndex(index int, s settings) (netlink.Link, error) {
	link, err := netlink.LinkByIndex(index)
	switch {
	case errors.As(err, new(netlink.LinkNotFoundError)):
		return nil, outage(agent.GenericError, fmt.Sprintf("the interface for %s no longer exists", s.ip))
	case err != nil:
		return nil, fmt.Errorf("look up the interface of %s: %w", s.ip, err)
	}
	return link, nil
}
