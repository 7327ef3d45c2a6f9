package address

import (
	"cmp"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"mainstay/agent"
	"mainstay/cib"
)

// settings are the parameters of an address, as ocf:heartbeat:IPaddr2 has them.
type settings struct {
	ip            netip.Addr
	nic           string // "": the one that is connected to the address's network
	bits          int    // of the network; 0: as the interface has it
	broadcast     string // "", "+", "-" or an address
	label         string
	nodad         bool
	noprefixroute bool
	preferred     int       // life time in seconds; negative: for ever
	checkLink     bool      // an interface without carrier is a failure
	noCarrierWait bool      // and it is one at once; set by package takeover
	waitLimit     time.Time // when any wait must end; zero if the operation has no timeout
	useAddrLabel  bool
	addrLabel     int

	announcements int // when it starts
	refreshments  int // at each monitor
	interval      time.Duration
}

// CheckParameters returns the error with which a start would reject these parameters. It checks
// nothing without ip, which another set of attributes may provide.
func CheckParameters(params []cib.Attr) error {
	if !slices.ContainsFunc(params, func(p cib.Attr) bool { return p.Name == "ip" }) {
		return nil
	}
	_, err := parse(params)
	return err
}

func parse(params []cib.Attr) (settings, error) {
	s := settings{preferred: -1, addrLabel: 99, announcements: 5, interval: 200 * time.Millisecond}
	given := map[string]string{}
	for _, p := range params {
		given[p.Name] = strings.TrimSpace(p.Value)
	}
	if given["ip"] == "" {
		return s, wrong("parameter ip is required")
	}
	ip, err := netip.ParseAddr(given["ip"])
	if err != nil || ip.Zone() != "" {
		return s, impossible("invalid ip=%s: expected an IP address; put the prefix length in cidr_netmask and the interface in nic", given["ip"])
	}
	s.ip = ip.Unmap()
	s.nic, s.label, _ = strings.Cut(given["nic"], ":")
	if s.label == "" {
		s.label = given["iflabel"]
	}
	if name := s.nic + ":" + s.label; s.label != "" && s.ip.Is4() && len(name) >= unix.IFNAMSIZ {
		return s, wrong("label %s is too long: INTERFACE:LABEL is limited to %d characters", name, unix.IFNAMSIZ-1)
	}
	if s.bits, err = netmask(given["cidr_netmask"], s.ip); err != nil {
		return s, err
	}
	s.broadcast = given["broadcast"]
	if b := net.ParseIP(s.broadcast); s.broadcast != "" && s.broadcast != "+" && s.broadcast != "-" && b.To4() == nil {
		return s, impossible("invalid broadcast=%s: expected an IPv4 address, + or -", s.broadcast)
	}
	s.nodad, s.noprefixroute = agent.IsTrue(given["nodad"]), agent.IsTrue(given["noprefixroute"])
	s.checkLink, s.useAddrLabel = agent.IsTrue(cmp.Or(given["check_link_status"], "true")), agent.IsTrue(cmp.Or(given["lvs_ipv6_addrlabel"], "true"))
	s.noCarrierWait = given["CRM_meta_await_carrier"] == "false"
	if ms, err := strconv.Atoi(given["CRM_meta_timeout"]); err == nil && ms > 0 {
		s.waitLimit = time.Now().Add(time.Duration(ms) * time.Millisecond * 9 / 10)
	}
	interval := int(s.interval / time.Millisecond)
	for _, n := range []struct {
		name string
		into *int
	}{{"arp_count", &s.announcements}, {"arp_count_refresh", &s.refreshments}, {"arp_interval", &interval}, {"preferred_lft", &s.preferred},
		{"lvs_ipv6_addrlabel_value", &s.addrLabel}} {
		text := given[n.name]
		if text == "" || text == "forever" {
			continue
		}
		if *n.into, err = strconv.Atoi(text); err != nil || *n.into < 0 {
			return s, wrong("invalid %s=%s: expected a non-negative integer", n.name, text)
		}
	}
	s.interval = time.Duration(interval) * time.Millisecond
	return s, nil
}

// netmask reads the length of a network's prefix, or a mask as ifconfig has it; 0: none is set.
func netmask(text string, ip netip.Addr) (int, error) {
	if text == "" {
		return 0, nil
	}
	if mask := net.ParseIP(text).To4(); mask != nil && ip.Is4() {
		if ones, bits := net.IPMask(mask).Size(); bits != 0 && ones > 0 {
			return ones, nil
		}
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 || n > ip.BitLen() {
		return 0, impossible("invalid cidr_netmask=%s: expected a number from 1 to %d", text, ip.BitLen())
	}
	return n, nil
}
