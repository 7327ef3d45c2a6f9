package address

import (
	"encoding/binary"
	"errors"

	"github.com/vishvananda/netlink/nl"
	"golang.org/x/sys/unix"
)

// The netlink package supports neither address metrics nor address labels, so these requests
// are built here (rtnetlink(7), linux/if_addrlabel.h).
const (
	ifalAddress = 1
	ifalLabel   = 2
)

// addIPv6 adds the address with the metric of its network's route, so that the new prefix
// route does not take precedence over the existing one.
func (s settings) addIPv6(at place) error {
	if err := s.changeAddrLabel(unix.RTM_NEWADDRLABEL); err != nil {
		return err
	}
	header := nl.NewIfAddrmsg(unix.AF_INET6)
	header.Index, header.Prefixlen = uint32(at.link.Attrs().Index), uint8(at.bits)
	var flags uint32
	if s.nodad {
		flags |= unix.IFA_F_NODAD
	}
	if s.noprefixroute {
		flags |= unix.IFA_F_NOPREFIXROUTE
	}
	req := nl.NewNetlinkRequest(unix.RTM_NEWADDR, unix.NLM_F_CREATE|unix.NLM_F_EXCL|unix.NLM_F_ACK)
	req.AddData(header)
	req.AddData(nl.NewRtAttr(unix.IFA_LOCAL, s.ip.AsSlice()))
	req.AddData(nl.NewRtAttr(unix.IFA_FLAGS, nl.Uint32Attr(flags)))
	req.AddData(nl.NewRtAttr(unix.IFA_RT_PRIORITY, nl.Uint32Attr(uint32(at.metric))))
	if s.preferred >= 0 {
		lifetime := nl.IfaCacheInfo{IfaCacheinfo: unix.IfaCacheinfo{Valid: forever, Prefered: uint32(s.preferred)}}
		req.AddData(nl.NewRtAttr(unix.IFA_CACHEINFO, lifetime.Serialize()))
	}
	_, err := req.Execute(unix.NETLINK_ROUTE, 0)
	return err
}

// changeAddrLabel adds or deletes the label that keeps the kernel from choosing a floating
// IPv6 address as the source of the node's own connections (RFC 6724, section 5, rule 6).
func (s settings) changeAddrLabel(request int) error {
	if !s.ip.Is6() || !s.useAddrLabel {
		return nil
	}
	header := binary.NativeEndian.AppendUint64([]byte{unix.AF_INET6, 0, 128, 0}, 0) // struct ifaddrlblmsg
	req := nl.NewNetlinkRequest(request, unix.NLM_F_ACK)
	req.AddRawData(header)
	req.AddRawData(nl.NewRtAttr(ifalAddress, s.ip.AsSlice()).Serialize())
	req.AddRawData(nl.NewRtAttr(ifalLabel, nl.Uint32Attr(uint32(s.addrLabel))).Serialize())
	if _, err := req.Execute(unix.NETLINK_ROUTE, 0); !errors.Is(err, unix.EEXIST) && !errors.Is(err, unix.ESRCH) {
		return err
	}
	return nil
}
