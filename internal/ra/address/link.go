package address

import (
	"errors"
	"syscall"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// linkByName is netlink.LinkByName, which every monitor needs, without the 64 KiB that the library
// allocates for each reply. The library handles long names and reports errors.
func linkByName(name string) (netlink.Link, error) {
	if len(name) < unix.IFNAMSIZ {
		req := nl.NewNetlinkRequest(unix.RTM_GETLINK, 0)
		req.AddData(nl.NewIfInfomsg(unix.AF_UNSPEC))
		req.AddData(nl.NewRtAttr(unix.IFLA_IFNAME, nl.ZeroTerminated(name)))
		if reply, err := exchange(req); err == nil && reply.Header.Type == unix.RTM_NEWLINK {
			return netlink.LinkDeserialize(nil, reply.Data)
		}
	}
	return netlink.LinkByName(name)
}

// exchange sends a request that has a single reply. The kernel queues that before the send returns.
func exchange(req *nl.NetlinkRequest) (reply syscall.NetlinkMessage, err error) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_ROUTE)
	if err != nil {
		return reply, err
	}
	defer unix.Close(fd)
	if err := unix.Sendto(fd, req.Serialize(), 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}); err != nil {
		return reply, err
	}
	messages, err := receive(fd, make([]byte, 4096))
	if err != nil || len(messages) != 1 {
		return reply, errors.Join(errUnexpectedMessage, err)
	}
	return messages[0], nil
}

var errUnexpectedMessage = errors.New("unexpected netlink message")

// receive reads one datagram from the kernel, or returns EAGAIN. The messages refer to the buffer.
func receive(fd int, buffer []byte) ([]syscall.NetlinkMessage, error) {
	n, from, err := unix.Recvfrom(fd, buffer, unix.MSG_DONTWAIT|unix.MSG_TRUNC)
	if err != nil {
		return nil, err
	}
	if sender, _ := from.(*unix.SockaddrNetlink); n > len(buffer) || sender == nil || sender.Pid != nl.PidKernel {
		return nil, errUnexpectedMessage
	}
	return syscall.ParseNetlinkMessage(buffer[:n])
}
