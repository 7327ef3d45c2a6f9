package conformance

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestFindSuite(t *testing.T) {
	root := t.TempDir()
	files := map[string]string{
		"source/xml/api.xml": "", "source/xml/nodes-4.0.rng": "", "source/cts/cts-scheduler.in": `"a", "b"`,
		"source/cts/scheduler/xml/stale.xml": "", "share/pacemaker-4.0.rng": "", "inputs/xml/a.xml": "",
	}
	for dir, option := range map[string]string{"source/cts/scheduler": "stonith", "share/tests/scheduler": "stonith", "two/cts/scheduler": "stonith", "new": "fencing"} {
		files[dir+"/xml/a.xml"] = ""
		files[dir+"/exp/a.exp"] = "<transition_graph " + option + `-timeout="60s"/>`
	}
	for name, text := range files {
		name = filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	for path, want := range map[string]Release{
		"source": Release30, "source/cts": Release30, "source/cts/scheduler": Release30,
		"share": Release30, "share/tests": Release30, "two": Older, "new": Reference,
	} {
		s, err := FindSuite(filepath.Join(root, path))
		if err != nil || s.Release != want || !slices.Equal(s.Names, []string{"a"}) {
			t.Errorf("%s: got %+v, %v; want case a of %s", path, s, err, want)
		}
	}
	for _, path := range []string{"absent", "inputs", "."} {
		if _, err := FindSuite(filepath.Join(root, path)); err == nil || !strings.Contains(err.Error(), "make conformance CASES=") {
			t.Errorf("%s: got %v, want an error with a remedy", path, err)
		}
	}
}

func TestRunRefusesUnknownCase(t *testing.T) {
	if list, err := Run("testdata/cases", t.TempDir(), []string{"absent"}); err == nil {
		t.Errorf("compared %d cases, want an error", len(list))
	}
}
