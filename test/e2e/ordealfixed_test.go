//go:build e2e

package e2e

import (
	"path/filepath"
	"strings"
	"testing"
)

// TestFixedOrdeals is the part of the chaos test that CI has time for. The seeds' rounds are saved,
// because every change of tasks.txt would draw others, which may take much longer.
func TestFixedOrdeals(t *testing.T) { playOrdealScripts(t, "testdata/ordeal-fixed") }

// TestSavedOrdeals replays basic failovers, and rounds that have found a fault.
func TestSavedOrdeals(t *testing.T) { playOrdealScripts(t, "testdata/ordeal") }

func playOrdealScripts(t *testing.T, dir string) {
	files, err := filepath.Glob(dir + "/*.script")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scripts in %s: %v", dir, err)
	}
	deb := findOrdealPackage(t)
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".script"), func(t *testing.T) {
			t.Parallel()
			playWholeScript(t, readOrdealScript(t, file), deb)
		})
	}
}
