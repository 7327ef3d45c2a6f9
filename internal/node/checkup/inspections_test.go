package checkup

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mainstay/cib"
	"mainstay/doctor"
	"mainstay/doctor/inspection"
	"mainstay/engine"
	"mainstay/fence"
	"mainstay/internal/check/bustest"
	"mainstay/ops"
)

func TestInspectionGivesWayToOperations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		root, err := cib.ParseString(strings.Replace(document, `class="stonith" type="fence_x"`, `class="systemd" type="web"`, 1))
		if err != nil {
			t.Fatal(err)
		}
		var s *Service
		var running, finished atomic.Int32
		s = New(Config{Self: fence.Node{ID: 1, Name: "n1"}, Log: slog.New(slog.DiscardHandler), Host: func() doctor.Host { return completeHost{} },
			Describe: func(*ops.NodeFacts) {}, Background: func(work func()) { work() }, FingerprintKey: func() []byte { return nil },
			State: func() *ops.State { return &ops.State{Self: "n1", CIB: root} },
			Bus:   bustest.NewBus(1, func(payload []byte) { go s.cfg.Bus.Deliver(1, payload) }),
			Inspect: func(ctx context.Context, _ inspection.Request) (inspection.Response, time.Duration, error) {
				running.Add(1)
				defer running.Add(-1)
				if sleep(ctx, 5*time.Second, nil) {
					finished.Add(1)
				}
				return inspection.Response{}, time.Millisecond, ctx.Err()
			}})
		expect := func(when string, wantRunning, wantFinished int32) {
			t.Helper()
			if synctest.Wait(); running.Load() != wantRunning || finished.Load() != wantFinished {
				t.Errorf("%s: %d inspections run, and %d have finished", when, running.Load(), finished.Load())
			}
		}
		s.Follow(engine.State{CIB: root, Synced: true})
		go s.Run(t.Context())
		sleep(t.Context(), 4*time.Second, nil)
		expect("after the start", 1, 0)
		s.Operating(1)
		expect("when an operation begins", 0, 0)
		if err := s.RepeatChecks(t.Context()); err != nil {
			t.Errorf("a refresh during a long operation: %v", err)
		}
		expect("while it lasts", 0, 0)
		s.Operating(0)
		sleep(t.Context(), 10*time.Second, nil)
		expect("after it", 0, 1)
		if err := s.RepeatChecks(t.Context()); err != nil {
			t.Error(err)
		}
		expect("after a refresh", 0, 2)
	})
}
