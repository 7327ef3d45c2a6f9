package doctor

import (
	"maps"
	"slices"

	"mainstay/cib/resolve"
)

// Baselines records, by primitive, since when a node has been as it is now. A client probe from before
// that time proves nothing, even if a change has been undone.
type Baselines map[string]Baseline

// Baseline is one state of a primitive's configuration and files, and of its host.
type Baseline struct {
	Digest string
	Since  int64 // Unix time at which it was first seen
}

// Update takes an inspection, and a text that changes when the host reboots or its packages change.
// It returns the new baselines, and ops.NodeFacts.UnchangedSince.
func (old Baselines) Update(s Surroundings, host string) (Baselines, map[string]int64) {
	config, next, since := resolve.New(s.CIB, s.Now), Baselines{}, map[string]int64{}
	for _, id := range slices.Sorted(maps.Keys(old)) {
		if config.Resource(id) != nil { // a ban or a failed inspection only interrupts the observation
			next[id] = old[id]
		}
	}
	for _, id := range slices.Sorted(maps.Keys(s.Inspections)) {
		fingerprint := s.Inspections[id].Fingerprint
		if fingerprint == "" {
			continue
		}
		if sum := digest(host, fingerprint, s.digest(config, id)); sum != next[id].Digest {
			next[id] = Baseline{sum, s.Now.Unix()}
		}
		since[id] = next[id].Since
	}
	return next, since
}
