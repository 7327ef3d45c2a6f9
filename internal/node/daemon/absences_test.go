package daemon

import (
	"errors"
	"log/slog"
	"os"
	"testing"

	"mainstay/cib"
	"mainstay/engine"
	"mainstay/internal/pure/evidence"
	"mainstay/member"
	"mainstay/ops"
)

func TestSavedAbsences(t *testing.T) {
	dir := t.TempDir()
	n := notesIn(dir)
	n.log = slog.New(slog.DiscardHandler)
	saved := evidence.Absences{States: []*cib.Elem{cib.RemoteState("far")}, LastRing: map[member.NodeID]uint64{2: 7}}
	expect := func(when string, err error, want evidence.Absences) {
		t.Helper()
		if got := n.Absences(); err != nil || !got.Equal(want) {
			t.Fatalf("%s: got %+v, want %+v; error %v", when, got, want, err)
		}
	}
	n.SaveAttributes(engine.SavedAttributes{})
	for _, text := range []string{"", `{"States":["<node`, `{"States":[null]}`} {
		expect("damaged", os.WriteFile(n.absencePath(), []byte(text), 0o600), evidence.Absences{})
	}
	n.SaveAbsences(saved)
	expect("saved", nil, saved)
	expect("an older daemon has run since", os.WriteFile(n.attributePath(), []byte("{}"), 0o600), evidence.Absences{})
	undo, err := HandOverAbsences(dir, saved)
	expect("handed over", err, saved)
	undo()
	expect("the upgrade was abandoned", nil, evidence.Absences{})
	err = n.writeAbsences(absenceFile{saved, readMonotonicClock() - handoverLifetime})
	expect("the upgrade was killed", err, evidence.Absences{})
}

func TestUnsafeRemovalChangesNothing(t *testing.T) {
	for kind, damage := range map[ops.ProblemKind]func(*engine.State){
		ops.NoQuorum: func(s *engine.State) { s.Quorum.Quorate = false },
		ops.Unsafe:   func(s *engine.State) { s.CIB = s.CIB.Put(cib.New("status")) },
	} {
		c, h := onCorosync(t, true, "a b c", corosyncConf("a b"))
		damage(c.bus.State())
		removal := c.removeNode(t.Context(), "root", ops.RemoveNode{Node: "c"})
		for _, err := range []error{removal, c.reload(t.Context(), ops.Reload{})} {
			if p, ok := errors.AsType[*ops.Problem](err); !ok || p.Kind != kind || len(h.files)+h.forgets > 0 {
				t.Errorf("want a refusal of kind %s, got %v with %d files and %d edits", kind, err, len(h.files), h.forgets)
			}
		}
	}
}
