package ovndb

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// Member is a node that is meant to run a server.
type Member struct {
	Node    string
	Address netip.Addr
}

// Members is the configured list, sorted by node name.
type Members []Member

// ParseMembers reads "NODE=ADDRESS NODE=ADDRESS ...".
func ParseMembers(text string) (Members, error) {
	var members Members
	for word := range strings.FieldsSeq(text) {
		node, host, _ := strings.Cut(word, "=")
		address, err := netip.ParseAddr(strings.Trim(host, "[]"))
		address = address.Unmap()
		if node == "" || err != nil || address.IsUnspecified() || address.IsMulticast() || address.Zone() != "" {
			return nil, fmt.Errorf("%q is not a node name and its IP address, such as node1=10.0.0.11", word)
		}
		if _, listed := members.Address(node); listed || members.NodeAt(address) != "" {
			return nil, fmt.Errorf("%q repeats a node or an address", word)
		}
		members = append(members, Member{node, address})
	}
	if len(members) == 0 {
		return nil, fmt.Errorf("expected at least one node and its IP address, such as node1=10.0.0.11")
	}
	slices.SortFunc(members, func(a, b Member) int { return strings.Compare(a.Node, b.Node) })
	return members, nil
}

// Address returns a node's address, and whether the node is listed.
func (ms Members) Address(node string) (netip.Addr, bool) {
	for _, m := range ms {
		if m.Node == node {
			return m.Address, true
		}
	}
	return netip.Addr{}, false
}

// NodeAt returns the node with an address, or "".
func (ms Members) NodeAt(address netip.Addr) string {
	for _, m := range ms {
		if m.Address == address {
			return m.Node
		}
	}
	return ""
}
