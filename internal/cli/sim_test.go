package cli

import (
	"bytes"
	"regexp"
	"strings"
	"testing"
	"time"

	"mainstay/internal/cli/manual"
	"mainstay/internal/face"
)

// simulated runs "mainstay sim" and returns all that it writes.
func simulated(t *testing.T, args ...string) (string, face.Code) {
	t.Helper()
	var out bytes.Buffer
	env := &face.Env{Stdin: strings.NewReader(""), Stdout: &out, Stderr: &out, Getenv: func(string) string { return "" }, Now: time.Now}
	code := Run(t.Context(), env, append([]string{"mainstay", "sim"}, args...))
	return out.String(), code
}

// An error in a flag is told with its name and what to write instead.
func TestSimRefuses(t *testing.T) {
	for _, x := range []struct{ says, args string }{
		{"one of --seed, --seeds, --search or --years is required", ""},
		{"--only: step 99 does not exist; seed 3 has steps 1 to ", "--seed 3 --only 99"},
		{"--drop: seed 3 has no part \"n9\"\n  remedy: choose from n", "--seed 3 --drop n9"},
		{"--minimise cannot be combined with --only or --drop", "--seed 3 --minimise --only 1"},
		{"--drop applies to a single run", "--seeds 2 --drop n1"},
		{"--config applies to a single run", "--search 1s --config"},
		{"--seeds must be at least 1", "--seeds 0"},
		{"--search must be greater than 0, not 0s", "--search 0s"},
		{"--years must be greater than 0, not 0", "--years 0"},
		{"--seeds cannot be combined with --years", "--years 1 --seeds 3"},
		{"the seed was found with 0123abc", "--seed 3 --commit 0123abc"},
	} {
		if out, code := simulated(t, strings.Fields(x.args)...); code != face.Usage || !strings.Contains(out, x.says) {
			t.Errorf("%q: exit %d, want %q:\n%s", x.args, code, x.says, out)
		}
	}
}

// A part of a history is played again by the line that names it, and without what it
// leaves out.
func TestSimPlaysParts(t *testing.T) {
	whole, code := simulated(t, "--seed", "3")
	if code != face.OK || !strings.Contains(whole, "all invariants held") || !strings.Contains(whole, "faults injected: ") {
		t.Fatalf("exit %d:\n%s", code, whole)
	}
	part, _ := simulated(t, "--seed", "3", "--only", "1,2", "--drop", "link1")
	again, _ := simulated(t, "--seed", "3", "--only", "1,2", "--drop", "link1")
	if part != again || part == whole || !strings.Contains(part, "on 1 link, token") {
		t.Errorf("played again:\n%s\n%s", part, again)
	}
}

// A search tells the faults of all its seeds.
func TestSimCounts(t *testing.T) {
	if testing.Short() {
		t.Skip("too slow for -short: simulates four random histories")
	}
	out, code := simulated(t, "--seeds", "4", "--from", "10")
	for _, want := range []string{"4 runs, ", "what struck: ", "; never: ", "wishes: standby ", "clusters with: "} {
		if code != face.OK || !strings.Contains(out, want) {
			t.Errorf("exit %d, lacks %q:\n%s", code, want, out)
		}
	}
}

// The simulator is for developers. Help, completion and the manual do not offer it.
func TestSimIsHidden(t *testing.T) {
	named := regexp.MustCompile(`\bsim\b`)
	for _, line := range []string{"mainstay --help", "mainstay __complete si"} {
		out, code := runAt(t, "", strings.Fields(line)...)
		if code != face.OK || named.MatchString(out) || !strings.Contains(out, "simulate") {
			t.Errorf("%s: exit %d, want simulate and not sim:\n%s", line, code, out)
		}
	}
	for name, page := range manual.Pages(newRoot(newSession(&face.Env{}))) {
		if named.MatchString(name + " " + page) {
			t.Errorf("%s mentions sim", name)
		}
	}
	if out, code := simulated(t, "--help"); code != face.OK || !strings.Contains(out, "--seed") {
		t.Errorf("sim --help: exit %d:\n%s", code, out)
	}
}
