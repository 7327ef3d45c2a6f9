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
// The zero value is ready to use, and safe for concurrent use.
type ipv4Table struct {
	mu            sync.Mutex
	notifications *os.File // nil if there is no valid copy
	addresses     map[netip.Addr][]netlink.Addr
	expires       time.Time
	dumps         int // other than for expiry
}

// lookup returns the assignments of an address to interfaces.
func (t *ipv4Table) lookup(ip netip.Addr) ([]netlink.Addr, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	invalid := t.notifications == nil || t.applyNotifications() != nil
	if invalid {
		t.dumps++
	}
	if invalid || time.Now().After(t.expires) {
		if err := t.reload(); err != nil {
			return nil, err
		}
	}
	return slices.Clone(t.addresses[ip]), nil
}

// reload subscribes before it dumps, so that no change falls between the two. A change that is in
// both is applied twice, which is harmless.
func (t *ipv4Table) reload() error {
	if t.notifications != nil {
		t.notifications.Close()
		t.notifications = nil
	}
	socket, err := subscribeIPv4()
	if err != nil {
		return err
	}
	list, err := dumpAddresses(unix.AF_INET)
	if err != nil {
		socket.Close()
		return err
	}
	t.notifications, t.addresses, t.expires = socket, map[netip.Addr][]netlink.Addr{}, time.Now().Add(tableLifetime)
	for _, addr := range list {
		t.update(addr, true)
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

// applyNotifications empties the socket's queue. It returns ENOBUFS if the kernel has dropped any.
func (t *ipv4Table) applyNotifications() error {
	for {
		messages, err := receive(int(t.notifications.Fd()), make([]byte, 512))
		if errors.Is(err, unix.EAGAIN) {
			return nil
		}
		if err != nil {
			return err
		}
		for _, m := range messages {
			addr, err := parseAddress(m.Data)
			if err != nil {
				return err
			}
			t.update(addr, m.Header.Type == unix.RTM_NEWADDR)
		}
	}
}

// update adds, replaces or removes an assignment. The kernel tells assignments of an address apart
// by interface, prefix length and peer.
func (t *ipv4Table) update(addr netlink.Addr, present bool) {
	ip, _ := netip.AddrFromSlice(addr.IP)
	list := slices.DeleteFunc(t.addresses[ip], func(old netlink.Addr) bool {
		return old.LinkIndex == addr.LinkIndex && size(old.IPNet) == size(addr.IPNet) && old.Peer.String() == addr.Peer.String()
	})
	if present {
		list = append(list, addr)
	}
	if t.addresses[ip] = list; len(list) == 0 {
		delete(t.addresses, ip)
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
