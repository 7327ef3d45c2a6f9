package control

import (
	"slices"
	"testing"

	"mainstay/agent"
	"mainstay/cib"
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

// A Galera member that loses its only peer during the start bootstraps without that peer's commits.
func TestRequestedStopWaitsForStartingPeer(t *testing.T) {
	for name, request := range map[string]func(*stage){
		"standby": func(s *stage) { s.setAttribute("standby", "on") },
		"target-role": func(s *stage) {
			s.edit(cib.OpModify, "resources", `<meta_attributes id="cm">
				<nvpair id="ct" name="target-role" value="stopped"/></meta_attributes>`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			for _, notify := range []string{"false", "true"} {
				for _, newMembership := range []bool{false, true} {
					s, start := startingBesidePeer(t, notify)
					request(s)
					s.expectWait(start, "app_stop_0 n1", newMembership)
				}
			}
		})
	}
}

func TestOtherStopsDoNotWaitForStartingPeer(t *testing.T) {
	for want, cause := range map[string]func(*stage){
		"app_stop_0 n1": func(s *stage) {
			s.edit(cib.OpCreate, "constraints", `<rsc_location id="link" rsc="c"><rule id="r" score="-INFINITY">
				<expression id="e" attribute="link" operation="eq" value="down"/></rule></rsc_location>`)
			s.setAttribute("link", "down")
		},
		"switch_stop_0 n1": func(s *stage) { s.setAttribute("standby", "on") },
	} {
		s, start := startingBesidePeer(t, "false")
		cause(s)
		s.wait(overtime)
		done := s.obey(func(o Order) bool { return o.Action.Key == start.Action.Key && o.Node == start.Node })
		if !slices.Contains(done, want) {
			t.Errorf("during %s: %v, want %s", start.Action.Key, done, want)
		}
	}
}
