package blueprint

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mainstay/conf"
)

// ProviderScript connects a host to its provider networks. With the argument "check", it only
// reports why it would refuse.
const ProviderScript = launcherDir + "provider-networks"

const (
	providerUnit   = "openstack-provider-networks.service"
	flatNetworks   = "flat_networks"
	bridgeMappings = "bridge_mappings"
	noInterface    = "none" // the operator connects the bridge

	defaultMTU    = 1500
	maxDeviceName = 15
)

//go:embed provider.sh
var providerScript string

// providerNetwork is what Neutron's server knows of a physical network.
type providerNetwork struct {
	flat  bool     // besides its VLANs; a network without them is always flat
	vlans []string // FIRST:LAST
	mtu   int      // 0 if not set
}

// uplink connects some hosts to a provider network.
type uplink struct {
	scope
	network, bridge, device string
	line                    int
}

func (r *reader) readProvider(s scopedSection) {
	c := r.cloud
	u := uplink{scope: s.scope, line: s.line, network: r.word(conf.Pair{Name: s.kind, Value: s.subject, Line: s.line})}
	network := c.providers[u.network]
	for _, l := range s.body {
		name, value, _ := cutPair(stripComment(l.text))
		p := conf.Pair{Name: normalizeKey(name), Value: value, Line: l.number}
		id := "provider " + u.network + " " + p.Name
		switch p.Name {
		case "bridge":
			u.bridge, id = r.link(p), id+fmt.Sprint(s.scope)
		case "interface":
			u.device, id = r.link(p), id+fmt.Sprint(s.scope)
		case "flat":
			network.flat = r.boolean(p)
		case "vlans":
			network.vlans = r.readVLANs(p)
		case "mtu":
			if network.mtu, _ = strconv.Atoi(value); network.mtu < 576 || network.mtu > 65535 {
				r.fail(p.Line, p.Name, "use a number such as 1500 or 9000", "invalid MTU %q", value)
			}
		default:
			r.fail(p.Line, p.Name, "valid keys are interface, bridge, vlans, flat, mtu", "unknown key")
		}
		if c.lines[id] > 0 {
			r.fail(p.Line, p.Name, "delete one of them", "duplicate key, already set on line %d", c.lines[id])
		}
		c.lines[id] = p.Line
	}
	if !c.Has("neutron") {
		r.fail(s.line, s.kind, "delete the section, or add neutron to the services",
			"a provider network requires neutron")
	}
	if c.providers == nil {
		c.providers = map[string]providerNetwork{}
	}
	c.providers[u.network], c.uplinks = network, append(c.uplinks, u)
}

func (r *reader) readVLANs(p conf.Pair) (ranges []string) {
	text := strings.NewReplacer(" - ", ":", "-", ":", "–", ":").Replace(p.Value)
	for _, word := range splitList(text) {
		from, to, isRange := strings.Cut(word, ":")
		if !isRange {
			to = from
		}
		first, _ := strconv.Atoi(from) // 0 is out of range
		last, _ := strconv.Atoi(to)
		if first < 1 || last < first || last > 4094 {
			ranges = nil
			break
		}
		ranges = append(ranges, fmt.Sprintf("%d:%d", first, last))
	}
	if len(ranges) == 0 {
		r.fail(p.Line, p.Name, "use IDs from 1 to 4094, as in 100-199, 300", "invalid VLAN range %q", p.Value)
	}
	return ranges
}

// listUplinks returns one complete uplink for each provider network of a host.
func (c *Cloud) listUplinks(n Node) []uplink {
	merged := map[string]uplink{}
	for _, u := range selectFor(c, n, c.uplinks) {
		general := merged[u.network]
		u.bridge, u.device = cmp.Or(u.bridge, general.bridge, "br-"+u.network), cmp.Or(u.device, general.device)
		merged[u.network] = u
	}
	return slices.SortedFunc(maps.Values(merged), func(a, b uplink) int { return cmp.Compare(a.network, b.network) })
}

func (r *reader) checkProviders() {
	c, reported := r.cloud, map[int]bool{}
	for _, n := range slices.Concat(c.Nodes, c.Computes) {
		taken := map[string]bool{"br-int": true, "br-tun": true}
		for _, u := range c.listUplinks(n) {
			if problem, remedy := c.reviewUplink(n, u, taken); problem != "" && !reported[u.line] {
				r.fail(u.line, "provider "+u.network, remedy, "on %s, %s", n.Name, problem)
				reported[u.line] = true
			}
			taken[u.bridge], taken[u.device] = true, u.device != noInterface
		}
	}
}

func (c *Cloud) reviewUplink(n Node, u uplink, taken map[string]bool) (problem, remedy string) {
	switch limit := c.findMTULimit(); {
	case u.device == "":
		return "the network has no interface", `add "interface: NAME", or "interface: none" if you connect the bridge`
	case u.device == c.Link && slices.Contains(c.Nodes, n):
		return u.device + " carries the node's address", "use another interface, or a VLAN interface on it"
	case len(u.bridge) > maxDeviceName:
		return "the name " + u.bridge + " is too long", `add "bridge: NAME" with at most 15 characters`
	case taken[u.bridge] || taken[u.device] || u.bridge == u.device:
		return u.bridge + " or " + u.device + " is already in use", "give each network its own bridge and interface"
	case c.providers[u.network].mtu > limit:
		return fmt.Sprintf("Neutron would limit the MTU to %d", limit),
			"raise [DEFAULT] global_physnet_mtu in the settings of " + neutronConf +
				", and set [ml2] path_mtu in those of " + ml2Conf + " to the MTU of the tunnel network"
	}
	return "", ""
}

