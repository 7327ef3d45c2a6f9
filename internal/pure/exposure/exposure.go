// Package exposure decides which listening sockets of a generated cloud's services are unexpected.
package exposure

import (
	"encoding/json"
	"net/netip"
	"slices"
	"strings"
)

// PolicyFile has the Policy of a controller or a compute node, in JSON.
const PolicyFile = "/etc/mainstay/openstack-listeners.json"

// Policy says where the cloud's services may listen on one host, besides the loopback addresses.
type Policy struct {
	Units []string `json:"units"` // that are checked even if no rule names them
	Rules []Rule   `json:"listeners"`
}

// Owner describes a process. In a Rule, one matching field suffices, because resource agents and
// libvirt start programs outside their units.
type Owner struct {
	Unit    string `json:"unit,omitempty"`    // without ".service"
	Program string `json:"program,omitempty"` // in a Rule, the beginning of its name
}

// Rule permits a range of TCP ports on one address.
type Rule struct {
	Owner
	Address    netip.Addr `json:"address"`
	First      uint16     `json:"first_port"`
	Last       uint16     `json:"last_port"`
	Occasional bool       `json:"occasional,omitempty"` // a running service need not have it open
}

// Identify describes a process by its files cgroup and comm in /proc.
func Identify(cgroup, comm string) Owner {
	process := Owner{Program: strings.TrimSpace(comm)}
	for line := range strings.Lines(cgroup) {
		if !strings.HasPrefix(line, "0::") && !strings.Contains(line, ":name=systemd:") {
			continue
		}
		for group := range strings.SplitSeq(strings.TrimSpace(line), "/") {
			if unit, isService := strings.CutSuffix(group, ".service"); isService {
				process.Unit = unit
			}
		}
	}
	return process
}

func (o Owner) matches(process Owner) bool {
	return o.Unit != "" && o.Unit == process.Unit || o.Program != "" && strings.HasPrefix(process.Program, o.Program)
}

// Contains reports whether a socket has the rule's address and one of its ports.
func (r Rule) Contains(at netip.AddrPort) bool {
	return at.Addr() == r.Address && r.First <= at.Port() && at.Port() <= r.Last
}

// Covers reports whether a process belongs to the cloud's services.
func (p Policy) Covers(process Owner) bool {
	return slices.Contains(p.Units, process.Unit) ||
		slices.ContainsFunc(p.Rules, func(r Rule) bool { return r.matches(process) })
}

// Permits reports whether a process of the cloud's services may listen on a socket.
func (p Policy) Permits(process Owner, at netip.AddrPort) bool {
	return at.Addr().IsLoopback() ||
		slices.ContainsFunc(p.Rules, func(r Rule) bool { return r.matches(process) && r.Contains(at) })
}

// FindAddress returns the address on which a process is meant to have a port, if there is one.
func (p Policy) FindAddress(process Owner, port uint16) (netip.Addr, bool) {
	for _, r := range p.Rules {
		if r.matches(process) && r.Contains(netip.AddrPortFrom(r.Address, port)) {
			return r.Address, true
		}
	}
	return netip.Addr{}, false
}

// Encode returns the text of PolicyFile.
func (p Policy) Encode() string {
	text, err := json.MarshalIndent(p, "", "  ")
	if err != nil {
		panic(err) // strings, numbers and addresses can always be encoded
	}
	return string(text) + "\n"
}
