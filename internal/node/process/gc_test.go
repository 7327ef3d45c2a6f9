package process

import (
	"math"
	"runtime"
	"runtime/debug"
	"testing"
	"time"
)

// TestCollectLateEndsWithTheFirstCollection: from the bound on, all is as Go does it.
func TestDeferGCEndsWithTheFirstCollection(t *testing.T) {
	percent, limit := debug.SetGCPercent(100), debug.SetMemoryLimit(-1)
	t.Cleanup(func() {
		debug.SetGCPercent(percent)
		debug.SetMemoryLimit(limit)
	})
	env := map[string]string{"GOGC": "50"}
	getenv := func(name string) string { return env[name] }
	if DeferGC(getenv); debug.SetMemoryLimit(-1) != limit {
		t.Error("GOGC was given, and yet the limit was changed")
	}
	delete(env, "GOGC")
	if DeferGC(getenv); debug.SetMemoryLimit(-1) != wasteFrom {
		t.Fatalf("the limit is %d, want %d", debug.SetMemoryLimit(-1), wasteFrom)
	}
	for end := time.Now().Add(time.Minute); debug.SetMemoryLimit(-1) != math.MaxInt64; runtime.GC() {
		if time.Now().After(end) {
			t.Fatal("a minute of collections, and there is still a limit")
		}
	}
	if got := debug.SetGCPercent(100); got != 100 {
		t.Errorf("collects at %d percent, want 100", got)
	}
}
