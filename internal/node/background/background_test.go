package background

import (
	"log/slog"
	"runtime"
	"runtime/metrics"
	"testing"
)

func TestBackgroundSparesTheLoop(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	gcPercent := func() int64 {
		s := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		metrics.Read(s)
		return int64(s[0].Value.Uint64())
	}
	b, before := NewRunner(slog.Default()), gcPercent()
	b.Run(func() {
		second := make(chan struct{})
		go func() {
			b.Run(func() {})
			close(second)
		}()
		<-second
		if runtime.GOMAXPROCS(0) <= spareProcs || gcPercent() >= 0 {
			t.Errorf("during a computation: GOMAXPROCS %d, GOGC %d", runtime.GOMAXPROCS(0), gcPercent())
		}
		b.ifIdle(func() { t.Error("it counts as idle") })
	})
	if runtime.GOMAXPROCS(0) != 1 || gcPercent() != before {
		t.Errorf("afterwards: GOMAXPROCS %d, GOGC %d", runtime.GOMAXPROCS(0), gcPercent())
	}
}

func TestCollectionLacksSpareProcessorsOnlyWhileMarking(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	runtime.GC()
	b, marking := NewRunner(slog.Default()), make(chan int, 1)
	b.collect = func() {
		procs := runtime.GOMAXPROCS(0)
		runtime.GC()
		// The real function can still be sweeping here, which needs the spare processors.
		for runtime.GOMAXPROCS(0) <= spareProcs {
			runtime.Gosched()
		}
		marking <- procs
	}
	b.Run(func() {
		runtime.KeepAlive(make([]byte, 2*minGarbage))
		if procs := <-marking; procs != 1 {
			t.Errorf("GOMAXPROCS is %d while the collector marks, want 1", procs)
		}
	})
}
