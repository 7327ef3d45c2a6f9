package access

import (
	"net/netip"
	"slices"

	"mainstay/ops"
)

// maxNetworks keeps a record of the registry small.
const maxNetworks = 16

// networks checks a list of addresses and networks, and writes each as a network.
func networks(list []string) ([]string, error) {
	if len(list) > maxNetworks {
		return nil, ops.Problemf(ops.Invalid, "from: %d addresses exceed the limit of %d; a network such as 10.0.0.0/24 counts as one", len(list), maxNetworks)
	}
	var out []string
	for _, text := range list {
		network, _ := netip.ParsePrefix(text) // not valid after an error
		if a, err := netip.ParseAddr(text); err == nil && a.Zone() == "" {
			network = netip.PrefixFrom(a, a.BitLen())
		}
		if !network.IsValid() || network.Addr().Is4In6() {
			return nil, ops.Problemf(ops.Invalid, "from: invalid value %q: expected an address or a network, such as 10.0.0.7, 10.0.0.0/24 or fd00::/64", text)
		}
		out = append(out, network.Masked().String())
	}
	return out, nil
}

// within tells whether one of the networks contains an address.
func within(networks []string, address string) bool {
	a, _ := netip.ParseAddr(address) // no network contains an address that is not valid
	return slices.ContainsFunc(networks, func(text string) bool {
		network, err := netip.ParsePrefix(text)
		return err == nil && network.Contains(a.Unmap().WithZone(""))
	})
}

// CheckAddress refuses a visitor whose credential is limited to other addresses.
func (g *Gate) CheckAddress(v Visitor, address string) error {
	if c := g.grant(v.Credential); c != nil && len(c.From) > 0 && !within(c.From, address) {
		return &ops.Problem{Kind: ops.Denied, Msg: "this " + string(c.Kind) + " is not valid from " + address,
			Remedy: "run \"mainstay console credentials\" on a node to see the allowed addresses"}
	}
	return nil
}
