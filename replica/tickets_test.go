package replica

import (
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/member"
)

// A member that was away and changed the configuration there brings that, but not the
// tickets: those are what the members with quorum had last.
func TestTicketsAreThoseOfTheQuorum(t *testing.T) {
	grant := func(w *world, id member.NodeID, when string) {
		seq := w.nodes[id].r.NextSeq()
		w.step(id, Submit{Update: Update{Seq: seq, Edits: []WireEdit{{Op: cib.OpModify, Scope: "status",
			XML: `<status><tickets><ticket_state id="t" granted="true" last-granted="` + when + `"/></tickets></status>`}}}, Safe: true})
		w.settle()
	}
	has := func(w *world, id member.NodeID) string {
		return w.nodes[id].r.Root().Path("status", "tickets").ChildID("ticket_state", "t").Get("last-granted")
	}
	w := newWorld(t, 3)
	w.nodes[3].r.cfg.Features = 3 // without mandates, the newer configuration wins
	w.view(true, 1, 2, 3)
	grant(w, 1, "1")
	w.view(true, 1, 2)
	w.view(false, 3)
	grant(w, 1, "2")
	grant(w, 3, "3")
	w.edit(3, "elsewhere", "yes")
	w.view(true, 1, 2, 3)
	w.equal(1, 2)
	w.equal(1, 3)
	if !strings.Contains(w.nodes[1].r.Root().String(), "elsewhere") {
		t.Error("the newer configuration was not taken")
	}
	if has(w, 1) != "2" {
		t.Errorf("ticket %s, want 2", has(w, 1))
	}
}

// Tickets are on the disks of all members before a change of them is answered, and come
// back when all lost their power; what was granted is judged anew.
func TestTicketsOutliveAllDaemons(t *testing.T) {
	w := newWorld(t, 3)
	state := func(id member.NodeID) *cib.Elem {
		return w.nodes[id].r.Root().Path("status", "tickets").ChildID("ticket_state", "t")
	}
	w.view(true, 1, 2, 3)
	w.nodes[2].slow = true
	seq := w.nodes[1].r.NextSeq()
	w.step(1, Submit{Update: Update{Seq: seq, Edits: []WireEdit{{Op: cib.OpModify, Scope: "status",
		XML: `<status><tickets><ticket_state id="t" granted="true" owner="7"/></tickets></status>`}}}, Safe: true})
	w.settle()
	if len(w.nodes[1].answers) != 0 {
		t.Fatal("answered before all members had it on disk")
	}
	n := w.nodes[2]
	n.slow, n.disk = false, n.held
	w.step(2, Written{})
	w.settle()
	if a := w.nodes[1].answers; len(a) != 1 || a[0].Err != nil {
		t.Fatalf("answers %+v", a)
	}
	w.view(true, 1, 2) // the third one does not hear that it was revoked
	w.step(1, Submit{Update: Update{Edits: []WireEdit{{Op: cib.OpModify, Scope: "status",
		XML: `<status><tickets><ticket_state id="t" owner="-1"/></tickets></status>`}}}, Safe: true})
	w.settle()
	for _, id := range w.ids {
		w.nodes[id].r.cfg.Regain = func(tickets *cib.Elem, _ time.Duration) *cib.Elem {
			return tickets.WithKids([]*cib.Elem{tickets.Child("ticket_state").With("granted", "false")})
		}
		w.restart(id, false)
	}
	w.view(false, 3)
	w.edit(3, "elsewhere", "yes") // its CIB is the newer one
	w.view(true, 1, 2, 3)
	w.equal(1, 2, 3)
	if e := state(2); e.Get("owner") != "-1" || e.Get("granted") != "false" {
		t.Errorf("after the power loss: %v", e)
	}
}

// Software that does not know of kept tickets reads past them, and a file without them has
// none.
func TestOlderVersionsReadPastTickets(t *testing.T) {
	l := lineage{{1, 2, "aa", true}, {1, 3, "bb", false}}
	k := Kept{Ring: 9, Version: cib.Version{AdminEpoch: 1, Epoch: 3, NumUpdates: 4}, Tickets: `<tickets><ticket_state id="t" owner="7"/></tickets>`}
	text := withKept(withNumber(l.String(), mandateWord, 5), k)
	if got := parseLineage(text); got.String() != l.String() || numberIn(text, mandateWord) != 5 {
		t.Errorf("read as %s with mandate %d", got, numberIn(text, mandateWord))
	}
	if got := keptIn(text); got != k {
		t.Errorf("tickets came back as %+v", got)
	}
	if got := keptIn(withNumber(l.String(), mandateWord, 5)); got != (Kept{}) {
		t.Errorf("a file of an older version has %+v", got)
	}
}
