package sim

import (
	"strings"
	"time"

	"mainstay/internal/host"
)

// haltLimit is how long a daemon may take to leave when its machine is shut down, as its
// unit has it.
const haltLimit = 30 * time.Minute

// shutDown does what an operating system does that is told to shut down: it asks the daemon
// to leave, and stops what it looks after itself meanwhile. Then the power goes.
func (m *Machine) shutDown(within time.Duration) {
	if !m.powered || m.halting {
		return
	}
	w := m.world
	m.halting = true
	for _, s := range w.Agents.On(m.Name) {
		if ofSystem(s) {
			m.after(time.Duration(w.rng.Int64N(int64(within)+1)), func() {
				w.Agents.Crash(w, s, m.Name)
				m.Inject(host.Stirred{About: s})
			})
		}
	}
	if m.frozen {
		m.after(0, m.stop)
	} else {
		m.stop()
	}
	m.halt(w.Now + haltLimit)
}

// halt waits until the daemon has left, and switches the machine off; on again, if that
// was asked for meanwhile.
func (m *Machine) halt(limit time.Duration) {
	m.after(100*time.Millisecond, func() {
		if m.daemon != nil && m.world.Now < limit {
			m.halt(limit)
			return
		}
		again := m.restarts
		m.PowerOff("shut down")
		if again {
			m.restart()
		}
	})
}

// ofSystem tells whether a service is a unit that the system starts and stops, too, and of
// whose end the daemon hears at once.
func ofSystem(service string) bool {
	rsc, _, _ := strings.Cut(service, ":")
	return strings.ContainsAny(rsc[len(rsc)-1:], "02468")
}
