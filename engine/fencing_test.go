package engine

import (
	"strings"
	"testing"
	"time"

	"mainstay/fence"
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

// TestLateFencing: a switch that says after a node's return that it did its work does
// not speak of the node that is here now. A later request against it does not
// change that.
func TestLateFencing(t *testing.T) {
	r := newRig(t)
	e := r.nodes[1].e
	e.fenceAsked(fence.Request{ID: "a", Target: "n3", Action: "reboot", Origin: 1})
	asked := e.asked["a"]
	e.view.Ring.Seq += 4 // the node has returned
	e.fenceAsked(fence.Request{ID: "b", Target: "n3", Action: "reboot", Origin: 2})
	if asked == 0 || e.asked["a"] != asked {
		t.Errorf("it was to be cut off in ring %d, now in %d", asked, e.asked["a"])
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

// TestCutOffAgain: that a node was fenced keeps nobody from having it fenced the next
// time, even if the news of the first time was lost on the way.
func TestCutOffAgain(t *testing.T) {
	r := newRig(t)
	for _, id := range r.ids {
		e := r.nodes[id].e
		e.cutOff = append(e.cutOff, cutOff{"n3", 1, e.view.Ring, r.now})
	}
	r.run(6 * time.Second)
	times := 0
	r.fence = func(string) bool { times++; return true }
	r.kill(3)
	r.run(5 * time.Second)
	if ns := r.state(1, "3"); times != 1 || ns.Get("expected") != "down" {
		t.Errorf("fenced %d times, n3 is expected to be %q", times, ns.Get("expected"))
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
