package replica

import (
	"strconv"
	"strings"
	"testing"

	"mainstay/cib"
)

// newStaggeredPair makes two nodes with a quorum device. Node 1 has acknowledged changes while node 2
// was off. Both have lost power since, and node 2 has booted first and has quorum.
func newStaggeredPair(t *testing.T, changes int, prepare func(*world)) *world {
	w := newWorld(t, 2)
	w.device = true
	prepare(w)
	w.view(true, 1, 2)
	w.submit(1, Update{Edits: setting("common", "1")})
	w.view(true, 1)
	for i := range changes {
		w.submit(1, Update{Edits: setting("first", strconv.Itoa(i+1))})
	}
	w.speak(Features)
	w.restart(1, false)
	w.restart(2, false)
	w.view(true, 2)
	return w
}

func TestConfigurationBeatsItsAncestor(t *testing.T) {
	for name, c := range map[string]struct {
		changes int
		prepare func(*world)
		before  func(*world)
	}{
		"two changes":                 {2, func(*world) {}, func(*world) {}},
		"more than a lineage holds":   {2 * maxLineage, func(*world) {}, func(*world) {}},
		"stored by an older release":  {2, func(w *world) { w.speak(10) }, func(*world) {}},
		"after a second power loss":   {2, func(*world) {}, func(w *world) { w.restart(2, false) }},
		"it was alone without quorum": {2, func(*world) {}, func(w *world) { w.view(false, 1) }},
		"the first merge was cut short": {2, func(*world) {}, func(w *world) {
			w.partsLost = true
			w.view(true, 1, 2)
			w.partsLost = false
			w.view(true, 2)
		}},
	} {
		w := newStaggeredPair(t, c.changes, c.prepare)
		c.before(w)
		w.view(true, 1, 2)
		w.equal(1, 2)
		if lost := w.nodes[1].lost + w.nodes[2].lost; lost != 0 || w.nodes[1].base != nil {
			t.Errorf("%s: %d superseded copies, base kept: %v", name, lost, w.nodes[1].base != nil)
		}
		if w.reunite(); w.property(2, "first") != strconv.Itoa(c.changes) {
			t.Errorf("%s: the acknowledged changes are gone", name)
		}
	}
}

// Only the node that has been running knows the state of the remote nodes.
func TestAncestorKeepsItsStatus(t *testing.T) {
	w := newStaggeredPair(t, 1, func(*world) {})
	w.submit(2, Update{Edits: []WireEdit{{Op: cib.OpCreate, Scope: "status", XML: `<node_state id="far" uname="far" remote_node="true"/>`}}})
	w.view(true, 1, 2)
	w.equal(1, 2)
	if w.property(1, "first") != "1" || cib.NodeState(w.nodes[1].r.Root(), "far") == nil {
		t.Errorf("the view has not the newer configuration with the running node's status:\n%s", w.nodes[1].r.Root())
	}
}

func TestDivergedConfigurationCanBeMerged(t *testing.T) {
	for _, changes := range [][2]int{{1, 1}, {2 * maxLineage, 1}, {1, 2 * maxLineage}} {
		w := newStaggeredPair(t, changes[0], func(*world) {})
		for i := range changes[1] {
			w.submit(2, Update{Edits: setting("second", strconv.Itoa(i+1))})
		}
		w.view(true, 1, 2)
		w.equal(1, 2)
		lost := w.nodes[1].yielded
		if w.property(1, "second") == "" || lost.Root == nil || lost.Base == nil || !lost.Quorate {
			t.Fatalf("%v changes: superseded: %+v", changes, lost)
		}
		if base := lost.Base.String(); !strings.Contains(lost.Root.String(), "test-first") || strings.Contains(base, "test-first") || !strings.Contains(base, "test-common") {
			t.Errorf("%v changes: the base is not the common ancestor:\n%s", changes, base)
		}
	}
}

// Changes that were never acknowledged under a mandate do not override a partition that kept
// quorum. DRBD's fence handler, for one, bans the survivor from the node that is about to be fenced.
func TestUncommittedChangesDoNotBeatTheirAncestor(t *testing.T) {
	for name, diverge := range map[string]func() *world{
		"forced": func() *world {
			w := newWorld(t, 3)
			w.view(true, 1, 2, 3)
			w.view(false, 3)
			w.edit(3, "late", "1")
			w.view(true, 1, 2)
			return w
		},
		"interrupted": func() *world {
			w := newWorld(t, 3)
			w.view(true, 1, 2, 3)
			w.step(3, UpdateFrom{3, Update{Origin: 3, Edits: setting("late", "1")}})
			w.restart(3, false)
			w.view(true, 1, 2)
			return w
		},
		"made by the fenced node of two": func() *world {
			w := newPair(t)
			w.edit(2, "late", "1")
			w.submit(1, Update{Gone: []string{"n2"}})
			w.restart(1, false)
			w.restart(2, false)
			return w
		},
	} {
		w := diverge()
		w.view(true, w.ids...)
		if w.property(1, "late") != "" || w.nodes[w.ids[len(w.ids)-1]].lost != 1 {
			t.Errorf("%s: the change was not superseded", name)
		}
	}
}

func TestRestoredBackupBeatsWhatItDiscarded(t *testing.T) {
	w := newWorld(t, 3)
	w.view(true, 1, 2, 3)
	w.submit(1, Update{Edits: []WireEdit{{Op: cib.OpCreate, Scope: "resources", XML: `<primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/>`}}})
	backup := EncodeFile(ConfigurationOnly(w.nodes[1].r.Root()))
	w.submit(1, Update{Edits: setting("mistake", "1")})
	w.nodes[1].disk, w.nodes[2].disk = backup, backup
	for _, id := range w.ids {
		w.restart(id, false)
	}
	w.view(true, 1, 2)
	if w.reunite(); w.property(3, "mistake") != "" {
		t.Error("the node that missed the restore has undone it")
	}
}
