package sched

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/graph"
	"mainstay/sched/report"

	"pgregory.net/rapid"
)

// wholeText is all that a plan says that was asked for with no options.
func wholeText(t rapid.TB, in Input, plan func(Input) *Result) string {
	in.Options = report.Options{}
	return unnumbered(t, plan(in))
}

// unnumbered is all that a plan says but for the numbers of its actions.
func unnumbered(t rapid.TB, plan *Result) string {
	res := *plan
	res.Graph = renumbered(t, res.Graph)
	text := outcome(t, &res)
	for _, a := range res.Graph.Actions {
		text += "\n" + a.Reason
	}
	return text
}

// renumbered is a graph whose actions are numbered by their places.
func renumbered(t rapid.TB, g *graph.Graph) *graph.Graph {
	all, place := slices.Concat(g.Actions, g.Never), map[int]int{}
	for i, a := range all {
		if place[a.ID] != 0 {
			t.Fatalf("two actions have the number %d", a.ID)
		}
		place[a.ID] = i + 1
	}
	for i, a := range all {
		b := *a
		b.ID, b.Inputs, all[i] = i+1, nil, &b
		for _, in := range a.Inputs {
			b.Inputs = append(b.Inputs, place[in])
		}
		slices.Sort(b.Inputs)
	}
	return &graph.Graph{ID: g.ID, Attrs: g.Attrs, Actions: all[:len(g.Actions)], Never: all[len(g.Actions):]}
}

// differs tells two outcomes apart where they differ first.
func differs(t rapid.TB, about string, got, want string, root *cib.Elem) {
	if got == want {
		return
	}
	g, w := strings.Split(got, "\n"), strings.Split(want, "\n")
	for i := range w {
		if i >= len(g) || g[i] != w[i] {
			line := ""
			if i < len(g) {
				line = g[i]
			}
			t.Fatalf("%s: the plan is another\ngot  %s\nwant %s\n\nall of it\n%s\nwanted\n%s\n%s", about, line, w[i], got, want, root.AppendXML(nil, true))
		}
	}
	t.Fatalf("%s: the plan says more\n%s\nwanted\n%s", about, got, want)
}

// allRecords lists the lrm_rsc_op elements.
func allRecords(root *cib.Elem) []*cib.Elem {
	var out []*cib.Elem
	root.Child("status").Walk(func(e *cib.Elem) bool {
		if e.Name() == "lrm_rsc_op" {
			out = append(out, e)
		}
		return true
	})
	return out
}

// reported is an information base with one operation reported anew, as nodes do.
func reported(t *rapid.T, root *cib.Elem) *cib.Elem {
	all := allRecords(root)
	if len(all) == 0 {
		return root
	}
	e := rapid.SampledFrom(all).Draw(t, "record")
	x := e
	set := func(name string, values ...string) {
		x = x.With(name, rapid.SampledFrom(values).Draw(t, name))
	}
	for range rapid.IntRange(1, 2).Draw(t, "what") {
		switch rapid.IntRange(0, 9).Draw(t, "of it") {
		case 0, 1:
			set("last-rc-change", "1699999990", "1699999999", "1600000000")
			set("exec-time", "1", "2")
			set("queue-time", "0", "7")
		case 2:
			set("rc-code", "0", "7", "8", "1", "5", "193", "190")
		case 3:
			set("op-status", "0", "-1", "2", "4", "1")
		case 4:
			set("call-id", "1", "-1", "5", "99")
		case 5:
			set("op-digest", "0", "4811cef7f7f94e3a35a70be7916cb2fd", "f2317cad3d54cec5d7d7aa7d0bf35cf8")
		case 6:
			set("op-restart-digest", "0", "f2317cad3d54cec5d7d7aa7d0bf35cf8")
		case 7: // begun, and nobody knows how it ended
			x = x.With("op-status", "-1").With("rc-code", "193").With("call-id", "-1")
		case 8: // failed
			x = x.With("op-status", "0").With("rc-code", "7")
		case 9:
			set("operation", "start", "stop", "monitor", "promote")
		}
	}
	return replaced(root, e, x)
}

// TestIslandsAsleep: what sleeps is planned as if it were awake, whatever happens
// to the information base and however the time goes on.
func TestIslandsAsleep(t *testing.T) {
	all := subjects(t)
	var kept Planner
	rapid.Check(t, func(t *rapid.T) {
		s := rapid.SampledFrom(all).Draw(t, "subject")
		root := s.root
		in := lawInput(root)
		for range rapid.IntRange(1, 6).Draw(t, "edits") {
			in.CIB = root
			differs(t, s.name, wholeText(t, in, kept.Schedule), wholeText(t, in, Schedule), root)
			if rapid.IntRange(0, 3).Draw(t, "anything") == 0 {
				root = disturbed(t, root)
			} else {
				root = reported(t, root)
			}
			in.Now = in.Now.Add(time.Duration(rapid.SampledFrom([]int{0, 1, 30, 3600}).Draw(t, "seconds")) * time.Second)
		}
	})
}

