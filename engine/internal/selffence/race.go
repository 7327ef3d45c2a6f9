package selffence

import (
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/fence"
)

// Each node of a pair starves its watchdog from the loss of its peer until that is fenced. The winner
// of the race must live long enough for its delay and its device, so it asks for a longer extension.
// The members confirm that extension as they do the one for SBD_WATCHDOG_TIMEOUT.

// raceDeviceTime is the default of stonith-timeout. The configured value can be a quarter of an hour,
// which would leave a hung node without a working device up for as long.
const raceDeviceTime = time.Minute

// readRaceTime returns how long a node of a pair may need to fence its peer. It is 0 unless both are
// fenced by devices, because a longer extension delays every failover that relies on the watchdog.
func readRaceTime(f cluster.Facts, s fence.Setup) time.Duration {
	q, nodes := &f.Conf.Quorum, f.Conf.Nodes
	if !q.TwoNode || len(nodes) != 2 ||
		!s.PrefersDevice(nodes[0].ID, nodes[1].Name) || !s.PrefersDevice(nodes[1].ID, nodes[0].Name) {
		return 0
	}
	return 2*q.PairFenceDelay + raceDeviceTime // a node that should lose doubles its delay
}

// raceExtension is the extension with which the device outlasts the stall tolerance and then a race.
func (m *Machine) raceExtension(f cluster.Facts) time.Duration {
	if m.terms.raceTime == 0 || !m.mayExtend(f) {
		return 0
	}
	return f.Tolerance + m.terms.raceTime
}

// LimitRaceDelay shortens the delay of a two-node fencing race to a third of the time until the reset.
// Twice the delay then still leaves a third for the fence device.
func (m *Machine) LimitRaceDelay(f cluster.Facts, delay time.Duration) time.Duration {
	if m.terms.fenceWait == 0 {
		return delay
	}
	left := max(baseTimeout(f, m.terms.fenceWait), m.armed.Timeout-f.Tolerance)
	if m.abandoned {
		left = max(left, m.inheritedExpiry-f.Now)
	}
	return min(delay, left/3)
}

// ResetsUnlessItWins reports whether this node of a pair will be reset unless its peer is fenced or returns.
func (m *Machine) ResetsUnlessItWins(f cluster.Facts) bool {
	return m.terms.fenceWait > 0 && m.mayRunResources && hasRival(f)
}
