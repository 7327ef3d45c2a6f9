package address

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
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
		link, err := netlink.LinkByIndex(addr.LinkIndex)
		if err != nil {
			return nil, fmt.Errorf("look up the interface of %s: %w", s.ip, err)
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

// carrierTimeout is how long a link may be without carrier, as during autonegotiation or the
// failover of a bond. It matches the default stall tolerance of three nodes.
const carrierTimeout = 8 * time.Second

// carrierDeadline is when the wait for a link ends. The start that follows a failed monitor does
// not wait a second time.
func (a *Agent) carrierDeadline(link int) time.Time {
	if end, ok := a.noCarrier.Load(link); ok && time.Since(end.(time.Time)) < carrierTimeout {
		return end.(time.Time)
	}
	end := time.Now().Add(carrierTimeout)
	a.noCarrier.Store(link, end)
	return end
}

// awaitCarrier fails if the interface stays without carrier: no client can reach the address.
func (a *Agent) awaitCarrier(ctx context.Context, s settings, link netlink.Link) error {
	deadline := time.Now()
	if !s.noCarrierWait {
		deadline = a.carrierDeadline(link.Attrs().Index)
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for s.checkLink && link.Attrs().RawFlags&unix.IFF_LOWER_UP == 0 {
		select {
		case <-ctx.Done():
			return failed("interface %s has no carrier", link.Attrs().Name)
		case <-tick.C:
		}
		var err error
		if link, err = netlink.LinkByIndex(link.Attrs().Index); err != nil {
			return fmt.Errorf("look up the interface of %s: %w", s.ip, err)
		}
	}
	a.noCarrier.Delete(link.Attrs().Index)
	return nil
}
