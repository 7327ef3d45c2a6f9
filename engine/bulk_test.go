package engine

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/ops"
)

// noise is text that cannot be compressed much.
func noise(size int) string {
	rng := rand.New(rand.NewPCG(1, 2))
	b := make([]byte, size)
	for i := range b {
		b[i] = byte('0' + rng.IntN(64))
	}
	return strings.Map(func(c rune) rune {
		if strings.ContainsRune("<>&\"'", c) {
			return 'x'
		}
		return c
	}, string(b))
}

func describe(text string) ops.Edit {
	return ops.Edit{Edits: []cib.Edit{{Op: cib.OpModify, Scope: "resources", Elem: cib.New("primitive",
		cib.Attr{Name: "id", Value: "db"}, cib.Attr{Name: "description", Value: text})}}}
}

// A change that is larger than a message of the ring reaches all members, whatever
// happens to the members meanwhile.
func TestLargeChange(t *testing.T) {
	for _, lose := range []bool{false, true} {
		r := newRig(t)
		text := noise(5 << 18)
		r.step(1, Request{ID: 7, Body: describe(text)})
		if lose {
			r.run(3 * time.Millisecond)
			r.kill(3)
		}
		r.run(5 * time.Second)
		if a, ok := r.nodes[1].replies[7]; !ok || a.Err != nil {
			t.Fatalf("a member lost %v: answered %v, %v", lose, ok, a.Err)
		}
		for _, id := range r.ids {
			got := r.nodes[id].e.State().CIB.Path("configuration", "resources").ChildID("primitive", "db").Get("description")
			if got != text && !r.nodes[id].dead {
				t.Errorf("a member lost %v: node %s has %d bytes of it", lose, id, len(got))
			}
		}
	}
}

func TestTooLargeChange(t *testing.T) {
	r := newRig(t)
	r.step(1, Request{ID: 7, Body: describe(strings.Repeat("x", MaxChange+1))})
	if a := r.nodes[1].replies[7]; a.Err == nil || !strings.Contains(a.Err.Error(), "smaller updates") {
		t.Errorf("answered %v", a.Err)
	}
}
