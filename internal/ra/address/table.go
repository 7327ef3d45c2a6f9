package address

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// tableLifetime is how long a table is maintained from notifications before it is read again. It
// bounds the effect of a kernel that fails to report a change.
const tableLifetime = 10 * time.Second

// ipv4Table is a copy of the kernel's IPv4 addresses. The kernel can only list them all, so
// without a copy each operation would cost as much as there are addresses.
//
// A lookup is as current as a dump. The kernel queues its notification, or marks the socket as
// overrun, before the call that changes an address returns, and every lookup first empties that
// queue. After any error, the copy is discarded and read again.
//
// It is safe for concurrent use.
type ipv4Table struct {
	dump func(family int) ([]netlink.Addr, error)

	mu      sync.Mutex
	copy    *ipv4Copy // nil if there is no valid one
	expires time.Time
	dumps   int // other than for expiry
}

// ipv4Copy is a complete dump, and the socket that reports all later changes.
type ipv4Copy struct {
	notifications *os.File
	addresses     map[netip.Addr][]netlink.Addr
}

// lookup returns the assignments of an address to interfaces.
func (t *ipv4Table) lookup(ip netip.Addr) ([]netlink.Addr, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.copy != nil && time.Now().After(t.expires) {
		_ = t.reload() // after a failure, the notifications keep the old copy current
	}
	if t.copy != nil {
		if _, err := t.copy.applyNotifications(); err != nil {
			t.replace(nil)
		}
	}
	if t.copy == nil {
		t.dumps++
		if err := t.reload(); err != nil {
			return nil, err
		}
	}
	return slices.Clone(t.copy.addresses[ip]), nil
}

// remove deletes an address of either family. It excludes reloads, so that a mass stop cannot use up their attempts.
func (t *ipv4Table) remove(link netlink.Link, addr *netlink.Addr) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return netlink.AddrDel(link, addr)
}

func (t *ipv4Table) replace(next *ipv4Copy) {
	if t.copy != nil {
		t.copy.notifications.Close()
	}
	t.copy = next
}

func (t *ipv4Table) reload() (err error) {
	t.expires = time.Now().Add(tableLifetime)
	for range dumpAttempts {
		next := &ipv4Copy{addresses: map[netip.Addr][]netlink.Addr{}}
		if next.notifications, err = subscribeIPv4(); err != nil { // first, so that no change is missed
			return err
		}
		if err = next.fill(t.dump); err == nil {
			t.replace(next)
			return nil
		}
		if next.notifications.Close(); !errors.Is(err, netlink.ErrDumpInterrupted) && !errors.Is(err, unix.ENOBUFS) {
			return err
		}
	}
	return err
}

// fill takes a dump, and rejects it if an address was removed meanwhile. The kernel resumes a dump by
// position, so a removal can make it skip an unrelated address, and it may flag the dump too late.
// No notification would repair that gap, and a stop would succeed without removing the address.
func (c *ipv4Copy) fill(dump func(family int) ([]netlink.Addr, error)) error {
	list, err := dump(unix.AF_INET)
	if err != nil {
		return err
	}
	for _, addr := range list {
		c.update(addr, true)
	}
	if err := awaitRemovals(); err != nil {
		return err
	}
	removed, err := c.applyNotifications()
	if err == nil && removed {
		return netlink.ErrDumpInterrupted
	}
	return err
}

// awaitRemovals returns when every removal in progress has been notified. It asks to remove an address
// from interface 0, which does not exist: the kernel takes the lock that those hold, and then refuses.
func awaitRemovals() error {
	req := nl.NewNetlinkRequest(unix.RTM_DELADDR, unix.NLM_F_ACK)
	req.AddData(nl.NewIfAddrmsg(unix.AF_INET))
	if _, err := req.Execute(unix.NETLINK_ROUTE, 0); !errors.Is(err, unix.ENODEV) && !errors.Is(err, unix.EPERM) {
		return err
	}
	return nil
}

func subscribeIPv4() (*os.File, error) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_ROUTE)
	if err != nil {
		return nil, os.NewSyscallError("socket", err)
	}
	if err := unix.Bind(fd, &unix.SockaddrNetlink{Family: unix.AF_NETLINK, Groups: unix.RTMGRP_IPV4_IFADDR}); err != nil {
		unix.Close(fd)
		return nil, os.NewSyscallError("bind", err)
	}
	return os.NewFile(uintptr(fd), "netlink"), nil
}

