package console_test

import (
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"mainstay/ops"
)

// The log comes newest first, filtered, without secrets, and not to read-only sessions.
func TestNodeLog(t *testing.T) {
	h, b, _ := startEditing(t)
	b.apply(command("pcs resource update db --force passwd=Sesame111"))
	lines := `d line"}
{"time":"2026-01-02T03:04:05Z","level":"INFO","msg":"started","resource":"db","ms":12345678}
{"time":"2026-01-02T03:04:06Z","level":"WARN","msg":"agent output","text":"cannot log in with Sesame111"}
{"time":"2026-01-02T03:04:07Z","level":"ERROR","msg":"cut o`
	if err := os.WriteFile(h.logFile, []byte(lines), 0o600); err != nil {
		t.Fatal(err)
	}
	for query, want := range map[string]string{"": "agent output,started", "level=warn": "agent output", "match=MS%3D12345678": "started", "limit=1": "agent output", "match=Sesame": ""} {
		var entries []ops.LogEntry
		b.want(http.StatusOK, "GET", "/v1/nodes/n1/log?"+query, nil, &entries)
		var got []string
		for _, e := range entries {
			if got = append(got, e.Message); strings.Contains(e.Details, "Sesame") || e.At.Month() != time.January {
				t.Errorf("%q: entry %+v", query, e)
			}
		}
		if strings.Join(got, ",") != want {
			t.Errorf("%q: got %q, want %q", query, got, want)
		}
	}
	b.want(http.StatusBadRequest, "GET", "/v1/nodes/n1/log?level=loud", nil, nil)
	b.want(http.StatusNotFound, "GET", "/v1/nodes/unknown/log", nil, nil)
	viewer := h.browser(t)
	viewer.enter(h, "root", ops.ModeLook)
	viewer.want(http.StatusForbidden, "GET", "/v1/nodes/n1/log", nil, nil)
	viewer.want(http.StatusForbidden, "GET", "/v1/node/log", nil, nil)
	viewer.want(http.StatusForbidden, "GET", "/v1/failures", nil, nil)
	b.want(http.StatusOK, "GET", "/v1/failures", nil, nil)
}
