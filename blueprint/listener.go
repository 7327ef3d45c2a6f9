package blueprint

import (
	"cmp"
	"math"
	"net/netip"
	"slices"

	"mainstay/internal/pure/exposure"
)

const (
	galeraGroupPort = 4567
	portMapperPort  = 4369
)

// Listener is a TCP socket on which a component accepts connections from other hosts.
type Listener struct {
	owner      exposure.Owner
	port, last int // last is 0 unless the program chooses from a range
	binding    binding
	occasional bool // a running component need not have it open
}

// binding selects the address of a listener.
type binding int

const (
	onService    binding = iota // the topology's listenAddress, on controllers
	onController                // the own address of each controller
	onInternal                  // the internal virtual address
	onPublic                    // the public virtual address
	onHypervisor                // the own address of each host that runs instances
	onAll                       // every IPv4 address of a controller
)

func listenOn(b binding, owner exposure.Owner, ports ...int) (out []Listener) {
	for _, port := range ports {
		out = append(out, Listener{owner: owner, port: port, binding: b})
	}
	return out
}

func occasionally(list []Listener) []Listener {
	for i := range list {
		list[i].occasional = true
	}
	return list
}

func (s service) listListeners(*Cloud) (out []Listener) {
	for _, d := range s.daemons {
		if d.Port != 0 {
			out = append(out, listenOn(onService, exposure.Owner{Unit: d.Units[0]}, d.Port)...)
		}
	}
	return append(out, s.listeners...)
}

func (c *Cloud) databaseListeners() []Listener {
	server := exposure.Owner{Unit: "mariadb", Program: "mariadbd"}
	if c.Passive {
		return listenOn(onService, server, 3306)
	}
	const fullTransfer, incrementalTransfer = 4444, 4568
	return append(listenOn(onService, server, 3306, galeraGroupPort),
		occasionally(listenOn(onService, server, fullTransfer, incrementalTransfer))...)
}

func (c *Cloud) brokerListeners() []Listener {
	const distribution = 25672
	broker := exposure.Owner{Unit: "rabbitmq-server"}
	// The unit runs rabbitmqctl. Other members connect back to it by the host's name, whatever its address.
	tools := Listener{owner: broker, port: 35672, last: 35682, binding: onAll, occasional: true}
	return slices.Concat(listenOn(onService, broker, 5672, distribution), []Listener{tools},
		listenOn(onService, exposure.Owner{Unit: "epmd", Program: "epmd"}, portMapperPort))
}

func cacheListeners() []Listener {
	return listenOn(onService, exposure.Owner{Unit: "memcached"}, 11211)
}

func (c *Cloud) balancerListeners() (out []Listener) {
	proxy := exposure.Owner{Unit: "haproxy"}
	internal, public := (&site{Cloud: c}).listCertificates()
	serve := func(b binding, p port, certificates []string) {
		if out = append(out, listenOn(b, proxy, p.number)...); p.secure != 0 && len(certificates) > 0 {
			out = append(out, listenOn(b, proxy, p.secure)...)
		}
	}
	if c.topology().proxiesInternalAddress() {
		out = append(listenOn(onService, proxy, peers, drainPort), listenOn(onInternal, proxy, 3306)...)
	}
	if c.securesOVN() {
		out = append(out, listenOn(onService, proxy, chassisPort)...)
	}
	for _, p := range c.balancedPorts() {
		if c.topology().proxiesInternalAddress() {
			serve(onInternal, p, internal)
		}
		if c.hasPublicAddress() && !p.private {
			serve(onPublic, p, public)
		}
	}
	return out
}

func ovnListeners() []Listener {
	const northboundRaft, southboundRaft = 6643, 6644
	return listenOn(onService, exposure.Owner{Program: "ovsdb-server"},
		northboundPort, southboundPort, northboundRaft, southboundRaft)
}

func (c *Cloud) libvirtListeners() []Listener {
	// Each instance takes the next free port for its console, and another for an incoming migration.
	out := []Listener{{owner: exposure.Owner{Program: "qemu-system"}, port: 5900, last: math.MaxUint16,
		binding: onHypervisor, occasional: true}}
	if !c.Storage.LiveMigration {
		return out
	}
	return slices.Concat(out, listenOn(onHypervisor, exposure.Owner{Unit: "libvirtd"}, libvirtPort),
		listenOn(onHypervisor, exposure.Owner{Unit: sshUnit}, sshPort))
}

// resolve returns the address of a binding on this host, and whether the host has such listeners.
func (s *site) resolve(b binding) (netip.Addr, bool) {
	_, isCompute := s.Compute(s.node.Name)
	switch b {
	case onHypervisor:
		return s.node.Address, isCompute || s.Hyperconverged
	case onController:
		return s.node.Address, !isCompute
	case onInternal:
		return s.Address.Addr(), !isCompute
	case onPublic:
		return s.Public.Addr(), !isCompute
	case onAll:
		return netip.IPv4Unspecified(), !isCompute
	}
	return s.topology().listenAddress(s.node), !isCompute
}

// listenerFile tells doctor what may listen on this host, which runs the given units.
func (s *site) listenerFile(units []string) BundleFile {
	policy := exposure.Policy{Units: slices.Clone(units)}
	if _, runsInstances := s.resolve(onHypervisor); runsInstances {
		policy.Units = append(policy.Units, "libvirtd")
	}
	if s.Has("nova") && !s.Has(spice) { // see restartPackagedProxies
		policy.Units = append(policy.Units, spiceService().daemons[0].Units...)
	}
	for _, component := range s.Components() {
		for _, l := range component.Listeners {
			if address, here := s.resolve(l.binding); here {
				policy.Rules = append(policy.Rules, exposure.Rule{Owner: l.owner, Address: address,
					First: uint16(l.port), Last: uint16(cmp.Or(l.last, l.port)), Occasional: l.occasional})
			}
		}
	}
	return BundleFile{Path: exposure.PolicyFile, Owner: "root:root", Mode: 0o644, Text: policy.Encode()}
}

func (s *site) controllerListenerFile() File {
	f := s.listenerFile(s.Units()).toFile()
	f.Summary = "the listeners that doctor expects"
	return f
}
