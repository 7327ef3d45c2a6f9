package control

import (
	"testing"

	"mainstay/agent"
)

// A probe of the last view may end before its node hears that the new plan orders it again.
func TestLateProbeAbortsOnlyIfItIsNews(t *testing.T) {
	for _, c := range []struct {
		rc       agent.Code
		answered bool // the new plan's own probe
		want     State
	}{{agent.NotRunning, false, Transition}, {agent.OK, false, Transition}, {agent.GenericError, false, Aborting}, {agent.OK, true, Aborting}} {
		s := newStage(t, "", "")
		s.sync(false, 1, 2)
		late := s.orders()["db_monitor_0 n2"]
		if s.sync(false, 1, 2); c.answered {
			s.answer(s.orders()["db_monitor_0 n2"], agent.Done, agent.NotRunning)
		}
		if s.answer(late, agent.Done, c.rc); s.c.State() != c.want {
			t.Errorf("%+v: it is in state %s", c, s.c.State())
		}
	}
}
