package background

import (
	"context"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// Go lets a heap grow to twice what is in use, and keeps that. A busy daemon with a small heap
// needs more room, or it would collect many times a second. A large heap has enough with less,
// one at rest needs none, and all of it is locked.
const (
	trimEvery   = 10 * time.Second
	trimFrom    = 16 << 20 // bytes of waste that are worth a collection
	largeHeap   = 32 << 20 // bytes in use
	largeGrowth = 40       // percent
	busyFrom    = 64 << 20 // bytes allocated between two looks
	busyRoom    = 48 << 20 // bytes
	busyGrowth  = 400      // percent, at most
)

// heap is what the runtime tells of its memory, in bytes.
type heap struct {
	live      uint64 // at the last collection
	objects   uint64 // live or not
	held      uint64 // of the machine's memory
	allocated uint64 // ever

	collections uint64 // how many have finished marking
}

func readHeap() heap {
	s := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/allocs:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/free:bytes"},
		{Name: "/gc/cycles/total:gc-cycles"}}
	metrics.Read(s)
	return heap{live: s[0].Value.Uint64(), allocated: s[1].Value.Uint64(), objects: s[2].Value.Uint64(),
		held: s[2].Value.Uint64() + s[3].Value.Uint64(), collections: s[4].Value.Uint64()}
}

// wasteful tells whether the heap is much larger than needed, while little was allocated since an earlier look.
func (h heap) wasteful(before heap) bool {
	spare := max(h.live/8, trimFrom)
	return h.allocated-before.allocated < spare && h.held > h.live+spare
}

// growth is by how many percent the heap may grow until the next collection.
func (h heap) growth(before heap) int {
	percent := 100
	if h.live > largeHeap {
		percent = largeGrowth
	}
	if h.allocated-before.allocated > busyFrom {
		percent = max(percent, int(min(busyGrowth, 100*busyRoom/max(1, h.live))))
	}
	return percent
}

// TrimMemory tunes the garbage collector and returns unused memory to the system, until ctx ends.
func (b *Runner) TrimMemory(ctx context.Context) {
	tick := time.NewTicker(trimEvery)
	defer tick.Stop()
	var before heap
	b.withRaised(func() { before = readHeap() })
	for growth := 100; ; {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		var now heap
		b.withRaised(func() { now = readHeap() })
		b.ifIdle(func() {
			if now.growth(before) != growth && os.Getenv("GOGC") == "" {
				growth = now.growth(before)
				debug.SetGCPercent(growth)
			}
			if now.wasteful(before) {
				debug.FreeOSMemory()
			}
		})
		before = now
	}
}
