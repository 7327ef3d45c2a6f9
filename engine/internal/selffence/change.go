package selffence

import (
	"time"

	"mainstay/engine/internal/cluster"
	"mainstay/fence"
)

// A change of stonith-watchdog-timeout may reach only one side of a partition, while the other waits
// for the watchdog as it was armed before. A node therefore keeps its terms while it may not feed, and
// relaxes them only after its lease shows that the membership has outlived the change.

// waitChange is the configured value of terms.fenceWait, which may not be in effect yet.
type waitChange struct {
	wait time.Duration
	at   time.Duration
}

// inheritWait has a restarted daemon keep the shorter wait of its predecessor, which may have deferred a change.
func (m *Machine) inheritWait(f cluster.Facts) {
	m.change = waitChange{m.terms.fenceWait, f.Now}
	previous := m.cfg.Reports[f.Name].Arming.WatchdogTimeout
	if _, err := deviceTimeout(f, previous); m.abandoned && previous < m.terms.fenceWait && err == nil {
		m.terms.fenceWait = previous
	}
}

// admitWait records the configured wait, and returns the one for which the watchdog is to be armed.
func (m *Machine) admitWait(f cluster.Facts, setup fence.Setup, wait time.Duration) time.Duration {
	if wait != m.change.wait {
		m.change = waitChange{wait, f.Now}
	}
	current := m.terms.fenceWait
	relaxes := wait == 0 || wait > current
	if setup.Enabled && current > 0 && m.mayRunResources && (relaxes && f.Caps.Lease || !m.mayFeed(f, f.Now)) {
		return current
	}
	return wait
}

// adoptWait puts a deferred change into effect. The node must be allowed to feed its watchdog.
func (m *Machine) adoptWait(f cluster.Facts) {
	if !f.Caps.Lease || m.lease.renewed >= m.change.at {
		m.terms.fenceWait = m.change.wait
	}
}
