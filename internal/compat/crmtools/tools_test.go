package crmtools

import (
	"bytes"
	"context"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"mainstay/internal/check/facetest"
	"mainstay/internal/face"
)

// TestStories runs tools against a cluster in memory and against files. The output
// was compared with that of Pacemaker 2.1.5's tools on the same documents.
func TestStories(t *testing.T) {
	facetest.Walk(t, "testdata", func(ctx context.Context, env *face.Env, args []string) face.Code {
		env.Name = filepath.Base(args[0])
		return Lookup(env.Name)(ctx, env, args[1:])
	})
}

// TestHelp asks every tool for help: its options must be declared without contradiction.
func TestHelp(t *testing.T) {
	for _, name := range Names() {
		var out bytes.Buffer
		env := &face.Env{Name: name, Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Now: time.Now, Getenv: func(string) string { return "" }}
		if code := Lookup(name)(t.Context(), env, []string{"--help"}); code != face.OK || !strings.Contains(out.String(), "--") {
			t.Errorf("%s --help: exit code %d: %s", name, code, out.String())
		}
	}
}

// The peer says so, too, but then crashes on a file, so commands.txt cannot hold this.
func TestCleanupSaysWhyNothingStarts(t *testing.T) {
	env := map[string]string{"CIB_file": "peer/cib.xml"}
	out, _, rc, _ := wePerform(t.Context(), t.TempDir(), env, nil, strings.Fields("crm_resource -C -r d2"))
	if rc != 0 || !strings.HasSuffix(out, "Configuration specifies 'd2' should remain stopped\n") {
		t.Errorf("exit code %d:\n%s", rc, out)
	}
}
