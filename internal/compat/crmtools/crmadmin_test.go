package crmtools

import (
	"io"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/face"
	"mainstay/ops"
)

func TestCrmadminNeedsReply(t *testing.T) {
	c := fake.New(cib.Empty(), "node1", "node2", "node3")
	c.Change(func(s *ops.State) { s.Suspects, s.Coordinator = []string{"node2"}, "node2" })
	now := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	env := &face.Env{Stdout: io.Discard, Stderr: io.Discard, Socket: fake.Serve(t, c), Getenv: func(string) string { return "" }, Now: func() time.Time { return now }}
	for line, want := range map[string]struct {
		code face.Code
		text string
	}{
		"-S node3":           {face.OK, "S_NOT_DC: ok"},
		"-S node3 -t 0":      {face.OK, "S_NOT_DC: ok"},
		"-S node2 -t 50ms":   {face.Timeout, "from controller before timeout (50ms)"},
		"-S absent -t 100":   {face.Timeout, "(100000ms)"},
		"-S absent":          {face.Timeout, "did not wait for the timeout: "},
		"--status=":          {face.Timeout, "(30000ms)"},
		"-D -t 50ms":         {face.Timeout, "from DC before timeout (50ms)"},
		"-S node3 -t 5weeks": {face.Usage, "Error parsing option"},
	} {
		var out strings.Builder
		env.Name, env.Stdout, env.Stderr = "crmadmin", &out, &out
		if code := crmadmin(t.Context(), env, strings.Fields(line)); code != want.code || !strings.Contains(out.String(), want.text) {
			t.Errorf("%s: exit code %d: %s", line, code, &out)
		}
	}
}