// findMTULimit returns global_physnet_mtu. It is not raised automatically, because it also applies to tunnels.
func (c *Cloud) findMTULimit() int {
	limit := defaultMTU
	for _, x := range c.customizations {
		if n, err := strconv.Atoi(x.Value); err == nil && x.Path == neutronConf && x.Key == "global_physnet_mtu" {
			limit = n
		}
	}
	return limit
}

// providerSettings are list items like the operator's own, so they disappear with their network.
func (s *site) providerSettings() (out []Custom) {
	if !s.OVN {
		for _, u := range s.listUplinks(s.node) {
			out = append(out, Custom{Path: switchAgentConf, Section: "ovs", Key: bridgeMappings,
				Value: u.network + ":" + u.bridge})
		}
	}
	if !slices.Contains(s.Nodes, s.node) {
		return out
	}
	add := func(section, key, item string) {
		out = append(out, Custom{Path: ml2Conf, Section: section, Key: key, Value: item})
	}
	for _, name := range slices.Sorted(maps.Keys(s.providers)) {
		network := s.providers[name]
		if network.flat || len(network.vlans) == 0 {
			add("ml2", "type_drivers", "flat")
			add("ml2_type_flat", flatNetworks, name)
		}
		for _, ids := range network.vlans {
			add("ml2", "type_drivers", "vlan")
			add("ml2_type_vlan", "network_vlan_ranges", name+":"+ids)
		}
		if network.mtu != 0 {
			add("ml2", "physical_network_mtus", fmt.Sprintf("%s:%d", name, network.mtu))
		}
	}
	return out
}

// omitAllowedFlatNetworks leaves alone a file that allows all flat networks, as Neutron does by default.
func omitAllowedFlatNetworks(f *ini, settings []setting) []setting {
	return slices.DeleteFunc(settings, func(s setting) bool {
		list, limited := f.get(s.section, s.key)
		return s.key == flatNetworks && s.item != "" && (!limited || list == "*")
	})
}

// dropPlaceholderMapping removes Debian's example from an agent's file that has never been configured.
// The agent exits if a mapped bridge does not exist.
func dropPlaceholderMapping(f *ini, custom []Custom) {
	_, configured := f.get("agent", "l2_population")
	mappings, _ := f.get("ovs", bridgeMappings)
	described := slices.ContainsFunc(custom, func(c Custom) bool { return c.Key == bridgeMappings })
	if described && mappings == "external:br-ex" && !configured {
		f.drop("ovs", bridgeMappings)
	}
}

// checkMappings refuses to take the network or the bridge from a mapping that was made by hand.
func (r *Revision) checkMappings(f *ini, settings []setting) error {
	syntax, _ := findListSyntax(bridgeMappings)
	list, _ := f.get("ovs", bridgeMappings)
	for _, have := range syntax.split(list) {
		network, bridge, _ := strings.Cut(have, ":")
		if _, described := r.before.Custom[nameOption("ovs", bridgeMappings, network)]; described {
			continue
		}
		for _, s := range settings {
			if s.key == bridgeMappings && s.value != have && (s.item == network || s.value == s.item+":"+bridge) {
				return fmt.Errorf("the bridge mapping %s conflicts with the described %s\n"+
					"  remedy: describe the existing mapping, or delete it from the file", have, s.value)
			}
		}
	}
	return nil
}

// providerFiles connect the host now and at boot, when the interfaces must be brought up again.
func (s *site) providerFiles() []BundleFile {
	var rows []string
	for _, u := range s.listUplinks(s.node) {
		rows = append(rows, fmt.Sprintf("%s:%s:%s:%d", u.network, u.bridge, u.device, s.providers[u.network].mtu))
	}
	if len(rows) == 0 {
		return nil
	}
	return []BundleFile{newProviderScript(rows, s.OVN), {Path: UnitOverrides + providerUnit,
		Owner: "root:root", Mode: 0o644,
		Then: []string{"systemctl", "enable", providerUnit}, Text: generated + `[Unit]
Description=Connect this host to its provider networks
Wants=openvswitch-switch.service
After=network.target openvswitch-switch.service
Before=ovn-controller.service neutron-openvswitch-agent.service

[Install]
WantedBy=multi-user.target

[Service]
Type=oneshot
TimeoutStartSec=60
ExecStart=` + ProviderScript + "\n"}}
}

func newProviderScript(rows []string, ovn bool) BundleFile {
	return BundleFile{Path: ProviderScript, Owner: "root:root", Mode: 0o755, Finally: []string{ProviderScript},
		Text: fmt.Sprintf("#!/bin/sh\n%snetworks='%s' ovn=%t\n%s",
			generated, strings.Join(rows, " "), ovn, providerScript)}
}
