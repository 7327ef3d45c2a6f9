package selffence

import (
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/fence"
)

// ArmingOf is the report by which the fencer waits for a node's watchdog. Its extension is at least
// the tolerance in force, because this node may have missed the latest report.
func (m *Machine) ArmingOf(f cluster.Facts, node string) fence.Arming {
	record, reported := m.reports.latest[node]
	a := record.Arming
	_, isClusterNode := f.Conf.ByName(node)
	if isClusterNode && !reported { // it may still run sbd, with the SBD_WATCHDOG_TIMEOUT of the others
		a.Extension = m.longestExtension(func(_ string, a fence.Arming) bool { return a.Confirm != 0 })
	}
	if !isClusterNode || f.Caps.Suspicion { // otherwise Corosync has done the waiting
		a.Extension = max(a.Extension, m.RemoteTolerance(f))
	}
	return a
}

// RemoteTolerance is the stall tolerance of the connections to remote nodes. Corosync does not cover
// those, so the configured value applies there, unless a member would not wait for it.
func (m *Machine) RemoteTolerance(f cluster.Facts) time.Duration {
	if !f.Caps.Suspicion && m.noExtensionSince == 0 {
		return f.Conf.StallTolerance()
	}
	return f.Tolerance
}

// PlanningDelay is how long the DC defers planning after an older release has joined. That member
// would not wait for the extension of an unreachable node, which cannot be told to shorten its timeout.
func (m *Machine) PlanningDelay(f cluster.Facts) (delay time.Duration) {
	if !m.InUse() || m.noReceiptsSince == 0 {
		return 0
	}
	isAbsent := func(node string, _ fence.Arming) bool {
		n, isClusterNode := f.Conf.ByName(node)
		return !isClusterNode || f.IsLost(n.ID)
	}
	if !f.Caps.Lease {
		longest := m.longestExtension(func(node string, a fence.Arming) bool { return a.Confirm != 0 && isAbsent(node, a) })
		delay = max(m.noReceiptsSince+longest-f.Now, 0)
	}
	if m.noExtensionSince == 0 {
		return delay
	}
	return max(m.noExtensionSince+m.longestExtension(isAbsent)-f.Now, delay) + m.terms.raisedBy
}

func (m *Machine) longestExtension(include func(node string, a fence.Arming) bool) (longest time.Duration) {
	for node, r := range m.reports.latest { //order: a maximum
		if include(node, r.Arming) {
			longest = max(longest, r.Arming.Extension)
		}
	}
	return longest
}

// waitFor is how much longer the others must wait for a watchdog with an extension. Without a lease,
// the extension counts twice, as the base timeout does.
func waitFor(f cluster.Facts, extension time.Duration) time.Duration {
	if !f.Caps.Lease {
		return 2 * extension
	}
	return extension
}
