package lint

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestSuites checks that either CI or "make test-long" runs each end-to-end test. Build tags
// hide these tests from "go test ./...", so nothing else would reveal a forgotten one.
func TestSuites(t *testing.T) {
	stages, err := os.ReadFile(filepath.Join(root, ".ci/release-stages"))
	if err != nil {
		t.Fatal(err)
	}
	list := exec.CommandContext(t.Context(), ".ci/list", ".ci/suites", "ci")
	for _, m := range regexp.MustCompile(`(?m)^[^#\s]+ +long .*SUITE=(\S+)`).FindAllSubmatch(stages, -1) {
		list.Args = append(list.Args, string(m[1]))
	}
	list.Dir = root
	out, err := list.CombinedOutput()
	if err != nil {
		t.Fatalf("list the suites: %v\n%s", err, out)
	}
	listed, declared := strings.Fields(string(out)), findEndToEndTests(t)
	for _, name := range declared {
		if !slices.Contains(listed, name) {
			t.Errorf("neither CI nor make test-long runs %s: add it to a suite in .ci/suites that .ci/run or .ci/release-stages names", name)
		}
	}
	for _, name := range listed {
		if !slices.Contains(declared, name) {
			t.Errorf(".ci/suites lists %s, which does not exist", name)
		}
	}
}

// findEndToEndTests returns the tests below test/ that have a build tag, named as in .ci/suites.
func findEndToEndTests(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(root, "test/*/*_test.go"))
	if err != nil {
		t.Fatal(err)
	}
	tagged := regexp.MustCompile(`(?m)^//go:build `)
	function := regexp.MustCompile(`(?m)^func (Test\w*)\(\w+ \*testing\.T\)`)
	var names []string
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if !tagged.Match(text) {
			continue
		}
		for _, m := range function.FindAllStringSubmatch(string(text), -1) {
			names = append(names, strings.TrimPrefix(filepath.Base(filepath.Dir(file))+"/"+m[1], "e2e/"))
		}
	}
	return names
}
