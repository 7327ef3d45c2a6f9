package fence

import "slices"

// A node that was reported as off is fenced first by the level that said so: the levels before it
// may have lost their power with the node. Its devices are told "off", which they confirm at once.
// A reboot would also wait for the power to return, which a dead supply never does.

// evidenceLevel is the way to fence a request's target by the devices that reported it off, or nil.
func (m *Machine) evidenceLevel(r Request) []step {
	if len(r.ReportedOff) == 0 || !cutsOff(r.Action) {
		return nil
	}
	r.Action = "off"
	for _, level := range m.plan(&r, r.Members) {
		var asked []string
		for i := range level {
			if s := &level[i]; !s.device.advises() {
				s.reportedOff, asked = true, append(asked, s.device.ID)
			}
		}
		if slices.Equal(asked, r.ReportedOff) {
			return level
		}
	}
	return nil
}
