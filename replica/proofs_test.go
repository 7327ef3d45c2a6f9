package replica

import (
	"errors"
	"strings"
	"testing"

	"mainstay/cib"
)

func TestFailedProofs(t *testing.T) {
	node, _ := cib.ParseString(`<node id="2"><instance_attributes id="s">
		<nvpair id="p" name="data-status" value="OUTDATED"/></instance_attributes></node>`)
	ban, _ := cib.ParseString(`<constraints><rsc_location id="OUTDATED"/></constraints>`)
	updates := []Update{
		{Seq: 101, Storage: OneDisk, AgentRecord: &AgentRecord{About: "n2"},
			Edits: WireEdits([]cib.Edit{{Op: cib.OpModify, XPath: "//node[@id='2']", Elem: node}})},
		{Seq: 102, Storage: OneDisk, Edits: WireEdits([]cib.Edit{{Op: cib.OpModify, Scope: "constraints", Elem: ban}})},
	}
	for _, fault := range []error{nil, errors.New("disk full")} { // nil: quorum is lost
		w := newWorld(t, 3)
		w.view(true, 1, 2, 3)
		r := w.nodes[1].r
		check := func(when string, want int) {
			got := strings.Count(r.Unproven().Hide(r.Root()).String(), "OUTDATED")
			if got != want || r.IsProven("n2") != (want > 0) || strings.Count(r.Root().String(), "OUTDATED") != 2 {
				t.Errorf("%v, %s: agents see %d proofs, proven=%v", fault, when, got, r.IsProven("n2"))
			}
		}
		for _, n := range w.nodes {
			n.slow = true
		}
		for _, u := range updates {
			w.step(1, Submit{Update: u})
		}
		w.settle()
		check("while writing", 0)
		if fault == nil {
			w.view(false, 1)
		}
		for _, id := range w.ids {
			w.nodes[id].slow = false
			w.step(id, Written{Err: fault})
		}
		w.settle()
		for _, u := range updates {
			if w.submit(1, u).Err == nil {
				t.Errorf("%v: the repetition of %d succeeded", fault, u.Seq)
			}
		}
		check("after the failure", 0)
		w.view(true, 1, 2, 3)
		check("after the repair", 2)
	}
}
