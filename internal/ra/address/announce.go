package address

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"sync"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// announce tells the neighbours which interface has the address now, several times, since a
// frame can get lost. It goes on beside the operation, until the address is taken off.
func (a *Agent) announce(link netlink.Link, s settings, times int) error {
	if times == 0 || len(link.Attrs().HardwareAddr) != 6 {
		return nil // nobody to tell, or no Ethernet
	}
	if err := a.transmit(link.Attrs(), s.ip); err != nil && !errors.Is(err, unix.ENOBUFS) { // a dropped frame is repeated
		return fmt.Errorf("announce %s: %w", s.ip, err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	a.mu.Lock()
	if before := a.announcing[s.ip]; before != nil {
		before()
	}
	a.announcing[s.ip] = cancel
	a.mu.Unlock()
	go func() {
		defer cancel()
		tick := time.NewTicker(max(s.interval, time.Millisecond))
		defer tick.Stop()
		for range times - 1 {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				_ = a.transmit(link.Attrs(), s.ip) // the next one may get through
			}
		}
	}()
	return nil
}

// silence ends the announcements of an address.
func (a *Agent) silence(ip netip.Addr) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if cancel := a.announcing[ip]; cancel != nil {
		cancel()
		delete(a.announcing, ip)
	}
}

// transmit sends one announcement.
func (a *Agent) transmit(on *netlink.LinkAttrs, ip netip.Addr) error {
	kind, frames := uint16(unix.ETH_P_ARP), arp(on.HardwareAddr, ip)
	if ip.Is6() {
		kind, frames = unix.ETH_P_IPV6, [][]byte{advertisement(on.HardwareAddr, ip)}
	}
	to := &unix.SockaddrLinklayer{Protocol: kind<<8 | kind>>8, Ifindex: on.Index, Halen: 6}
	for _, f := range frames {
		copy(to.Addr[:], f[:6])
		if err := a.frames.send(f, to); err != nil {
			return err
		}
	}
	return nil
}

// frameSender sends Ethernet frames. It keeps its socket, because closing a packet socket blocks
// the thread for an RCU grace period. The socket has no protocol, so it receives nothing.
type frameSender struct {
	mu     sync.Mutex
	socket *os.File
}

func (s *frameSender) send(frame []byte, to *unix.SockaddrLinklayer) error {
	shared, err := s.sharedSocket()
	if err != nil {
		return err
	}
	if err := unix.Sendto(int(shared.Fd()), frame, unix.MSG_DONTWAIT, to); !errors.Is(err, unix.EAGAIN) {
		return err
	}
	// Frames that are queued for a stalled interface must not hold up those for another.
	own, err := openPacketSocket()
	if err != nil {
		return err
	}
	defer own.Close()
	return unix.Sendto(int(own.Fd()), frame, 0, to)
}

func (s *frameSender) sharedSocket() (socket *os.File, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.socket == nil {
		s.socket, err = openPacketSocket()
	}
	return s.socket, err
}

func openPacketSocket() (*os.File, error) {
	fd, err := unix.Socket(unix.AF_PACKET, unix.SOCK_RAW|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(fd), "packet"), nil
}

// arp makes gratuitous ARP packets (RFC 5227, section 3), as a request and as a reply: some
// devices believe only one of the two.
func arp(mac net.HardwareAddr, ip netip.Addr) [][]byte {
	broadcast := []byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff}
	var out [][]byte
	for _, op := range []byte{1, 2} {
		f := ethernet(broadcast, mac, unix.ETH_P_ARP)
		f = append(f, 0, 1, 8, 0, 6, 4, 0, op) // Ethernet, IPv4, lengths of their addresses
		f = append(append(f, mac...), ip.AsSlice()...)
		f = append(append(f, broadcast...), ip.AsSlice()...)
		out = append(out, f)
	}
	return out
}

// advertisement makes an unsolicited neighbour advertisement (RFC 4861, section 7.2.6).
func advertisement(mac net.HardwareAddr, ip netip.Addr) []byte {
	const nextICMP, hops, kind, override, targetAddress = 58, 255, 136, 0x20, 2
	all := netip.MustParseAddr("ff02::1")
	body := append([]byte{kind, 0, 0, 0, override, 0, 0, 0}, ip.AsSlice()...)
	body = append(append(body, targetAddress, 1), mac...)
	pseudo := append(append(ip.AsSlice(), all.AsSlice()...), 0, 0, 0, byte(len(body)), 0, 0, 0, nextICMP)
	binary.BigEndian.PutUint16(body[2:], checksum(append(pseudo, body...)))
	f := ethernet([]byte{0x33, 0x33, 0, 0, 0, 1}, mac, unix.ETH_P_IPV6)
	f = append(f, 0x60, 0, 0, 0, 0, byte(len(body)), nextICMP, hops)
	return append(append(append(f, ip.AsSlice()...), all.AsSlice()...), body...)
}

func ethernet(to, from []byte, kind uint16) []byte {
	return binary.BigEndian.AppendUint16(append(append([]byte{}, to...), from...), kind)
}

// checksum is that of the internet protocols (RFC 1071).
func checksum(b []byte) uint16 {
	var sum uint32
	for i := 0; i+1 < len(b); i += 2 {
		sum += uint32(binary.BigEndian.Uint16(b[i:]))
	}
	for sum > 0xffff {
		sum = sum>>16 + sum&0xffff
	}
	return ^uint16(sum)
}
