package node

import (
	"maps"
	"net/netip"
	"slices"

	"mainstay/conf"
)

// Hosts are addresses by host name.
type Hosts map[string]string

// Place returns a file's configuration with addresses in the place of host names. Where a
// name has none yet, the node keeps the address that it had before: a cluster must not fall
// apart over a name server.
func (h Hosts) Place(file, before *conf.Config) *conf.Config {
	out := *file
	out.Nodes = slices.Clone(file.Nodes)
	for i := range out.Nodes {
		n := &out.Nodes[i]
		n.Addrs = slices.Clone(n.Addrs)
		old, _ := before.Node(n.ID)
		for link, name := range n.Addrs {
			if a, ok := h[name]; ok {
				n.Addrs[link] = a
			} else if IsHostName(name) && link < len(old.Addrs) {
				n.Addrs[link] = old.Addrs[link]
			}
		}
	}
	return &out
}

// IsHostName reports whether an address in the nodelist needs to be resolved.
func IsHostName(addr string) bool {
	_, err := netip.ParseAddr(addr)
	return err != nil && addr != ""
}

// HostNames are the names in a nodelist that stand for addresses.
func HostNames(c *conf.Config) []string {
	names := map[string]bool{}
	for _, n := range c.Nodes {
		for _, a := range n.Addrs {
			if IsHostName(a) {
				names[a] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(names))
}
