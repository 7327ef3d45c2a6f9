package quorum

import "time"

// grace carries a view through a stall between it and the quorum device.
//
// The vote expires before the arbiter can grant it to another partition. From then on the view is
// not quorate, but for Config.DeviceGrace it is Pending: it keeps its resources. A
// partition that was denied the vote and now gets it waits just as long before it counts it, so
// it does not act before the former holder has lost quorum.
type grace struct {
	cast          bool          // the view had the vote at the last count
	until         time.Duration // end of the grace period, 0: none
	denied        bool          // the device's last verdict on this view
	withheldUntil time.Duration
}

// deviceSaid takes the device's answer to this node.
func (m *Machine) deviceSaid(d Device) {
	if m.device = d; d.Ring != m.ring || d.Verdict == Undecided {
		return
	}
	g := &m.grace
	if d.Verdict == Granted && g.denied {
		g.withheldUntil = m.now + m.cfg.DeviceGrace
	}
	if g.denied = d.Verdict == Denied; g.denied {
		g.cast, g.until = false, 0
	}
}

// trackVote starts the grace period when the view loses the vote.
func (m *Machine) trackVote() {
	cast := m.deviceState().Cast
	if m.grace.cast && !cast {
		m.grace.until = m.now + m.cfg.DeviceGrace
	}
	m.grace.cast = cast
}
