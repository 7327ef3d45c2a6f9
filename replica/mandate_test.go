package replica

import (
	"errors"
	"strings"
	"testing"

	"mainstay/cib"
	"mainstay/member"
)

// submit sends an update of a node and returns its answer.
func (w *world) submit(id member.NodeID, u Update) Answered {
	w.t.Helper()
	n := w.nodes[id]
	u.Seq = n.r.NextSeq()
	w.step(id, Submit{Update: u})
	w.settle()
	for _, a := range n.answers {
		if a.Seq == u.Seq {
			return a
		}
	}
	w.t.Fatalf("node %s got no answer", id)
	return Answered{}
}

func setting(name, value string) []WireEdit {
	return []WireEdit{{Op: cib.OpModify, Scope: "crm_config", XML: `<crm_config><cluster_property_set id="test"><nvpair id="test-` + name +
		`" name="` + name + `" value="` + value + `"/></cluster_property_set></crm_config>`}}
}

func TestChangeWithoutQuorumIsRefused(t *testing.T) {
	w := newWorld(t, 3)
	w.view(true, 1, 2, 3)
	w.submit(1, Update{Edits: setting("so", "1")})
	w.view(false, 3)
	var refused *NoQuorumError
	if a := w.submit(3, Update{Edits: setting("x", "1")}); !errors.As(a.Err, &refused) {
		t.Errorf("an edit without quorum: %v", a.Err)
	}
	if a := w.submit(3, Update{Edits: setting("so", "1")}); !errors.As(a.Err, &refused) {
		t.Errorf("an edit that says what is so here: %v", a.Err)
	}
	ticket := []WireEdit{{Op: cib.OpModify, Scope: "status", XML: `<status><tickets><ticket_state id="t" granted="true"/></tickets></status>`}}
	if a := w.submit(3, Update{Edits: ticket}); !errors.As(a.Err, &refused) {
		t.Errorf("a ticket without quorum: %v", a.Err)
	}
	if a := w.submit(3, Update{Edits: setting("x", "1"), Force: true}); a.Err != nil {
		t.Errorf("a forced edit: %v", a.Err)
	}
	if a := w.submit(3, Update{Edits: setting("no-quorum-policy", "ignore"), Force: true}); a.Err != nil {
		t.Fatal(a.Err)
	}
	if a := w.submit(3, Update{Edits: setting("x", "2")}); a.Err != nil {
		t.Errorf("an edit where quorum is ignored: %v", a.Err)
	}
}

// A change that was under way when its partition lost quorum is not "done": the others
// go on without it.
func TestChangeThatLosesQuorumIsNotDone(t *testing.T) {
	for _, quorate := range []bool{true, false} {
		w := newWorld(t, 3)
		w.view(true, 1, 2, 3)
		w.nodes[1].slow = true // so that nobody was answered yet
		w.step(3, Submit{Update: Update{Seq: w.nodes[3].r.NextSeq(), Edits: setting("x", "1")}})
		w.settle()
		w.view(quorate, 3)
		if a := w.nodes[3].answers; len(a) != 1 || (a[0].Err == nil) != quorate {
			t.Errorf("with quorum %v: %+v", quorate, a)
		}
	}
}

// While an older member is in the view, all do as it does.
func TestOldMembersTakeChangesWithoutQuorum(t *testing.T) {
	w := newWorld(t, 3)
	w.nodes[3].r.cfg.Features = 3
	w.view(false, 2, 3)
	if a := w.submit(2, Update{Edits: setting("x", "1")}); a.Err != nil {
		t.Error(a.Err)
	}
	w.equal(2, 3)
}

