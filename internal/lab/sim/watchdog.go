package sim

import (
	"time"

	"mainstay/internal/host"
)

// dog is a machine's watchdog: hardware, so neither a frozen daemon nor a stopped
// clock holds it up.
type dog struct {
	timeout time.Duration // 0: not armed
	fed     int           // counts feedings
	stakes  bool
	expiry  time.Duration
	since   time.Duration // when a daemon found it abandoned, 0: it is not
}

// WatchdogState implements host.Watchdog: every machine has one.
func (m *Machine) WatchdogState() host.WatchdogState {
	if m.dog.stakes && m.dog.since == 0 {
		m.dog.since = m.Now()
	}
	return host.WatchdogState{Present: true, Abandoned: m.dog.stakes, Since: m.dog.since, Expiry: m.dog.expiry}
}

// Arm implements host.Watchdog.
func (m *Machine) Arm(timeout, _ time.Duration, _ bool) (time.Duration, error) {
	m.dog.timeout = timeout
	m.watch()
	return timeout, nil
}

// Feed implements host.Watchdog.
func (m *Machine) Feed(stakes bool) {
	if stakes {
		m.dog.stakes, m.dog.since = true, 0
	}
	m.watch()
}

// Disarm implements host.Watchdog. A node does so when it has stopped everything, which the
// others count on as they do on a reset.
func (m *Machine) Disarm() {
	if m.dog.timeout != 0 {
		m.world.account(m)
	}
	m.dog = dog{fed: m.dog.fed + 1}
}

// watch resets the machine unless it is fed again in time.
func (m *Machine) watch() {
	m.dog.fed++
	m.dog.expiry = m.Now() + m.dog.timeout
	fed := m.dog.fed
	m.world.after(m.dog.timeout, func() {
		if m.dog.fed != fed || !m.powered || m.dog.timeout == 0 {
			return
		}
		if m.world.well(m) && m.world.Now-m.trouble >= m.world.laws.wellTime+m.dog.timeout { // it was well when it was fed last
			m.world.breakLaw("reset without need", "%s ran and was connected for %.1f s", m.Name, (m.world.Now - m.trouble).Seconds())
		}
		m.PowerOff("its watchdog")
		m.restart()
	})
}