// applyNotifications empties the socket's queue, and reports whether it held a removal. It returns
// ENOBUFS if the kernel has dropped any.
func (c *ipv4Copy) applyNotifications() (removed bool, err error) {
	for {
		messages, err := receive(int(c.notifications.Fd()), make([]byte, 512))
		if errors.Is(err, unix.EAGAIN) {
			return removed, nil
		}
		if err != nil {
			return removed, err
		}
		for _, m := range messages {
			addr, err := parseAddress(m.Data)
			if err != nil {
				return removed, err
			}
			c.update(addr, m.Header.Type == unix.RTM_NEWADDR)
			removed = removed || m.Header.Type == unix.RTM_DELADDR
		}
	}
}

// update adds, replaces or removes an assignment. The kernel tells assignments of an address apart
// by interface, prefix length and peer.
func (c *ipv4Copy) update(addr netlink.Addr, present bool) {
	ip, _ := netip.AddrFromSlice(addr.IP)
	list := slices.DeleteFunc(c.addresses[ip], func(old netlink.Addr) bool {
		return old.LinkIndex == addr.LinkIndex && size(old.IPNet) == size(addr.IPNet) && old.Peer.String() == addr.Peer.String()
	})
	if present {
		list = append(list, addr)
	}
	if c.addresses[ip] = list; len(list) == 0 {
		delete(c.addresses, ip)
	}
}

// queryIPv6 asks the kernel for one assignment of an address. It returns nil if there is none.
func queryIPv6(ip netip.Addr) (*netlink.Addr, error) {
	req := nl.NewNetlinkRequest(unix.RTM_GETADDR, 0)
	req.AddData(nl.NewIfAddrmsg(unix.AF_INET6))
	req.AddData(nl.NewRtAttr(unix.IFA_ADDRESS, ip.AsSlice()))
	list, err := requestAddresses(req)
	if errors.Is(err, unix.EADDRNOTAVAIL) {
		return nil, nil
	}
	if err != nil || len(list) != 1 {
		return nil, errors.Join(fmt.Errorf("unexpected reply to a query for %s", ip), err)
	}
	return &list[0], nil
}

func dumpAddresses(family int) ([]netlink.Addr, error) {
	return consistentDump(func() ([]netlink.Addr, error) {
		req := nl.NewNetlinkRequest(unix.RTM_GETADDR, unix.NLM_F_DUMP)
		req.AddData(nl.NewIfAddrmsg(family))
		return requestAddresses(req)
	})
}

func requestAddresses(req *nl.NetlinkRequest) ([]netlink.Addr, error) {
	messages, err := req.Execute(unix.NETLINK_ROUTE, unix.RTM_NEWADDR)
	if err != nil {
		return nil, err
	}
	list := make([]netlink.Addr, len(messages))
	for i, m := range messages {
		if list[i], err = parseAddress(m); err != nil {
			return nil, err
		}
	}
	return list, nil
}

// parseAddress decodes the body of an RTM_NEWADDR or RTM_DELADDR message (rtnetlink(7)).
func parseAddress(message []byte) (netlink.Addr, error) {
	if len(message) < unix.SizeofIfAddrmsg {
		return netlink.Addr{}, errors.New("truncated address message")
	}
	header := nl.DeserializeIfAddrmsg(message)
	attrs, err := nl.ParseRouteAttr(message[unix.SizeofIfAddrmsg:])
	if err != nil {
		return netlink.Addr{}, err
	}
	addr := netlink.Addr{LinkIndex: int(header.Index), Scope: int(header.Scope), Flags: int(header.Flags)}
	var local net.IP
	for _, a := range attrs {
		switch a.Attr.Type {
		case unix.IFA_ADDRESS:
			addr.IPNet = &net.IPNet{IP: a.Value, Mask: net.CIDRMask(int(header.Prefixlen), 8*len(a.Value))}
		case unix.IFA_LOCAL:
			local = a.Value
		case unix.IFA_LABEL:
			addr.Label = strings.TrimSuffix(string(a.Value), "\x00")
		}
	}
	if local != nil && (addr.IPNet == nil || !local.Equal(addr.IP)) { // IFA_ADDRESS is the peer of a point-to-point link
		addr.IPNet, addr.Peer = &net.IPNet{IP: local, Mask: net.CIDRMask(8*len(local), 8*len(local))}, addr.IPNet
	}
	if addr.IPNet == nil {
		return addr, errors.New("address message without an address")
	}
	return addr, nil
}
