package runner

import (
	"strings"
	"testing"

	"mainstay/agent"
	"mainstay/cib"
	"mainstay/internal/host"
)

// TestMissingSecret starts an agent whose secret is not on this node: it does not run,
// with the result that Pacemaker gives it; only a stop goes on.
func TestMissingSecret(t *testing.T) {
	r := New(Config{Exists: func(string) bool { return true }, SecretDir: t.TempDir()})
	for op, runs := range map[string]bool{"monitor": false, "start": false, "stop": true} {
		c := agent.Call{Name: agent.Name{Class: "ocf", Provider: "heartbeat", Type: "mysql"}, Rsc: "db", Op: op, Params: []cib.Attr{{Name: "passwd", Value: "lrm://"}}}
		cmd, err := r.Command(c)
		if err != nil {
			t.Fatal(err)
		}
		if _, err = cmd.Ready(); (err == nil) != runs {
			t.Errorf("%s: %v", op, err)
		}
		if runs {
			continue
		}
		res := r.Result(c, host.Exited{Code: -1, Err: err})
		if res.Status != agent.Done || res.RC != agent.BadArgs || !strings.HasPrefix(res.Reason, "Unable to load CIB secrets: secret passwd of resource db: not stored on this node") {
			t.Errorf("%s: %+v", op, res)
		}
	}
}
