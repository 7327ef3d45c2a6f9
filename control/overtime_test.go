package control

import (
	"strings"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/graph"
	"mainstay/replica"
)

// starting is a stage on which db has begun to start, on the node that is returned.
func starting(t *testing.T) (s *stage, start Order) {
	t.Helper()
	s = newStage(t, "", "")
	s.sync(false, 1, 2)
	if start = s.take("db_start_0"); s.c.State() != Transition {
		t.Fatalf("db is not started: %s", s.c.State())
	}
	s.answer(start, agent.Pending, agent.Unknown)
	return s, start
}

// add configures another resource.
func (s *stage) add(id string) {
	s.update(replica.Update{Origin: 2, Edits: replica.WireEdits([]cib.Edit{{Op: cib.OpCreate, Scope: "resources",
		Elem: cib.New("primitive", cib.Attr{Name: "id", Value: id}, cib.Attr{Name: "class", Value: "ocf"}, cib.Attr{Name: "provider", Value: "sim"}, cib.Attr{Name: "type", Value: "Dummy"})}})})
}

// TestSlowStartHoldsNobodyUp: while a database takes its time to start, another resource is
// started, and the result of the slow start is taken whenever it comes.
func TestSlowStartHoldsNobodyUp(t *testing.T) {
	s, start := starting(t)
	s.add("web")
	if got := s.orders(); len(got) > 0 || s.c.State() != Aborting {
		t.Fatalf("at once: %s, %v", s.c.State(), got)
	}
	s.wait(overtime)
	again := start
	done := s.obey(func(o Order) bool {
		if o.Action.Key == "db_start_0" {
			again = o
		}
		return o.Action.Key == "db_start_0"
	})
	if got := strings.Join(done, ", "); !strings.Contains(got, "web_start_0") || strings.Contains(got, "db_monitor_5000") {
		t.Errorf("while db starts, this was done: %s", got)
	}
	if again.Key == start.Key || again.Node != start.Node {
		t.Errorf("the start under way is not waited for: it was %v on %s, now %v on %s", start.Key, start.Node, again.Key, again.Node)
	}
	s.answer(again, agent.Done, agent.OK)
	if got := strings.Join(s.obey(nil), ", "); !strings.Contains(got, "db_monitor_5000") || s.c.State() != Idle {
		t.Errorf("after the start: %s, state %s", got, s.c.State())
	}
}

// TestNothingElseToDo: a change that calls for nothing leaves a slow start's transition alone.
func TestNothingElseToDo(t *testing.T) {
	s, start := starting(t)
	n := s.c.Number()
	for range 20 {
		s.update(replica.Update{Attributes: []replica.Attribute{{Node: "n1", Name: "load", Value: s.now.String()}}})
		s.wait(overtime)
	}
	if got := s.orders(); len(got) > 0 || s.c.Number() != n || s.c.State() != Aborting {
		t.Errorf("transition %d after %d, %s: %v", s.c.Number(), n, s.c.State(), got)
	}
	s.answer(start, agent.Done, agent.OK)
	s.obey(nil)
	if s.owner() == "" || s.c.State() != Idle {
		t.Errorf("db is on %q, state %s", s.owner(), s.c.State())
	}
}

// TestProbesAreWaitedFor: who runs what must be known before anything is planned.
func TestProbesAreWaitedFor(t *testing.T) {
	s := newStage(t, "", "")
	s.sync(false, 1, 2)
	for _, o := range s.orders() {
		s.answer(o, agent.Pending, agent.Unknown)
	}
	s.add("web")
	for range 5 {
		s.wait(time.Second)
	}
	if got := s.orders(); len(got) > 0 || s.c.State() != Aborting {
		t.Errorf("%s, %v", s.c.State(), got)
	}
}

// take returns the order for an action, after all others were carried out.
func (s *stage) take(key string) (order Order) {
	s.t.Helper()
	s.obey(func(o Order) bool {
		if o.Action.Key == key {
			order = o
		}
		return o.Action.Key == key
	})
	if order.Action == nil {
		s.t.Fatalf("%s is not ordered", key)
	}
	return order
}

// TestQueuedIsNotUnanswered: a node runs a few operations at a time. One that waits there behind
// others has its whole time from when it begins; a stop that counted as failed would have the node fenced.
func TestQueuedIsNotUnanswered(t *testing.T) {
	s := running(t, "", "")
	s.add("web")
	start := s.take("web_start_0")
	other := start
	other.Action, other.Key = &graph.Action{Key: "slow_start_0", Task: "start", Rsc: &graph.Rsc{ID: "slow", Class: "ocf", Provider: "sim", Type: "Dummy"}}, Key{UUID: "before"}
	s.answer(other, agent.Pending, agent.Unknown)
	failed := func(after time.Duration) bool {
		s.wait(after)
		return historyOf(s.root, start.Node, "web").ChildID("lrm_rsc_op", "web_last_failure_0") != nil
	}
	if failed(2*time.Minute) || failed(70*time.Second) {
		t.Fatal("it is given up in the queue")
	}
	s.answer(start, agent.Pending, agent.Unknown)
	if failed(70 * time.Second) {
		t.Fatal("the time in the queue counts")
	}
	if !failed(20 * time.Second) {
		t.Error("it is waited for beyond its time")
	}
}

