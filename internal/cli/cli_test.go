package cli

import (
	"path/filepath"
	"strings"
	"testing"

	"mainstay/internal/check/facetest"
)

// TestStories runs commands against a cluster in memory and compares what they
// print and what they ask of it.
func TestStories(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt") // the subdirectories hold other tests' data
	if err != nil || len(files) == 0 {
		t.Fatalf("found no stories: %v", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) { facetest.Walk(t, file, Run) })
	}
}

// TestBrief: who stays for long collects garbage as any daemon does.
func TestIsShortLived(t *testing.T) {
	for line, want := range map[string]bool{
		"/usr/sbin/crm_simulate -x a.xml -S": true, "crm_verify -L": true, "crm_mon -1": true, "crm_mon --one-shot": true,
		"crm_mon": false, "mainstay simulate": true, "mainstay run": false, "mainstay": false, "pacemakerd": false, "mainstay rehearse": false,
	} {
		if got := isShortLived(strings.Fields(line)); got != want {
			t.Errorf("%s: brief is %v, want %v", line, got, want)
		}
	}
}
