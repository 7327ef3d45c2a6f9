package cli

import (
	"strings"
	"testing"
	"time"

	"mainstay/internal/face"
	"mainstay/ops"
)

func TestAvailability(t *testing.T) {
	c, env, out := serve(t)
	lost := time.Date(2026, 11, 21, 9, 0, 0, 0, time.Local)
	back := lost.Add(346 * time.Second)
	c.Keep(ops.Transition{Number: 1, Started: back.Add(-time.Second), Ended: back.Add(time.Millisecond), Summary: []string{"Start web ( node1 )"}})
	c.Keep(ops.Transition{Number: 2, Started: back.Add(time.Minute), Ended: back.Add(2 * time.Minute), Summary: []string{"Start web2 ( node1 )"}})
	c.Availability = ops.Availability{From: lost.Add(-time.Hour), To: back,
		Resources: []ops.ResourceAvailability{{Resource: "web", UptimePercent: 91.231, UnplannedSeconds: 346, UnplannedIncidents: 1}},
		Incidents: []ops.Incident{{Resource: "web", Earliest: lost, Start: lost, End: back, Seconds: 346, MaxSeconds: 346, Recovered: true, Cause: "node-lost", Node: "node2"}}}
	for _, x := range []struct {
		line, want string
		count      int
		code       face.Code
	}{
		{"availability --from 7d", "web       91.231%  -             346.0 s (1)", 1, face.OK},
		{"availability web --from 2026-11-01 --to 12h", "unplanned  web was down for 346.0 s: node node2 was lost", 1, face.OK},
		{"availability -o json", `"cause": "node-lost"`, 1, face.OK},
		{"availability -o xml", "invalid output format", 1, face.Usage},
		{"availability --from lately", "invalid time", 1, face.Usage},
		{"history", "measured downtime: web 346.0 s", 1, face.OK},
		{"history 1", "web was down for 346.0 s", 1, face.OK},
		{"history 2", "was down", 0, face.OK},
	} {
		out.Reset()
		if code := Run(t.Context(), env, strings.Fields("mainstay "+x.line)); code != x.code || strings.Count(out.String(), x.want) != x.count {
			t.Errorf("%s: exit code %d, want %d and %d times %q:\n%s", x.line, code, x.code, x.count, x.want, out)
		}
	}
}