// TestIslandsCases does so with each information base as it is, with each of its
// records reported anew, then failed.
func TestIslandsCases(t *testing.T) {
	for _, s := range subjects(t) {
		var kept Planner
		in := lawInput(s.root)
		for range 2 {
			differs(t, s.name, wholeText(t, in, kept.Schedule), wholeText(t, in, Schedule), in.CIB)
		}
		for i, op := range allRecords(s.root) {
			if i%4 != 0 {
				continue
			}
			for _, x := range []*cib.Elem{op.With("queue-time", "9").With("last-rc-change", "1699999998"), op.With("rc-code", "1").With("op-status", "4"), op} {
				in.CIB = replaced(s.root, op, x)
				in.Now = in.Now.Add(time.Second)
				differs(t, s.name, wholeText(t, in, kept.Schedule), wholeText(t, in, Schedule), in.CIB)
			}
		}
	}
}

// asleep is how many islands sleep in the next plan, of how many.
func (s *Planner) asleep() (n, of int) {
	if s.kept == nil {
		return 0, 0
	}
	stirred := map[int]bool{}
	for i := range s.kept.turns {
		k := &s.kept.turns[i]
		stirred[k.island] = stirred[k.island] || k.stirred
	}
	for _, is := range stirred { //order: counted
		if !is {
			n++
		}
	}
	return n, len(stirred)
}

// TestIslands: what constraints tie together is one island; those without trouble sleep.
func TestIslands(t *testing.T) {
	root := tell("option stonith-enabled false\nnodes a b\nrsc x mon=10s\nrsc y mon=10s\nrsc z mon=10s\nrsc u mon=10s\ncolocation c x y INFINITY\n" +
		"ran x a start 0\nran x a monitor 0 10000\nran y a start 0\nran y a monitor 0 10000\nran z b start 0\nran z b monitor 0 10000\nran u a start 0\nran u a monitor 7 10000\n" +
		"ran x b monitor 7\nran y b monitor 7\nran z a monitor 7\nran u b monitor 7")
	var p Planner
	res := p.Schedule(Input{CIB: root, Now: lawTime})
	if n, of := p.asleep(); n != 2 || of != 3 {
		text, _ := json.Marshal(res.Status)
		t.Errorf("%d of %d islands sleep, want 2 of 3\n%s\n%s", n, of, planText(res), text)
	}
}

// Islands with something to do sleep too, also while a node awaits its fencing, unless an
// action depends on the time.
func TestBusyIslandsSleep(t *testing.T) {
	root := tell("nodes a b c\nunclean c\nrsc switch stonith:fence_sim\nrsc x\nrsc y\nrsc z mon=10s\nopdefaults all interval-origin=2020-01-01\n" +
		"ran x c start 0\nran y a start 0")
	var p Planner
	in := Input{CIB: root, Now: lawTime}
	before := p.Schedule(in).Graph.Actions
	record := allRecords(root)[0]
	in.CIB, in.Now = replaced(root, record, record.With("operation", "monitor")), lawTime.Add(time.Second)
	res := p.Schedule(in)
	differs(t, "busy", unnumbered(t, res), wholeText(t, in, Schedule), in.CIB)
	kept := map[string]bool{}
	for _, a := range res.Graph.Actions {
		kept[a.Key] = slices.Contains(before, a)
	}
	if !kept["x_start_0"] || kept["y_monitor_0"] || kept["z_monitor_10000"] {
		t.Errorf("kept of the plan before: %v", kept)
	}
}

// TestIslandsTwins: where two node_states have one id, nobody can tell whose
// records they are, and nothing sleeps.
func TestIslandsTwins(t *testing.T) {
	root := tell("option stonith-enabled false\nnodes a b\nrsc x mon=10s\nran x a start 0\nran x a monitor 0 10000\nran x b monitor 7")
	var first, second *cib.Elem
	for e := range root.Child("status").Named("node_state") {
		first, second = second, e
	}
	root = replaced(root, second, second.With("id", first.ID()))
	var kept Planner
	for i, op := range append([]*cib.Elem{nil}, allRecords(root)...) {
		in := lawInput(root)
		if op != nil {
			in.CIB = replaced(root, op, op.With("rc-code", "1"))
		}
		differs(t, "twins", wholeText(t, in, kept.Schedule), wholeText(t, in, Schedule), in.CIB)
		if n, _ := kept.asleep(); n > 0 {
			t.Errorf("after plan %d, %d islands sleep", i, n)
		}
	}
}

// A clone's second instance repeats the warning of its first.
func TestWarningOfACloneStandsInEveryPlan(t *testing.T) {
	root := tell("option stonith-enabled false\nnodes a b\nrsc x requires=fencing\nclone c x")
	var p Planner
	for i := range 2 {
		if got := p.Schedule(Input{CIB: root, Now: lawTime}).Warnings; len(got) != 1 {
			t.Errorf("plan %d warns of %v", i+1, got)
		}
	}
}

// Plans share memory and lists of attributes, while the daemon still carries an earlier one out.
func TestLaterPlansChangeNoResult(t *testing.T) {
	all := subjects(t)
	var kept Planner
	rapid.Check(t, func(t *rapid.T) {
		s := rapid.SampledFrom(all).Draw(t, "subject")
		res := kept.Schedule(lawInput(s.root))
		want := outcome(t, res)
		kept.Schedule(lawInput(disturbed(t, s.root)))
		kept.Schedule(lawInput(rapid.SampledFrom(all).Draw(t, "another").root))
		differs(t, s.name, outcome(t, res), want, s.root)
	})
}
