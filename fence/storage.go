package fence

import (
	"slices"
	"strings"
)

// A storage or fabric device leaves its target running, with access to whatever the device does
// not control. Such devices are therefore alternatives only if they control the same disks.

// isStorage reports whether a device revokes access to storage or a network instead of stopping
// the machine. It cannot use the agent's metadata, on which members may disagree.
func (d *Device) isStorage() bool {
	return d.Unfencing || d.reservesDisks() || slices.Contains([]string{"fence_brocade", "fence_cisco_mds", "fence_ifmib", "fence_sanbox2"}, d.Agent.Type)
}

func (d *Device) reservesDisks() bool {
	return d.Agent.Type == "fence_scsi" || d.Agent.Type == "fence_mpath"
}

// disks names what a storage device controls, sorted. If that is unknown, it is unlike any other's.
func (d *Device) disks() []string {
	list := strings.FieldsFunc(d.Param("devices"), isSeparator)
	switch {
	case !d.reservesDisks() || d.ruled || slices.Contains(list, "lrm://"):
		return []string{"the storage behind " + d.ID}
	case len(list) == 0:
		return []string{"the shared volume groups"}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// maxStorageLevels bounds the combinations of equivalent storage devices that are tried.
const maxStorageLevels = 16

// joinStorage replaces the single-device levels of storage devices by levels that cover all disks,
// in the place of the first.
func joinStorage(ways plan) plan {
	isStorage := func(level []step) bool { return level[0].device.isStorage() && !level[0].watchdog }
	var pools [][]step // equivalent devices
	for _, level := range ways {
		if !isStorage(level) {
			continue
		}
		i := slices.IndexFunc(pools, func(p []step) bool { return slices.Equal(p[0].device.disks(), level[0].device.disks()) })
		if i < 0 {
			i, pools = len(pools), append(pools, nil)
		}
		pools[i] = append(pools[i], level[0])
	}
	if len(pools) < 2 {
		return ways
	}
	joined := plan{nil}
	for _, pool := range pools {
		if usable := slices.DeleteFunc(slices.Clone(pool), func(s step) bool { return len(s.run) == 0 }); len(usable) > 0 {
			pool = usable
		}
		var longer plan
		for _, s := range pool {
			s.ifListed = len(pool) == 1 // otherwise another device of the pool may know the target
			for _, level := range joined {
				longer = append(longer, append(slices.Clone(level), s))
			}
		}
		joined = longer[:min(len(longer), maxStorageLevels)]
	}
	first := slices.IndexFunc(ways, isStorage)
	return slices.Insert(slices.DeleteFunc(ways, isStorage), first, joined...)
}

// UnfencedDisks finds the first level of a node's topology that only revokes disk reservations, and
// leaves out disks for which the node has another device. It returns nil if there is none.
func (s Setup) UnfencedDisks(node string) (level Level, disks []string) {
	devices := slices.DeleteFunc(s.For(node), func(d Device) bool { return !d.reservesDisks() })
	for _, l := range s.Ways(node) {
		var all, covered []string
		for _, d := range devices {
			if all = append(all, d.disks()...); slices.Contains(l.Devices, d.ID) {
				covered = append(covered, d.disks()...)
			}
		}
		disks = slices.DeleteFunc(all, func(disk string) bool { return slices.Contains(covered, disk) })
		if len(covered) > 0 && len(disks) > 0 && !s.StopsMachine(l) && !slices.Contains(l.Devices, watchdogDevice) {
			slices.Sort(disks)
			return l, slices.Compact(disks)
		}
	}
	return Level{}, nil
}

// NeedsRegistration reports whether a device fences only nodes that have registered with it by
// unfencing.
func (d *Device) NeedsRegistration() bool { return d.reservesDisks() && !d.Disabled }

// DisabledStorage returns the disabled storage devices of a node whose disks no other device
// controls, if the node can be fenced by revoking reservations alone.
func (s Setup) DisabledStorage(node string) []string {
	var covered, out []string
	for _, d := range s.For(node) {
		if d.reservesDisks() {
			covered = append(covered, d.disks()...)
		}
	}
	for _, d := range s.Devices {
		uncovered := func(disk string) bool { return !slices.Contains(covered, disk) }
		if len(covered) > 0 && d.Disabled && d.reservesDisks() && d.mayFence(node) && slices.ContainsFunc(d.disks(), uncovered) {
			out = append(out, d.ID)
		}
	}
	return out
}
