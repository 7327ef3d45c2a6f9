package sim

import "maps"

// AddDuplicate adds a copy of a member's machine, which is off: it has the same disk, node ID and
// addresses. Its packets always arrive, while those to its addresses go to whichever of the two
// machines a sender has been routed to; see RouteTo. Fence devices know only the original.
func (c *Cluster) AddDuplicate(name string) *Machine {
	original := c.Machine(name)
	m := &Machine{Name: name + "-copy", Addrs: original.Addrs, world: c.World, boot: original.boot, disk: newDisk(), clock: newClock(),
		features: original.features, duplicate: true}
	m.disk.files = maps.Clone(original.disk.files)
	return m
}

// RouteTo has the packets that some machines send to a machine's addresses arrive at that machine,
// as after an ARP exchange with it.
func (w *World) RouteTo(to *Machine, senders ...*Machine) {
	for _, from := range senders {
		if from.routes == nil {
			from.routes = map[socket]*Machine{}
		}
		from.troubled()
		for link, addr := range to.Addrs {
			from.routes[socket{link, addr}] = to
		}
	}
}

// routedElsewhere reports whether the machine's packets to another one's address reach its duplicate.
func (m *Machine) routedElsewhere(to *Machine, link int) bool {
	if len(m.routes) == 0 || link >= len(to.Addrs) {
		return false
	}
	other := m.routes[socket{link, to.Addrs[link]}]
	return other != nil && other != to
}
