//go:build e2e

package e2e

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"mainstay/internal/check/chaos"
)

// TestFixedOrdeals is the part of the chaos test that CI has time for.
func TestFixedOrdeals(t *testing.T) {
	const rounds = 3
	deb := findOrdealPackage(t)
	// pair/pgsql, remote/shared and pair/redis. A change of tasks.txt changes their rounds.
	for _, seed := range []uint64{45, 56, 71} {
		script, err := chaos.Draw(seed, rounds)
		if err != nil {
			t.Fatal(err)
		}
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			playWholeScript(t, script, deb)
		})
	}
}

// TestSavedOrdeals replays basic failovers, and rounds that have found a fault.
func TestSavedOrdeals(t *testing.T) {
	files, err := filepath.Glob("testdata/ordeal/*.script")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scripts in testdata/ordeal: %v", err)
	}
	deb := findOrdealPackage(t)
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".script"), func(t *testing.T) {
			t.Parallel()
			playWholeScript(t, readOrdealScript(t, file), deb)
		})
	}
}
