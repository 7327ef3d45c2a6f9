package lrm

import (
	"testing"
	"time"

	"mainstay/agent"
)

func TestStallsExcuseOnlyTimeoutsAndNotForever(t *testing.T) {
	j := &job{seen: true}
	m := &Machine{jobs: map[uint64]*job{1: j}}
	for i, run := range []struct {
		stalled bool
		status  agent.Status
		excused bool
	}{
		{true, agent.Done, false}, {false, agent.TimedOut, false},
		{true, agent.TimedOut, true}, {false, agent.TimedOut, false},
		{true, agent.TimedOut, true}, {true, agent.TimedOut, true}, {true, agent.TimedOut, false},
	} {
		if run.stalled {
			m.excuseMonitors(time.Duration(i)*20*time.Second, Stalled{30 * time.Second})
		}
		if j.takeExcuse(agent.Result{Status: run.status}) != run.excused {
			t.Errorf("run %d: want %+v", i, run)
		}
	}
}
