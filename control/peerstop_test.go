package control

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/graph"
)

// startingBesidePeer is a stage on which the clone of app runs on n1, and has begun to start on n2.
func startingBesidePeer(t *testing.T, notify string) (*stage, Order) {
	t.Helper()
	s := newStage(t, "", "")
	s.sync(false, 1, 2)
	s.edit(cib.OpCreate, "constraints", `<rsc_location id="ban" rsc="c" score="-INFINITY" node="n2"/>`)
	s.edit(cib.OpCreate, "resources", `<clone id="c"><meta_attributes id="cm">
		<nvpair id="cn" name="notify" value="`+notify+`"/></meta_attributes>
		<primitive id="app" class="ocf" provider="sim" type="Dummy"/></clone>`)
	s.obey(nil)
	s.edit(cib.OpDelete, "constraints", `<rsc_location id="ban"/>`)
	start := s.take("app_start_0")
	s.answer(start, agent.Pending, agent.Unknown)
	return s, start
}

func (s *stage) disable(meta string) {
	s.edit(cib.OpModify, "resources", `<meta_attributes id="`+meta+`">
		<nvpair id="role" name="target-role" value="Stopped"/></meta_attributes>`)
}

// A Galera member that loses its only peer during the start bootstraps without that peer's commits.
func TestStopWaitsForStartingPeer(t *testing.T) {
	for name, cause := range map[string]func(*stage){
		"standby":     func(s *stage) { s.setAttribute("standby", "on") },
		"target-role": func(s *stage) { s.disable("cm") },
		"ban": func(s *stage) {
			s.edit(cib.OpCreate, "constraints", `<rsc_location id="b" rsc="c" score="-INFINITY" node="n1"/>`)
		},
		"ticket of another resource": func(s *stage) {
			s.edit(cib.OpCreate, "constraints", `<rsc_ticket id="t" rsc="db" ticket="site" loss-policy="stop"/>`)
			s.setAttribute("standby", "on")
		},
		"dependency": func(s *stage) {
			s.edit(cib.OpCreate, "constraints", `<rsc_order id="o1" first="db" then="c"/>`)
			s.disable("m")
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, notify := range []string{"false", "true"} {
				for _, newMembership := range []bool{false, true} {
					s, start := startingBesidePeer(t, notify)
					cause(s)
					s.expectWait(start, "app_stop_0 n1", newMembership)
				}
			}
		})
	}
}

func TestUrgentStopDoesNotWaitForStartingPeer(t *testing.T) {
	for name, cause := range map[string]func(*stage){
		"quorum":                      func(s *stage) { s.root = s.root.With("have-quorum", "0") },
		"started during the shutdown": func(s *stage) { s.setAttribute("shutdown", strconv.Itoa(began)) },
		"ticket of a dependency": func(s *stage) {
			s.edit(cib.OpCreate, "constraints", `<rsc_order id="o1" first="db" then="c"/>`)
			s.edit(cib.OpCreate, "constraints", `<rsc_ticket id="t" rsc="db" ticket="site" loss-policy="stop"/>`)
		},
		"ticket": func(s *stage) {
			s.edit(cib.OpCreate, "constraints", `<rsc_ticket id="t" rsc="c" ticket="site" loss-policy="stop"/>`)
		},
		"failure": func(s *stage) {
			app := &graph.Rsc{ID: "app", Class: "ocf", Provider: "sim", Type: "Dummy"}
			s.report("n1", app, "app_last_failure_0", "app_asyncmon_0", "asyncmon", "0",
				Key{UUID: "other"}.String(), agent.Done, agent.GenericError)
		},
		"a start follows": func(s *stage) {
			s.edit(cib.OpCreate, "constraints", `<rsc_order id="o1" kind="Optional" symmetrical="false"
				first="c" first-action="stop" then="switch" then-action="start"/>`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s, start := startingBesidePeer(t, "false")
			cause(s)
			s.setAttribute("standby", "on")
			s.expectBeside(start, "app_stop_0 n1")
		})
	}
}

func TestShutdownWaitsForStartingPeer(t *testing.T) {
	for _, notify := range []string{"false", "true"} {
		s, start := startingBesidePeer(t, notify)
		s.wait(2 * time.Second)
		s.setAttribute("shutdown", strconv.FormatInt(s.at().Wall.Unix(), 10))
		leaves := false
		skip := func(o Order) bool {
			leaves = leaves || o.Action.Task == "do_shutdown"
			if o.Action.Key == start.Action.Key {
				start = o
			}
			return o.Action.Rsc == nil || o.Key == start.Key
		}
		s.wait(overtime)
		if done := s.obey(skip); leaves || slices.Contains(done, "app_stop_0 n1") {
			t.Fatalf("during the start: %v, leaves: %v", done, leaves)
		}
		s.answer(start, agent.Done, agent.OK)
		s.wait(overtime)
		if done := s.obey(skip); !slices.Contains(done, "app_stop_0 n1") || !leaves {
			t.Fatalf("after the start: %v, leaves: %v", done, leaves)
		}
	}
}

// replaceDC gives the stage a control that has ordered nothing yet.
func (s *stage) replaceDC() {
	s.c = New(Config{Self: 1, Name: "n1", Nodes: 2, UUID: "next", FirstNumber: 1}, func() time.Duration { return 0 })
	s.out = nil
	s.sync(false, 1, 2)
}

func TestNewDCWaitsForStartingPeer(t *testing.T) {
	for _, notify := range []string{"false", "true"} {
		for _, newMembership := range []bool{false, true} {
			s, start := startingBesidePeer(t, notify)
			s.disable("cm")
			s.replaceDC()
			s.expectWait(start, "app_stop_0 n1", newMembership)
		}
	}
}

func TestNewDCGivesUpOnStartWithoutResult(t *testing.T) {
	s, start := startingBesidePeer(t, "false")
	s.disable("cm")
	s.replaceDC()
	s.obey(nil)
	s.wait(2 * time.Minute)
	s.expectBeside(start, "app_stop_0 n1")
}

func TestWaitingStopIsLogged(t *testing.T) {
	s, _ := startingBesidePeer(t, "false")
	s.setAttribute("standby", "on")
	s.wait(overtime)
	want := Note{"info", "stopping app waits for the start of app on n2"}
	if !slices.ContainsFunc(s.out, func(e Effect) bool { note, ok := e.(Note); return ok && note == want }) {
		t.Errorf("no such note in %v", s.out)
	}
}

func TestWaitingStopDelaysNoOtherResource(t *testing.T) {
	s, start := startingBesidePeer(t, "false")
	s.setAttribute("standby", "on")
	s.expectBeside(start, "switch_start_0 n2")
}

// expectBeside checks that an action is ordered while another is still running.
func (s *stage) expectBeside(running Order, want string) {
	s.t.Helper()
	s.wait(overtime)
	done := s.obey(func(o Order) bool {
		return o.Action.Rsc == nil || o.Action.Key == running.Action.Key && o.Node == running.Node
	})
	if !slices.Contains(done, want) {
		s.t.Errorf("during %s: %v, want %s", running.Action.Key, done, want)
	}
}
