package lrm

import (
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
)

// runVM runs one operation of the resource vm, and reports whether its agent was called.
func runVM(m *Machine, op string, interval time.Duration, config string, rc agent.Code) bool {
	order := Order{Key: "1:1:0:u", Rsc: "vm", Agent: agent.Name{Class: "lsb", Type: "vm"}, Op: op, Interval: interval,
		Params: []cib.Attr{{Name: "config", Value: config}}}
	for _, e := range m.Step(1, order) {
		if run, ok := e.(Run); ok {
			m.Step(1, Done{Tag: run.Tag, Result: agent.Result{RC: rc}})
			return true
		}
	}
	return false
}

func TestActivityAfterTheLastStop(t *testing.T) {
	for _, c := range []struct {
		op       string
		interval time.Duration
		rc       agent.Code
		wantIdle bool
	}{
		{"migrate_from", 0, agent.OK, false},
		{"migrate_from", 0, agent.GenericError, false},
		{"monitor", time.Minute, agent.OK, false},
		{"monitor", time.Minute, agent.NotRunning, true},
	} {
		m := New(Config{})
		runVM(m, "stop", 0, "a", agent.OK)
		runVM(m, c.op, c.interval, "a", c.rc)
		if m.Idle() != c.wantIdle || m.Stopped("vm") != c.wantIdle {
			t.Errorf("%+v: Idle is %t, Stopped is %t", c, m.Idle(), m.Stopped("vm"))
		}
		if runVM(m, "stop", 0, "a", agent.OK); !m.Idle() {
			t.Errorf("%+v: not idle after a stop", c)
		}
	}
}

// A stop with other parameters would succeed and leave the instance running.
func TestLostParametersOfMigratedResource(t *testing.T) {
	for _, probed := range []bool{true, false} {
		for config, wantStop := range map[string]bool{"migrated": true, "probed": false} {
			old := New(Config{})
			if probed {
				runVM(old, "monitor", 0, "probed", agent.NotRunning)
			}
			runVM(old, "migrate_from", 0, "migrated", agent.OK)
			saved, _ := old.Saved("vm")
			m := New(Config{})
			m.Step(1, Recall{Resources: []string{saved.History}, ParametersLost: true})
			if got := runVM(m, "stop", 0, config, agent.OK); got != wantStop {
				t.Errorf("probed: %t; stop with config=%s ran: %t, want %t", probed, config, got, wantStop)
			}
		}
	}
}
