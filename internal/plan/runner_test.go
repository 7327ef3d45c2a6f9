package plan_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"mainstay/cib"
	"mainstay/internal/face"
	"mainstay/internal/plan"
)

// TestRunnerReadsLinesAsAShellDoes: a line that a shell would read differently is never run.
func TestRunnerReadsLinesAsAShellDoes(t *testing.T) {
	var got []string
	m := plan.Maker{Run: func(_ context.Context, env *face.Env, args []string) face.Code {
		if got = args; !env.Sealed {
			t.Error("the command can reach files and other programs")
		}
		return face.OK
	}}
	run := m.Runner(t.Context(), nil, time.Unix(0, 0))
	want := []string{"cibadmin", "--xml-text", `<a id="b c"/>`, "it's", "", "#x"}
	if _, err := run(cib.Empty(), plan.Line(want)); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
	for _, line := range []string{"", "mainstay 'open", "mainstay a; b", "mainstay #x", "mainstay $x", `mainstay "a b"`, `mainstay a\`} {
		got = nil
		if _, err := run(cib.Empty(), line); err == nil || got != nil {
			t.Errorf("%q was run as %q", line, got)
		}
	}
}
