package address

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// A neighbor is silent after this many requests, and this long a wait for each.
const neighborRequests, neighborWait = 3, 500 * time.Millisecond

// AskNeighbor reports whether a host answers ARP on an interface. The kernel's neighbor table would
// not do, because it keeps an entry for many seconds after the host has become unreachable.
func AskNeighbor(nic string, from, to netip.Addr) (answers bool, err error) {
	link, err := linkByName(nic)
	if err != nil {
		return false, err
	}
	on := link.Attrs()
	if !to.Is4() || on.EncapType != "ether" || on.RawFlags&unix.IFF_NOARP != 0 {
		return false, fmt.Errorf("ARP for %s on %s: %w", to, nic, errors.ErrUnsupported)
	}
	fd, err := unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC|unix.SOCK_NONBLOCK, 0)
	if err != nil {
		return false, fmt.Errorf("open a packet socket: %w", err)
	}
	socket := os.NewFile(uintptr(fd), "ARP on "+nic)
	defer socket.Close()
	broadcast := &unix.SockaddrLinklayer{Ifindex: on.Index, Halen: 6, Addr: [8]byte{255, 255, 255, 255, 255, 255},
		Protocol: binary.NativeEndian.Uint16(binary.BigEndian.AppendUint16(nil, unix.ETH_P_ARP))}
	if err := unix.Bind(fd, broadcast); err != nil {
		return false, fmt.Errorf("listen for ARP on %s: %w", nic, err)
	}
	header := []byte{0, 1, 8, 0, 6, 4, 0, 1} // Ethernet, IPv4, the sizes of their addresses, request
	request := slices.Concat(header, []byte(on.HardwareAddr), from.AsSlice(), make([]byte, 6), to.AsSlice())
	for range neighborRequests {
		if err := unix.Sendto(fd, request, 0, broadcast); err != nil {
			return false, fmt.Errorf("send ARP on %s: %w", nic, err)
		}
		if err := awaitARPReply(socket, to); !errors.Is(err, os.ErrDeadlineExceeded) {
			return err == nil, err
		}
	}
	return false, nil
}

func awaitARPReply(socket *os.File, from netip.Addr) error {
	const operationAt, senderAt, reply = 7, 14, 2
	if err := socket.SetReadDeadline(time.Now().Add(neighborWait)); err != nil {
		return err
	}
	for {
		var packet [28]byte
		_, err := socket.Read(packet[:])
		if err != nil || packet[operationAt] == reply && bytes.HasPrefix(packet[senderAt:], from.AsSlice()) {
			return err
		}
	}
}
