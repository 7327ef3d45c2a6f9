package fence

import (
	"cmp"
	"slices"
	"time"
)

// A node that was reported as off is fenced first by the level that said so: the levels before it
// may have lost their power with the node. Its devices are told "off", which they confirm at once.
// A reboot would also wait for the power to return, and fence agents give a dead supply 20 s.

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

// restorePower completes a reboot whose evidence level has succeeded. Nobody waits for the result.
func (m *Machine) restorePower(now time.Duration, r *request, wall int64) {
	for _, s := range r.plan[r.level] {
		leavesOff := cmp.Or(s.device.Param("pcmk_reboot_action"), s.device.Param("action")) == "off"
		if !s.reportedOff || r.Action != "reboot" || r.by != m.cfg.Self || leavesOff || !slices.Contains(s.run, m.cfg.Self) {
			continue
		}
		s.action = "on"
		x := m.newRun(r.Target, s, wall)
		m.runs = append(m.runs, x)
		m.hold(now, x)
	}
}
