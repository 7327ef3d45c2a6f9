package fence

import (
	"fmt"
	"slices"
	"strings"

	"mainstay/member"
)

// DiskIDs identifies SBD disks by the UUIDs in their headers, since paths differ between nodes.
// It consists of strings so that reports stay comparable. A list with an unknown disk is empty.
type DiskIDs struct {
	Watched string `json:",omitempty"` // UUIDs, separated by spaces
	Written string `json:",omitempty"` // one line for each value of Device.SBDDisks
}

// AddWritten records the disks to which a value of Device.SBDDisks leads on this node.
func (d *DiskIDs) AddWritten(list, uuids string) { d.Written += fmt.Sprintf("%q %s\n", list, uuids) }

func (d *DiskIDs) written(list string) []string {
	for line := range strings.Lines(d.Written) {
		if uuids, ok := strings.CutPrefix(line, fmt.Sprintf("%q ", list)); ok {
			return strings.Fields(uuids)
		}
	}
	return nil
}

// SBDDisks returns the parameter that lists an SBD device's disks; "" stands for SBD_DEVICE.
func (d *Device) SBDDisks() (list string, isSBD bool) {
	if d.Agent.Type == "fence_sbd" {
		return d.Param("devices"), true
	}
	return d.Param("sbd_device"), d.writesDisks()
}

// wrongDisks says why the target cannot see the message of any of the executors, or "".
func (m *Machine) wrongDisks(s step, target string, executors ...member.NodeID) (why string) {
	list, isSBD := s.device.SBDDisks()
	if !isSBD || m.cfg.Arming == nil || !cutsOff(s.action) {
		return ""
	}
	watched := strings.Fields(m.cfg.Arming(target).Disks.Watched)
	for _, n := range m.setup.Nodes {
		if !slices.Contains(executors, n.ID) {
			continue
		}
		ids := m.cfg.Arming(n.Name).Disks
		written := ids.written(list)
		if len(watched) == 0 || len(written) == 0 || slices.ContainsFunc(written, func(id string) bool { return slices.Contains(watched, id) }) {
			return ""
		}
		why = fmt.Sprintf("%s does not monitor any of the SBD disks that device %s writes to", target, s.device.ID)
	}
	return why
}
