package engine

import (
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/control"
	"mainstay/fence"
	"mainstay/graph"
	"mainstay/member"
	"mainstay/ops"
	"mainstay/replica"
	"mainstay/ring"
	"mainstay/sched"
	"mainstay/transit"
)

// TestFailoverIsMeasured has a node die, and a device that takes two seconds to cut it off.
func TestFailoverIsMeasured(t *testing.T) {
	r := newRig(t)
	at := r.owner()
	r.late = 2 * time.Second
	died := r.at().Wall
	r.kill(at)
	r.run(5 * time.Second)
	told := 0
	for _, id := range r.ids {
		s := r.nodes[id].e.State()
		if id == at {
			continue
		}
		if f := s.Measured.Fencings; len(f) != 1 || f[0].Node != "n"+at.String() || f[0].Failed.Count != 0 || f[0].Worked.Count != 1 || f[0].Worked.Took.Round(100*time.Millisecond) != r.late {
			t.Errorf("n%s measured the fencings %+v", id, f)
		}
		if s.Coordinator != id {
			continue
		}
		if told++; len(s.Measured.Failovers) != 1 {
			t.Fatalf("the coordinator tells of the failovers %+v", s.Measured.Failovers)
		}
		f := s.Measured.Failovers[0]
		whole := f.Detection + f.Decision + f.Fencing + f.Start
		if f.Node != "n"+at.String() || f.Count != 1 || f.Lost.Add(time.Second) != died || // the token time passed in silence
			f.Detection < time.Second || f.Fencing.Round(100*time.Millisecond) != r.late || f.Start <= 0 || whole > 3500*time.Millisecond {
			t.Errorf("%+v, %v in all", f, whole)
		}
	}
	if told != 1 {
		t.Errorf("%d coordinators", told)
	}
}

// TestNoFailover: a node that leaves in order, and one whose loss asks for nothing, are not
// taken for failovers when something else is planned later.
func TestNoFailover(t *testing.T) {
	r := newRig(t)
	r.step(r.owner(), Shutdown{})
	r.run(5 * time.Second)
	var m measures
	for _, id := range r.ids {
		if n := r.nodes[id]; n.gone == "" {
			if f := n.e.State().Measured.Failovers; len(f) != 0 {
				t.Errorf("n%s: %+v", id, f)
			}
			m = n.e.measures
		}
	}
	if len(m.losses) != 0 {
		t.Errorf("still under way: %+v", m.losses)
	}
}

// TestFailedFencingIsMeasured tells attempts that failed from those that worked.
func TestFailedFencingIsMeasured(t *testing.T) {
	r := newRig(t)
	id := r.other(r.owner())
	repaired := r.now + 10*time.Second
	r.fence = func(string) bool { return r.now > repaired }
	r.step(id, Paused{For: 700 * time.Millisecond})
	r.kill(r.owner())
	r.run(30 * time.Second)
	m := r.nodes[id].e.State().Measured
	if len(m.Fencings) != 1 || m.Fencings[0].Failed.Count == 0 || m.Fencings[0].Worked.Count != 1 {
		t.Errorf("fencings: %+v", m.Fencings)
	}
	if m.Pauses != (ops.Tally{Count: 1, Took: 700 * time.Millisecond}) {
		t.Errorf("pauses: %+v", m.Pauses)
	}
}

// TestWithdrawnFencing: the time of a fencing that was taken back does not count for the next.
func TestWithdrawnFencing(t *testing.T) {
	var m measures
	at := func(d time.Duration) Time { return Time{Mono: d} }
	m.ask(at(time.Second), "n3")
	m.withdraw([]fence.Event{{Target: "n3", State: "failed"}, {Target: "n2", State: "pending"}})
	m.ask(at(time.Hour), "n3")
	m.withdraw([]fence.Event{{Target: "n3", State: "pending"}})
	m.fenced(at(time.Hour+time.Second), fence.Outcome{Target: "n3", Action: "off", OK: true})
	if want := (ops.Tally{Count: 1, Took: time.Second}); len(m.Fencings) != 1 || m.Fencings[0].Worked != want {
		t.Errorf("%+v", m.Fencings)
	}
}

// TestOldLosses: who did not plan for a node's loss then does not count it when another one
// dies an hour later, and with it the coordinator.
func TestOldLosses(t *testing.T) {
	for _, fencing := range []string{"true", "false"} {
		r := newRig(t)
		option := cib.New("cluster_property_set", cib.Attr{Name: "id", Value: "o"}).Append(
			cib.New("nvpair", cib.Attr{Name: "id", Value: "o1"}, cib.Attr{Name: "name", Value: "stonith-enabled"}, cib.Attr{Name: "value", Value: fencing}),
			cib.New("nvpair", cib.Attr{Name: "id", Value: "o2"}, cib.Attr{Name: "name", Value: "no-quorum-policy"}, cib.Attr{Name: "value", Value: "ignore"}))
		r.step(1, Request{ID: 1, Body: ops.Edit{Edits: []cib.Edit{{Op: cib.OpCreate, XPath: "//crm_config", Elem: option}}}})
		r.run(2 * time.Second)
		coordinator := r.nodes[1].e.State().Coordinator
		first := r.other(coordinator)
		r.kill(first)
		r.run(5 * time.Second)
		r.now += time.Hour
		r.run(5 * time.Second)
		r.kill(coordinator)
		r.run(5 * time.Second)
		left := r.other(0)
		m := r.nodes[left].e.measures
		if n := len(m.losses) + len(m.Failovers); n != 1 {
			t.Errorf("fencing %s: %d losses", fencing, n)
		}
		for _, f := range m.Failovers {
			if f.Node != "n"+coordinator.String() || f.Decision > time.Minute {
				t.Errorf("fencing %s: %+v", fencing, f)
			}
		}
	}
}

// TestFailoverWithRemains: a service that cannot start anywhere does not stretch a failover
// until something else starts.
func TestFailoverWithRemains(t *testing.T) {
	var m measures
	at := func(d time.Duration) Time { return Time{Mono: d} }
	plan := control.Planned{Trigger: control.MembershipChanged, Result: &sched.Result{Graph: &graph.Graph{}}}
	start := []replica.Record{{Op: `<lrm_rsc_op operation="start"/>`}}
	m.lose(at(2*time.Second), ring.Install{Left: []member.NodeID{3}}, member.NodeID.String, func(member.NodeID) (time.Duration, bool) { return time.Second, true })
	m.plan(at(2*time.Second), plan)
	m.recorded(at(3*time.Second), start)
	m.finish(at(4*time.Second), control.Ended{Outcome: transit.Stopped})
	plan.Trigger = "the configuration changed"
	m.plan(at(time.Hour), plan)
	m.recorded(at(time.Hour), start)
	m.finish(at(time.Hour), control.Ended{Outcome: transit.Complete})
	if f := m.Failovers; len(f) != 1 || f[0].Count != 1 || f[0].Detection != time.Second || f[0].Start != time.Second {
		t.Errorf("%+v", f)
	}
}