// A change made where nobody had quorum stays if nobody else went on meanwhile, and
// gives way, with what it was before, if somebody did, even after the power loss of all.
func TestQuorumWinsTheMerge(t *testing.T) {
	for _, c := range []struct {
		name            string
		others, restart bool // the others went on with quorum; all lose their power
		wins            string
	}{
		{"all that was left", false, false, "lonely"},
		{"all that was left, after a power loss", false, true, "lonely"},
		{"others had quorum", true, false, "majority"},
		{"others had quorum, after a power loss", true, true, "majority"},
	} {
		w := newWorld(t, 3)
		w.view(true, 1, 2, 3)
		w.submit(1, Update{Edits: setting("common", "1")})
		w.view(false, 3)
		if c.others {
			w.view(true, 1, 2)
			w.submit(1, Update{Edits: setting("majority", "1")})
		} else {
			w.view(false, 1)
			w.view(false, 2)
		}
		for _, v := range []string{"1", "2", "3", "4"} {
			w.submit(3, Update{Edits: setting("lonely", v), Force: true})
		}
		if c.restart {
			for _, id := range w.ids {
				w.restart(id, false)
			}
		}
		w.view(true, 1, 2, 3)
		w.equal(1, 2, 3)
		for _, p := range []string{"common", "majority", "lonely"} {
			if has, want := w.property(1, p) != "", p == "common" || p == c.wins; has != want {
				t.Errorf("%s: property %s is there: %v", c.name, p, has)
			}
		}
		lost := w.nodes[3].yielded
		if (lost.Root != nil) != c.others {
			t.Errorf("%s: what gave way: %v", c.name, lost)
		}
		if c.others && (!strings.Contains(lost.Root.String(), "lonely") || !lost.Tell || len(lost.Nodes) != 1 || lost.Nodes[0] != "n3") {
			t.Errorf("%s: what gave way: %v", c.name, lost)
		}
		if c.others && !c.restart && (lost.Base == nil || strings.Contains(lost.Base.String(), "lonely") || !strings.Contains(lost.Base.String(), "common")) {
			t.Errorf("%s: what it was before: %v", c.name, lost.Base)
		}
	}
}

// Where each half of a split has quorum, the half that fenced the other one wins: the
// changes of the hours since, not the last words of the one that was shot.
func TestSurvivorOfTwoNodesWins(t *testing.T) {
	w := newPair(t)
	for _, v := range []string{"1", "2", "3", "4"} {
		w.submit(2, Update{Edits: setting("shot", v)})
	}
	w.submit(1, Update{Gone: []string{"n2"}})
	w.submit(1, Update{Edits: setting("survivor", "1")})
	w.reunite()
	if w.property(1, "survivor") != "1" || w.property(1, "shot") != "" {
		t.Errorf("the shot node's configuration won: %s", w.nodes[1].r.Root())
	}
}

// A view that brings nothing new waits for no disk, though the mandate goes there.
func TestMandateHoldsNobodyUp(t *testing.T) {
	w := newWorld(t, 3)
	w.view(true, 1, 2, 3)
	w.nodes[1].slow = true
	before := w.nodes[2].durable
	w.view(true, 1, 2)
	if w.nodes[2].durable == before {
		t.Error("the view waits for the disk")
	}
	if w.nodes[1].held == nil {
		t.Error("the mandate is not written")
	}
}

// A document that says nothing of quorum, or something else, does not change it.
func TestReplacedDocumentKeepsQuorum(t *testing.T) {
	for _, said := range []string{"", ` have-quorum="0" dc-uuid="9"`} {
		w := newWorld(t, 3)
		w.view(true, 1, 2, 3)
		doc := `<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="90" num_updates="0"` + said +
			`><configuration><crm_config/><nodes/><resources/><constraints/></configuration><status/></cib>`
		if a := w.submit(2, Update{Edits: []WireEdit{{Op: cib.OpReplace, XML: doc}}}); a.Err != nil {
			t.Fatal(a.Err)
		}
		w.equal(1, 2, 3)
		if root := w.nodes[1].r.Root(); root.Get("have-quorum") != "1" || root.Get("dc-uuid") != "1" {
			t.Errorf("%q: have-quorum is %q, dc-uuid %q", said, root.Get("have-quorum"), root.Get("dc-uuid"))
		}
		if a := w.submit(2, Update{Edits: setting("x", "1")}); a.Err != nil {
			t.Errorf("%q: the next change: %v", said, a.Err)
		}
	}
}

