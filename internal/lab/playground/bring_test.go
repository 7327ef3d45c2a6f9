package playground

import (
	"testing"
	"time"

	"mainstay/ops"
	"mainstay/status"
)

func TestIdleTimerIgnoresResourcesThatCannotStart(t *testing.T) {
	res := &status.Resource{ID: "batch", Kind: status.Primitive}
	s := &ops.Status{Node: &ops.State{}, Cluster: &status.Cluster{Quorate: true, DC: "node1", Resources: []*status.Resource{res}}}
	if settled(s) {
		t.Fatal("a stopped resource counts as started")
	}
	var idle idleTimer
	for i, c := range []struct {
		pending string
		busy    bool
		want    time.Duration
	}{{"", false, 0}, {"", false, time.Second}, {"Starting", false, 0}, {"", true, 0}, {"", false, time.Second}, {"", false, 2 * time.Second}} {
		res.Pending, s.Node.Transition.Busy = c.pending, c.busy
		if got := idle.observe(s, time.Unix(int64(i), 0)); got != c.want {
			t.Errorf("second %d: idle for %v, want %v", i, got, c.want)
		}
	}
}
