package replica

import (
	"errors"
	"strconv"
	"testing"

	"mainstay/cib"
	"mainstay/member"
)

// writeRecords has an agent change the property "record" several times.
func (w *world) writeRecords(id member.NodeID, count int) {
	w.t.Helper()
	for i := range count {
		u := Update{Edits: setting("record", strconv.Itoa(i+1)), AgentRecord: &AgentRecord{}, Storage: NoDisk}
		if err := w.submit(id, u).Err; err != nil {
			w.t.Fatal(err)
		}
	}
}

func TestRecordWithoutQuorum(t *testing.T) {
	for _, c := range []struct {
		about    string
		version  int
		accepted bool
	}{{"", Features, true}, {"N2", Features, false}, {"n3", Features, false}, {"", 12, false}} {
		w := newWorld(t, 5)
		w.speak(c.version)
		w.view(true, w.ids...)
		w.view(false, 1, 2)
		err := w.submit(1, Update{Edits: setting("record", "1"), AgentRecord: &AgentRecord{About: c.about}}).Err
		if errors.As(err, new(*NoQuorumError)) == c.accepted || (w.property(2, "record") == "1") != c.accepted {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// In each case node 2 lacks the acknowledged property "first", and has the higher epoch.
func TestRecordsWinNoMerge(t *testing.T) {
	const count = 2 * maxLineage
	missOnDisk := func(version int) *world {
		w := newWorld(t, 3)
		w.view(true, 1, 2, 3)
		outdated := w.nodes[2].disk
		w.submit(1, Update{Edits: setting("first", "1")})
		w.nodes[2].disk, w.nodes[1].r.cfg.Features = outdated, version
		w.restart(1, false)
		w.restart(2, false)
		return w
	}
	for name, prepare := range map[string]func() *world{
		"the majority continued": func() *world {
			w := newWorld(t, 3)
			w.view(true, 1, 2, 3)
			w.view(true, 1, 3)
			w.submit(1, Update{Edits: setting("first", "1")})
			return w
		},
		"its disk was full":        func() *world { return missOnDisk(Features) },
		"and the peer is older":    func() *world { return missOnDisk(12) },
		"it had the later mandate": func() *world { return newStaggeredPair(t, 1, func(*world) {}) },
	} {
		for _, reboot := range []bool{false, true} {
			w := prepare()
			w.view(false, 2)
			if w.writeRecords(2, count); reboot {
				w.restart(2, false)
			}
			w.view(false, 2)
			w.view(true, 1, 2)
			w.equal(1, 2)
			if lost := w.nodes[1].lost + w.nodes[2].lost; w.property(2, "first") != "1" || lost > 0 {
				t.Errorf("%s, reboot %v: first=%q, %d superseded copies", name, reboot, w.property(2, "first"), lost)
			}
		}
	}
}

func TestRecordStaysIfNobodyHadQuorum(t *testing.T) {
	w := newWorld(t, 3)
	w.view(true, 1, 2, 3)
	w.view(false, 1)
	w.view(false, 2)
	w.writeRecords(2, 1)
	w.restart(2, false)
	w.submit(1, Update{Attributes: []Attribute{{Node: "n3", Name: "known", Value: "1"}}})
	w.view(true, 1, 2)
	if w.equal(1, 2); w.property(1, "record") != "1" || w.nodes[2].r.provisional != 0 {
		t.Error("the record was not adopted")
	}
	if _, ok := cib.Transient(cib.NodeState(w.nodes[2].r.Root(), "n3"), "", "known"); !ok {
		t.Error("the rebooted node's empty status replaced that of the running node")
	}
}

func TestUpdatesOfAViewThatNeverSyncs(t *testing.T) {
	w := newWorld(t, 3)
	w.view(true, 1, 2, 3)
	w.view(true, 1, 2)
	w.partsLost = true
	w.view(true, 1, 2, 3)
	base := cib.VersionOf(w.nodes[1].r.Root())
	w.step(1, Submit{Update: Update{Seq: 1, Edits: setting("plain", "1")}})
	w.step(1, Submit{Update: Update{Seq: 2, Edits: setting("record", "1"), Base: &base, AgentRecord: &AgentRecord{}}})
	w.settle()
	w.view(true, 1, 2)
	got := w.nodes[1].answers
	if len(got) != 2 || !got[0].Dropped || got[1].Err != nil || w.property(2, "record") != "1" {
		t.Errorf("responses: %+v", got)
	}
}

func TestRejoiningEndsIfAllPeersAreDown(t *testing.T) {
	for _, down := range [][]string{{"n2"}, {"n2", "n3"}} {
		w := newWorld(t, 3)
		w.view(true, 1, 2, 3)
		w.view(false, 1)
		w.submit(1, Update{Gone: down})
		r := w.nodes[1].r
		r.cfg.Absences, _ = r.TakeAbsences(0, 0)
		w.restart(1, true)
		w.view(false, 1)
		if got := w.nodes[1].r.Rejoining(); got != (len(down) == 1) {
			t.Errorf("%v down: rejoining=%v", down, got)
		}
	}
}

func TestInheritedAttributesYieldToLaterQuorum(t *testing.T) {
	for _, othersContinued := range []bool{false, true} {
		w := newWorld(t, 3)
		w.view(true, 1, 2, 3)
		if othersContinued {
			w.view(true, 2, 3)
		}
		w.restart(1, true)
		r := w.nodes[1].r
		r.absences.inherited = []*cib.Elem{cib.New("node_state").With("id", "far").With("uname", "far")}
		w.view(true, 1, 2, 3)
		if isDropped := len(r.InheritedAttributes()) == 0; isDropped != othersContinued {
			t.Errorf("the others continued: %v; dropped: %v", othersContinued, isDropped)
		}
	}
}

func TestProofIsSubmittedBeforeAllHeadsArrive(t *testing.T) {
	w := newWorld(t, 2)
	w.view(true, 1, 2)
	next := w.nodes[1].view
	next.Ring.Seq++
	w.nodes[1].view, w.nodes[2].view = next, next
	w.step(1, Install{View: next, Quorate: true})
	w.step(1, Submit{Update: Update{Seq: 1, Edits: setting("proof", "1"), Storage: OneDisk}})
	w.step(2, Install{View: next, Quorate: true})
	if w.settle(); w.property(2, "proof") != "1" {
		t.Errorf("responses: %+v", w.nodes[1].answers)
	}
}
