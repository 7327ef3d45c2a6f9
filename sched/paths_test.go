package sched

import (
	"fmt"
	"runtime"
	"testing"
)

// Resources that all avoid each other have a path of colocations for each subset of them. A plan
// must not keep those paths in memory.
func TestPathsOfColocationsTakeNoMemory(t *testing.T) {
	text := "option stonith-enabled false\nnodes a b c\nrsc x\nclone r0 x\n"
	for i := 1; i < 19; i++ {
		text += fmt.Sprintf("rsc r%d\n", i)
		for j := range i {
			text += fmt.Sprintf("colocation c%[1]d-%[2]d r%[1]d r%[2]d -INFINITY\n", i, j)
		}
	}
	in := Input{CIB: tell(text), Now: lawTime}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	Schedule(in)
	runtime.ReadMemStats(&after)
	if took := after.TotalAlloc - before.TotalAlloc; took > 4<<20 {
		t.Errorf("the plan allocated %d MiB", took>>20)
	}
}
