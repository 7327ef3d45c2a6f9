package process

import (
	"math"
	"runtime"
	"runtime/debug"
)

// When garbage is collected, if not as Go does it: a heap of some megabytes that
// grows twofold from one collection to the next. Figures are of whole processes.
//
// A command that reads a document, works something out, prints it and ends has
// hardly any garbage: what it makes, it needs until the end. To collect finds
// that out again and again, for a third of all CPU time (a plan for 16 nodes ×
// 1000 instances, the nodes up: 0.16 s, 53 MiB; without a collection 0.09 s,
// 53 MiB). Such a command collects nothing before it has wasteFrom, which leaves
// clusters of up to 32 nodes × 2000 instances at 200 MiB (Pacemaker: 800) and a
// simulated execution on 100 × 5000 new ones, all of which it needs until the
// end, at 1.2 GiB; from there on it collects as Go does.
//
// A rehearsal makes many short-lived packets and ends soon: it collects when the
// heap has grown by rehearsalGrowth percent, or to rehearsalFrom. A simulated cluster
// lives longer, and its heap is small: sim.Growth lets it become 150 MiB (a seventh less
// processor time than 400 percent, of random histories).
const (
	wasteFrom       = 5 << 28 // bytes
	RehearsalGrowth = 1200
	RehearsalLimit  = 3 << 29 // bytes
)

// DeferGC disables garbage collection until the heap is large, for short-lived commands.
func DeferGC(getenv func(string) string) {
	if !TuneGC(getenv, -1, wasteFrom) {
		return
	}
	// The first collection finds this unreachable: the bound was reached.
	runtime.AddCleanup(new([16]byte), func(struct{}) {
		debug.SetGCPercent(100)
		debug.SetMemoryLimit(math.MaxInt64)
	}, struct{}{})
}

// TuneGC sets the growth percentage and memory limit of the garbage collector. It reports
// false and changes nothing if GOGC or GOMEMLIMIT is set.
func TuneGC(getenv func(string) string, growth int, from int64) bool {
	if getenv("GOGC") != "" || getenv("GOMEMLIMIT") != "" {
		return false
	}
	debug.SetGCPercent(growth)
	debug.SetMemoryLimit(from)
	return true
}
