package plan

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
	"mainstay/cib/resolve"
	"mainstay/ops"
)

// InvalidAddress is a resource parameter that must hold an IP address or netmask and does not.
type InvalidAddress struct {
	ops.TextProblem
	Value string
}

// InvalidAddresses lists the invalid addresses that a change introduces. Existing ones are left
// out, so that they do not block unrelated changes.
func InvalidAddresses(before, after *cib.Elem) []InvalidAddress {
	found := invalidAddresses(after)
	if len(found) == 0 {
		return nil
	}
	known := invalidAddresses(before)
	return slices.DeleteFunc(found, func(a InvalidAddress) bool { return slices.Contains(known, a) })
}

func invalidAddresses(root *cib.Elem) (out []InvalidAddress) {
	for _, r := range resolve.AsWritten(root).Resources() {
		e := r.Elem()
		for set := range e.Named("instance_attributes") {
			for pair := range set.Named("nvpair") {
				name, value := pair.Get("name"), pair.Get("value")
				if expected := checkAddress(e.Get("type"), name, value, maxPrefix(set)); expected != "" {
					text := fmt.Sprintf("invalid %s %q in resource %s: expected %s", name, value, r.ID, expected)
					out = append(out, InvalidAddress{ops.TextProblem{Severity: "error", ID: r.ID, Text: text}, value})
				}
			}
		}
	}
	return out
}

// maxPrefix is the longest prefix for the address in a set of parameters.
func maxPrefix(set *cib.Elem) int {
	for pair := range set.Named("nvpair") {
		if a, err := netip.ParseAddr(pair.Get("value")); err == nil && pair.Get("name") == "ip" {
			return a.BitLen()
		}
	}
	return 128
}

// checkAddress returns what a parameter should have been, or "" if nothing is wrong with it.
func checkAddress(agent, name, value string, maxPrefix int) (expected string) {
	if _, err := netip.ParseAddr(value); err == nil || value == "" || value == "lrm://" { // the last stands for a secret
		return ""
	}
	switch {
	case agent == "IPaddr2" && name == "ip", agent == "IPv6addr" && name == "ipv6addr":
		return "an IP address"
	case agent == "IPaddr2" && name == "cidr_netmask":
		if bits, err := strconv.Atoi(value); err != nil || bits < 0 || bits > maxPrefix {
			return fmt.Sprintf("a prefix length of at most %d, or a netmask", maxPrefix)
		}
	case slices.Contains([]string{"ip", "ipaddr", "ipaddress", "server", "host", "hostname"}, name):
		// Host names are allowed here, but none consists of four numbers.
		if strings.Count(value, ".") >= 3 && strings.Trim(value, "0123456789.") == "" {
			return "an IP address or a host name"
		}
	}
	return ""
}
