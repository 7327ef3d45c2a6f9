package resolve

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"mainstay/cib"
)

// MaxReplicas limits the replicas of a bundle, so that a mistyped number cannot keep the
// scheduler from planning the other resources.
const MaxReplicas = 250

// Bundle derives the names of the nodes and resources that a <bundle> implies. A name alone never
// shows that it belongs to a bundle: "web-db" may be a primitive, and "web-1-0" a replica of "web-1".
type Bundle struct {
	ID                 string
	Runtime            *cib.Elem // <docker> or <podman>; without one, the bundle implies nothing
	Replicas           int       // as configured, which may exceed MaxReplicas
	Promoted           int
	FirstAddress       string // ip-range-start, if set
	Interface, Netmask string // of the addresses on the host
	HasPrimitive       bool
}

// ReadBundle interprets a <bundle>.
func ReadBundle(e *cib.Elem) Bundle {
	network := e.Child("network")
	b := Bundle{ID: e.ID(), Runtime: e.Child("docker"), HasPrimitive: e.Child("primitive") != nil,
		FirstAddress: network.Get("ip-range-start"), Interface: network.Get("host-interface"), Netmask: cmp.Or(network.Get("host-netmask"), "32")}
	if b.Runtime == nil {
		b.Runtime = e.Child("podman")
	}
	if b.Runtime == nil {
		return b
	}
	promoted, ok := b.Runtime.Lookup("promoted-max")
	if !ok {
		promoted = b.Runtime.Get("masters")
	}
	b.Promoted = parseCount(promoted, 0)
	b.Replicas = max(1, parseCount(b.Runtime.Get("replicas"), b.Promoted))
	return b
}

func parseCount(text string, fallback int) int {
	if n, err := cib.ParseScore(text); text != "" && err == nil && n >= 0 {
		return n
	}
	return fallback
}

// NodeName returns the name of a replica's guest node, which is also its host name.
func (b Bundle) NodeName(replica int) string { return b.ID + "-" + strconv.Itoa(replica) }

// ContainerID returns the ID of a replica's container resource.
func (b Bundle) ContainerID(replica int) string {
	return b.ID + "-" + b.Runtime.Name() + "-" + strconv.Itoa(replica)
}

// ConnectionID returns the ID of the connection to a replica's guest node. It is the node's name,
// unless another resource has that ID.
func (b Bundle) ConnectionID(replica int, taken func(id string) bool) string {
	if name := b.NodeName(replica); !taken(name) {
		return name
	}
	return b.ID + "-remote-" + strconv.Itoa(replica)
}

// AddressID returns the ID of the resource for one of the bundle's addresses.
func (b Bundle) AddressID(address string) string {
	return b.ID + "-ip-" + strings.ReplaceAll(address, ":", ".")
}

// Addresses returns the address of each replica; all are "" without a FirstAddress.
func (b Bundle) Addresses() []string {
	out := make([]string, min(b.Replicas, MaxReplicas))
	address := b.FirstAddress
	for i := range out {
		out[i], address = address, nextAddress(address)
	}
	return out
}

// nextAddress returns the IPv4 host address after another. It returns anything else unchanged.
func nextAddress(address string) string {
	octets := strings.Split(address, ".")
	last := len(octets) - 1
	for i := last; i >= 0; i-- {
		n, err := strconv.Atoi(octets[i])
		if err != nil {
			return address
		}
		if n < 254 || i < last && n < 255 {
			octets[i] = strconv.Itoa(n + 1)
			break
		}
		if octets[i] = "0"; i == last {
			octets[i] = "1"
		}
	}
	return strings.Join(octets, ".")
}

// Implied returns the IDs of a bundle's containers, addresses and connections. It returns nil for
// other resources, and for a nil resource.
func (r *Resource) Implied() []string {
	if r.Elem().Name() != "bundle" {
		return nil
	}
	configured := func(id string) bool { return r.config.byID[id] != nil }
	b := ReadBundle(r.own)
	var ids []string
	for i, address := range b.Addresses() {
		ids = append(ids, b.ContainerID(i))
		if address != "" && !slices.Contains(ids, b.AddressID(address)) {
			ids = append(ids, b.AddressID(address))
		}
		if b.HasPrimitive {
			ids = append(ids, b.ConnectionID(i, configured))
		}
	}
	return slices.DeleteFunc(ids, configured)
}