// A member that has only heard of a configuration with a later mandate does not have that mandate.
func TestMandateComesWithItsConfiguration(t *testing.T) {
	w := newWorld(t, 4)
	w.view(true, 1, 2, 3, 4)
	w.view(false, 2)
	for _, v := range []string{"1", "2", "3"} {
		w.submit(2, Update{Edits: setting("alone", v), Force: true})
	}
	w.view(true, 1, 3, 4)
	w.submit(1, Update{Edits: setting("answered", "1")})
	w.view(false, 1)
	w.view(false, 3, 4)
	w.partsLost = true
	w.view(false, 1, 2)
	w.partsLost = false
	w.view(true, 1, 2, 3, 4)
	w.equal(1, 2, 3, 4)
	if cib.Property(w.nodes[2].r.root, "answered", "") != "1" {
		t.Error("the change that was answered with quorum is gone")
	}
}

// One of two nodes dies before their last view is on its disk, comes back alone and takes a
// change. That the other node stored the view must not count against that change.
func TestPledgeOutlivesAViewOfBoth(t *testing.T) {
	for name, before := range map[string]func(*world){
		"nothing happened before": func(*world) {},
		"it had fenced the other": func(w *world) { w.submit(2, Update{Gone: []string{"n1"}}) },
		"it had pledged before":   func(w *world) { w.edit(2, "earlier", "1") },
	} {
		w := newPair(t)
		before(w)
		w.nodes[2].slow = true
		w.view(true, 1, 2)
		for _, v := range []string{"1", "2", "3"} {
			w.edit(1, "unanswered", v)
		}
		w.restart(2, true)
		w.view(true, 2)
		w.edit(2, "answered", "1")
		if w.reunite(); w.property(1, "answered") != "1" {
			t.Errorf("%s: the change that was answered is gone", name)
		}
	}
}

// The loser of a merge dies before the winner's configuration is on its disk, and loses again.
func TestMergeOfTwoNodesStaysDecided(t *testing.T) {
	for _, fenced := range []bool{true, false} {
		w := newPair(t)
		w.view(fenced, 2) // the changes of a node that is not fenced lose only if they were forced
		for _, v := range []string{"1", "2", "3"} {
			w.edit(2, "loser", v)
		}
		if fenced {
			w.submit(1, Update{Gone: []string{"n2"}})
		}
		w.edit(1, "winner", "1")
		w.nodes[2].slow = true
		w.view(true, 1, 2)
		if w.reunite(); w.property(1, "winner") != "1" {
			t.Errorf("fenced %v: the second merge undid the first", fenced)
		}
	}
}

// A pledge that older software made or hears of wins against forced changes, too.
func TestPledgeAcrossAnUpgrade(t *testing.T) {
	for _, speak := range [][2]int{{7, Features}, {Features, 7}} {
		w := newPair(t)
		w.speak(speak[0])
		w.edit(2, "answered", "1")
		w.view(false, 1)
		w.edit(1, "forced", "1")
		w.edit(1, "forced", "2")
		w.speak(speak[1])
		if w.reunite(); w.property(1, "answered") != "1" {
			t.Errorf("message versions %v: the change that was answered is gone", speak)
		}
	}
}

// newPair makes a two_node cluster that has just split.
func newPair(t *testing.T) *world {
	w := newWorld(t, 2)
	w.rival = true
	w.view(true, 1, 2)
	w.view(true, 1)
	w.view(true, 2)
	return w
}

// reunite has all nodes lose their power and meet again.
func (w *world) reunite() {
	w.t.Helper()
	for _, id := range w.ids {
		w.restart(id, false)
	}
	w.view(true, w.ids...)
	w.equal(w.ids...)
}
