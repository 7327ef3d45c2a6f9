package shipped

import (
	"encoding/json"
	"errors"
	"os"
	"testing"
	"time"

	"mainstay/agent"
	"mainstay/internal/pure/hang"
)

func TestSlowServiceIsDegraded(t *testing.T) {
	env := map[string]string{"HA_RSCTMP": t.TempDir()}
	r := &resource{Call: Call{Env: func(name string) string { return env[name] }}, name: "keystone"}
	expect := func(op string, failed error, want agent.Code) {
		t.Helper()
		if r.op = op; codeOf(r.excuseFailure(failed)) != want {
			t.Errorf("%s: got %v, want %v", op, r.excuseFailure(failed), want)
		}
	}
	expect("monitor", errTimedOut, agent.GenericError)
	text, err := json.Marshal(hang.Report{{Name: "keystone", Resources: []string{"keystone"}, Condition: hang.Busy}})
	if err := errors.Join(err, os.WriteFile(r.healthReportFile(), text, 0o600)); err != nil {
		t.Fatal(err)
	}
	expect("monitor", errTimedOut, agent.Degraded)
	expect("monitor", failf(agent.NotRunning, ""), agent.NotRunning)
	expect("stop", errTimedOut, agent.GenericError)
	if err := os.Chtimes(r.healthReportFile(), time.Time{}, time.Now().Add(-2*reportLifetime)); err != nil {
		t.Fatal(err)
	}
	expect("monitor", errTimedOut, agent.GenericError)
}
