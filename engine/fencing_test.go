package engine

import (
	"strings"
	"testing"
	"time"

	"mainstay/ops"
)

// TestConfirmOfAMember: nobody's word makes a node off that speaks.
func TestConfirmOfAMember(t *testing.T) {
	r := newRig(t)
	at := r.owner()
	id := r.other(at)
	r.step(id, Request{ID: 1, User: "root", Body: ops.ConfirmOff{Node: "n" + at.String()}})
	r.run(5 * time.Second)
	if r.owner() != at {
		t.Errorf("db moved from n%s to n%s", at, r.owner())
	}
	if err := r.nodes[id].replies[1].Err; err == nil || !strings.Contains(err.Error(), "is an active cluster member") {
		t.Errorf("answered: %v", err)
	}
	if ns := r.state(id, at.String()); ns.Get("expected") != "member" || ns.Child("lrm") == nil {
		t.Errorf("it looks like %.200s", ns)
	}
}

// TestFencedWhileItIsLost: a switch that reports just when the others notice that the
// node is gone is not pressed again: what it did is on its way to the configuration.
func TestFencedWhileItIsLost(t *testing.T) {
	for late := range time.Duration(30) {
		r := newRig(t)
		r.late = late * time.Millisecond
		times := 0
		r.fence = func(string) bool {
			if times++; times == 1 {
				r.kill(3)
			}
			return true
		}
		r.step(1, Request{ID: 1, Body: ops.Fence{Node: "n3", Action: "reboot", Timeout: ops.InMillis(time.Minute)}})
		r.run(5 * time.Second)
		if ns := r.state(1, "3"); times != 1 || ns.Get("expected") != "down" {
			t.Errorf("the switch reports after %v: it was pressed %d times, n3 is expected to be %q", r.late, times, ns.Get("expected"))
		}
	}
}

// Recovery follows a confirmation at once, however long the wait between retries has become.
func TestConfirmEndsRetryDelay(t *testing.T) {
	r := newRig(t)
	lost := r.owner()
	id := r.other(lost)
	r.fence = func(string) bool { return false }
	r.kill(lost)
	r.run(time.Minute)
	r.step(id, Request{ID: 1, User: "root", Body: ops.ConfirmOff{Node: "n" + lost.String()}})
	r.run(time.Second)
	if at := r.owner(); at == lost || at == 0 {
		t.Errorf("db runs on node %s", at)
	}
}

// However DLM's requests and the DC's overlap, the node is fenced once, and the helper succeeds only then.
func TestEnsureFencedFencesOnce(t *testing.T) {
	for _, lost := range []bool{true, false} {
		for _, late := range []time.Duration{0, 20 * time.Millisecond, 7 * time.Second} {
			r, times := newRig(t), 0
			r.late = late
			r.fence = func(string) bool { times++; r.kill(3); return true }
			if lost {
				r.kill(3)
			}
			request := Request{ID: 1, Body: EnsureFenced{EnsureFenced: ops.EnsureFenced{NodeID: 3, FailedAt: r.at().Wall.Unix()}}}
			var answer ops.FencedSince
			for range 200 {
				for _, id := range r.ids[:2] {
					r.step(id, request)
					if answer = r.nodes[id].replies[1].Body.(ops.FencedSince); answer.Fenced && r.state(id, "3").Get("expected") != "down" {
						t.Fatalf("lost %v, late %v: %+v before the fencing", lost, late, answer)
					}
				}
				r.run(100 * time.Millisecond)
			}
			if times != 1 || !answer.Fenced {
				t.Errorf("lost %v, late %v: %d fencings, and the answer %+v", lost, late, times, answer)
			}
		}
	}
}
