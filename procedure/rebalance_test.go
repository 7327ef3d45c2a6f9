package procedure

import (
	"fmt"
	"testing"

	"mainstay/intent"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/ops"
)

func TestNothingMovesAfterAPatchHasPassed(t *testing.T) {
	for stickiness, want := range map[string]string{
		"0":   "all steps passed; web then moved because the temporary stickiness ended",
		"100": "all steps passed",
	} {
		m := newModel(t, "")
		m.apply(intent.SetOption(m.root, intent.RscDefaults, "resource-stickiness", stickiness).Edits)
		m.start(upgrade)
		var before string
		r := m.finish(func(int, *Record) { before = fmt.Sprint(m.moves) })
		if after := fmt.Sprint(m.moves); r.Summary != want || after != before {
			t.Errorf("stickiness %s: %q; moves before the end: %s, after it: %s", stickiness, r.Summary, before, after)
		}
	}
}

func TestFailedFinalMoveDrainsNoNode(t *testing.T) {
	for why, fault := range map[string]func(*model){
		"the start operation of nginx failed on n2": func(m *model) {
			m.failures = []dryrun.Operation{{Resource: "nginx", Task: "start", Node: "n2", RC: 1}}
		},
		"timed out": func(m *model) { m.stale = map[string]bool{"n2": m.place["web"] == "n2"} },
	} {
		m := newModel(t, "")
		m.start(upgrade)
		m.expect(m.finish(func(_ int, r *Record) {
			if r.Cursor.Step == 2 {
				fault(m)
			}
		}), ops.ProgressFailed, "the final move of web failed: "+why)
	}
}

func TestPatchDoesNotPassWithoutTheTargetOfItsFinalMove(t *testing.T) {
	m := newModel(t, "")
	m.start(upgrade)
	m.expect(m.finish(func(_ int, r *Record) {
		if r.isRebalancing() {
			m.cutPower("n2")
		}
	}), ops.ProgressFailed, "n2 is offline")
}

func TestFinalMoveIsAwaitedWhileTheDCIsStillIdle(t *testing.T) {
	m := newModel(t, "")
	m.start(upgrade)
	before := m.root
	for !m.round().isRebalancing() {
		before = m.root
	}
	m.root = m.root.Put(before.Child("status"))
	if r := m.round(); r.State != ops.ProgressRunning {
		t.Errorf("it ended before the move: %s", r.Summary)
	}
}
