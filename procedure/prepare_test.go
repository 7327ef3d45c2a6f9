package procedure

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/ops"
	"mainstay/status"
)

// application has guests that need two passes to leave a node, and clients that leave with the web group.
type application struct {
	prepared map[string]bool // nodes that accept no guests
	passes   map[string]int
	outcome  func(Task) (Result, bool) // replaces a result
}

func newApplicationModel(t *testing.T) *model {
	m := newModel(t, "")
	m.app = &application{prepared: map[string]bool{}, passes: map[string]int{}}
	return m
}

func (*application) list(_ *cib.Elem, _ *status.Cluster, _ time.Time, node string) []Preparation {
	others := slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return n == node })
	return []Preparation{{Name: "guests", Title: "move its guests", Workers: others, Assessed: true, Reversible: true},
		{Name: "clients", Title: "move its clients", Workers: []string{node}, Vacates: []string{"web"}, Patience: time.Minute}}
}

func (a *application) perform(m *model, t Task) Result {
	node := t.Work.Nodes[0]
	if t.Kind == Prepare {
		if a.prepared[node] = true; m.survey().node(node).Standby {
			m.t.Errorf("%s was prepared in standby", node)
		}
	}
	if a.outcome != nil {
		if r, ok := a.outcome(t); ok {
			return r
		}
	}
	if t.Kind == Restore {
		delete(a.prepared, node)
	}
	if a.passes[t.ID+node]++; t.Kind == Prepare && a.passes[t.ID+node] < 3 {
		return Result{Outcome: Outcome{Waiting: "a guest is moving"}}
	}
	return Result{}
}

// respond makes all tasks of a kind have one result for a preparation.
func (a *application) respond(kind TaskKind, name string, r Result) {
	a.outcome = func(t Task) (Result, bool) { return r, t.Kind == kind && t.ID == name }
}

func (m *model) finishRestoring() *Record {
	m.t.Helper()
	r, _ := Read(m.root)
	for i := 0; r.IsRestoring(); i++ {
		if r = m.round(); i > 1000 {
			m.t.Fatal("the restoration does not end")
		}
	}
	return r
}

func TestPreparationsSurroundEachStep(t *testing.T) {
	m := newApplicationModel(t)
	if got := fmt.Sprint(m.plan(upgrade).Steps[0].Preparations); got != "[move its guests move its clients]" {
		t.Errorf("the plan shows %s", got)
	}
	m.start(upgrade)
	var webMoves int
	leftFirst := false
	r := m.finish(func(_ int, r *Record) {
		if !r.isRebalancing() {
			webMoves = m.moves["web"]
		}
		leftFirst = leftFirst || r.step().Node == "n2" && m.place["web"] != "n2" && !m.survey().node("n2").Standby && r.Cursor.Phase == checking
		if len(m.app.prepared) > 1 {
			t.Fatalf("prepared at once: %v", m.app.prepared)
		}
	})
	m.expect(r, ops.ProgressPassed, "")
	if !leftFirst || webMoves != 1 || len(m.app.prepared) > 0 || !slices.Contains(r.Steps[1].Services, "web") {
		t.Errorf("web left before the standby: %v, in %d moves; still prepared: %v; steps: %+v", leftFirst, webMoves, m.app.prepared, r.Steps)
	}
}

func TestPreparationsAreUndoneAfterAnyInterruption(t *testing.T) {
	one := upgrade
	one.Nodes = []string{"n2"}
	rounds := 0
	m := newApplicationModel(t)
	m.start(one)
	m.finish(func(int, *Record) { rounds++ })
	stride := 1
	if testing.Short() {
		stride = 5
	}
	for at := 0; at < rounds; at += stride {
		for _, victim := range []string{"", "n1", "n2"} {
			m := newApplicationModel(t)
			m.quick = true
			m.start(one)
			r, _ := Read(m.root)
			for range at {
				r = m.round()
			}
			if victim == "" {
				m.apply(r.Cancel(m.root, "root", m.now))
			} else {
				m.cutPower(victim)
				m.expect(m.finish(nil), ops.ProgressPassed, "")
			}
			if m.finishRestoring(); t.Failed() || len(m.app.prepared) > 0 || hasBans(m.root) {
				t.Fatalf("round %d, power cut of %q: still prepared: %v", at, victim, m.app.prepared)
			}
		}
	}
}

