package engine

import (
	"strings"
	"testing"
	"time"

	"mainstay/ops"
	"mainstay/replica"
)

// The failures of one operation are forgotten without those of the others, on all members;
// where a member knows only the whole, the whole is forgotten, everywhere.
func TestForgetOneOperation(t *testing.T) {
	for _, c := range []struct {
		name    string
		old     int
		failure replica.Failure
		left    string
	}{
		{"one operation", 0, replica.Failure{Op: "monitor", Interval: "10000"}, "monitor_0 migrate_to_0"},
		{"any interval", 0, replica.Failure{Op: "monitor"}, "migrate_to_0"},
		{"with underscore", 0, replica.Failure{Op: "migrate_to", Interval: "0"}, "monitor_0 monitor_10000"},
		{"another", 0, replica.Failure{Op: "stop", Interval: "0"}, "monitor_0 monitor_10000 migrate_to_0"},
		{"all", 0, replica.Failure{}, ""},
		{"an old member", 3, replica.Failure{Op: "monitor", Interval: "10000"}, ""},
	} {
		r := newMixedRig(t, "", c.old)
		all := []string{"monitor_0", "monitor_10000", "migrate_to_0"}
		for _, op := range all {
			for _, what := range []string{"fail-count-db#", "last-failure-db#", "fail-count-other#"} {
				r.step(1, Request{ID: 1, Body: ops.SetAttribute{Node: "n2", Name: what + op, Value: "1", Sync: true}})
			}
		}
		r.step(3, Request{ID: 2, Body: ops.Cleanup{Resource: "db", Operation: c.failure.Op, Interval: c.failure.Interval}})
		r.run(time.Second)
		for _, id := range r.ids {
			for _, what := range []string{"fail-count-db#", "last-failure-db#"} {
				var left []string
				for _, op := range all {
					if _, there := r.nodes[id].e.facts().Attribute("n2", what+op); there {
						left = append(left, op)
					}
				}
				if got := strings.Join(left, " "); got != c.left {
					t.Errorf("%s: n%s has %s of %q, want %q", c.name, id, what, got, c.left)
				}
			}
			if _, there := r.nodes[id].e.facts().Attribute("n2", "fail-count-other#monitor_10000"); !there {
				t.Errorf("%s: n%s forgot another resource, too", c.name, id)
			}
		}
	}
}
