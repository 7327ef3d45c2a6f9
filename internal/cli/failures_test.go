package cli

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"mainstay/internal/face"
	"mainstay/ops"
)

func TestHistorySelectsEvidence(t *testing.T) {
	c, env, out := serve(t)
	at := time.Date(2026, 11, 21, 9, 0, 0, 0, time.Local)
	c.Keep(ops.Transition{Number: 1, Started: at, Ended: at.Add(time.Second),
		Failed: []string{"db:1_start_0 on node2"}})
	c.Keep(ops.Transition{Number: 2, Started: at, Ended: at, Trigger: "web_monitor_5000 failed on node1 (7)"})
	c.Keep(ops.Transition{Number: 3, Started: at.Add(time.Hour), Trigger: "web_monitor_5000 failed on node1 (7)"})
	c.Failures = []ops.FailureRecord{
		{At: at.Add(5 * time.Second), Node: "node2", Resource: "db", Operation: "start", Output: []string{"<d>"}},
		{At: at.Add(time.Second), Node: "node1", Resource: "db", Operation: "start", Output: []string{"<c>"}},
		{At: at.Add(time.Second), Node: "node2", Resource: "db", Operation: "start", Processes: []string{"<b>"}},
		{At: at, Node: "node1", Resource: "web", Operation: "monitor", IntervalMS: 5000,
			Journal: []string{"<a> token=<x>"}},
	}
	for args, want := range map[string]string{"1": "<b>", "2": "<a>", "3": "", "failures": "<a><b><c><d>",
		"failures db:0 --node node2": "<b><d>", "failures gone": ""} {
		out.Reset()
		code := Run(t.Context(), env, strings.Fields("mainstay history "+args))
		got := regexp.MustCompile("<.>").FindAllString(out.String(), -1)
		if code != face.OK || strings.Join(got, "") != want {
			t.Errorf("history %s: exit code %d, want %q in:\n%s", args, code, want, out)
		}
	}
}
