package fence

import (
	"testing"

	"mainstay/agent"
)

func TestStoppedDaemonCannotFenceItself(t *testing.T) {
	for kind, selfFencing := range map[string]bool{"fence_watchdog": true, "fence_sbd": true, "fence_ipmilan": false} {
		for _, stopped := range []bool{false, true} {
			s := step{device: Device{ID: "d", Agent: agent.Name{Type: kind}}, action: "off", watchdog: kind == "fence_watchdog"}
			r := &request{Request: Request{ID: "r", Target: "n2", Unguarded: stopped}}
			r.plan = append(r.plan, []step{s})
			m := New(Config{Self: 1})
			m.execute(0, r, s, 0)
			if skipped := len(m.runs) == 0; skipped != (selfFencing && stopped) {
				t.Errorf("%s, daemon stopped: %v: %+v", kind, stopped, m.out)
			}
		}
	}
}
