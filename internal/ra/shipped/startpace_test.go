package shipped

import (
	"context"
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestStartPacer(t *testing.T) {
	const timeout = 5 * time.Minute
	for _, c := range []struct {
		name              string
		runs, waits       time.Duration // percent of the time
		needs, turn, ends time.Duration
	}{
		{"quick", 100, 0, 21 * time.Second, 21 * time.Second, 21 * time.Second},
		{"starved", 5, 95, 20 * time.Minute, longestTurn, 20 * time.Minute},
		{"hanging", 0, 0, time.Hour, idleTurn, timeout},
		{"spinning", 50, 50, time.Hour, longestTurn, 2 * timeout},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			p := startPacer{dir: t.TempDir(), turns: 1, maxQueue: time.Hour, timeout: timeout}
			p.sample = func(context.Context) map[int]cpuTimes {
				each := cpuTimes{time.Since(began) * c.runs / 100, time.Since(began) * c.waits / 100}
				return map[int]cpuTimes{1: each, 2: each}
			}
			result := make(chan error)
			var ended time.Duration
			go func() {
				err := p.run(t.Context(), func(ctx context.Context) error {
					select {
					case <-ctx.Done():
					case <-time.After(c.needs):
					}
					return ctx.Err()
				})
				ended = time.Since(began)
				result <- err
			}()
			synctest.Wait()
			p.awaitTurn(t.Context())()
			if got := time.Since(began).Truncate(time.Second); got != c.turn {
				t.Errorf("%s: the next start waited %v, want %v", c.name, got, c.turn)
			}
			if err := <-result; (err == nil) != (c.ends == c.needs) || ended != c.ends {
				t.Errorf("%s: ended after %v with %v, want %v", c.name, ended, err, c.ends)
			}
		})
	}
}

func TestStartPacerOutlastsAFrozenAgent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, began := startPacer{dir: t.TempDir(), turns: 2, maxQueue: time.Minute}, time.Now()
		for i, want := range []time.Duration{0, 0, time.Minute} {
			defer p.awaitTurn(t.Context())()
			if got := time.Since(began); got != want {
				t.Errorf("start %d began after %v, want %v", i+1, got, want)
			}
		}
	})
}

func TestStartPacerReadsCPUTimes(t *testing.T) {
	if got := readCPUTimes([]int{os.Getpid(), -1}); len(got) != 1 || got[os.Getpid()].ran <= 0 {
		t.Errorf("got %v", got)
	}
}