func TestPreparationThatDoesNotSucceed(t *testing.T) {
	for name, c := range map[string]struct {
		kind            TaskKind
		preparation     string
		result          Result
		state           ops.Progress
		summary, detail string
		boots           int
	}{
		"failure":  {Prepare, "guests", Result{Outcome: Outcome{Failure: "no room"}}, ops.ProgressFailed, "patch n3 failed: no room", "", 0},
		"error":    {Prepare, "guests", Result{Error: "no response"}, ops.ProgressFailed, "timed out after 10m0s: no response", "", 0},
		"optional": {Prepare, "clients", Result{Outcome: Outcome{Waiting: "an upload"}}, ops.ProgressPassed, "", "could not move its clients: an upload", 3},
		"note":     {Prepare, "guests", Result{Outcome: Outcome{Notes: []string{"one stays"}}}, ops.ProgressPassed, "", "one stays", 3},
		"restore":  {Restore, "guests", Result{Error: "no response"}, ops.ProgressFailed, "guests of n3 has not been undone: no response", "", 1},
	} {
		t.Run(name, func(t *testing.T) {
			m := newApplicationModel(t)
			m.quick = true
			m.app.respond(c.kind, c.preparation, c.result)
			m.start(upgrade)
			if m.finish(nil).IsRestoring() && m.plan(upgrade).MayBegin(true) {
				t.Error("another procedure may replace the record of what is left to undo")
			}
			r := m.finishRestoring()
			m.expect(r, c.state, c.summary)
			if !strings.Contains(r.Steps[0].Detail, c.detail) || len(m.boots) != c.boots || (len(m.app.prepared) > 0) != (c.kind == Restore) {
				t.Errorf("detail %q, boots %v, prepared %v", r.Steps[0].Detail, m.boots, m.app.prepared)
			}
		})
	}
}

func TestProgressExtendsTheTimeout(t *testing.T) {
	for name, c := range map[string]struct {
		left  []int // for six minutes each
		state ops.Progress
	}{
		"falling":     {[]int{4, 3, 2, 1}, ops.ProgressPassed},
		"stalled":     {[]int{4, 3, 3, 3}, ops.ProgressFailed},
		"fluctuating": {[]int{3, 4, 3, 4, 3}, ops.ProgressFailed},
	} {
		t.Run(name, func(t *testing.T) {
			m := newApplicationModel(t)
			m.quick = true
			m.app.outcome = func(task Task) (Result, bool) {
				// Work.Since must not move, because workers count failures from then on.
				i := int(m.now.Sub(task.Work.Since) / (6 * time.Minute))
				if task.Kind != Prepare || task.ID != "guests" || i >= len(c.left) {
					return Result{}, false
				}
				m.now = m.now.Add(time.Minute)
				return Result{Outcome: Outcome{Waiting: "a guest is moving", Left: c.left[i]}}, true
			}
			m.start(upgrade)
			m.expect(m.finish(nil), c.state, "")
		})
	}
}

func TestWarningsOfPreparationsNeedForce(t *testing.T) {
	forced := upgrade
	forced.Force = true
	m := newApplicationModel(t)
	accepted := map[string][]string{}
	m.app.outcome = func(t Task) (Result, bool) {
		if t.Kind == Prepare {
			accepted[t.Work.Nodes[0]] = t.Work.Accepted
		}
		return Result{Outcome: Outcome{Warnings: []Warning{{Node: "n2", Problem: "g1 cannot leave", Keys: []string{"g1"}}}}}, t.Kind == Assess && slices.Contains(t.Work.Nodes, "n2")
	}
	if r := m.plan(upgrade); r.MayBegin(false) || len(r.Obstacles) != 1 {
		t.Errorf("obstacles: %+v", r.Obstacles)
	}
	m.start(forced)
	if m.expect(m.finish(nil), ops.ProgressPassed, ""); fmt.Sprint(accepted) != "map[n1:[] n2:[g1] n3:[]]" {
		t.Errorf("accepted: %v", accepted)
	}

	m = newApplicationModel(t)
	m.app.outcome = func(t Task) (Result, bool) { return Result{Error: "no response"}, t.ID == "guests" }
	if m.plan(upgrade).MayBegin(false) {
		t.Error("an assessment without a result is no obstacle")
	}
	m.start(forced)
	r := m.finish(nil)
	if m.expect(r, ops.ProgressPassed, ""); !strings.Contains(r.Steps[0].Detail, "could not move its guests: no response") {
		t.Errorf("detail: %s", r.Steps[0].Detail)
	}
}
