package agent

import (
	"sync"
	"time"

	"mainstay/internal/pure/workload"
)

// habit is how long agents of a kind usually take where no history tells.
type habit struct{ start, stop, monitor, promote time.Duration }

// habits are by agent type; they are the order of magnitude that such services
// take on an idle machine, not measurements.
var habits = sync.OnceValue(func() map[string]habit {
	ms, s := time.Millisecond, time.Second
	address := habit{200 * ms, 100 * ms, 50 * ms, 0}
	mount := habit{1 * s, 1 * s, 50 * ms, 0}
	light := habit{500 * ms, 500 * ms, 50 * ms, 0}
	machine := habit{5 * s, 10 * s, 200 * ms, 0}
	return map[string]habit{
		"IPaddr": address, "IPaddr2": address, "IPv6addr": address, "IPsrcaddr": address, "Dummy": {50 * ms, 50 * ms, 20 * ms, 50 * ms},
		"Filesystem": mount, "LVM": mount, "LVM-activate": mount, "exportfs": mount, "nfsserver": {3 * s, 3 * s, 100 * ms, 0},
		"haproxy": light, "nginx": light, "apache": {1 * s, 1 * s, 100 * ms, 0}, "memcached": light, "ping": light, "ClusterMon": light,
		"VirtualDomain": machine, "Xen": machine, "docker": {2 * s, 2 * s, 200 * ms, 0}, "podman": {2 * s, 2 * s, 300 * ms, 0},
	}
})

// Usual is how long each operation of an agent of a type usually takes, and any other ("");
// the map is the caller's own.
func Usual(agentType string) map[string]time.Duration {
	h, ok := habits()[agentType]
	if _, a := workload.FindType(agentType); a.Timing != (workload.Timing{}) {
		h = habit{a.Timing.Start, a.Timing.Stop, a.Timing.Monitor, a.Timing.Promote}
	} else if !ok {
		h = habit{1 * time.Second, 1 * time.Second, 100 * time.Millisecond, 1 * time.Second}
	}
	return map[string]time.Duration{"": h.monitor, "start": h.start, "stop": h.stop, "monitor": h.monitor, "promote": h.promote, "demote": h.promote,
		"migrate_to": h.stop, "migrate_from": h.monitor}
}
