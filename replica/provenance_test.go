package replica

import (
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/member"
)

func TestRecoveredVersionKeepsItsRank(t *testing.T) {
	for name, c := range map[string]struct {
		peerIsNewer, noProvenance bool
		want                      string
		lost                      int
	}{
		"the peer is older": {want: "1"},
		"the peer is newer": {peerIsNewer: true, want: "2"},
		"stored by 0.1.0":   {noProvenance: true, lost: 1},
	} {
		w := newPair(t)
		w.submit(1, Update{Gone: []string{"n2"}})
		w.edit(1, "new", "1")
		version, provenance := w.nodes[1].r.Root(), w.nodes[1].r.Provenance().String()
		if c.noProvenance {
			provenance = ""
		}
		if c.peerIsNewer {
			w.view(true, 1, 2)
			w.edit(1, "new", "2")
		}
		root, isCurrent := Recover(w.nodes[1].disk[:500], version, provenance)
		w.nodes[1].disk = EncodeFile(root)
		w.restart(1, false)
		w.restart(2, false)
		w.view(true, 1, 2)
		if got := w.property(2, "new"); got != c.want || w.nodes[1].lost != c.lost || isCurrent == c.peerIsNewer {
			t.Errorf("%s: new=%q, %d superseded copies, current: %v", name, got, w.nodes[1].lost, isCurrent)
		}
	}
}

func TestRecoverRevivesNoProcedureOrTicket(t *testing.T) {
	w := newWorld(t, 1)
	w.view(true, 1)
	w.edit(1, "db_REPL_INFO", "n1")
	w.submit(1, Update{Edits: []WireEdit{
		{Op: cib.OpCreate, Scope: "crm_config", XML: `<cluster_property_set id="errand-procedure"/>`},
		{Op: cib.OpCreate, Scope: "status", XML: `<tickets><ticket_state id="t" granted="true"/></tickets>`}}})
	n := w.nodes[1]
	for _, size := range []int{0, 500} {
		root, _ := Recover(n.disk[:size], n.r.Root(), n.r.Provenance().String())
		has := func(text string) bool { return strings.Contains(root.String(), text) }
		if has("tickets") || !has("db_REPL_INFO") || has("errand-procedure") != (size > 0) {
			t.Errorf("%d bytes are left:\n%s", size, root)
		}
	}
}

func TestAlteredCopyKeepsGuardsAndYields(t *testing.T) {
	for _, id := range []member.NodeID{1, 2} {
		w := newWorld(t, 2)
		w.view(true, 1, 2)
		w.create(1, "crm_config", `<cluster_property_set id="errand-procedure"/>`)
		w.create(1, "constraints", `<rsc_location id="mainstay-restored-db"/>`)
		w.create(1, "constraints", `<rsc_location id="mainstay-unsynced-db-on-n1"/>`)
		n := w.nodes[id]
		root, _ := Recover(nil, n.r.Root(), n.r.Provenance().String())
		if len(root.Path("configuration", "constraints").Kids()) != 2 {
			t.Errorf("a guard was dropped:\n%s", root)
		}
		n.disk = EncodeFile(root)
		w.restart(1, false)
		w.restart(2, false)
		w.view(false, id)
		w.wantMerged(0, nil)
		w.wantText("errand-procedure", "")
	}
}