// TestSilentNodeIsNotWaitedFor: where nothing is under way, nothing holds an order up.
func TestSilentNodeIsNotWaitedFor(t *testing.T) {
	s := running(t, "", "")
	s.add("web")
	start := s.take("web_start_0")
	if s.wait(2 * time.Minute); historyOf(s.root, start.Node, "web").ChildID("lrm_rsc_op", "web_last_failure_0") == nil {
		t.Error("it is still waited for")
	}
}

// TestStuckNodeIsGivenUp: an operation that never ends is no excuse for the stop behind it.
func TestStuckNodeIsGivenUp(t *testing.T) {
	s, start := starting(t)
	s.wait(2 * time.Minute)
	s.wait(time.Second)
	s.take("db_stop_0")
	s.wait(2 * time.Minute)
	if got := historyOf(s.root, start.Node, "db").ChildID("lrm_rsc_op", "db_last_failure_0").Get("operation"); got != "stop" {
		t.Errorf("the last failure is of %q", got)
	}
}

// TestRecoveryIsNotRepeated: the start of a resource that had failed is overtaken. The
// resource is not stopped for that failure a second time.
func TestRecoveryIsNotRepeated(t *testing.T) {
	s := running(t, "", "")
	s.monitorFails(s.owner())
	s.answer(s.take("db_start_0"), agent.Pending, agent.Unknown)
	s.add("web")
	s.wait(overtime)
	done := strings.Join(s.obey(func(o Order) bool { return o.Action.Key == "db_start_0" }), ", ")
	if !strings.Contains(done, "web_start_0") || strings.Contains(done, "db_stop_0") {
		t.Errorf("while db starts, this was done: %s", done)
	}
}

// TestOrderBehindSlowStartHoldsNobodyUp: the plan that overtakes a slow start wants that
// resource stopped. The stop waits on the node, and the plan after it does not wait for the stop.
func TestOrderBehindSlowStartHoldsNobodyUp(t *testing.T) {
	s, start := starting(t)
	ban := cib.New("rsc_location", cib.Attr{Name: "id", Value: "ban"}, cib.Attr{Name: "rsc", Value: "db"}, cib.Attr{Name: "node", Value: start.Node}, cib.Attr{Name: "score", Value: "-INFINITY"})
	s.update(replica.Update{Origin: 2, Edits: replica.WireEdits([]cib.Edit{{Op: cib.OpCreate, Scope: "constraints", Elem: ban}})})
	for _, id := range []string{"web", "mail"} {
		s.add(id)
		s.wait(overtime)
		waits := false
		done := strings.Join(s.obey(func(o Order) bool {
			waits = waits || o.Action.Key == "db_stop_0"
			return o.Action.Rsc.ID == "db"
		}), ", ")
		if !waits || !strings.Contains(done, id+"_start_0") {
			t.Fatalf("the stop is ordered: %v; meanwhile this was done: %s", waits, done)
		}
	}
}

// TestSlowMonitorHoldsNobodyUp: the first monitor of a service that hangs takes its whole timeout.
func TestSlowMonitorHoldsNobodyUp(t *testing.T) {
	s, start := starting(t)
	s.answer(start, agent.Done, agent.OK)
	s.answer(s.take("db_monitor_5000"), agent.Pending, agent.Unknown)
	s.add("web")
	s.wait(overtime)
	if done := strings.Join(s.obey(func(o Order) bool { return o.Action.Rsc.ID == "db" }), ", "); !strings.Contains(done, "web_start_0") {
		t.Errorf("while db is monitored, this was done: %s", done)
	}
}

// Results and erasures that waited for a view are in the CIB of its first plan before the control
// hears of them one by one.
func TestOldNewsAbortsNothing(t *testing.T) {
	s := newStage(t, "", "")
	news := replica.Update{Erasures: []replica.Erasure{{Node: "n1", Rsc: "db"}}, Records: []replica.Record{{Node: "n2", Rsc: "db",
		Op: `<lrm_rsc_op id="db_last_0" operation="monitor" interval="0" transition-key="1:1:7:old" call-id="1" rc-code="7" op-status="0"/>`}}}
	s.update(news)
	s.sync(false, 1, 2)
	if s.step(Changed{CIB: s.root, Update: &news}); s.c.State() != Transition {
		t.Errorf("after what the plan knew: %s", s.c.State())
	}
	if s.update(replica.Update{Erasures: []replica.Erasure{{Node: "n2", Rsc: "db"}}}); s.c.State() != Aborting {
		t.Errorf("after what it did not know: %s", s.c.State())
	}
}

// TestDelayedStartIsNotOvertaken: the next plan's stop would run before the start, which would
// then leave the resource running. A remote node's start is recorded before its delay is over.
func TestDelayedStartIsNotOvertaken(t *testing.T) {
	for router, want := range map[string]bool{"": true, "n1": false} {
		s, start := starting(t)
		delayed := *start.Action
		delayed.Router, delayed.Attrs = router, []cib.Attr{{Name: "CRM_meta_start_delay", Value: "8000"}}
		if got := s.c.underWay(&delayed); got != want {
			t.Errorf("router %q: the start counts as begun: %v", router, got)
		}
	}
}
