package failure

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"reflect"
	"testing"

	"mainstay/internal/api/client"
	"mainstay/internal/text/textfile"
	"mainstay/ops"
)

func TestFrom(t *testing.T) {
	refusal := &ops.Problem{Kind: ops.NoQuorum, Msg: "refused", Details: []string{"a", "b"}, Remedy: "wait"}
	for _, c := range []struct {
		name            string
		err             error
		kind            Kind
		message, remedy string
	}{
		{"plain", errors.New("broken"), Failed, "broken", ""},
		{"deadline", fmt.Errorf("ask: %w", context.DeadlineExceeded), TimedOut, "ask: context deadline exceeded", ""},
		{"typed", Newf(Unsafe, "risky").WithRemedy("use --force"), Unsafe, "risky", "use --force"},
		{"wrapped", fmt.Errorf("n1: %w", Newf(Usage, "bad").WithRemedy("fix it")), Usage, "n1: bad", "fix it"},
		{"problem", refusal, NoQuorum, "refused\n  a\n  b", "wait"},
		{"problem with a new remedy", Wrap(Unsafe, ops.Problemf(ops.Failed, "no")).WithRemedy("retry"), Unsafe, "no", "retry"},
		{"advisor", fmt.Errorf("f: %w", &textfile.Error{Line: 1, Column: 2, Msg: "binary", Remedy: "convert it"}), Failed, "f: line 1, column 2: binary", "convert it"},
		{"text after the remedy", fmt.Errorf("%w; sorry", Newf(Usage, "bad").WithRemedy("fix it")), Usage, "bad\n  remedy: fix it; sorry", ""},
	} {
		got := From(c.err)
		if got.Kind != c.kind || got.Err.Error() != c.message || got.Remedy != c.remedy {
			t.Errorf("%s: got %s, %q, %q", c.name, got.Kind, got.Err, got.Remedy)
		}
	}
}

// An error that passes through several workflows keeps its parts, and gets its remedy only once.
func TestAnnotate(t *testing.T) {
	first := From(client.ErrNoDaemon).WithPrefix("n1")
	first.ExitCode = 102
	got := From(first).WithOutcome("nothing was changed")
	want := "n1: " + client.ErrNoDaemon.Error() + "\n  remedy: " + first.Remedy + "\nnothing was changed"
	if got.Error() != want || first.Remedy == "" || got.Kind != Disconnected || got.ExitCode != 102 || !errors.Is(got, client.ErrNoDaemon) {
		t.Errorf("got %+v, want %q", *got, want)
	}
	if first.Outcome != "" {
		t.Error("the original error was modified")
	}
}

func TestProblem(t *testing.T) {
	got := Wrap(NoInput, fs.ErrNotExist).WithRemedy("create it").WithOutcome("nothing was changed").Problem()
	want := &ops.Problem{Kind: ops.Failed, Msg: fs.ErrNotExist.Error() + "; nothing was changed", Remedy: "create it"}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", *got, *want)
	}
}
