package control

import (
	"slices"
	"strings"
	"testing"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/graph"
)

// addAddress runs vip on n1, ordered after the clone c.
func (s *stage) addAddress(colocated bool) {
	s.edit(cib.OpCreate, "constraints", `<rsc_order id="o1" first="c" then="vip"/>`)
	s.edit(cib.OpCreate, "constraints", `<rsc_location id="l1" rsc="vip" node="n1" score="100"/>`)
	if colocated {
		s.edit(cib.OpCreate, "constraints", `<rsc_colocation id="c1" rsc="vip" with-rsc="c" score="INFINITY"/>`)
	}
	s.edit(cib.OpCreate, "resources", `<primitive id="vip" class="ocf" provider="sim" type="Dummy"/>`)
}

func (s *stage) fail(node, id string) {
	s.report(node, &graph.Rsc{ID: id, Class: "ocf", Provider: "sim", Type: "Dummy"}, id+"_last_failure_0",
		id+"_asyncmon_0", "asyncmon", "0", Key{UUID: "other"}.String(), agent.Done, agent.GenericError)
}

func (s *stage) moveAddress(node string) {
	s.edit(cib.OpCreate, "constraints", `<rsc_location id="l2" rsc="vip" node="`+node+`" score="INFINITY"/>`)
}

// obeyBeside answers all orders except a running one, which it replaces if a plan repeats it. It lists the
// starts, stops and migrations of vip.
func (s *stage) obeyBeside(running *Order) string {
	skip := func(o Order) bool {
		if o.Action.Rsc == nil {
			return true
		}
		repeats := running != nil && operationOf(o.Action) == operationOf(running.Action)
		if repeats {
			*running = o
		}
		return repeats
	}
	isChange := func(a string) bool { return strings.HasPrefix(a, "vip_st") || strings.HasPrefix(a, "vip_migrate") }
	var done []string
	for range 3 {
		s.wait(overtime)
		done = append(done, s.obey(skip)...)
	}
	return strings.Join(slices.DeleteFunc(done, func(a string) bool { return !isChange(a) }), ", ")
}

func TestDependentWaitsForStartingInstance(t *testing.T) {
	for name, c := range map[string]struct {
		cause func(*stage)
		want  string
	}{
		"standby":  {cause: func(s *stage) { s.setOn("n1", "standby", "on") }},
		"shutdown": {cause: func(s *stage) { s.requestShutdown("n1") }},
		"move":     {cause: func(s *stage) { s.moveAddress("n2") }},
		"the address fails": {want: "vip_stop_0 n1", cause: func(s *stage) {
			s.moveAddress("n2")
			s.fail("n1", "vip")
		}},
		"the peer fails": {want: "vip_stop_0 n1", cause: func(s *stage) {
			s.setOn("n1", "standby", "on")
			s.fail("n1", "app")
		}},
	} {
		for _, newDC := range []bool{false, true} {
			s := newStage(t, "", "")
			s.sync(false, 1, 2)
			s.addAddress(true)
			start := s.beginJoin(cloneWith("c", "notify", "false", slowApp))
			c.cause(s)
			if newDC {
				s.replaceDC()
			}
			if got := s.obeyBeside(&start); got != c.want {
				t.Errorf("%s, new DC %v: during the start: %q, want %q", name, newDC, got, c.want)
			}
			s.answer(start, agent.Done, agent.OK)
			if got := s.obeyBeside(nil); !strings.HasSuffix(got, "vip_start_0 n2") {
				t.Errorf("%s, new DC %v: after the start: %q", name, newDC, got)
			}
		}
	}
}

func TestMultipleActivityEndsDuringJoin(t *testing.T) {
	s := newTriple(t)
	s.addAddress(true)
	start := s.beginJoin(cloneWith("c", "notify", "false", slowApp))
	s.moveAddress("n2")
	s.report("n3", &graph.Rsc{ID: "vip", Class: "ocf", Provider: "sim", Type: "Dummy"}, "vip_last_0", "vip_monitor_0",
		"monitor", "0", Key{UUID: "other", Target: agent.NotRunning}.String(), agent.Done, agent.OK)
	if got, want := s.obeyBeside(&start), "vip_stop_0 n1, vip_stop_0 n3"; got != want {
		t.Errorf("during the start: %q, want %q", got, want)
	}
}

func TestMigrationWaitsForStartingInstance(t *testing.T) {
	s := newStage(t, "", "")
	s.sync(false, 1, 2)
	s.addAddress(true)
	s.allowMigration()
	start := s.beginJoin(cloneWith("c", "notify", "false", slowApp))
	s.moveAddress("n2")
	if got := s.obeyBeside(&start); got != "" {
		t.Errorf("during the start: %s", got)
	}
	s.answer(start, agent.Done, agent.OK)
	s.wait(overtime)
	s.take("vip_migrate_to_0")
}

func TestDependentNeedsOneRunningInstance(t *testing.T) {
	for peerRemains, want := range map[bool]string{true: "vip_stop_0 n1, vip_start_0 n3", false: "vip_stop_0 n1"} {
		s := newTriple(t)
		s.edit(cib.OpCreate, "constraints", `<rsc_location id="l3" rsc="c" node="n3" score="-INFINITY"/>`)
		s.addAddress(false)
		start := s.beginJoin(cloneWith("c", "notify", "false", slowApp))
		s.moveAddress("n3")
		if !peerRemains {
			s.setOn("n1", "standby", "on")
			s.fail("n1", "app")
		}
		if got := s.obeyBeside(&start); got != want {
			t.Errorf("the peer remains %v: %q, want %q", peerRemains, got, want)
		}
	}
}

func TestNewDCWaitsForPromotion(t *testing.T) {
	s := newStage(t, "", "")
	s.sync(false, 1, 2)
	s.edit(cib.OpCreate, "resources", cloneWith("c", "promotable", "true", slowApp))
	s.edit(cib.OpCreate, "constraints", `<rsc_order id="o1" first="c" first-action="promote" then="vip"
		then-action="start"/>`)
	s.obey(nil)
	s.setOn("n2", "master-app", "100")
	promote := s.take("app_promote_0")
	s.answer(promote, agent.Pending, agent.Unknown)
	s.edit(cib.OpCreate, "resources", `<primitive id="vip" class="ocf" provider="sim" type="Dummy"/>`)
	s.replaceDC()
	if got := s.obeyBeside(&promote); got != "" {
		t.Errorf("during the promotion: %s", got)
	}
	s.answer(promote, agent.Done, agent.OK)
	if got := s.obeyBeside(nil); !strings.HasPrefix(got, "vip_start_0") {
		t.Errorf("after the promotion: %q", got)
	}
}
