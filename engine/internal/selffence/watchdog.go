package selffence

import (
	"cmp"
	"time"

	"mainstay/conf"
	"mainstay/engine/internal/cluster"
)

// defaultTimeout applies if only the configuration file asks for a watchdog, and names no timeout.
const defaultTimeout = 6 * time.Second

// Watchdog is what the host must do with the device; see engine.Watchdog.
type Watchdog struct {
	Timeout    time.Duration
	Pretimeout time.Duration
	Live       bool
	Stakes     bool
	Overdue    bool
	Inherited  bool
	Err        error
}

// Requested returns how long the others wait for this node's watchdog. It is negative if only the
// configuration file asks for one, and 0 if nothing does.
func (m *Machine) Requested(c *conf.Config) time.Duration {
	if m.terms.fenceWait == 0 && c.Watchdog.Asked() {
		return -1
	}
	return m.terms.fenceWait
}

// Watchdog decides about the device at a time, which may be later than that of the facts.
func (m *Machine) Watchdog(f cluster.Facts, now time.Duration) Watchdog {
	c, relied := f.Conf.Watchdog, m.terms.fenceWait > 0
	w := Watchdog{Pretimeout: c.Pretimeout, Stakes: m.mayRunResources}
	switch {
	case relied:
		w.Timeout, w.Err = deviceTimeout(f, m.terms.fenceWait)
	case c.Asked(): // it only guards against a stuck daemon
		w.Timeout = cmp.Or(c.Timeout, defaultTimeout)
	default:
		return Watchdog{}
	}
	if c.Timeout == 0 {
		w.Timeout += m.Extension(f).Truncate(time.Second)
		if relied && !m.mayRunResources && !m.cfg.SameBoot { // an idle node has nothing to take over
			w.Timeout = max(w.Timeout, m.cfg.SBDTimeout)
		}
	}
	w.Live = !relied || !m.mayRunResources || m.mayFeed(f, now) || m.mayFeedInRace(f, now)
	if m.abandoned && !w.Live {
		w.Inherited = now+w.Timeout <= m.inheritedExpiry
		w.Overdue = now > max(m.cfg.AbandonedSince+w.Timeout, m.inheritedExpiry)
	}
	return w
}

// Extension is by how much the device's timeout should exceed the base timeout.
func (m *Machine) Extension(f cluster.Facts) time.Duration {
	switch {
	case m.Requested(f.Conf) == 0:
		return 0
	case m.terms.fenceWait == 0:
		return f.Tolerance
	case !f.Synced || !m.mayFeed(f, f.Now): // setting the timeout would feed the device
		return m.armed.Extension
	}
	return max(min(f.Tolerance, m.reports.latest[f.Name].Arming.Extension), m.confirmedExtension(f))
}

// mayFeed reports whether the watchdog, if fed now, still resets this node before others take over.
func (m *Machine) mayFeed(f cluster.Facts, now time.Duration) bool {
	if m.hasRival(f) {
		return false
	}
	if !f.Caps.Lease || f.Tolerance == 0 && m.armed.Extension == 0 {
		return f.Votes.Quorate && !f.Votes.Pending && (m.formingSince == 0 || now-m.formingSince <= f.Consensus())
	}
	window := f.FormationTime()
	if m.armed.Timeout > 0 {
		window += max(baseTimeout(f, m.terms.fenceWait)+m.armed.Extension-m.armed.Timeout, 0)
	}
	return (f.Votes.Quorate || f.Votes.Pending) && m.lease.renewedWithin(now, window)
}
