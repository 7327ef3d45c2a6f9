package conformance

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"
)

// The flags of "make conformance".
var (
	cases = flag.String("cases", os.Getenv("SCHEDULER_CASES"), "directory of regression cases")
	out   = flag.String("out", os.Getenv("SCHEDULER_OUT"), "directory for the report and what differs")
	names = flag.String("names", "", "only these cases, separated by commas")
)

// printed runs the cases of a directory of the other kind, if it is one.
func printed(t *testing.T, dir string) bool {
	n, differ, err := Printed(dir, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if n == 0 {
		return false
	}
	t.Logf("\ncases   %d, %d differ", n, len(differ))
	for _, d := range differ {
		t.Error(d)
	}
	return true
}

// TestCases compares the scheduler with recorded answers: those in the directory that -cases
// names, or else those in testdata, where "printed" holds answers of Pacemaker 3.
func TestCases(t *testing.T) {
	if *cases == "" {
		compareOwnCases(t)
		return
	}
	if printed(t, *cases) {
		return
	}
	suite := findSuite(t, *cases)
	list, err := Run(suite.Dir, t.TempDir(), suite.Names)
	if err != nil {
		t.Fatal(err)
	}
	if *out != "" {
		if err := Save(*out, list); err != nil {
			t.Fatal(err)
		}
	}
	t.Logf("\n%s\nCases that differ, and at which levels:\n%s", Report(list), Differences(list))
	t.Logf("compared %d cases in %s; they record the answers of %s", len(list), suite.Dir, suite.Release)
	if len(suite.Disabled) > 0 {
		t.Logf("left out because Pacemaker's cts-scheduler does not run them: %s", strings.Join(suite.Disabled, ", "))
	}
	for _, c := range list {
		if c.Panic != "" {
			t.Errorf("%s: %s", c.Name, c.Panic)
		}
	}
	checkFloor(t, suite.Release, list)
}

// findSuite locates the cases under a path, and restricts them to -names.
func findSuite(t *testing.T, path string) Suite {
	suite, err := FindSuite(path)
	if err != nil {
		t.Fatal(err)
	}
	if *names != "" {
		suite.Names, suite.Disabled = strings.Split(*names, ","), nil
	}
	return suite
}

func checkFloor(t *testing.T, release Release, list []Case) {
	if !slices.ContainsFunc(list, func(c Case) bool { return c.Agree[AText] }) {
		t.Error("no case has the expected transition summary")
	}
	if release == Older {
		t.Log("Mainstay follows Pacemaker 3, so differences are expected and no minimum rate applies")
	}
	if release == Older || *names != "" {
		return
	}
	text, err := os.ReadFile(map[Release]string{Reference: "floor.txt", Release30: "floor-3.0.txt"}[release])
	if err != nil {
		t.Fatal(err)
	}
	floor, err := ParseFloor(string(text))
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range floor.Below(list) {
		t.Error(b)
	}
}

func compareOwnCases(t *testing.T) {
	if *rewrite {
		rewriteOwnCases(t)
	}
	if !printed(t, "testdata/printed") {
		t.Error("testdata/printed has no cases")
	}
	list, err := Run("testdata/cases", t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if d := Differences(list); d != "" {
		t.Errorf("our own cases differ:\n%s", d)
	}
}
