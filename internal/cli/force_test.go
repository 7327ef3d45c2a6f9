package cli

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/api/apiserver/fake"
	"mainstay/internal/face"
	"mainstay/ops"
)

func TestForceWithoutQuorumWarns(t *testing.T) {
	cluster := fake.New(cib.Empty(), "node1")
	socket := fake.Serve(t, cluster)
	for i, c := range []struct {
		line           string
		quorate, warns bool
	}{
		{"mainstay configure load --force -", true, false},
		{"mainstay configure load --force -", false, true},
		{"mainstay pcs property set batch-limit=9 --force", false, true},
		{"mainstay crm -F configure property no-quorum-policy=ignore", false, true},
		{"mainstay configure load --force -", false, false},
	} {
		cluster.Change(func(s *ops.State) { s.Quorum.Quorate = c.quorate })
		var out bytes.Buffer
		env := &face.Env{Stdin: strings.NewReader(fmt.Sprint("property batch-limit=", i)), Stdout: &out, Stderr: &out,
			Now: time.Now, Getenv: func(string) string { return "" }, Socket: socket}
		code := Run(t.Context(), env, strings.Fields(c.line))
		if code != 0 || strings.Contains(out.String(), "this change without quorum") != c.warns {
			t.Errorf("%+v: exit code %d:\n%s", c, code, &out)
		}
	}
}
