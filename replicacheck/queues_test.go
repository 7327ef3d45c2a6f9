package replicacheck_test

import (
	"strings"
	"testing"
	"time"

	"mainstay/ops"
	"mainstay/replicacheck"
)

func TestQueuesAndAlarms(t *testing.T) {
	p := replicacheck.Probe{Kind: replicacheck.RabbitMQ, State: ops.ReplicaCurrent, Serving: 2, Layout: "x"}
	const rest = "\nrunning:2\npartitions:0\nunsynchronized:0\nok\n"
	if r := p.Interpret("stuck:scheduler, q-reports-plugin\ncritical:0\nminority:0" + rest); r.State != ops.ReplicaBehind {
		t.Errorf("with stuck replicas: %+v", r)
	}
	if r := p.Interpret("stuck:\ncritical:2\nminority:0" + rest); r.Indispensable == "" || r.Blocked != "" {
		t.Errorf("queues without a spare replica: %+v", r)
	}
	causes := map[string]string{"disk_alarm:1": "disk", "memory_alarm:1": "memory", "minority:2": "for 2"}
	for line, want := range causes {
		var tracker replicacheck.Tracker
		for _, at := range []time.Time{now, now.Add(time.Minute)} {
			tracker.Record(p, p.Interpret("critical:0\n"+line+rest), at)
			r, _ := tracker.Result()
			if !strings.Contains(r.Blocked, want) || r.Indispensable != "" || r.Settling != at.Equal(now) {
				t.Errorf("%s after %v: %+v", line, at.Sub(now), r)
			}
			if pause := tracker.Due().Sub(at); pause > time.Minute {
				t.Errorf("%s is checked again only after %v", line, pause)
			}
		}
	}
}
