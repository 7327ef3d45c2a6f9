package background

import (
	"context"
	"log/slog"
	"os/exec"
	"runtime"
	"sync"
	"testing"
	"time"

	"mainstay/conf"
)

// BenchmarkLoopStall reports the longest gap between two turns of an event loop, while the process
// computes and starts programs on busy CPUs. Run it as root, and choose the CPUs with taskset(1).
func BenchmarkLoopStall(b *testing.B) {
	runner := NewRunner(slog.Default())
	checkThreads := runner.RaisePriority(&conf.Config{})
	if runner.LacksRealtime() {
		b.Fatal("this benchmark needs real-time priority; run it as root")
	}
	ctx, cancel := context.WithCancel(b.Context())
	var load sync.WaitGroup
	defer load.Wait()
	defer cancel()
	repeat := func(work func()) {
		load.Go(func() {
			for ctx.Err() == nil {
				work()
			}
		})
	}
	start := func(name string, args ...string) {
		if err := exec.CommandContext(ctx, name, args...).Run(); err != nil && ctx.Err() == nil {
			b.Errorf("cannot run %s: %v", name, err)
			cancel()
		}
	}
	repeat(func() { start("true") })
	for range 2 {
		repeat(func() { start("sh", "-c", "while :; do :; done") })
		repeat(func() { runner.Run(makeGarbage) })
	}

	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	var longest time.Duration
	for last := time.Now(); b.Loop(); last = time.Now() {
		<-tick.C
		checkThreads()
		longest = max(longest, time.Since(last))
	}
	b.ReportMetric(float64(longest.Milliseconds()), "longest-ms")
}

func makeGarbage() {
	blocks := make([]*[128]byte, 1000)
	for i := range 2 * minGarbage / 128 {
		blocks[i%len(blocks)] = new([128]byte)
	}
	runtime.KeepAlive(blocks)
}
