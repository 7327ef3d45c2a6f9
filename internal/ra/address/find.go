package address

import (
	"errors"
	"fmt"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"

	"mainstay/agent"
)

// dumpAttempts bounds the retries of a dump that concurrent changes keep interrupting.
const dumpAttempts = 20

// consistentDump repeats a netlink dump that the kernel marked as possibly incomplete.
func consistentDump[T any](dump func(netlink.Link, int) ([]T, error), link netlink.Link, family int) (list []T, err error) {
	for range dumpAttempts {
		if list, err = dump(link, family); !errors.Is(err, netlink.ErrDumpInterrupted) {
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
func (s settings) find() (*assignment, error) {
	list, err := consistentDump(netlink.AddrList, nil, s.family())
	if err != nil {
		return nil, fmt.Errorf("list addresses: %w", err)
	}
	var found *assignment
	for _, addr := range list {
		if !addr.IP.Equal(s.ip.AsSlice()) {
			continue
		}
		link, err := linkByIndex(addr.LinkIndex, s)
		if isOutage(err) { // the address went with it
			continue
		}
		if err != nil {
			return nil, err
		}
		target, err := s.targetIndex()
		if err != nil {
			return nil, err
		}
		virtual := link.Attrs().RawFlags&unix.IFF_LOOPBACK != 0 || link.Type() == "dummy"
		if target != addr.LinkIndex && (s.nic != "" || virtual) {
			continue
		}
		labelled := s.label == "" || s.ip.Is6() || addr.Label == link.Attrs().Name+":"+s.label
		found = &assignment{addr, link, target == addr.LinkIndex && labelled && (s.bits == 0 || s.bits == size(addr.IPNet))}
		if found.expected {
			break
		}
	}
	return found, nil
}

// targetIndex is the index of the interface that a start would use, or 0 if there is none.
func (s settings) targetIndex() (int, error) {
	var at place
	var err error
	if s.nic != "" {
		at.link, err = s.namedLink()
	} else {
		at, err = s.choose()
	}
	switch {
	case errors.As(err, new(*failure)):
		return 0, nil
	case err != nil:
		return 0, err
	}
	return at.link.Attrs().Index, nil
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
