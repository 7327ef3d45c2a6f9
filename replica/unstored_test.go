package replica

import (
	"encoding/json"
	"errors"
	"strconv"
	"testing"

	"mainstay/cib"
)

func TestUnstoredSupersedesOnlyItsOwnFiles(t *testing.T) {
	w := newWorld(t, 2)
	w.view(true, 1, 2)
	n := w.nodes[1]
	if _, changed := n.r.TakeUnstored(); changed {
		t.Error("a working disk needs no copy")
	}
	n.slow = true
	var attempts [][]byte
	for i := range 2 * maxOutdated {
		w.edit(1, "x", strconv.Itoa(i))
		attempts = append(attempts, n.held)
		w.step(1, Written{Err: errors.New("timeout")})
	}
	u, _ := n.r.TakeUnstored()
	if !u.Supersedes(n.disk) || !u.Supersedes(attempts[0]) || !u.Supersedes(n.held) {
		t.Error("the copy yields to an older file")
	}
	if u.Supersedes(EncodeFile(ConfigurationOnly(n.r.Root()))) || u.Supersedes(nil) {
		t.Error("the copy undoes a restore or a removal")
	}
}

func TestSubmittedProofIsSaved(t *testing.T) {
	w := newWorld(t, 2)
	w.view(true, 1, 2)
	r := w.nodes[1].r
	w.step(1, Submit{Update: Update{Seq: 1, Storage: OneDisk, Edits: []WireEdit{{Op: cib.OpCreate,
		Scope: "constraints", XML: `<rsc_location id="ban"><rule id="rule"/></rsc_location>`}}}})
	saved, _ := r.TakeUnstored()
	w.settle()
	var loaded Unstored
	text, err := json.Marshal(saved)
	if err = errors.Join(err, json.Unmarshal(text, &loaded)); err != nil {
		t.Fatal(err)
	}
	if loaded.Proofs.Hide(r.Root()).Equal(r.Root()) {
		t.Error("the next daemon would show the constraint")
	}
	if u, changed := r.TakeUnstored(); !changed || len(u.Proofs) > 0 {
		t.Errorf("the stored constraint is still listed: %v", u.Proofs)
	}
}
