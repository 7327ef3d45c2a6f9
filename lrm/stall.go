package lrm

import (
	"time"

	"mainstay/agent"
)

// Stalled says that an agent's call of a cluster tool is waiting for a suspect member. The timeout
// of a recurring monitor that is running now says nothing about its resource, so it is repeated.
type Stalled struct{ Tolerance time.Duration }

func (Stalled) input() {}

// excuse is what stalls have done to a job since its last result that counted.
type excuse struct {
	granted bool          // for the current run
	until   time.Duration // so that a series of stalls cannot hide a resource that hangs
}

func (m *Machine) excuseMonitors(now time.Duration, in Stalled) {
	for _, j := range m.jobs { //order: each changes only itself
		if j.excuse.until == 0 {
			j.excuse.until = now + in.Tolerance
		}
		j.excuse.granted = j.excuse.granted || now < j.excuse.until
	}
}

// takeExcuse reports whether a recurring job's result is discarded. One that the DC awaits is not.
func (j *job) takeExcuse(r agent.Result) bool {
	if j.excuse.granted && r.Status == agent.TimedOut && j.seen && !j.owed {
		j.excuse.granted = false
		return true
	}
	j.excuse = excuse{}
	return false
}
