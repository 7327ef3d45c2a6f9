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
	b, before := &Runner{log: slog.Default()}, gcPercent()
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
