package doctor_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"mainstay/insight"
	"mainstay/internal/pure/forecast"
	"mainstay/internal/pure/forecast/dryrun"
	"mainstay/sched"
)

// newFailedGroup returns a cluster in which the start of app has failed on some nodes.
func newFailedGroup(t *testing.T, meta string, nodes ...string) *cluster {
	c := newCluster(t, power)
	c.load("primitive ip IPaddr2 params ip=192.0.2.1\nprimitive app Dummy\nprimitive tail Dummy\n" +
		"group shop ip app tail\nlocation l1 shop 20: n1\nlocation l2 shop 10: n2\nrsc_defaults " + meta)
	options := dryrun.Options{Digests: true}
	for _, node := range nodes {
		options.Failures = append(options.Failures, dryrun.Operation{Resource: "app", Task: "start", Node: node, RC: 1})
	}
	for range 8 {
		l := dryrun.NewLedger(c.state.CIB, now)
		l.Execute(forecast.Next(c.state.CIB, now).Graph, options)
		c.state.CIB = l.Close()
	}
	return c
}

func TestFailoverByRetry(t *testing.T) {
	for meta, want := range map[string]string{"retry-start-after=60s": "one node every 60 s",
		"priority=0": "stays down"} {
		found := map[string]string{}
		for _, f := range newFailedGroup(t, meta, "n1", "n2").check().diagnose().Findings {
			found[f.ID] = fmt.Sprint(f)
		}
		if app := found["no-failover:app"]; !strings.Contains(app, want) ||
			!strings.Contains(app, "resource cleanup app") ||
			!strings.Contains(found["no-failover:tail"], want) ||
			strings.Contains(fmt.Sprint(found), "migration-threshold") {
			t.Errorf("%s: want %q and a cleanup, got %v", meta, want, found)
		}
	}
}

func TestExplanationOfRetry(t *testing.T) {
	for meta, want := range map[string]bool{"retry-start-after=60s": true, "priority=0": false} {
		in := sched.Input{CIB: newFailedGroup(t, meta, "n1", "n2", "n3").state.CIB, Now: now}
		e, err := insight.Explain(in, "shop", "", insight.Live{})
		data, _ := json.Marshal(e)
		if text := string(data); err != nil || strings.Contains(text, "every 60 s") != want ||
			strings.Contains(text, "migration-threshold") {
			t.Errorf("%s: got %v, %s", meta, err, text)
		}
	}
}
