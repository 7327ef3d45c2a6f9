// Package neutron lets Neutron's L3 and DHCP agents move between nodes. It reschedules the
// routers and networks of a stopped agent, and removes what that agent leaves on its node.
package neutron

// Kind is a type of Neutron agent, as the API names it.
type Kind string

// The agents that host tenant resources.
const (
	L3   Kind = "L3 agent"
	DHCP Kind = "DHCP agent"
)

// Noun returns what an agent of this kind hosts, in the singular.
func (k Kind) Noun() string {
	if k == L3 {
		return "router"
	}
	return "network"
}

// collection returns the path below an agent's URL that lists what it hosts.
func (k Kind) collection() string {
	if k == L3 {
		return "l3-routers"
	}
	return "dhcp-networks"
}

// namespacePrefixes returns how the names of the agent's network namespaces begin.
func (k Kind) namespacePrefixes() []string {
	if k == L3 {
		return []string{"qrouter-", "snat-", "fip-"}
	}
	return []string{"qdhcp-"}
}

// portPrefixes returns how the names of the agent's switch ports begin.
func (k Kind) portPrefixes() []string {
	if k == L3 {
		return []string{"qr-", "qg-", "ha-", "sg-", "fg-"}
	}
	return []string{"tap"}
}
